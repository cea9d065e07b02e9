import type { ReasonWords, RequestName, SlotStatus } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { hasEnded, rulesForClients } from "@bft/replica";
import type { Cluster } from "../cluster/cluster.js";
import { credible, currentPrimary, currentView, type Observation, votes } from "../cluster/model/model.js";
import { coreOf } from "../cluster/model/quorum.js";
import { wordsOfReason } from "./reasons.js";
import { sameRequest } from "./subject.js";
import type { TraceFacts, TraceRefusal } from "./trace-search.js";

export type Situation = ReturnType<typeof situationOf>;

export function situationOf({ dir, config }: Cluster, replicas: readonly Observation[], trace: TraceFacts) {
  const protocol = protocolNamed(config.protocol);
  const { words, explanations, toleratesLies } = protocol;
  const heard = credible(replicas);
  const { faults, quorum, weakQuorum } = protocol.quorums(replicas.length, config.faults);
  const view = currentView(replicas);
  const leader = view === null ? null : protocol.leaderOf(view, replicas.length);
  return {
    dir,
    config,
    faults,
    quorum,
    weakQuorum,
    /** True if the cluster ended when the members changed. Only its traces are left. */
    isOver: hasEnded(dir),
    answers: rulesForClients(config).answers,
    replicas,
    trace,
    refusals: trace.refusals.map((each): Refusal => ({ ...each, ...wordsOfReason(config.protocol, each.reason) })),
    protocol,
    toleratesLies,
    words,
    slotWords: explanations.slot,
    sections: explanations.sections,
    /** The honest replicas that answer. If there are none, the lying ones. */
    heard,
    machines: heard.map(({ status }) => status.machine),
    voters: replicas.filter(votes),
    /** A quorum of voters without cut links between them, or an empty list. */
    core: coreOf({ replicas, facts: { protocol: config.protocol, quorum } }),
    view,
    primary: currentPrimary(replicas) ?? replicas.find(({ id }) => id === leader) ?? null,
  };
}

export function slotOf({ status, answers }: Observation, seq: number): SlotStatus | null {
  if (!answers) return null;
  return status?.machine.slots.find((slot) => slot.seq === seq) ?? null;
}

export function voteAwaited({ toleratesLies }: Situation, slot: SlotStatus) {
  return toleratesLies && !slot.prepared
    ? ({ of: "prepare", have: slot.prepares } as const)
    : ({ of: "commit", have: slot.commits } as const);
}

export function shownSeq(replicas: readonly Observation[], request: RequestName): number | null {
  const slots = replicas.flatMap(({ status }) => status?.machine.slots ?? []);
  return slots.find(({ contains }) => contains.some((each) => sameRequest(each, request)))?.seq ?? null;
}

interface KindFacts {
  readonly tone: "good" | "warn" | "bad";
  /** True if nothing in the cluster can change this outcome. The explanation then omits the cluster's faults and next steps. */
  readonly isFinal?: true;
  /** False if the chart would be empty. */
  readonly hasChart?: false;
}

/** The outcomes of `bft explain`. docs/explain.md describes each one. */
const kinds = {
  executed: { tone: "good", isFinal: true },
  behind: { tone: "warn" },
  collected: { tone: "good", isFinal: true },
  diverged: { tone: "bad" },
  "waits-for-proposal": { tone: "warn" },
  "waits-for-prepares": { tone: "warn" },
  "waits-for-commits": { tone: "warn" },
  "waits-for-earlier": { tone: "warn" },
  conflict: { tone: "bad" },
  "not-proposed": { tone: "warn", hasChart: false },
  "view-change": { tone: "warn" },
  "too-few": { tone: "bad" },
  "cut-off": { tone: "bad" },
  unused: { tone: "warn", isFinal: true, hasChart: false },
  "beyond-window": { tone: "warn", hasChart: false },
  "not-shown": { tone: "warn", hasChart: false },
  "fast-read": { tone: "warn", isFinal: true },
  "refused-by-service": { tone: "bad", isFinal: true },
  unanswered: { tone: "warn", isFinal: true },
  refused: { tone: "bad" },
  lost: { tone: "bad" },
  unknown: { tone: "bad", isFinal: true },
} as const satisfies Readonly<Record<string, KindFacts>>;
export type ExplainKind = keyof typeof kinds;
export const KINDS: Readonly<Record<ExplainKind, KindFacts>> = kinds;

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

/** Something that will happen even if the user does nothing. */
export interface Upcoming extends Point {
  readonly replicas: readonly number[];
  readonly inMs: number | null;
}

export interface Refusal extends TraceRefusal, ReasonWords {}
