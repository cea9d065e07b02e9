import type { Random } from "@bft/basics/random";
import type { Plan } from "@bft/sim";
import type { Shares } from "../tuning/driver.ts";
import type { Changes, Tuning } from "../tuning/table.ts";
import type { Score } from "./archive.ts";
import type { Confirmation, Finding } from "./finding.ts";
import type { Freedom, Freedoms } from "./freedoms.ts";
import type { Survey } from "./survey.ts";

/**
 * A part of the portfolio. The same seed always gives the same search.
 * The budget can end any call with `CutShort`. The search must then give up that run, and be ready for the next call.
 */
export interface Search {
  /** What it has tried so far. */
  readonly counts: Partial<Survey>;
  /** True if it has nothing left to try. */
  readonly isOver?: boolean;
  /** The run that it has paused, if that looks like a stall so far. */
  readonly stalling?: Plan | null;
  /** Tells that suspicion from others of the same search, if the search can. */
  readonly look?: string | undefined;
  /** Works for a moment. Returns a finding that the ordinary simulator has confirmed, or null. */
  next(): Finding | null;
  /** Like `next`, but works only on the run that is `stalling`. Without this method, `next` does that anyway. */
  resume?(): Finding | null;
}

/**
 * A way to run one kind of protocol, for the loop in guided.ts. A `State` is a copy of a cluster, or the
 * choices that lead to it.
 */
export interface Target<State> {
  readonly freedoms: Freedoms;
  readonly variants: readonly Variant<State>[];
  /** If a target has several adversaries, schedule.ts shares its time. Otherwise, the variants draw their tries. */
  readonly adversaries?: Readonly<Record<string, Shares>>;
  /** Each refuted suspicion pauses its kind for this many more views, if the simulator is far slower than a view. */
  readonly pauseViews: number;
  /** A timely run that has stalled more leaders than any other gets so many of the next tries from stalls. */
  readonly burst?: number;
  /** Set if the protocol has rounds instead of views. */
  readonly word?: "round";
  readonly counts?: Partial<Pick<Survey, "program" | "fields">>;
  /** Can give a try to another adversary than the schedule has chosen. */
  adversaryFor?(from: State, scheduled: string): string;
  /** Plays a few views, and tells `attempt` what happens. Returns what `attempt` or the simulator has confirmed. */
  play(from: State, attempt: Try<State>): Finding | null;
}

/** Clusters of one kind, such as those without liars. Each variant has its own archive. */
export interface Variant<State> {
  readonly name: string;
  /** Its share of the tries, or of the work if the target has `adversaries`. */
  share(): number;
  /** Without `adversaries`: the probabilities that a try begins a new run, and that it looks for a livelock. */
  readonly newRun?: number;
  readonly livelocks?: number;
  begin(random: Random, tuning: Tuning): State;
}

/** A run that looks wrong. */
export interface Suspicion {
  /** The run for the simulator. It is saved if it stays unconfirmed. */
  script(): Plan;
  /** Tells suspicions of one kind apart, for repeats.ts. */
  readonly look?: string | undefined;
}

/** Asks the simulator. A long `Confirmation` is paused, and the loop reports its finding later. */
export type Confirm = () => Finding | null | Confirmation;

/** What a target gets for one try, and how it reports. */
export interface Try<State> {
  readonly variant: string;
  /** The name of one of the target's `adversaries`. A route from another version can have none, or an unknown one. */
  readonly adversary: string | undefined;
  /** If true, the network is timely, and the adversary wants views that decide nothing. */
  readonly seeksLivelock: boolean;
  /** True if the search goes on after findings. A shortened run must then not turn into a more common finding. */
  readonly goesOn: boolean;
  readonly random: Random;
  /** The views that all tries have played. */
  readonly views: number;
  /** The rates of this run. @param style one of tuning/styles.ts */
  tuning(style?: Changes): Tuning;
  /** Counts views. `depth` is the length of their run. */
  played(views: number, run: { readonly depth: number; readonly replicas: number }): void;
  /** Call this when a fault has happened. A lie also counts if it was tried on the rules, and they refused it. */
  used(freedoms: Iterable<Freedom | false>): void;
  /** Offers a state to the archive. Returns whether no similar one was known. */
  reached(state: State, score: Score): boolean;
  /** Offers a state in which one replica has decided. These have an archive of their own. */
  decided(state: State, score: Score): void;
  /** Offers a timely run in which `length` leaders have decided nothing. */
  stalled(state: State, length: number, cell: number): void;
  /** For a run that looks wrong. If `confirm` finds nothing, the verdict counts the run as unconfirmed. */
  suspect(kind: string, confirm: Confirm, details: Suspicion): Finding | null;
  /** The same for a run that is often harmless, such as a slow recovery. The verdict doesn't count it. */
  doubt(kind: string, confirm: Confirm): Finding | null;
  /** For a run that doesn't look wrong, but that the checkers should see. */
  inspect(work: Confirmation): Finding | null;
}
