import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { CliError } from "@bft/basics/cli-error";
import { type CreateClusterOptions, createCluster, type Lifeline, openLifeline } from "@bft/replica";
import type { AnyCluster, Cluster } from "../folder/cluster.ts";
import type { Programs } from "../running/interface.ts";
import { runningCluster } from "../running/running-cluster.ts";
import { killAll } from "../running/stop.ts";

/** A running cluster in a temporary folder. */
export interface TemporaryCluster<Kind = Cluster> {
  readonly cluster: Kind;
  /** Kills the replicas, and deletes the folder unless `keep` is true. */
  close(keep: boolean): Promise<void>;
}

/** The cluster stops when this process ends, even after a crash. */
export function startTemporaryCluster(programs: Programs, options: Omit<CreateClusterOptions, "dir" | "basePort">) {
  return startTemporary(programs, async (dir) => ({ dir, config: await createCluster({ ...options, dir, basePort: null }) }));
}

/** @param keepsLogs if true, a cluster that cannot start keeps its folder, because the error names its logs */
export async function startTemporary<Kind extends AnyCluster>(
  programs: Programs,
  create: (dir: string) => Promise<Kind>,
  keepsLogs = false,
  signal?: AbortSignal,
): Promise<TemporaryCluster<Kind>> {
  const home = await mkdtemp(path.join(tmpdir(), "bft-own-"));
  const dir = path.join(home, ".bft");
  let cluster: Kind | null = null;
  let lifeline: Lifeline | null = null;
  const close = async (keep: boolean) => {
    if (cluster !== null) await killAll(cluster);
    await lifeline?.close();
    if (!keep) await rm(home, { recursive: true, force: true });
  };
  try {
    cluster = await create(dir);
    lifeline = await openLifeline(dir);
    const { failed } = await runningCluster(cluster, programs).start(undefined, signal);
    signal?.throwIfAborted();
    if (failed[0] !== undefined) throw new CliError("start-failed", failed[0].why);
    return { cluster, close };
  } catch (error) {
    await close(keepsLogs && cluster !== null && !signal?.aborted);
    throw error;
  }
}
