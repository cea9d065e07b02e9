import type { Retained } from "@bft/core";
import type { Checker, ClusterFacts } from "../checkers/checker.ts";
import type { Knowledge } from "../checkers/knowledge.ts";

/** The rules by which one protocol is judged, besides those for all protocols. */
export interface ProtocolChecks {
  readonly checkers: readonly ((knowledge: Knowledge) => Checker)[];
  /**
   * The most that a correct replica keeps in memory, whatever others send.
   * `leadersMax` bounds the number of leaders so far.
   */
  readonly bounds: (facts: ClusterFacts, leadersMax: number) => Retained;
}
