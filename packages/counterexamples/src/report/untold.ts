// A report can't test each lie and each restart, so any of them might be one that the violation needs. Whatever the
// picture and the sentences leave out is therefore named here, with one sentence for each liar and kind of message.
import { ascending, capital, distinct, groupBy, listed, plural, truthy } from "@bft/core";
import type { Letter } from "../recording/notes.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import { type BeatDraft, draft, type GridMark, WEIGHTS } from "./drafts.ts";
import { correctTakersOf, hiddenVotesOf } from "./hidden-votes.ts";
import { restartsOf } from "./incidents.ts";
import { ids, type ReportNames } from "./names.ts";
import { extrasOf } from "./talk.ts";

/** A sentence spells out so many different messages, and otherwise gives only their kind and views. */
const VERSIONS_MAX = 2;
const VIEWS_MAX = 4;

/** `letters` have brought the lie, and `text` is like `vote for "set x a" in view 2`. */
type Lie = Readonly<{
  liar: number;
  kind: string;
  view: number | null;
  text: string;
  isHidden: boolean;
  letters: readonly Letter[];
}>;

/** @param told the sentences that the report has, and `drawn` the cells of its picture */
export function untoldOf(
  slice: TraceSlice,
  names: ReportNames,
  told: readonly BeatDraft[],
  drawn: readonly GridMark[],
): readonly BeatDraft[] {
  const messages = [...told, ...drawn].flatMap(({ sent = [] }) => sent);
  const parts = messages.flatMap((each) => truthy([each, slice.evidenceOf(each)]).map(({ signed }) => signed));
  const known = new Set([...parts, ...told.flatMap(({ lies = [] }) => lies)]);
  const groups = groupBy(liesOf(slice, names, known), ({ liar, kind, isHidden }) => `${liar} ${kind} ${isHidden}`);
  const deeds = [...groups.values()].map((lies) => ({ liar: lies[0].liar, deed: deedText(slice, names, lies) }));
  const lies = [...groupBy(deeds, ({ deed }) => deed)].map(([deed, some]) => {
    const [verb = "", ...rest] = deed.split(" ");
    const liars = some.map(({ liar }) => liar);
    const subject = liars.length > 1 ? `liars ${ids(liars)} also ${verb}` : `liar ${ids(liars)} also ${verb}s`;
    return draft(`${capital(subject)} ${rest.join(" ")}.`, "lie", WEIGHTS.vital, slice.end);
  });
  const marks = [...told.flatMap((each) => each.marks ?? []), ...drawn];
  const isTold = (replica: number, tick: number) =>
    marks.some((each) => each.replica === replica && each.isStart === true && Math.floor(each.tick ?? -1) === tick);
  return [...lies, ...restartsOf(slice, isTold)];
}

function liesOf(slice: TraceSlice, names: ReportNames, known: ReadonlySet<Letter["signed"]>): readonly Lie[] {
  // The liars of a loop send the same kinds in each turn, and the report tells one turn.
  const isInLoop = ({ tick }: Letter) => slice.violation.witness?.kind === "loop" && tick > (slice.healed?.tick ?? 0);
  const kindOf = (letter: Letter) => `${letter.from} ${slice.sayings.get(letter)?.kind}`;
  const inTurn = new Set(slice.letters.filter((each) => isInLoop(each) && known.has(each.signed)).map(kindOf));
  const isTold = (letter: Letter) => known.has(letter.signed) || (isInLoop(letter) && inTurn.has(kindOf(letter)));
  const sent = slice.letters.flatMap((letter): Lie[] => {
    const { from, isHonest, program } = letter;
    // The cause describes the lies that `bft` has invented for a program.
    if (!slice.lies(from) || isHonest || isTold(letter) || program?.invention !== undefined) return [];
    if (correctTakersOf(slice, [letter]).length === 0) return [];
    const facts = { liar: from, isHidden: false, letters: [letter] };
    if (program !== undefined) {
      const text = `${program.type} in ${names.view(program.round)}`;
      return [{ ...facts, kind: program.type, view: program.round, text }];
    }
    const said = slice.sayings.get(letter);
    // A message of the runtime, such as a batch, has no part in any decision. A script has it only if it needs it.
    if (said === undefined && letter.reaction === null)
      return [{ ...facts, kind: letter.signed.kind, view: null, text: letter.signed.kind }];
    if (said === undefined || slice.isRelay(said)) return [];
    return [{ ...facts, kind: said.kind, view: said.view, text: names.dated(said) + extrasOf(slice, names, said) }];
  });
  const hidden = hiddenVotesOf(slice).flatMap(({ signed, said, carriers }): Lie[] => {
    const text = names.dated(said) + extrasOf(slice, names, said);
    const lie = { liar: signed.signer.id, kind: said.kind, view: said.view, text, isHidden: true, letters: carriers };
    return known.has(signed) ? [] : [lie];
  });
  return [...sent, ...hidden];
}

/** Such as `send vote in views 1 and 2 to 3`. */
function deedText(slice: TraceSlice, names: ReportNames, lies: readonly [Lie, ...Lie[]]): string {
  const [{ kind, isHidden }] = lies;
  const takers = (some: readonly Lie[]) =>
    ids(
      correctTakersOf(
        slice,
        some.flatMap(({ letters }) => letters),
      ),
    );
  const versions = [...groupBy(lies, ({ text }) => text)];
  const isSpelled = versions.length <= VERSIONS_MAX;
  const joined = `${kind}${viewsText(slice, names, lies)}`;
  if (isHidden) return `sign ${isSpelled ? listed(versions.map(([text]) => text)) : joined}, only inside certificates`;
  if (!isSpelled) return `send ${joined} to ${takers(lies)}`;
  return `send ${versions.map(([text, some]) => `${text} to ${takers(some)}`).join(", and ")}`;
}

function viewsText({ protocol }: TraceSlice, names: ReportNames, lies: readonly Lie[]): string {
  const views = ascending(distinct(lies.flatMap(({ view }) => view ?? []))).map((view) => names.viewNumber(view));
  if (views.length === 0) return "";
  const noun = views.length > 1 ? plural(protocol.words.view) : protocol.words.view;
  return views.length > VIEWS_MAX ? ` in ${noun} between ${views[0]} and ${views.at(-1)}` : ` in ${noun} ${listed(views)}`;
}
