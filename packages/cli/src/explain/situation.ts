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
  const { words, explanations } = protocol;
  const { faults, quorum, weakQuorum } = protocol.quorums(replicas.length, config.faults);
  const voters = replicas.filter(votes);
  const view = currentView(replicas);
  const leader = view === null ? null : protocol.leaderOf(view, replicas.length);
  return {
    dir,
    config,
    faults,
    quorum,
    weakQuorum,
    /** True if the cluster has ended, so only the traces know anything about it. */
    isOver: hasEnded(dir),
    answers: rulesForClients(config).answers,
    replicas,
    trace,
    refusals: trace.refusals.map((each): Refusal => ({ ...each, ...wordsOfReason(config.protocol, each.reason) })),
    protocol,
    words,
    slotWords: explanations.slot,
    sections: explanations.sections,
    /** The honest replicas that answer. If there are none, the lying ones. */
    heard: credible(replicas),
    voters,
    /** The voters that can still form a quorum. Empty if no quorum is possible. */
    core: coreOf({ replicas, facts: { protocol: config.protocol, quorum } }),
    view,
    primary: currentPrimary(replicas) ?? (leader === null ? null : (replicas[leader] ?? null)),
  };
}

export function slotOf({ status, answers }: Observation, seq: number): SlotStatus | null {
  return (answers ? status?.machine.slots.find((slot) => slot.seq === seq) : undefined) ?? null;
}

export function shownSeq(replicas: readonly Observation[], request: RequestName): number | null {
  const slots = replicas.flatMap(({ status }) => status?.machine.slots ?? []);
  return slots.find(({ contains }) => contains.some((each) => sameRequest(each, request)))?.seq ?? null;
}

interface KindFacts {
  readonly tone: "good" | "warn" | "bad";
  /** True if the outcome is final, so the current faults of the cluster do not matter. */
  readonly isFinal?: true;
  /** False if the chart would be empty. */
  readonly hasChart?: false;
}

/** See docs/explain.md. */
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

/** The subject's progress, as one replica reports it. `unknown` means that the replica does not answer. */
export type Phase = "unknown" | "nothing" | "requested" | "pre-prepared" | "prepared" | "committed" | "executed";

/** A sentence, and the section of the paper behind it, if any. */
export interface Point {
  readonly text: string;
  readonly section: string | null;
}

/** A verdict and its causes. The text omits the subject's name, as in `waits for one more commit`. */
export interface Judgement extends Point {
  readonly kind: ExplainKind;
  readonly causes?: readonly Point[];
}

/** Something that will happen even if the user does nothing. */
export interface Upcoming extends Point {
  /** The replicas whose timers will cause this, earliest timer first. */
  readonly replicas: readonly number[];
  /** Milliseconds until the first of these timers fires, or null if there are none. */
  readonly inMs: number | null;
}

export interface Refusal extends TraceRefusal, ReasonWords {}
