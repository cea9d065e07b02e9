import { ClusterClient } from "@bft/replica";

/** The client connects when it is first needed. If that fails, the next request tries again. */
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
