import { idsOf } from "@bft/basics/format";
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
import { type ClusterConfig, hasEnded, quorumsOf, rulesForClients } from "@bft/replica";
import {
  type ClusterModel,
  credible,
  currentPrimary,
  currentView,
  isLying,
  type Machine,
  machinesOf,
  type Observation,
  type Reporter,
  votes,
} from "../model/model.ts";
import { coreOf } from "../model/quorum.ts";
import { wordsOfReason } from "./reasons.ts";
import { isAmong, type Subject } from "./subject.ts";
import type { SkipAt, TraceFacts } from "./trace-search.ts";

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
  /** Set if replicas have skipped the request, or a request at the sequence number. */
  readonly skip: SkipAt | null;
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
  const system = quorumsOf(config);
  const skip = tellingSkip(trace, idsOf(replicas.filter(isLying)));
  return {
    ...system,
    needed: votesToDecide(protocol.plain?.module, system),
    ...model,
    config,
    subject,
    seq: subject.kind === "seq" ? subject.seq : seqOfRequest(heard, subject, trace, skip),
    skip,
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

/** The skip that says most about the subject. A liar's counts only if no correct replica has one. */
function tellingSkip({ skips }: TraceFacts, liars: readonly number[]): SkipAt | null {
  const ofCorrect = skips.filter(({ replica }) => !liars.includes(replica));
  const credible = ofCorrect.length > 0 ? ofCorrect : skips;
  const having = (kind: SkipAt["fate"]["kind"]) => credible.find(({ fate }) => fate.kind === kind);
  return having("skipped") ?? having("repeat") ?? credible.at(-1) ?? null;
}

/** A request can be in several batches. This prefers the number that has executed it, or skipped it for good. */
function seqOfRequest(heard: readonly Reporter[], subject: Subject, trace: TraceFacts, skip: SkipAt | null): number | null {
  if (trace.seq !== null) return trace.seq;
  if (skip?.fate.kind === "repeat") return skip.fate.seq;
  if (skip?.fate.kind === "skipped") return skip.seq;
  return shownSeq(heard, subject, [...trace.passedOver, ...trace.skips.map(({ seq }) => seq)]);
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

/** @param without the sequence numbers that are known not to have executed the request */
export function shownSeq(replicas: readonly Observation[], subject: Subject, without: readonly number[] = []): number | null {
  if (subject.kind === "seq") return subject.seq;
  const slots = replicas.flatMap(({ status }) => status?.machine.slots ?? []);
  // A deceived replica, or a former leader, can still hold a proposal that has lost.
  const hasLost = (slot: SlotStatus) =>
    !slot.committed && slots.some(({ seq, digest, committed }) => seq === slot.seq && committed && digest !== slot.digest);
  return slots.find((slot) => isAmong(subject, slot.contains) && !without.includes(slot.seq) && !hasLost(slot))?.seq ?? null;
}

/** The outcomes of `bft explain`, with their tones. docs/clusters/inspect.md describes each one. */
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
  skipped: "bad",
  "refused-by-service": "bad",
  unanswered: "warn",
  refused: "bad",
  lost: "bad",
  unknown: "bad",
} as const;
export type ExplainKind = keyof typeof KINDS;

/** `unknown` means that the replica does not answer. */
export type Phase = "unknown" | "nothing" | "requested" | "pre-prepared" | "prepared" | "committed" | "executed" | "skipped";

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
