import { capital, distinct, groupBy } from "@bft/core";
import { contentOf, leavesIn } from "@bft/sim";
import type { Letter } from "../../recording/notes.ts";
import { keyOf } from "../../recording/recording.ts";
import type { TraceSlice } from "../../recording/trace-slice.ts";
import { dependsOnChance, harmName, needsMessages } from "../counterfactual.ts";
import { type BeatDraft, draft, type SourceQuestion, type ViolationCause, WEIGHTS } from "../drafts.ts";
import { ids, type ReportNames } from "../names.ts";
import { whyAccepted } from "../questions.ts";
import { type BrokenHabit, differencesOf, isDoubtful, isFirm } from "./differences.ts";
import { traitsOf, votesInside } from "./traits.ts";
import { usualMessages } from "./usual.ts";

/** Each kind of lie that is tested takes a run. */
const TESTS_MAX = 5;
const LIES_MAX = 200;
const DIFFERENCES_MAX = 3;

/** A message of a liar, and what is odd about it. Those with the same `key` are odd in the same way. */
type Oddity = Readonly<{
  letter: Letter;
  key: string;
  doubt: number;
  texts: readonly string[];
  /** The guessed rule that it breaks. Without this field, it is certainly a lie. */
  guess?: BrokenHabit;
}>;

type Group<Item> = readonly [Item, ...Item[]];

/** The first group that is needed, or a member that is needed alone. It tries the first one and the last two. */
export function neededAmong<Item>(
  groups: readonly Group<Item>[],
  needs: (some: readonly Item[]) => boolean,
): Group<Item> | undefined {
  const group = groups.slice(0, TESTS_MAX).find((each) => needs(each));
  if (group === undefined || group.length === 1) return group;
  const one = distinct([group[0], ...group.slice(-2)]).find((each) => needs([each]));
  return one === undefined ? group : [one];
}

/** The oddest lie that a correct replica has taken, and without which the violation goes away. */
export function oddLieOf(slice: TraceSlice, names: ReportNames): ViolationCause | null {
  const lies = slice.letters.filter((each) => slice.lies(each.from) && takersOf(slice, each).length > 0).slice(-LIES_MAX);
  const all = slice.protocol.plain === undefined ? unlikeTruth(slice, names, lies) : unlikeOthers(slice, names, lies);
  const groups = [
    ...groupBy(
      all.toSorted((a, b) => a.doubt - b.doubt),
      ({ key }) => key,
    ).values(),
  ];
  const needed = neededAmong(groups, (group) =>
    needsMessages(
      slice,
      group.map(({ letter }) => letter),
    ),
  );
  if (needed === undefined) return null;
  const [{ letter, texts, guess }] = needed;
  const takers = takersOf(slice, letter);
  const [[replica, tick] = [0, 0]] = takers;
  const messages = needed.flatMap((each) => slice.messages.find(({ signed }) => signed === each.letter.signed) ?? []);
  const mightBeAllowed = guess !== undefined && !isFirm(guess);
  const isRandom = dependsOnChance(slice);
  const marked = mightBeAllowed || isRandom ? [] : messages;
  const without = needed.length > 1 ? `this lie and ${needed.length - 1} more like it` : "this lie";
  const result = isRandom
    ? "This lie is only a suspect, because the network is random."
    : `Without ${without}, the run has no ${harmName(slice)}.`;
  const sentences = [
    `What is odd: liar ${letter.from} sends ${subjectOf(slice, names, letter)}, and ${ids(takers.map(([id]) => id))} ${takers.length > 1 ? "take" : "takes"} it.`,
    ...texts,
    `${result}${mightBeAllowed ? " The protocol might allow it, and rely on another rule." : ""}`,
  ];
  const { kind } = contentOf(slice.protocol, letter.signed);
  return {
    drafts: sentences.map((text) => draft(text, "lie", WEIGHTS.vital, tick - 0.3)),
    views: messages.slice(0, 1).map(({ view }) => view),
    // Without causes, the rule that accepts the lie is quoted after the other steps.
    causes: guess !== undefined && isDoubtful(guess) ? undefined : marked,
    questions: [{ ...whyAccepted({ ...letter, kind }, replica, tick), isOdd: true }],
  };
}

const TRAITS_MAX = 8;

/** What a liar's message says, if nothing odd is known about it. */
export function contentDraft(slice: TraceSlice, names: ReportNames, { signed, tick }: SourceQuestion): BeatDraft | null {
  if (signed === undefined || slice.protocol.plain === undefined) return null;
  const { kind, empty, traits } = traitsOf(slice.protocol, slice.plan, signed);
  const readable = [...traits].filter(([name, { sort, value }]) =>
    sort === "digest" ? names.batches.has(String(value)) && name !== "digest" : sort === "view",
  );
  const parts = [
    ...readable.slice(0, TRAITS_MAX).map(([name, { value }]) => `${name} = ${names.value(value)}`),
    ...empty.map((field) => `no ${field}`),
  ];
  return parts.length === 0
    ? null
    : draft(`Liar ${signed.signer.id} sends ${kind} with ${parts.join(", ")}.`, "lie", WEIGHTS.vital, tick - 0.3);
}

