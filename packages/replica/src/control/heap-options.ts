/** The gain was measured with 200 clients. A cluster has keys for 32 unless its user asks for more. */
const MANY_CLIENTS = 100;

/**
 * The options of Node.js for a replica. With many clients, a larger young generation saves collections, at the cost of
 * about 50 MB. The collector's own threads only take time from other replicas if no core is free.
 */
export function heapOptions({ clients, replicas, cores }: Readonly<Record<"clients" | "replicas" | "cores", number>>): string[] {
  return clients >= MANY_CLIENTS && cores <= replicas ? ["--min-semi-space-size=32", "--single-threaded-gc"] : [];
}
