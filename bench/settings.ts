import type { ProtocolName } from "@bft/core";

/** What the command line tells a benchmark. */
export interface Settings {
  /** For the benchmarks that measure one protocol. */
  readonly protocol: ProtocolName;
  /** The folder of another built clone, which is measured in turns with this one. */
  readonly before: string | null;
  /** Only the rows whose names contain this text are measured. */
  readonly rows: string | null;
  /** The programs of the peers. */
  readonly etcd: string;
  readonly cometbft: string;
  /** Measures so briefly that it only shows whether the benchmark works. */
  readonly isQuick: boolean;
  /** Says which of `steps` steps begins now, or has just ended. */
  readonly progress: (step: number, steps: number, what: string) => void;
}
