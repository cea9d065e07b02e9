import { glyphs, printable, shorten } from "@bft/basics/format";
import { ascending, distinct, range, runsOf, stakeOf } from "@bft/core";
import {
  type Account,
  type Act,
  answerOf,
  type Delivery,
  deceivedIn,
  hasFetched,
  hasLearned,
  isNeedless,
  isSkipped,
  type Lie,
  neededIn,
  outcomeOf,
  type Phase,
  resultsAt,
  resultsText,
  type Tally,
  tallyOf,
  toldIn,
  type Version,
  versionsOf,
} from "@bft/observe/account";
import { type Line, type Span, span, type Tone } from "../../terminal/line.ts";

/** How much room a vote gets: two columns, one, or none, which leaves only the count. */
export type Density = "spaced" | "tight" | "counts";

/** What the cells of one figure have in common. */
export interface Scene {
  readonly account: Account;
  readonly act: Act | null;
  readonly lies: readonly Lie[];
  readonly density: Density;
  /** False if the cells must leave out the words that they can do without. */
  readonly isWordy: boolean;
}

const RESULT_WIDTH = 12;
const LETTERS = "ABCDEFGH";

/** The signs that need an explanation, and the explanation. */
export const SIGNS = {
  late: "too late to count",
  none: "no vote",
  down: "down",
  lost: "lost",
  refused: "refused",
  false: "false reply",
  other: "other reply",
} as const;

/** `means` lets the legend list only the signs that the figure contains. */
export type Mark = Span & { readonly means?: keyof typeof SIGNS | "enough" };

const mark = (text: string, tone: Tone, means: keyof typeof SIGNS): Mark => ({ text, tone, means });

export function letterOf({ batches }: Account, digest: string | null): string {
  return digest === null ? glyphs.on : (LETTERS[batches.findIndex((batch) => batch.digest === digest)] ?? "Z");
}

/** The first batch is plain, so that each other one stands out. Without a liar, another batch is no lie. */
export function batchTone({ batches, liars }: Account, digest: string | null): Tone {
  if (digest === null || batches[0]?.digest === digest) return "plain";
  return liars.size > 0 ? "lying" : "strong";
}

export function roleCell({ account, act, lies }: Scene, id: number): Span {
  const { liars, down, rules } = account;
  const hasLied = lies.some(({ replica }) => replica === id);
  if ((act?.down ?? down).includes(id) && !hasLied) return span(`${glyphs.down} down`, "bad");
  if (liars.has(id)) return span(`${glyphs.lying} ${hasLied ? "lies" : "liar"}`, "lying");
  if (act !== null && deceivedIn(account, act).includes(id)) return span(`${glyphs.deceived} deceived`, "warn");
  if (act?.leader === null && act.collector === id) return span(`${glyphs.primary} next ${rules.words.primary}`, "primary");
  return act?.leader === id ? span(`${glyphs.primary} ${rules.words.primary}`, "primary") : span("");
}

function idsText(ids: readonly number[], density: Density): string {
  const runs = runsOf(ascending(ids), (run, id) => run.at(-1) === id - 1);
  return runs
    .flatMap((run) => (run.length < 4 ? run.map(String) : `${run[0]}-${run.at(-1)}`))
    .join(density === "spaced" ? " " : ",");
}

function sentCell({ account, density }: Scene, versions: readonly Version[], tone: Tone): Line {
  const texts = versions.map(({ says, to }) => {
    const whom = to.length === account.rules.replicas - 1 ? "all" : idsText(to, density);
    return `${letterOf(account, says)}${density === "spaced" ? " to " : "→"}${whom}`;
  });
  return [span(shorten(texts.join(density === "spaced" ? ", " : " "), density === "counts" ? 14 : 24), tone)];
}

/** What a replica sent or got in one phase. */
export function phaseCell(scene: Scene, act: Act, phase: Phase, id: number): readonly Mark[] {
  const { account, lies } = scene;
  const versions = versionsOf(phase, id);
  const lie = lies.find((each) => each.kind !== "false-reply" && each.phase === phase && each.replica === id);
  if (lie !== undefined) return sentCell(scene, lie.kind === "two-faced" ? lie.versions : versions, "lying");
  const received = phase.messages.filter(({ to }) => to === id);
  const hasArrived = received.some(({ fate }) => fate !== "sent" && fate !== "lost");
  if (act.down.includes(id) && !hasArrived && versions.length === 0) return [];
  if (phase.isVote && received.length > 0) return tallyCell(scene, act, phase, id);
  if (versions.length > 0) return sentCell(scene, versions, "plain");
  if (phase.isVote) return [mark(glyphs.off, "dim", "none")];
  const told = toldIn(act, id);
  const message = received.find(({ fate }) => fate === "counted") ?? received[0];
  if (told !== null) return [span(letterOf(account, told), batchTone(account, told))];
  return message === undefined || message.fate === "sent" ? [span("–", "dim")] : [markOf(scene, message, false)];
}

