import type { Idea } from "./ideas.js";

/** What all searches that sample are told. */
export interface SampleOptions {
  readonly seed: number;
  /** By default f, or none if the protocol tolerates only crashes. Some runs have no liars anyway. */
  readonly liars?: number | undefined;
  /** The most correct replicas that stop for good or lose their disks. By default f, less the liars. */
  readonly crashes?: number | undefined;
  /** Whether the search may also try a higher f. */
  readonly mayGrow?: boolean | undefined;
  /** For measurements. */
  readonly withoutIdeas?: readonly Idea[] | undefined;
}
