import { capital, distinct, groupBy, truthy, without } from "@bft/core";
import type { Letter } from "../recording/notes.js";
import type { Saying } from "../recording/reading.js";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.js";
import type { Recap } from "./counterexample.js";
import type { LastSection } from "./drafts.js";
import { holdersText } from "./kept.js";
import { idsText } from "./marks.js";
import { countText, type ReportNames, sendersOf } from "./names.js";
import { extrasOf } from "./talk.js";

// A report can't know which vote was the mistake. So it lists all that was sent in the views that matter.

const VIEWS_MAX = 6;
/** In so many further views, it lists only what liars have sent. */
const OTHER_VIEWS_MAX = 3;
/** A sentence has room for so many different messages. */
const ITEMS_MAX = 8;

type Said = Letter & Saying;
type Sentence = Omit<Recap, "isVital">;

/** A proposal, a vote, or a message about a view, such as a timeout. Other messages pass on a batch. */
export function isStep(slice: TraceSlice, saying: Saying): boolean {
  return slice.isVoteOrProposal(saying) || saying.digest === null;
}

/** If a protocol declares no votes, this is the replica's last message. */
export function lastStepOf(slice: TraceSlice, replica: number): SliceMessage | undefined {
  const sent = slice.sentBy(replica);
  const last = sent.findLast((each) => slice.isVoteOrProposal(each) || (isStep(slice, each) && each.namesView)) ?? sent.at(-1);
  if (last?.program === undefined || last.phase !== null) return last;
  // Every message of a program has a round, even a fetch. The replica waits with the message that it goes on repeating.
  // If it repeats several, the newest counts, because the older ones are usually heartbeats.
  const isStillRepeated = last.lastSent > (last.tick + slice.end) / 2;
  const outlasts = ({ view, lastSent }: SliceMessage) =>
    view > last.view || (view === last.view && lastSent > last.lastSent && !isStillRepeated);
  return sent.findLast((each) => each.phase === null && outlasts(each)) ?? last;
}

/** The most important sentences first. */
export function recapOf(
  slice: TraceSlice,
  names: ReportNames,
  { voted = [], odd = [], views, label, loop, turn }: LastSection,
): readonly Recap[] {
  const keyViews = distinct([...voted, ...views]).slice(0, VIEWS_MAX);
  const dated = slice.messages.filter(({ namesView }) => namesView);
  const rest = restOf(slice, dated);
  const saidIn = (view: number | null) => (view === null ? rest : dated.filter((each) => each.view === view));
  const liesIn = (view: number | null) => liesRecap(slice, names, view, saidIn(view));
  const stepsIn = (view: number | null) => stepsRecap(slice, names, view, saidIn(view));
  const lying = distinct(dated.filter((each) => isTakenLie(slice, each)).map(({ view }) => view));
  // In a loop within one view, the same lies come in each turn, and name ever later views.
  const repeatsLies = turn !== undefined && loop === undefined;
  const others = repeatsLies ? [] : without(lying, ...odd, ...keyViews);
  const steps = [...keyViews, null].flatMap(stepsIn);
  const lies = distinct([...odd, ...keyViews, ...(repeatsLies ? [] : [null])]).flatMap(liesIn);
  // A stall has its cause at the beginning, and a fork near its end.
  const all =
    label === "stuck"
      ? [...steps, ...lies, ...others.slice(0, OTHER_VIEWS_MAX).flatMap(liesIn)]
      : [...steps.slice(0, 1), ...lies, ...steps.slice(1), ...others.slice(-OTHER_VIEWS_MAX).flatMap(liesIn)];
  // If the views go on, the cause already tells the proposal and the first votes of each.
  const messages = all.map((each) => ({ ...each, isVital: loop === undefined || each.view === voted[0] }));
  // The cause of a stall says itself which certificates are missing.
  const certificates = keyViews.flatMap((view, index): Recap[] => {
    const text = holdersText(slice, names, view);
    return text === null ? [] : [{ view, text, tone: "plain", isVital: index === 0 && label === "fatal" }];
  });
  const vital = certificates.filter(({ isVital }) => isVital);
  return [...messages.slice(0, 1), ...vital, ...messages.slice(1), ...without(certificates, ...vital)];
}

function isTakenLie(slice: TraceSlice, { from, taken }: Letter): boolean {
  return slice.lies(from) && slice.correct.some((id) => taken.has(id));
}

/** The messages in the time of the report that belong to none of its views, and to no other number. */
function restOf(slice: TraceSlice, dated: readonly SliceMessage[]): readonly Said[] {
  const parts = dated.flatMap((each) => truthy([each, slice.evidenceOf(each)]));
  const known = new Set(parts.map(({ signed }) => signed));
  return [...slice.sayings].flatMap(([letter, saying]) => {
    const isOurs = (saying.seq ?? slice.seq) === slice.seq && (slice.seq === 1 || letter.tick >= slice.beginning);
    return isOurs && !known.has(letter.signed) && !slice.isRelay(saying) ? { ...letter, ...saying } : [];
  });
}

function stepsRecap(slice: TraceSlice, names: ReportNames, view: number | null, said: readonly Said[]): readonly Sentence[] {
  const isListed = (one: Said) => (view === null ? one.view === null && slice.isVote(one) : isStep(slice, one));
  // What a replica tells itself is noted before the other messages of that step.
  const steps = said
    .filter((each) => !slice.lies(each.from) && isListed(each))
    .sort((a, b) => a.tick - b.tick || Number(b.phase === 0) - Number(a.phase === 0));
  const textOf = (step: Said) => {
    const flags = Object.keys(step.details).filter((name) => step.details[name] === true);
    return truthy([names.kindFor(step), flags.join(", ")]).join(" with ");
  };
  const items = itemsOf(slice, steps, textOf, (some) => `by ${idsText(sendersOf(some))}`);
  const start = view === null ? "Also sent" : `Sent in ${names.view(view)}`;
  return items === "" ? [] : [{ view, text: `${start}: ${items}.`, tone: "plain" }];
}

function liesRecap(slice: TraceSlice, names: ReportNames, view: number | null, said: readonly Said[]): readonly Sentence[] {
  const lies = said.filter((each) => isTakenLie(slice, each));
  const textOf = (lie: Said) => (view === null ? names.dated(lie) : names.kindFor(lie)) + extrasOf(slice, names, lie);
  const toText = (some: readonly Said[]) =>
    `to ${idsText(slice.correct.filter((id) => some.some(({ taken }) => taken.has(id))))}`;
  return [...groupBy(lies, ({ from }) => from)].map(([liar, own]) => {
    const start = view === null ? `also from liar ${liar}` : `from liar ${liar} in ${names.view(view)}`;
    return { view, text: `${capital(start)}: ${itemsOf(slice, own, textOf, toText)}.`, tone: "lie" };
  });
}

/** Votes for two blocks with the same batch have the same text, but don't add up. */
function itemsOf(
  slice: TraceSlice,
  all: readonly Said[],
  textOf: (one: Said) => string,
  who: (some: readonly Said[]) => string,
): string {
  const items = [...groupBy(all, textOf)].map(([text, alike]) => {
    const ballots = [...groupBy(alike, (each) => slice.ballotOf(each)).values()].slice(0, ITEMS_MAX);
    return `${text} ${ballots.map(who).join(", and a different one ")}`;
  });
  return truthy([...items.slice(0, ITEMS_MAX), items.length > ITEMS_MAX && `${countText(items.length - ITEMS_MAX)} more`]).join(
    "; ",
  );
}