function markOf({ account }: Scene, { says, fate }: Delivery, hasQuorum: boolean): Mark {
  if (fate === "counted") return span(letterOf(account, says), batchTone(account, says));
  if (fate === "lost") return mark(glyphs.cut, "bad", "lost");
  if (fate === "refused") return mark(glyphs.convicted, "bad", "refused");
  if (fate === "sent" && !hasQuorum) return mark(glyphs.off, "dim", "none");
  const tone = batchTone(account, says) === "lying" ? "lying" : "dim";
  return mark(says === null ? glyphs.busy : letterOf(account, says).toLowerCase(), tone, "late");
}

function tallyCell(scene: Scene, act: Act, phase: Phase, id: number): readonly Mark[] {
  const { rules } = scene.account;
  const tally = tallyOf(rules, act, phase, id);
  const marks = range(rules.replicas).map((from) => {
    const sent = phase.messages.filter((message) => message.from === from && message.to === id);
    const message = sent.find(({ fate }) => fate === "counted") ?? sent[0];
    if (message !== undefined) return markOf(scene, message, tally.hasQuorum);
    return act.down.includes(from) ? mark(glyphs.down, "bad", "down") : mark(glyphs.off, "dim", "none");
  });
  // Only the next leader's count decides whether a view begins.
  const isCounting = act.collector === null || act.collector === id;
  const isSpare = !tally.hasQuorum && isNeedless(scene.account, act, phase, id);
  const count = isSpare ? span(`${stakeOf(rules, tally.voters)}`, "dim") : countOf(scene, phase, tally);
  return [...spread(marks, scene.density), ...(isCounting ? [count] : [])];
}

function enoughMark(amount: number, tone: Tone = "good"): Mark {
  return { text: `${amount} ${glyphs.enough}`, tone, means: "enough" };
}

function countOf({ account, isWordy }: Scene, phase: Phase, { says, voters, contrary, hasQuorum }: Tally): Mark {
  if (hasQuorum) return enoughMark(stakeOf(account.rules, voters));
  const which = contrary.length === 0 ? "" : ` ${isWordy ? "for " : ""}${letterOf(account, says)}`;
  return span(`${stakeOf(account.rules, voters)}/${neededIn(account.rules, phase)}${which}`, "warn");
}

/** An answer is nothing good if a lie has worked. */
export function answerTone(account: Account): Tone {
  const { kind } = outcomeOf(account);
  return kind === "diverged" || kind === "misled" ? "bad" : "good";
}

export function spread(marks: readonly Mark[], density: Density): readonly Mark[] {
  if (density === "counts") return [];
  return [...marks.flatMap((each) => (density === "spaced" ? [each, span(" ")] : each)), span(" ")];
}

/** What a replica executed, and what it told the client. */
export function replyCell({ account, lies, isWordy }: Scene, id: number): Line {
  const execution = account.executions.find(({ replica }) => replica === id);
  const falseReply = lies.find((lie) => lie.kind === "false-reply" && lie.replica === id);
  const brief = (text: string) => shorten(printable(text), RESULT_WIDTH);
  if (falseReply?.kind === "false-reply") return [span(`${glyphs.lying} ${brief(resultsText(falseReply.results))}`, "lying")];
  if (execution === undefined) return account.down.includes(id) ? [] : [span("–", "dim")];
  const letter = letterOf(account, execution.digest);
  if (account.down.includes(id)) return [span(`${letter} later`, "dim")];
  const results = resultsAt(account, execution) ?? execution.requests[0]?.results;
  const isTorn = outcomeOf(account).kind === "diverged" && !account.liars.has(id);
  const result = isSkipped(account, execution) ? " skipped" : results === undefined ? "" : ` → ${brief(resultsText(results))}`;
  if (hasFetched(account, execution) || hasLearned(account, execution))
    return [span(`fetches ${letter}${isWordy ? result : ""}`, isTorn ? "bad" : "warn")];
  return [span(letter + result, isTorn ? "bad" : "plain")];
}

/** Which replies the client's answer rests on. */
export function answerCell({ account, lies, density }: Scene): readonly Mark[] {
  const { rules, replies, request, down } = account;
  if (request === null) return [];
  const answer = answerOf(account);
  const marks = range(rules.replicas).map((id) => {
    const said = replies.flatMap(({ replica, results }) => (replica === id ? resultsText(results) : []));
    if (lies.some((lie) => lie.kind === "false-reply" && lie.replica === id)) return mark(glyphs.lying, "lying", "false");
    if (said.length === 0) return down.includes(id) ? mark(glyphs.down, "bad", "down") : span(glyphs.off, "dim");
    if (answer === null || answer.by.includes(id)) return span(glyphs.on);
    return said.includes(resultsText(answer.results)) ? mark(glyphs.busy, "dim", "late") : mark(glyphs.unequal, "bad", "other");
  });
  if (answer !== null)
    return [...spread(marks, density), enoughMark(rules.stakes ? stakeOf(rules, answer.by) : rules.answers, answerTone(account))];
  const texts = replies.map(({ results }) => resultsText(results));
  const most = Math.max(0, ...distinct(texts).map((text) => texts.filter((each) => each === text).length));
  const unanswered = most < rules.answers ? `${most}/${rules.answers}` : "no answer";
  return [...spread(marks, density), span(request.answer === null ? unanswered : "not used", "warn")];
}
