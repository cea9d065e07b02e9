// A liar can sign a vote that it never sends, and show it only inside a certificate. No message of the run is that
// vote, although it can be the very lie that the violation needs.
import { getOrCreate, groupBy, truthy } from "@bft/core";
import type { Letter } from "../recording/notes.ts";
import { NIL, type Saying } from "../recording/reading.ts";
import { keyOf } from "../recording/recording.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { draft, type GridMark, type PlacedDraft, WEIGHTS } from "./drafts.ts";
import { claimSigns, TERMS } from "./marks.ts";
import { ids, type ReportNames } from "./names.ts";
import { votesInside } from "./odd/traits.ts";
import { extrasOf } from "./talk.ts";

/** `carriers` are the messages of liars that have brought the vote to correct replicas. */
export type HiddenVote = Readonly<{ signed: Letter["signed"]; said: Saying; carriers: readonly [Letter, ...Letter[]] }>;

export function correctTakersOf(slice: TraceSlice, letters: readonly Letter[]): readonly number[] {
  return slice.correct.filter((id) => letters.some(({ taken }) => taken.has(id)));
}

const known = new WeakMap<TraceSlice, readonly HiddenVote[]>();

export function hiddenVotesOf(slice: TraceSlice): readonly HiddenVote[] {
  return getOrCreate(known, slice, () => hiddenVotesIn(slice));
}

function hiddenVotesIn(slice: TraceSlice): readonly HiddenVote[] {
  const lies = slice.letters.filter(
    (each) => slice.lies(each.from) && each.signed.kind === "own" && correctTakersOf(slice, [each]).length > 0,
  );
  const sent = new Set(lies.map(({ signed }) => keyOf(signed)));
  const all = lies.flatMap((carrier) =>
    votesInside(slice.protocol, carrier.signed)
      .filter((signed) => slice.lies(signed.signer.id) && !sent.has(keyOf(signed)))
      .map((signed) => ({ signed, carrier })),
  );
  return [...groupBy(all, ({ signed }) => keyOf(signed)).values()].flatMap(([{ signed, carrier }, ...later]): HiddenVote[] => {
    const said = slice.reader.read(signed, slice.seq);
    return said === null ? [] : [{ signed, said, carriers: [carrier, ...later.map((each) => each.carrier)] }];
  });
}

/** The sentences and cells for the hidden votes that say something about a batch of the report. */
export function hiddenVoteDrafts(slice: TraceSlice, names: ReportNames): readonly PlacedDraft[] {
  return hiddenVotesOf(slice).flatMap((vote): PlacedDraft[] => {
    const { signed, said, carriers } = vote;
    const claims = names.claimsIn(said.details);
    const isForBatch = said.digest !== null && said.digest !== NIL && names.root(said) !== null;
    if (!isForBatch && claims.length === 0) return [];
    const [carrier] = carriers;
    const { tick } = carrier;
    const view = slice.messages.find((each) => each.signed === carrier.signed)?.view ?? slice.viewAt(tick + 1);
    const isOfOtherView = !isForBatch && said.view !== null && said.view !== view;
    const kind = isOfOtherView ? `${said.kind}@${names.viewNumber(said.view)}` : said.kind;
    const what = truthy([TERMS.signs, kind, isForBatch && names.datedSign({ ...said, digest: said.digest })]).join(" ");
    const marks = [what, ...claimSigns(names, said.details)].map(
      (text): GridMark => ({ replica: signed.signer.id, tick, text, claims, about: said, term: "signs", tone: "lie" }),
    );
    const lies = [signed, ...(slice.sayings.get(carrier)?.phase === null ? [carrier.signed] : [])];
    return [{ ...draft(hiddenVoteText(slice, names, vote), "lie", WEIGHTS.telling, tick - 0.5), view, marks, lies }];
  });
}

function hiddenVoteText(slice: TraceSlice, names: ReportNames, { signed, said, carriers }: HiddenVote): string {
  const [carrier] = carriers;
  const message = slice.sayings.get(carrier);
  const owner = carrier.from === signed.signer.id ? "its" : `liar ${carrier.from}'s`;
  const where = message === undefined || slice.isRelay(message) ? "" : ` in ${owner} ${message.kind}`;
  const vote = names.dated(said) + extrasOf(slice, names, said);
  return `Liar ${signed.signer.id} signs ${vote}; it reaches ${ids(correctTakersOf(slice, carriers))} only inside a certificate${where}.`;
}
