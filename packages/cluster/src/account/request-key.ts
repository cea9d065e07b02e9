export function requestKey({ client, timestamp }: { readonly client: number; readonly timestamp: number }): string {
  return `client ${client}#${timestamp}`;
}
