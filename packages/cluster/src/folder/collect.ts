import { printable, replicasNamed } from "@bft/basics/format";
import { groupBy } from "@bft/core";
import { collect, hasEnded, type MissingPart, type Wanted } from "@bft/replica";
import { type Cluster, clustersIn } from "./cluster.ts";

/** Copying stops after this time. The next command copies the rest. */
const COLLECT_MS_MAX = 120_000;
const REPORT_EVERY_MS = 1_000;

interface CollectRequest {
  readonly wanted: readonly Wanted[];
  readonly replicas?: readonly number[];
  readonly timeoutMs?: number;
  readonly onStep?: (doing: string) => void;
}

export async function collectFiles(cluster: Cluster, request: CollectRequest): Promise<readonly string[]> {
  return missingTexts(await collectParts(cluster, request));
}

/** Copies what replicas on other hosts have recorded into the cluster's folder. */
export async function collectParts(
  cluster: Cluster,
  { onStep = () => undefined, timeoutMs = COLLECT_MS_MAX, ...request }: CollectRequest,
): Promise<readonly MissingPart[]> {
  // If `cluster` has ended, ask the replicas of the current cluster. They have kept the files of its predecessors.
  const { dir, config } = (hasEnded(cluster.dir) ? (await clustersIn(cluster))[0] : null) ?? cluster;
  const replicas = request.replicas?.filter((id) => id < config.replicas.length);
  let reportedAt = performance.now();
  const onProgress = (arrived: number, all: number) => {
    if (performance.now() - reportedAt < REPORT_EVERY_MS) return;
    reportedAt = performance.now();
    onStep(`copying what the replicas have recorded: ${megabytes(arrived)} of ${megabytes(all)} MB`);
  };
  return collect(dir, config, { ...request, ...(replicas && { replicas }), timeoutMs, onProgress });
}

export function missingTexts(missing: readonly MissingPart[]): readonly string[] {
  const groups = [...groupBy(missing, ({ why }) => why)];
  return groups.map(([why, parts]) => `the newest records of ${replicasNamed(parts)} are missing: ${printable(why)}`);
}

function megabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(1);
}
