// The lies that bft has invented from the fields of a program's messages. Their names say exactly what was changed, so
// a report tells them even where no further run can show that they matter, as for a hang.
import { distinct, groupBy, listed, truthy, without } from "@bft/core";
import { escaped, type InventedMessage, isCueFor, type LieCue, type Place, phrasesOfLie, wrappingText } from "@bft/sim";
import type { Letter } from "../../recording/notes.ts";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { dependsOnChance, harmName, isHarmless, needsMessages } from "../counterfactual.ts";
import { type BeatDraft, draft, type ViolationCause, WEIGHTS } from "../drafts.ts";
import { countText, type ReportNames } from "../names.ts";

/** Each lie that a report tells takes a run to test. */
const LIES_MAX = 4;
/** These lies can send a message that a program has really written, which then isn't marked as a lie. */
const REPEATS = /^(?:twice|echo)\([^+]*$/;

/** One message of a lie. */
type Telling = InventedMessage<Place> & Readonly<{ letter: Letter }>;
/** All messages in which one liar tells one lie about one type of message. */
type InventedLie = readonly [Telling, ...Telling[]];

/** The invented lies that have reached correct replicas. Null if there are none. */
export function inventedLiesOf(slice: TraceSlice, names: ReportNames): ViolationCause | null {
  const lies = [...groupBy(tellingsIn(slice), ({ letter, topic, lie }) => `${letter.from} ${topic.type} ${lie}`).values()];
  if (lies.length === 0) return null;
  const lastInput = slice.lastSteps.get(slice.violation.replicas[0] ?? -1)?.cause;
  const nearness = (lie: InventedLie) => Number(lie.some(({ letter }) => letter === lastInput));
  const told = lies.toSorted((a, b) => nearness(a) - nearness(b)).slice(-LIES_MAX);
  const needed = dependsOnChance(slice) ? [] : told.filter((lie) => isNeeded(slice, lie));
  const firsts = needed.map(([{ letter }]) => letter.signed);
  const causes = slice.messages.filter(({ signed }) => firsts.includes(signed));
  const rest = `The report leaves out ${countText(lies.length - told.length)} more of the run's invented lies.`;
  return {
    drafts: truthy([
      ...told.flatMap((lie) => draftsOf(slice, names, lie, needed.includes(lie))),
      lies.length > told.length && draft(rest, "lie", WEIGHTS.vital, 0),
    ]),
    views: causes.map(({ view }) => view),
    causes,
    questions: [],
  };
}

function cuesIn({ plan }: TraceSlice) {
  return plan.actions.filter((action) => action.kind === "cue");
}

function tellingsIn(slice: TraceSlice): readonly Telling[] {
  const marked = new Set(slice.letters.map(({ program }) => program?.invention?.lie));
  const repeats = cuesIn(slice).filter(({ behaviour }) => REPEATS.test(behaviour) && !marked.has(behaviour));
  return slice.letters.flatMap((letter): Telling | readonly Telling[] => {
    const { program, from, taken } = letter;
    if (program === undefined || !slice.correct.some((id) => taken.has(id))) return [];
    if (program.invention !== undefined) return { letter, ...program.invention };
    const told = repeats.filter((cue) => isCueFor(cue, from, program) && !isUnsentEcho(slice, cue.behaviour, letter));
    return told.map((cue) => ({ letter, lie: cue.behaviour, topic: program }));
  });
}

/** If the liar lacks the message to copy, it sends no copy along with `truth`, and the echo has no effect. */
function isUnsentEcho({ letters }: TraceSlice, lie: string, truth: Letter): boolean {
  const isCopy = ({ from, tick, lastSent, program }: Letter) => {
    if (program === undefined || from !== truth.from || lastSent < truth.tick || tick > truth.lastSent) return false;
    return lie.startsWith(`echo(${escaped(program.type)}/${program.height}/${program.round}/`);
  };
  return lie.startsWith("echo(") && !letters.some((each) => each !== truth && isCopy(each));
}

function cuesOf(slice: TraceSlice, tellings: InventedLie) {
  const isUsed = (cue: LieCue) =>
    tellings.some(({ letter, lie, topic }) => cue.behaviour === lie && isCueFor(cue, letter.from, topic));
  return cuesIn(slice).filter(isUsed);
}

/** A lasting lie would go on with other messages, so the test removes its line from the script. */
function isNeeded(slice: TraceSlice, lie: InventedLie): boolean {
  const cues = cuesOf(slice, lie);
  const letters = lie.map(({ letter }) => letter);
  if (cues.length === 0) return needsMessages(slice, letters);
  return isHarmless(slice, { ...slice.plan, actions: without(slice.plan.actions, ...cues) }, {});
}

function draftsOf(slice: TraceSlice, names: ReportNames, tellings: InventedLie, isCause: boolean): readonly BeatDraft[] {
  const [{ letter, lie, topic, wrapped }] = tellings;
  const places = distinct(tellings.map(({ topic: { height, round } }) => `${names.seq(height)}, ${names.view(round)}`));
  const isLasting = cuesOf(slice, tellings).some(({ onward }) => onward);
  const again = places.length > 1 ? ` and in ${countText(places.length - 1)} more` : "";
  const where = `its ${topic.type} (${places[0]})${isLasting ? ` and in every later ${topic.type}` : again}`;
  const takers = slice.correct.filter((id) => tellings.some((each) => each.letter.taken.has(id)));
  const truths = slice.letters.filter(
    ({ from, isHonest, program }) =>
      from === letter.from &&
      isHonest &&
      program?.type === topic.type &&
      program.height === topic.height &&
      program.round === topic.round,
  );
  // The run without the lie still loses the true message, so that run doesn't show that the false field matters.
  const isInstead = harmName(slice) === "fork" && takers.some((id) => !truths.some(({ taken }) => taken.has(id)));
  const doubt = isInstead ? ` (not tried: the true ${topic.type} in its place)` : "";
  const result = isCause ? `; without it, the run has no ${harmName(slice)}${doubt}` : "";
  const sentences = [
    `Replica ${letter.from} lies in ${where}: it ${listed(phrasesOfLie(lie))}${wrappingText(wrapped)}.`,
    `${names.subject(takers, "get")} this lie${result}.`,
  ];
  // In a chain, all messages have one height, which readers would confuse with that of a decision.
  const heights = distinct(slice.letters.flatMap(({ program, isHonest }) => (isHonest ? (program?.height ?? []) : [])));
  const shortened = (text: string) => (heights.length === 1 ? text.replaceAll(`(height ${heights[0]}, `, "(") : text);
  return sentences.map((text) => draft(shortened(text), "lie", WEIGHTS.vital, letter.tick));
}
