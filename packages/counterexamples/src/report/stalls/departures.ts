import { groupBy, plural, viewInEpoch, viewName } from "@bft/core";
import type { Letter, RecordedReaction } from "../../recording/notes.ts";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { draft, type LeaderLoop, type PlacedDraft, type SourceQuestion, WEIGHTS } from "../drafts.ts";
import { idsDo, type ReportNames } from "../names.ts";
import { lieText } from "./moves.ts";

// How the replicas leave the views of a loop: which views they skip, and which line ends a view if no timer does.

/** The step in which a replica goes from `view` to `next`. */
export interface ViewDeparture extends Pick<RecordedReaction, "replica" | "tick"> {
  readonly view: number;
  readonly next: number;
  /** True if there are views between the two, and the replica sends nothing in them. */
  readonly skips: boolean;
  /** The field of the memory that holds the view. */
  readonly field: string | null;
  /** Null without such a field, because a recording might then lack the step that has changed the view. */
  readonly cause: RecordedReaction["cause"];
}

/** In the order of time. */
export function departuresIn(slice: TraceSlice, { core, views }: LeaderLoop): readonly ViewDeparture[] {
  const all = core.flatMap((replica) => {
    const steps = slice.reactions.filter((each) => each.replica === replica && each.place?.seq === slice.seq);
    return steps.flatMap((step, index): ViewDeparture[] => {
      const before = steps[index - 1];
      const [view, next] = [before?.place?.view, step.place?.view];
      if (view === undefined || next === undefined || next <= view || !views.includes(view)) return [];
      const holdsView = (name: string) =>
        before?.remembered?.[name] === viewInEpoch(view) && step.remembered?.[name] === viewInEpoch(next);
      const field = [slice.protocol.words.view, ...Object.keys(step.remembered ?? {})].find(holdsView) ?? null;
      const skips = next > view + 1 && !slice.sentBy(replica).some((each) => each.view > view && each.view < next);
      return [{ replica, tick: step.tick, view, next, skips, field, cause: field === null ? null : step.cause }];
    });
  });
  return all.sort((a, b) => a.tick - b.tick);
}

/** Such as `0 and 1 skip view 8: vote of view 9 from liar 3 takes them to view 9.` */
export function skipsOf(slice: TraceSlice, names: ReportNames, departures: readonly ViewDeparture[]): readonly PlacedDraft[] {
  const skips = departures.filter((each) => each.skips);
  const alike = groupBy(skips, (each) => `${each.view} ${each.next} ${causeText(slice, names, each)}`);
  return [...alike.values()].map((all) => {
    const [{ view, next }] = all;
    const replicas = all.map(({ replica }) => replica);
    const skipped =
      next === view + 2
        ? names.view(view + 1)
        : `${plural(slice.protocol.words.view)} ${viewName(view + 1)} to ${viewName(next - 1)}`;
    const cause = causeText(slice, names, all[0]);
    const why = cause === null ? "" : `: ${cause} takes ${replicas.length > 1 ? "them" : "it"} to ${names.view(next)}`;
    const tick = Math.max(...all.map((each) => each.tick));
    return { ...draft(`${idsDo(replicas, "skip")} ${skipped}${why}.`, "fault", WEIGHTS.vital, tick), view };
  });
}

function causeText(slice: TraceSlice, names: ReportNames, { cause, view }: ViewDeparture): string | null {
  if (cause === null) return null;
  return typeof cause === "string" ? `the timer "${cause}"` : letterText(slice, names, cause, view);
}

function letterText(slice: TraceSlice, names: ReportNames, letter: Letter, view: number): string {
  return `the ${lieText(slice, names, letter, view)} from ${slice.lies(letter.from) ? "liar" : "replica"} ${letter.from}`;
}

/**
 * Adds the question of why a message, and no timer, has ended a view. In many protocols, the votes of correct replicas
 * end each view. So it comes first only if the message is a liar's, or if the replica skips a view.
 */
export function withDeparture(
  slice: TraceSlice,
  names: ReportNames,
  departures: readonly ViewDeparture[],
  questions: readonly SourceQuestion[],
): readonly SourceQuestion[] {
  const candidates = departures.flatMap(({ replica, tick, view, next, skips, field, cause }) => {
    if (field === null || !(cause instanceof Object)) return [];
    const why = `replica ${replica} leaves ${names.view(view)} for ${names.view(next)}`;
    const question: SourceQuestion = { why, replica, tick, did: "write", name: field };
    return { question, isOdd: skips || slice.lies(cause.from) };
  });
  const odd = candidates.find(({ isOdd }) => isOdd);
  if (odd !== undefined) return [odd.question, ...questions];
  return [...questions, ...candidates.slice(0, 1).map(({ question }) => question)];
}
