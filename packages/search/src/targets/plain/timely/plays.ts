import type { Envelope } from "../envelopes.ts";

/** Something that has happened to a correct replica, and for which a lie can wait (sim/src/plan/moves.ts). */
export type Cue = Readonly<{
  kind: "enters" | "sends" | "before-timer" | "after-timer";
  /** The kind of message, or the timer. */
  name: string;
  replica: number;
  view: number;
}>;

/** Each of the `lies` has gone to each receiver. They differ only in their liars. */
export type Told = Readonly<{
  cue: Cue;
  lies: readonly Envelope[];
  receivers: readonly number[];
  /** Set if a twin has said this at its timeout. A later view asks the twin again. */
  isQuitting?: true;
}>;

/** These messages have been slow. */
export type Slowed = Readonly<{ kind: string; view: number; from: number; to: number }>;

/** What the adversary has done in one view of a timely run, or in one timeout that a lie has put off. */
export interface PlayOf<State> {
  /** The latest view of a correct replica when it began, and its leader. */
  readonly view: number;
  readonly leader: number;
  /** `known` is the length of the log at that moment. */
  readonly told: readonly (Told & { readonly known: number })[];
  readonly slowed: readonly Slowed[];
  /** The cluster when it began. */
  readonly from: State;
}

/** What a snapshot keeps about a timely network. Its `pending` steps include the timers. */
export interface SynchronyOf<State, Past> {
  /** What happened before the network became timely. */
  readonly after: Past | null;
  readonly now: number;
  /** The correct replicas that have crashed for good. */
  readonly down: readonly number[];
  readonly plays: readonly PlayOf<State>[];
  /** The cues that the adversary has not seen yet, and the keys of those that have come lately. */
  readonly cues: readonly Cue[];
  readonly seen: readonly string[];
  /** The latest lies that have put a timer off. */
  readonly postponing: readonly Envelope[];
}
