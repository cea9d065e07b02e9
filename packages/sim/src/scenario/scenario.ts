import type { MachineStatus, OperationResult, ProtocolName, QuorumSystem, TraceEvent } from "@bft/core";
import type { Fault } from "../faults.js";
import type { Findings } from "../interactive/simulated-cluster.js";
import type { Change } from "../plan/plan.js";
import type { Selector } from "../selector.js";

/** Describes, step by step, what happens to a cluster and what must then be true (docs/scenarios.md). */
export interface Scenario {
  readonly name: string;
  readonly about: string;
  /** A question that students should answer before the scenario runs. */
  readonly question: string | null;
  readonly faults: number;
  /** Name of a built-in service, or the path of a user's own. */
  readonly service: string;
  /** The steps for each protocol that the scenario supports, in the same order as in the file. */
  readonly plays: readonly { readonly protocol: ProtocolName; readonly steps: readonly Step[] }[];
}

export type Step = {
  /** The step's position in the file, counted from 1. A step has the same number for all protocols. */
  readonly number: number;
  /** The reason for this step, in a sentence for students. */
  readonly say: string | null;
} & Action;

export type Action =
  | Submission
  /** Gives names to replicas for the following steps. */
  | { readonly kind: "cast"; readonly roles: readonly { readonly role: string; readonly replicas: Selector }[] }
  | Fault<Selector>
  | { readonly kind: "replace"; readonly replicas: Selector }
  /** `faults` is the new f. */
  | { readonly kind: "grow" | "shrink"; readonly faults: number }
  | { readonly kind: "wait"; readonly ms: number }
  | { readonly kind: "wait-until"; readonly conditions: Conditions; readonly withinMs: number }
  | { readonly kind: "expect"; readonly expectations: Expectations };

export interface Submission {
  readonly kind: "submit";
  /** Name of the client, or null for the client without a name. */
  readonly by: string | null;
  readonly operations: readonly string[];
  readonly as: string | null;
  /** `none`: there must be no answer. `maybe`: the step waits, but needs no answer. `later`: the step does not wait. */
  readonly answer: "now" | "none" | "maybe" | "later";
  /** The result that the request's final operation must have, or must not have. Null stands for "no value". */
  readonly gives: { readonly kind: "any" } | { readonly kind: "value" | "not"; readonly value: string | null };
  readonly withinMs: number;
}

/** The progress of a slot at a replica (§4.2), in order. Raft skips `prepared`, and Multi-Paxos skips `pre-prepared`. */
export const PHASES = ["nothing", "pre-prepared", "prepared", "committed", "executed"] as const;
export type Phase = (typeof PHASES)[number];

/** Conditions that must all be true at the same moment. The fields have the same names as in the scenario file. */
export interface Conditions {
  /** Names of requests. */
  readonly answered?: readonly string[] | undefined;
  readonly unanswered?: readonly string[] | undefined;
  /** The name of a request, or a sequence number. */
  readonly executed?: string | number | undefined;
  readonly "not executed"?: string | number | undefined;
  /** The phase of the most recent request's slot. `wait until` also accepts a later phase. */
  readonly phase?: Phase | undefined;
  /** `known`: most replicas follow one running primary. `changed`: they do so in a later view than before the most recent fault. */
  readonly primary?: "known" | "changed" | undefined;
  /** Replicas that are down are ignored. The default is `up` for `primary`, and `correct` for the other conditions. */
  readonly on?: Selector | undefined;
}

/** `safety` holds if no check fails. */
export const PROPERTIES = ["agreement", "validity", "linearizability", "safety"] as const;
export type Property = (typeof PROPERTIES)[number];

/** Besides conditions, an `expect` step can name properties. The checkers judge each property by everything that has happened so far. */
export interface Expectations extends Conditions, Readonly<Partial<Record<Property, "held" | "broken" | undefined>>> {
  /** Correct replicas have proof that each of these replicas signed contradictory messages. */
  readonly evidence?: Selector | undefined;
}

/** One line of the report: a step and its result. */
export interface Entry {
  /** The time at which the step ended, in milliseconds since the stage was set up. */
  readonly at: number;
  /** The step's number in the file. Null for the entries about the start and the end. */
  readonly step: number | null;
  readonly kind: Step["kind"] | "start" | "end";
  readonly say: string | null;
  /** A short sentence about what was done or observed, such as `replica 0 is killed`. */
  readonly did: string;
  /** `done`: no specific result was expected. `skipped`: the step does not apply, because the lies are left out. */
  readonly verdict: "done" | "held" | "failed" | "skipped";
  /** Explains what was expected and what happened instead, or quotes a checker. Null if there is nothing to explain. */
  readonly why: string | null;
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
  /** The cluster's size and quorums. They change when the members change. */
  readonly system: QuorumSystem;
  /** Time since the stage was set up: wall time for real processes, virtual time in the simulator. */
  readonly now: number;
  /** Returns a number that identifies the request in calls to `answer`. Each value of `client`, including null, is one client. */
  submit(operations: readonly string[], client: string | null): Promise<number>;
  answer(request: number): Answer | null;
  /** If one fault makes several replicas lie, they can cooperate. @throws RangeError if there is no such behaviour */
  cause(fault: Fault): Promise<void>;
  /** Resolves once the cluster has its new members. @throws RangeError if it cannot change in this way */
  change(change: Change): Promise<void>;
  /** Returns the status of each replica, with null for each one that is down or paused. */
  look(): Promise<readonly (MachineStatus | null)[]>;
  wait(ms: number): Promise<void>;
  /** Checks everything that replicas and clients have reported so far. Can be called more than once. */
  judge(): Promise<Judgement>;
  /** Stops the cluster, and deletes its files unless the user wants to keep them. */
  close(): Promise<void>;
}

export type Answer = { readonly results: readonly OperationResult[]; readonly seq: number; readonly latencyMs: number };

export interface Judgement extends Findings {
  readonly events: readonly TraceEvent[];
  readonly cost: { readonly messages: number; readonly operations: number };
  readonly lies: number;
}
