import type { ClusterWatch } from "./cluster-watch.ts";

/** The dashboard polls the replicas and redraws what has changed only this often (docs/adr/0030-terminal-ui.md). */
export const TICK_MS = 500;

/** A watch that keeps asking for statuses until it is stopped. `check` asks at once, instead of at the next tick. */
export type LiveWatch = ClusterWatch & Readonly<{ check(): void; stop(): void }>;
