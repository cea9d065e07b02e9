import { stakeOf, without } from "@bft/core";
import { thresholdOf } from "../recording/certificates.ts";
import { NIL } from "../recording/reading.ts";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import { needsSteps } from "./counterfactual.ts";
import { arrowsOf, draft, type ViolationCause, WEIGHTS } from "./drafts.ts";
import { ids, type ReportNames, sendersOf } from "./names.ts";
import { whySent } from "./questions.ts";

/**
 * A correct replica has voted for a batch in the view that decides it, and then casts the same kind of vote for nil.
 * Some protocols allow such a second vote, but only if the view can't decide. Others take the votes for nil as proof
 * of that. The result has `causes` only if the violation goes away without these votes.
 * @param settled one of the votes that have settled the batch
 */
export function desertionOf(slice: TraceSlice, names: ReportNames, settled: SliceMessage): ViolationCause | null {
  const inView = slice.messages.filter((each) => each.view === settled.view && slice.isVote(each) && !slice.lies(each.from));
  const backingOf = ({ from, kind, seq, tick }: SliceMessage) =>
    inView.find(
      (each) =>
        each.from === from && each.kind === kind && each.seq === seq && each.tick <= tick && each.digest === settled.digest,
    );
  const all = inView.filter((each) => each.digest === NIL && backingOf(each) !== undefined);
  const [first] = all;
  const earlier = first && backingOf(first);
  if (first === undefined || earlier === undefined) return null;
  const alike = all.filter(({ kind }) => kind === first.kind);
  const { from, view, tick, namesView } = first;
  const step = `${names.actor(from, first)} sends ${names.kindFor(first)}`;
  const when = namesView ? ` in that ${slice.protocol.words.view}` : "";
  const others = without(sendersOf(alike), from);
  const too = others.length === 0 ? "" : ` So ${others.length > 1 ? "do" : "does"} ${ids(others)}.`;
  const text = `${step}, although it has sent ${names.kindFor(earlier)}${when}.${too}${effectText(slice, names, alike)}`;
  const candidates = alike.length > 1 ? [[first], alike] : [alike];
  return {
    drafts: [draft(text, "fatal", WEIGHTS.vital, tick, arrowsOf(slice, names, alike))],
    views: [view],
    causes: candidates.find((steps) => needsSteps(slice, steps)) ?? [],
    questions: [whySent(names, first)],
  };
}

/** Says so if the votes for nil reach their threshold only with these second votes. Liars can always add theirs. */
function effectText(slice: TraceSlice, names: ReportNames, seconds: readonly SliceMessage[]): string {
  const [first] = seconds as readonly [SliceMessage];
  const voters = sendersOf(slice.alike(first));
  const rest = without([...voters, ...slice.liars], ...sendersOf(seconds));
  const threshold = thresholdOf(slice, first);
  if (threshold === null) return "";
  const { stake, name } = threshold;
  if (stakeOf(slice.plan, voters) < stake || stakeOf(slice.plan, new Set(rest)) >= stake) return "";
  return ` Without such second votes, ${names.kindFor(first)} would not have ${name}.`;
}
