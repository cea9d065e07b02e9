import { ascending, listed } from "@bft/core";
import { type Span, span } from "../../terminal/line.ts";
import type { LessonRun } from "./lesson-run.ts";

/** What one replica does in one step of a lesson's diagram. */
export interface StepCell {
  readonly words: Span;
  /** A second line, which a small screen can leave out. */
  readonly detail?: Span | undefined;
  readonly deed?: Deed | undefined;
}

/** The part of a cell by which two runs are compared, and the sentence for it. */
export interface Deed {
  /** Equal in two runs unless the replica has acted differently. Empty if it has done nothing. */
  readonly gist: string;
  /** A verb that takes a plain `s` in the singular, such as `refuse`. */
  readonly verb: string;
  readonly object: string;
}

/** One row of a lesson's diagram. It has a cell for each replica. */
export interface LessonStep {
  readonly label: string;
  /** How many votes fill the slots in its cells. */
  readonly needed?: number;
  /** Stands below the label of a step without slots, such as `first 3 count`. */
  readonly remark?: string | undefined;
  /** The index of the protocol's phase that the step shows. An execution comes after all phases. */
  readonly phase?: number | undefined;
  readonly cells: readonly StepCell[];
}

/** Draws a step from what has happened in one view of a run. */
export type StepDrawer = (run: LessonRun, view: number) => LessonStep;

export const BLANK: StepCell = { words: span("") };
export const DOWN: StepCell = { words: span("has crashed", "bad") };

/** For example `●●○`. */
export function slots(votes: number, needed: number): string {
  return "●".repeat(Math.min(votes, needed)) + "○".repeat(Math.max(0, needed - votes));
}

/** `0 and 1`, but `0,1,2`, because a cell is narrow. */
export function briefList(ids: readonly number[]): string {
  return ids.length > 2 ? ascending(ids).join(",") : listed(ascending(ids));
}
