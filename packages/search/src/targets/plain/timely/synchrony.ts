import { without } from "@bft/core";
import type { History, Snapshot, Step } from "../cluster.js";
import type { Envelope } from "../envelopes.js";

/** GST, the time at which the network becomes timely. All timers that run then count as started at 0. */
export const GST_MS = 1;

/** Something that has happened to a correct replica, and for which a lie can wait (sim/src/plan/moves.ts). */
export type Cue = Readonly<{
  kind: "enters" | "sends" | "before-timer" | "after-timer";
  /** The kind of message, or the timer. */
  name: string;
  replica: number;
  view: number;
}>;

/** Each of the `lies` has gone to each receiver. They differ only in their liars. */
export type Told = Readonly<{ cue: Cue; lies: readonly Envelope[]; receivers: readonly number[] }>;

/** These messages have been slow. */
export type Slowed = Readonly<{ kind: string; view: number; from: number; to: number }>;

/** A part of a timely run, and what the adversary has done in it. It is one view, or one timeout that a lie has put off. */
export interface Play {
  /** The latest view of a correct replica when it began, and its leader. */
  readonly view: number;
  readonly leader: number;
  /** `known` is the length of the log at that moment. */
  readonly told: readonly (Told & { readonly known: number })[];
  readonly slowed: readonly Slowed[];
  /** The cluster when it began. */
  readonly from: Snapshot;
}

/** What a snapshot keeps about a timely network. Its `pending` steps include the timers. */
export interface Synchrony {
  /** What happened before the network became timely. */
  readonly after: History | null;
  readonly now: number;
  /** The correct replicas that have crashed for good. */
  readonly down: readonly number[];
  readonly plays: readonly Play[];
  /** The cues that the adversary has not seen yet, and the keys of those that have come lately. */
  readonly cues: readonly Cue[];
  readonly seen: readonly string[];
  /** The latest lies that have put a timer off. */
  readonly postponing: readonly Envelope[];
}

/** The network becomes timely: the running replicas resend their latest messages, and all others are lost. */
export function afterGst(from: Snapshot, down: readonly number[]): Snapshot {
  const nodes = from.nodes.map((state) => ({ ...state, timers: state.timers.map((timer) => ({ ...timer, due: timer.ms })) }));
  const pending = nodes
    .flatMap(({ timers }, to) => timers.flatMap(({ name, due, fired }): Step[] => (fired ? [] : [{ kind: "timer", timer: name, to, at: due }])))
    .sort((a, b) => a.at - b.at);
  return { ...from, nodes, pending, synchrony: { after: from.history, now: GST_MS, down, plays: [], cues: [], seen: [], postponing: [] } };
}

export function runningIn({ roles, synchrony }: Snapshot): readonly number[] {
  return without(roles.correct, ...(synchrony?.down ?? []));
}

/** The plays in which a correct replica has led in vain. */
export function failedLeadersIn(snapshot: Snapshot): number {
  const running = runningIn(snapshot);
  return snapshot.synchrony?.plays.filter(({ leader }) => running.includes(leader)).length ?? 0;
}
