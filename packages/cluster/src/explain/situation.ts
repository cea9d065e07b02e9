import {
  distinct,
  type Explanations,
  type Protocol,
  type ProtocolWords,
  type QuorumSystem,
  type ReasonWords,
  type SlotStatus,
  type VotesToDecide,
  viewName,
  votesToDecide,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { batchText } from "@bft/observe/account";
import { type ClusterConfig, hasEnded, rulesForClients } from "@bft/replica";
import {
  type ClusterModel,
  credible,
  currentPrimary,
  currentView,
  type Machine,
  machinesOf,
  type Observation,
  type Reporter,
  votes,
} from "../model/model.js";
import { coreOf } from "../model/quorum.js";
import { wordsOfReason } from "./reasons.js";
import { isAmong, type Subject } from "./subject.js";
import type { TraceFacts } from "./trace-search.js";

/** Everything that `bft explain` knows when it judges its subject. */
export interface Situation extends Omit<QuorumSystem, "replicas">, ClusterModel {
  readonly config: ClusterConfig;
  readonly subject: Subject;
  readonly seq: number | null;
  /** True if the cluster ended when the members changed. Only its traces are left. */
  readonly isOver: boolean;
  /** How many matching answers a client needs. */
  readonly answers: number;
  readonly needed: VotesToDecide;
  readonly trace: TraceFacts;
  readonly refusals: readonly Refusal[];
  readonly protocol: Protocol;
  readonly toleratesLies: boolean;
  readonly words: ProtocolWords;
  viewText(view: number): string;
  readonly slotWords: Explanations["slot"];
  readonly sections: Explanations["sections"];
  /** The replicas whose status is believed, and those statuses. */
  readonly heard: readonly Reporter[];
  readonly machines: readonly Machine[];
  readonly voters: readonly Reporter[];
  /** A quorum of voters without cut links between them, or an empty list. */
  readonly core: readonly Reporter[];
  readonly view: number | null;
  readonly primary: Observation | null;
}

export function situationOf(config: ClusterConfig, model: ClusterModel, subject: Subject, trace: TraceFacts): Situation {
  const { replicas, facts } = model;
  const protocol = protocolNamed(facts.protocol);
  const { words, explanations, toleratesLies } = protocol;
  const heard = credible(replicas);
  const view = currentView(replicas);
  const leader = view === null ? null : protocol.leaderOf(view, replicas.length);
  const system = protocol.quorums(replicas.length, config.faults, config.stakes);
  return {
    ...system,
    needed: votesToDecide(protocol.plain?.module, system),
    ...model,
    config,
    subject,
    // After a view change, a request can have two sequence numbers. Prefer the one at which it was executed.
    seq: trace.seq ?? shownSeq(heard, subject),
    isOver: hasEnded(facts.dir),
    answers: rulesForClients(config).answers,
    trace,
    refusals: trace.refusals.map((each): Refusal => ({ ...each, ...wordsOfReason(config.protocol, each.reason) })),
    protocol,
    toleratesLies,
    words,
    viewText: (number: number) => `${words.view} ${viewName(number)}`,
    slotWords: explanations.slot,
    sections: explanations.sections,
    heard,
    machines: machinesOf(heard),
    voters: replicas.filter(votes),
    core: coreOf(model),
    view,
    primary: currentPrimary(replicas) ?? replicas.find(({ id }) => id === leader) ?? null,
  };
}

export function slotOf({ status, answers }: Observation, seq: number | null): SlotStatus | undefined {
  return answers ? status?.machine.slots.find((slot) => slot.seq === seq) : undefined;
}

/** Names a batch of the explained number by its operations. Without traces, it gets a letter. */
export function batchOf({ trace: { account }, replicas, seq }: Situation, digest: string): string {
  if (account?.batches.some((batch) => batch.digest === digest && batch.operations !== null)) return batchText(account, digest);
  const digests = distinct([...replicas.flatMap((replica) => slotOf(replica, seq)?.digest ?? []), digest]);
  return `proposal ${String.fromCharCode("A".charCodeAt(0) + digests.indexOf(digest))}`;
}

export function voteAwaited({ toleratesLies, needed }: Situation, slot: SlotStatus) {
  return toleratesLies && !slot.prepared
    ? ({ of: "prepare", have: slot.prepares, needed: needed.first } as const)
    : ({ of: "commit", have: slot.commits, needed: needed.last } as const);
}

export function shownSeq(replicas: readonly Observation[], subject: Subject): number | null {
  if (subject.kind === "seq") return subject.seq;
  const slots = replicas.flatMap(({ status }) => status?.machine.slots ?? []);
  return slots.find(({ contains }) => isAmong(subject, contains))?.seq ?? null;
}

/** The outcomes of `bft explain`, with their tones. docs/clusters/explain.md describes each one. */
export const KINDS = {
  executed: "good",
  behind: "warn",
  collected: "good",
  diverged: "bad",
  "waits-for-proposal": "warn",
  "waits-for-prepares": "warn",
  "waits-for-commits": "warn",
  "waits-for-earlier": "warn",
  conflict: "bad",
  "not-proposed": "warn",
  "view-change": "warn",
  "too-few": "bad",
  "cut-off": "bad",
  unused: "warn",
  "beyond-window": "warn",
  "not-shown": "warn",
  "fast-read": "warn",
  "refused-by-service": "bad",
  unanswered: "warn",
  refused: "bad",
  lost: "bad",
  unknown: "bad",
} as const;
export type ExplainKind = keyof typeof KINDS;

/** `unknown` means that the replica does not answer. */
export type Phase = "unknown" | "nothing" | "requested" | "pre-prepared" | "prepared" | "committed" | "executed";

export interface Point {
  readonly text: string;
  readonly section: string | null;
}

/** The text continues a sentence that begins with the request's name, as in `waits for one more commit`. */
export interface Judgement extends Point {
  readonly kind: ExplainKind;
  readonly causes?: readonly (Point | null)[];
}

export interface Refusal extends ReasonWords {
  readonly replica: number;
  /** The claimed signer, the peer that delivered the message, or `unauthenticated`. */
  readonly from: string;
  /** Null if only a replica's status counts these refusals. */
  readonly message: string | null;
  readonly reason: string;
  readonly count: number;
}
