import { ClusterClient } from "@bft/replica";

export function clientOnDemand(dir: string) {
  let opened: Promise<ClusterClient> | null = null;
  return {
    open(): Promise<ClusterClient> {
      opened ??= ClusterClient.open(dir);
      return opened.catch((error: unknown) => {
        opened = null;
        throw error;
      });
    },
    async close(): Promise<void> {
      const client = await opened?.catch(() => null);
      await client?.close();
    },
  };
}
