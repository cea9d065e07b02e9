import type { Fault } from "@bft/basics/faults";
import type { FaultEffects } from "@bft/basics/pass/fault-watch";
import type { Count } from "@bft/basics/pass/requirements";
import type { MachineStatus, OperationResult, ProtocolName, QuorumSystem, TraceEvent } from "@bft/core";
import type { Findings } from "../interactive/simulated-cluster.ts";
import type { Change } from "../plan/plan.ts";
import type { Conditions, Expectations } from "./parse/conditions.ts";
import type { Topic } from "./play/topics.ts";
import type { Selector } from "./selector.ts";

export type ScenarioStep = {
  /** The step's position in the file, counted from 1. */
  readonly number: number;
  /** The reason for this step, in a sentence for students. */
  readonly say: string | null;
} & Action;

export type Action =
  | Submission
  | Show
  | { readonly kind: "cast"; readonly roles: readonly { readonly role: string; readonly replicas: Selector }[] }
  | Fault<Selector>
  | { readonly kind: "replace"; readonly replicas: Selector }
  | { readonly kind: "grow" | "shrink"; readonly faults: number }
  /** A `seed` of null stops the load. */
  | { readonly kind: "load"; readonly seed: number | null }
  | { readonly kind: "check" }
  | { readonly kind: "wait"; readonly ms: number }
  | { readonly kind: "wait-until"; readonly conditions: Conditions; readonly withinMs: number }
  | { readonly kind: "expect"; readonly expectations: Expectations };

export interface Submission {
  readonly kind: "submit";
  readonly by: string | null;
  readonly operations: readonly string[];
  readonly as: string | null;
  /**
   * The step waits for an answer, which must come (`now`), must not come (`none`) or can come (`maybe`).
   * `later` doesn't wait.
   */
  readonly answer: "now" | "none" | "maybe" | "later";
  /** The result that the request's last operation must have, or must not have. */
  readonly gives: { readonly kind: "any" } | { readonly kind: "value" | "not"; readonly value: string | null };
  readonly withinMs: number;
  /** How often the request is submitted, each time after the answer to the one before. */
  readonly times: number;
}

/** Prints a part of the simulated run. */
export interface Show {
  readonly kind: "show";
  readonly topics: readonly Topic[];
  /** Null means all replicas. */
  readonly on: Selector | null;
  /** The name of the request with whose submission the part begins. */
  readonly since: string | null;
  /** Each of these texts must be in a row. */
  readonly has: readonly string[];
  /** None of these texts may be in a row. */
  readonly lacks: readonly string[];
}

/** A line that a `show` step prints. The rows of a table have no time. */
export interface ShownRow {
  readonly at: number | null;
  readonly text: string;
}

/** The settings of a scenario that always runs in the simulator. Those that it omits are as in `bft up`. */
export interface SimSettings {
  readonly replicas?: number | undefined;
  readonly checkpointInterval?: number | undefined;
  readonly reads?: "ordered" | "fast" | undefined;
  /** The lie of the client that submits first. */
  readonly lyingClient?: string | undefined;
}

export interface Entry {
  /** The stage's time at the end of the step. */
  readonly at: number;
  /** Null for the entries about the start and the end. */
  readonly step: number | null;
  readonly kind: ScenarioStep["kind"] | "start" | "end";
  readonly say: string | null;
  /** What was done or observed, such as `replica 0 is killed`. */
  readonly did: string;
  /**
   * `done` means that the step expected nothing.
   * `skipped` means that the step needs a lie, but this run leaves the lies out.
   */
  readonly verdict: "done" | "held" | "failed" | "skipped";
  /** Says what was expected and what happened instead, or quotes a checker. */
  readonly why: string | null;
  /** Only for a `show` step. */
  readonly rows?: readonly ShownRow[];
}

/** Two correct replicas that executed different things at the same sequence number. */
export interface Divergence {
  readonly seq: number;
  /** The list of operations is empty for a null request or a no-op. */
  readonly sides: readonly { readonly replica: number; readonly view: number; readonly operations: readonly string[] }[];
}

/** A cluster on which a scenario is played: real processes, or a simulated cluster. Times are in milliseconds. */
export interface Stage {
  readonly protocol: ProtocolName;
  readonly system: QuorumSystem;
  /** True for unchanged nodes of another system, which need not name a primary. `protocol` is then their title. */
  readonly hasNodes?: boolean;
  /** Time since the stage was set up. In the simulator, it is virtual. */
  readonly now: number;
  /** Returns a number to pass to `answer`. Requests with the same `client`, even null, come from the same client. */
  submit(operations: readonly string[], client: string | null): Promise<number>;
  answer(request: number): Answer | null;
  /** Why no answer will come, or null as long as one might. */
  refusal?(request: number): string | null;
  /** If one fault makes several replicas lie, they can cooperate. @throws RangeError if there is no such behaviour */
  cause(fault: Fault): Promise<void>;
  /** What the latest step `byzantine` has changed, and what has come of it. Only nodes have this. */
  lieReport?(): readonly string[];
  /** Resolves once the cluster has its new members. @throws RangeError if it cannot change in this way */
  change(change: Change): Promise<void>;
  /** A replica that is down or paused has the status null. */
  look(): Promise<readonly (StageStatus | null)[]>;
  wait(ms: number): Promise<void>;
  /** Starts or stops clients that keep sending requests. Only real processes have this, and `check`. */
  load?(seed: number | null): Promise<void>;
  /** Waits until the cluster works, or returns what it has violated. @throws RangeError if neither happens */
  check?(): Promise<string | null>;
  /** What the faults of links and the lies have done so far. */
  effects(): Promise<FaultEffects>;
  /** How the load has fared. Empty unless a step or a flag has asked for one. */
  loadCounts?(): readonly Count[];
  /** Only the simulator has this. */
  inspect?(): Inspection;
  judge(): Promise<Judgement>;
  close(): Promise<void>;
}

/** All that has happened in a simulated cluster so far. */
export interface Inspection {
  readonly events: readonly TraceEvent[];
  readonly sent: readonly SentMessage[];
  readonly statuses: readonly (MachineStatus | null)[];
}

/** One message of a replica or a client to one receiver, whether it arrives or not. */
export interface SentMessage {
  readonly at: number;
  readonly from: string;
  readonly kind: string;
}

/** What a scenario needs to know about a running replica. */
export interface StageStatus extends Pick<MachineStatus, "view" | "viewChange" | "primary" | "isPrimary" | "slots"> {
  /** Null for a node that doesn't answer. */
  readonly lastExecuted: number | null;
}

export type Answer = { readonly results: readonly OperationResult[]; readonly seq: number; readonly latencyMs: number };

export interface Judgement extends Findings {
  readonly events: readonly TraceEvent[];
  readonly cost: { readonly messages: number; readonly operations: number };
  readonly lies: number;
  /** Only if the scenario has a lying client. */
  readonly clientLies?: number;
  /** The checks of our own replicas that lack their evidence. Without the `trace`, all do. */
  readonly unknown?: NodeFindings["unknown"];
  readonly nodes?: NodeFindings;
  /** Only if a power failure of real processes has spared files. */
  readonly spared?: readonly Readonly<{ replica: number; files: readonly string[] }>[];
}

/** What a stage of nodes reports in place of events. Its messages are not counted. */
export interface NodeFindings {
  readonly evidence: readonly { readonly accused: number; readonly text: string }[];
  /** The checks that have no verdict. */
  readonly unknown: readonly { readonly checker: string; readonly why: string }[];
  readonly unseen: readonly string[];
}