/** Such as `vote for "set x a" in view 2`. */
export function subjectOf(slice: TraceSlice, names: ReportNames, { program, signed }: Letter): string {
  if (program !== undefined) {
    const height = slice.isChainedProgram ? "" : `${names.seq(program.height)}, `;
    return `${program.type} for ${height}${names.view(program.round)}`;
  }
  const said = slice.reader.read(signed, slice.seq);
  return said === null ? signed.kind : names.dated(said);
}

function takersOf(slice: TraceSlice, { taken }: Letter): readonly (readonly [replica: number, tick: number])[] {
  return [...taken].filter(([id]) => !slice.lies(id));
}

/** A search makes up its lies, so they replace no true message. They are compared with those of correct replicas. */
function unlikeOthers(slice: TraceSlice, names: ReportNames, lies: readonly Letter[]): readonly Oddity[] {
  const own = lies.filter(({ signed }) => signed.kind === "own");
  if (own.length === 0) return [];
  const usual = usualMessages(slice);
  const sent = new Set(own.map(({ signed }) => keyOf(signed)));
  // A liar can sign a message that it only shows inside a certificate.
  const isHidden = (vote: Letter["signed"]) => slice.lies(vote.signer.id) && !sent.has(keyOf(vote));
  const parts = own.flatMap((letter) =>
    [letter.signed, ...votesInside(slice.protocol, letter.signed).filter(isHidden)].map((signed) => ({ letter, signed })),
  );
  return parts.flatMap(({ letter, signed }) => {
    const lie = traitsOf(slice.protocol, slice.plan, signed);
    if (slice.isRelay(lie)) return [];
    const where = signed === letter.signed ? "" : `the ${lie.kind} of liar ${signed.signer.id} in it: `;
    const all = differencesOf(lie, usual.get(lie.kind) ?? [], (value) => names.value(value)).slice(0, DIFFERENCES_MAX);
    const texts = all.map(
      (each) => `- ${where}${each.actual}; all ${each.samples} samples from correct replicas have ${each.usual}.`,
    );
    const [first] = all;
    if (first === undefined) return signed === letter.signed ? fromNoLeader(slice, names, letter) : [];
    return {
      letter,
      key: `${lie.kind} ${first.trait}`,
      doubt: first.doubt,
      guess: first,
      texts,
    };
  });
}

function fromNoLeader(slice: TraceSlice, names: ReportNames, letter: Letter): readonly Oddity[] {
  const proposal = slice.messages.find(({ signed, phase, seq }) => signed === letter.signed && phase === 0 && seq === slice.seq);
  const leader = proposal === undefined ? null : slice.leaderOf(proposal.view);
  if (proposal === undefined || leader === null || leader === letter.from) return [];
  // In some protocols, all replicas propose.
  const isUsual = slice.messages.some(
    ({ phase, from, view }) => phase === 0 && view === proposal.view && from !== leader && !slice.lies(from),
  );
  if (isUsual) return [];
  const text = `${capital(names.view(proposal.view))} has another ${slice.protocol.words.primary}: replica ${leader}.`;
  return [{ letter, key: "no leader", doubt: 0, texts: [text] }];
}

/** A program's lie changes a message that the program wanted to send. The latest lie is the nearest to a crash. */
function unlikeTruth(slice: TraceSlice, names: ReportNames, lies: readonly Letter[]): readonly Oddity[] {
  const leavesOf = ({ message }: Letter["signed"]) => new Map(leavesIn("body" in message ? message.body : {}));
  return lies.flatMap((letter) => {
    const name = letter.program?.lie;
    if (name === undefined || letter.program?.invention !== undefined) return [];
    const lie = leavesOf(letter.signed);
    const truths = (letter.reaction?.honest ?? []).map(leavesOf).filter((truth) => truth.get("type") === lie.get("type"));
    const changes = truths.map((truth) => {
      const show = (leaves: typeof lie, path: string) => (leaves.has(path) ? names.value(leaves.get(path)) : "missing");
      const paths = distinct([...lie.keys(), ...truth.keys()]).filter((path) => lie.get(path) !== truth.get(path));
      return paths.map((path) => {
        const [told, right] = [show(lie, path), show(truth, path)];
        return told === right ? `- ${path} is changed.` : `- ${path} is ${told}; in the true message, it is ${right}.`;
      });
    });
    const [fewest = []] = changes.sort((a, b) => a.length - b.length);
    const doubt = slice.end - Math.max(...letter.taken.values());
    return {
      letter,
      key: `${letter.program?.type} ${name}`,
      doubt,
      texts: [`It is the lie "${name}".`, ...fewest.slice(0, DIFFERENCES_MAX)],
    };
  });
}
