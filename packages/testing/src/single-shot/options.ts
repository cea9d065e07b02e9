import type { Classic, ClassicSize } from "@bft/core/classics";

/** A single-shot protocol, and what the user wants searched of it. */
export interface SingleShotOptions extends ClassicSize {
  readonly protocol: string;
  readonly classic: Classic;
  readonly mostLiars: number;
  readonly phases: number | undefined;
  /** The properties that the user leaves out. */
  readonly without: readonly string[];
  /** Whether a flag has chosen the number of replicas, faults or liars. */
  readonly isSizeChosen: boolean;
}
