import type { Saying } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import type { BlockMention } from "./blocks.ts";
import type { Arrow, Definitions, Quote, Tone, Words } from "./counterexample.ts";
import type { RuleAction, RuleCall } from "./evaluations.ts";
import type { Claim, ReportNames } from "./names.ts";

/** If a report is too long, it first loses the beats and views with the least weight. */
export const WEIGHTS = { routine: 0, usual: 1, telling: 2, vital: 3 } as const;

/** A beat that might not make it into the report. */
export interface BeatDraft {
  readonly text: string;
  readonly tone: Tone;
  readonly weight: number;
  /** Puts the beats of a view in order. */
  readonly tick: number;
  /** The picture shows this tick instead, because the sentence is about the memory before a step. */
  readonly shownAt?: number;
  readonly arrows: readonly Arrow[];
  /** The picture shows the senders of these messages in the view of their message. */
  readonly sent?: readonly SliceMessage[];
  /** The lies that it tells, apart from those in `sent`. */
  readonly lies?: readonly SliceMessage["signed"][];
  /** What the grid shows of it. */
  readonly marks?: readonly GridMark[];
  readonly quote?: Quote;
  readonly definitions?: Definitions;
  /** True if the picture of a loop's turn says the same. */
  readonly isDrawn?: true;
  /** The same fact has the same key in the views and in the cause. */
  readonly fact?: string;
  /** Set if the views should tell that fact in these words. */
  readonly saysMore?: true;
  /** Only for crashes and restarts: the replicas that stop. */
  readonly stopped?: readonly number[];
}

/** A line in a replica's cell of the grid. */
export interface GridMark extends Words {
  readonly replica: number;
  /** When the replica has done this. What it hears has no tick. */
  readonly tick?: number | undefined;
  /** Only for messages: the index in the slice, which orders those of one tick. */
  readonly index?: number | undefined;
  /** Only for messages: those for which the mark stands. */
  readonly sent?: readonly SliceMessage[];
  /** Only for faults: whether the replica starts again. */
  readonly isStart?: boolean;
  /** The legend explains the rest: the batch of a vote or an execution, the claims, the phase of the verb, a term. */
  readonly about?: BlockMention;
  readonly claims?: readonly Claim[];
  readonly phase?: number | null;
  readonly term?: "hears" | "signed" | "signs" | "leftOut" | "late" | "cause";
}

export type PlacedDraft = BeatDraft & { readonly view: number };

/** The last scene of a report. */
export interface LastSection {
  readonly label: "fatal" | "stuck";
  readonly drafts: readonly BeatDraft[];
  /** The views that it refers to. */
  readonly views: readonly number[];
  /** Further views whose votes it rests on. */
  readonly voted?: readonly number[];
  /** The view of an odd lie. */
  readonly odd?: readonly number[];
  /** The steps whose lines of code it wants to quote, the most important first. */
  readonly questions: readonly SourceQuestion[];
  /** The steps at which the grid points. */
  readonly causes?: readonly Pointer[] | undefined;
  /** Only for a chain: the votes with which correct replicas go over to the other branch. */
  readonly changesOfSides?: readonly Pointer[];
  /** The last row of the grid, which shows where the replicas have come to rest. */
  readonly end?: BeatDraft;
  /** Only for a stall in which the views go on. */
  readonly loop?: LeaderLoop;
  /** Only for a stall whose witness is a loop. */
  readonly turn?: DrawnTurn;
}

/** Its `lies` are the messages that a move has told. */
export type TurnStep = PlacedDraft;

/** What the grid shows of a loop, besides the messages of its views. */
export interface DrawnTurn {
  readonly wayIn: string;
  /** The adversary's moves, and the skipped views. In a loop within one view, the timers that the moves restart. */
  readonly steps: readonly TurnStep[];
  /** Says what is the same afterwards. */
  readonly same: string;
}

/** Why a correct replica could take the step that has made the violation possible. */
export type ViolationCause = Omit<LastSection, "label">;

/** A message, or the moment at which a replica drops its lock, restarts or executes. */
export type Pointer = SliceMessage | Readonly<{ from: number; tick: number }>;

/** One turn of the leaders in a stall in which the views go on. */
export interface LeaderLoop {
  /** The correct replicas that must make progress. */
  readonly core: readonly number[];
  readonly views: readonly number[];
  /** The view after the turn. */
  readonly next: number;
  /**
   * How the replicas' locks after the turn compare with those before it. `shifted`: some have been renewed, and are
   * younger by exactly this turn. `swapped`: the same, but the batches have changed places. `renamed`: the same, but
   * there are new batches. `split`: they only have in common that they are for several batches.
   */
  readonly likeness: "same" | "shifted" | "swapped" | "renamed" | "split" | null;
}

/** Asks for the lines of code behind a replica's latest such action up to `tick`. */
export interface SourceQuestion {
  readonly did: RuleAction;
  /**
   * The kind of the message, the field, the timer, or the committed round.
   * Empty for `execute`, and for a replica that waits.
   */
  readonly name: string;
  /** The step, such as `replica 2 sends vote in view 3`. */
  readonly why: string;
  readonly replica: number;
  readonly tick: number;
  /** For a `skip` in the past: since when the replica could have acted. In the step after `tick`, it gives up. */
  readonly since?: number;
  /** The answer, if the rules have been traced already. */
  readonly calls?: readonly RuleCall[];
  readonly isAfterRestart?: boolean;
  /** For `tell` and `execute`: which one is meant, if the replica does several. */
  readonly about?: Pick<Saying, "view" | "seq" | "digest">;
  /** For `accept`: the message. */
  readonly signed?: SliceMessage["signed"];
  /** For `accept`: true if the message is unlike those of correct replicas. */
  readonly isOdd?: boolean;
  /** For `commit`: the leader that replicas have decided differently. */
  readonly disputed?: Readonly<{ round: number; from: number }>;
}

export function draft(text: string, tone: Tone, weight: number, tick: number, arrows: readonly Arrow[] = []): BeatDraft {
  return { text, tone, weight, tick, arrows };
}

export function arrowsOf(slice: TraceSlice, names: ReportNames, messages: readonly SliceMessage[]): readonly Arrow[] {
  return messages.flatMap((message) => {
    const { from, kind, view } = message;
    const batch = names.batches.get(names.root(message) ?? "") ?? null;
    const receivers = [...message.to].filter((to) => to !== from && to < slice.replicas);
    return receivers.map((to) => ({ from, to, kind, view, batch, isInTime: slice.isInTime(message, to) }));
  });
}
