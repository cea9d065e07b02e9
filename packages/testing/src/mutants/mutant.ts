import { natural } from "@bft/basics/decode";
import * as v from "valibot";

export const KINDS = ["check", "threshold", "memory", "message"] as const;

/** Both count from 1, as in an editor. */
const POSITION = v.object({ line: natural, column: natural });

export const MUTANT = v.object({
  /** It depends on the changed code, but not on its line, so it outlasts most edits. */
  id: v.string(),
  kind: v.picklist(KINDS),
  location: v.object({ start: POSITION, end: POSITION }),
  /** The user's code at that location, and what stands there instead. */
  original: v.string(),
  replacement: v.string(),
  /** The change in one line, for people. */
  change: v.string(),
});

/** A mutant of the user's file with one change, as results describe it. */
export type Mutant = v.InferOutput<typeof MUTANT>;

/** A new expression for a part of a text. `needsSemicolon` if it would continue the statement before it. */
export type SourceEdit = Readonly<{ start: number; end: number; text: string; needsSemicolon?: boolean }>;

/** A mutant, and how to make it. `skipped` is the reason in the user's comment. */
export type Recipe = Readonly<{ mutant: Mutant; edit: SourceEdit; skipped: string | null }>;

/** The global function through which a mutant tells its search that the changed code has run. */
export const PROBE = "bftReached";

/** The text of a mutant. No line moves, so errors name the lines of the user's file. */
export function edited(source: string, { start, end, text, needsSemicolon }: SourceEdit): string {
  const breaksIn = (code: string) => code.match(/\r\n?|\n/g) ?? [];
  const lostBreaks = breaksIn(source.slice(start, end)).slice(breaksIn(text).length);
  // As in `return!isLate`.
  const gap = /\w/.test(source.charAt(start - 1)) ? " " : "";
  return source.slice(0, start) + (needsSemicolon ? ";" : gap) + text + lostBreaks.join("") + source.slice(end);
}

export function withProbe(edit: SourceEdit): SourceEdit {
  return { ...edit, text: `${PROBE}(${edit.text})` };
}
