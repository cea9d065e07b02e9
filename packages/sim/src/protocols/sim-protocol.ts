import type { Happening, MessageBase, Protocol, Retained } from "@bft/core";
import type { Lie } from "../byzantine/lie.js";
import type { Checker, ClusterFacts } from "../checkers/checker.js";
import type { Knowledge } from "../checkers/knowledge.js";
import type { Pins } from "../plan/option-list.js";
import type { Action, Plan } from "../plan/plan.js";
import type { Random } from "../random.js";

/** Facts about a protocol that only the simulator and the checkers need. */
export interface SimProtocol<M extends MessageBase = MessageBase> {
  readonly core: Protocol<M>;
  /** The default comes first. */
  readonly lies: readonly Lie<M>[];
  readonly checkers: readonly ((knowledge: Knowledge) => Checker)[];
  /** Upper bounds on what a correct replica keeps in memory, whatever others send to it. There have been at most `leadersMax` leaders. */
  readonly bounds: (facts: ClusterFacts, leadersMax: number) => Retained;
  /** Options that all random plans for this protocol have, unless the user has pinned other values. */
  readonly pins?: (random: Random, pinned: Pins) => Pins;
  /** True if replicas can stay behind in random plans, as long as all clients get their answers. */
  readonly canStayBehind?: true;
  /** True if the protocol's checkers need the detailed events, which the simulator otherwise creates only for people. */
  readonly needsDetail?: true;
  /** Describes a record on a replica's disk, such as `append` and its value. If this is set, traces show writes and what a crash destroys. */
  readonly describeRecord?: (record: Uint8Array) => Readonly<Record<"action" | "value", string>>;
  /** Describes an event in traces, or returns null to leave the event out. The default is the text that all protocols share. */
  readonly textOf?: (happening: Happening) => string | null;
  /** False for faults without effect, which random plans then leave out. */
  readonly canHappen?: (action: Action) => boolean;
  readonly begin?: (plan: Plan) => void;
  /** Repeats the latest run, and returns what the replicas did differently this time. If this is missing, replicas are deterministic. */
  readonly whyDifferent?: (repeat: () => void) => string | null;
  /** Called at the end of each run, to end the programs that its replicas have started. */
  readonly end?: () => void;
}
