import type { AnyCluster } from "../folder/cluster.js";

/** The dashboard polls the replicas and redraws what has changed only this often (docs/adr/0030-terminal-ui.md). */
export const TICK_MS = 500;
/** Reports what happens in a cluster, until it is stopped. */
export interface Watcher {
  /** Its `config` follows the cluster that is in the folder now. */
  readonly cluster: AnyCluster;
  /** Looks at once, instead of at the next tick. */
  check(): void;
  stop(): void;
}
