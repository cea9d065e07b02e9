import {
  counted,
  plural,
  prefixed,
  printable,
  replicasNamed,
  shorten,
  timeSpan,
  widthOf,
  withoutFiller,
} from "@bft/basics/format";
import { verdictText } from "@bft/cluster/classic/words";
import { isDag } from "@bft/cluster/model/dag";
import type { ExecutedRange } from "@bft/cluster/model/model";
import { distinct, getOrCreate, truthy, without } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import {
  type Account,
  answerOf,
  chainOf,
  changeBefore,
  changeName,
  correctExecutions,
  EMPTY_NAME,
  hasNumber,
  hiddenLiesIn,
  isEmpty,
  isInternal,
  isSkipped,
  lackOfReplies,
  liesIn,
  operationsName,
  outcomeOf,
  raceText,
  resultsText,
  shownRound,
  skipName,
  skipWords,
  stepsOf,
  tookMs,
} from "@bft/observe/account";
import { INSTANCE_TONES } from "../../terminal/instance.ts";
import { type Line, lineWidth, type Span, span } from "../../terminal/line.ts";
import { subjectOf } from "../figure/figure.tsx";
import { hasChange, isAftermath, isIdle, worthTelling } from "../figure/replay.ts";
import type { DashboardState } from "../state.ts";
import { type HistoryItem, historyItem } from "./item.ts";
import { type Reported, reportsOf } from "./reports.ts";
import { begunAtMs, decidedAtMs } from "./timeline.ts";
import { timeoutText } from "./views.ts";

const SUBJECT_WIDTH = 32;
const RESULT_WIDTH = 16;
/** The time of day has whole milliseconds. A request must not come before the view change that it has waited for. */
const CLOCK_ERROR_MS = 2;
/** A replica that executes a number so long after the first one has only caught up. */
const LATE_MS = 1000;

/** What a row says after the request's name. The later clauses are left out if the row is full. */
type Clauses = Readonly<{ result: readonly Span[]; more: readonly Span[]; weight: HistoryItem["weight"] }>;

/** Accounts never change, and each frame asks about the same ones. */
const known = new WeakMap<Account, Clauses>();

/** The latest `count` requests, the one that is replayed, the first fork, and the latest that timed out. */
export function requestItems(state: DashboardState, count: number, columns: number): readonly HistoryItem[] {
  const { cluster, replay } = state;
  const all = worthTelling(state.accounts).filter(
    (account, index, sorted) => correctExecutions(account).length > 0 || !isAftermath(account, sorted[index - 1] ?? account),
  );
  const timedOut = all.findLast((account) => hasChange(account) && timeoutText(account) !== null);
  const forkSeq = cluster.fork?.seq;
  const accounts = all.filter(
    (each, index) => index >= all.length - count || each === timedOut || each.seq === forkSeq || each.seq === replay.account?.seq,
  );
  const ranges = reportsOf(cluster, "executed");
  const decidedMs = (account: Account) => (decidedAtMs(state, account) ?? 0) + CLOCK_ERROR_MS;
  const timeOf = (account: Account) =>
    correctExecutions(account).length > 0 ? decidedMs(account) : Math.max(begunAtMs(state, account), ...accounts.map(decidedMs));
  const told = [...all, ...state.accounts.filter(isIdle)];
  const isTold = ({ from, to }: ExecutedRange) => told.some(({ seq }) => seq >= from && seq <= to);
  const untold = ranges.slice(-count).filter((range) => !isTold(range));
  const items = accounts.flatMap((account): HistoryItem[] => {
    const { seq } = account;
    const timeout = timeoutText(account);
    const weight = account === timedOut ? "latest-view" : "minor";
    const before =
      timeout === null ? [] : [{ atMs: timeOf(account), sentences: [[span(timeout, "warn")]], weight, seq } as const];
    const item = accountItem(account, timeOf(account), columns);
    // What follows from a fork must not displace the fork and its cause.
    const isSequel = seq > (forkSeq ?? seq) && outcomeOf(account).kind === "diverged";
    return [...before, isSequel ? { ...item, weight: "routine" } : item];
  });
  const gaps = accounts
    .slice(0, -1)
    .flatMap((each, index) => gapItem(state, each, accounts[index + 1] as Account, timeOf(each)) ?? []);
  return [...untold.map((range) => rangeItem(state, range)), ...items, ...gaps].sort((a, b) => (a.seq ?? 0) - (b.seq ?? 0));
}

/** The numbers between two requests, if none of them had anything new. Without this row, they would seem lost. */
function gapItem(state: DashboardState, before: Account, next: Account, beforeMs: number): HistoryItem | null {
  const [from, to] = [before.seq + 1, next.seq - 1];
  if (from > to) return null;
  const empty = state.accounts.filter((each) => each.seq >= from && each.seq <= to && isIdle(each));
  if (empty.length <= to - from) return null;
  const { seq } = before.rules.words;
  // In a chain, an empty proposal is executed only with the next request, but it was made for the one before.
  const decidedMs = chainOf(before) === null ? decidedAtMs(state, empty.at(-1) as Account) : null;
  const atMs = decidedMs === null ? beforeMs : decidedMs + CLOCK_ERROR_MS;
  const hasCommitted = from === to && chainOf(before)?.blocks.at(-1)?.seq === to;
  const purpose = hasCommitted ? `, whose votes committed ${seq} ${before.seq}` : "";
  const emptyName = from === to ? EMPTY_NAME : "empty proposals";
  const why = empty.some(isEmpty) ? "" : ": other blocks had the same requests";
  const name = empty.every(isEmpty) ? emptyName : `nothing new${why}`;
  const words = [...numbersLabel(seq, from, to), span(`  ${name}${purpose}`, "dim")];
  // A lie can be the reason for an empty proposal, so that row keeps its place like a request.
  const weight = empty.some(({ liars }) => liars.size > 0) && chainOf(before) === null ? "routine" : "minor";
  return { atMs, sentences: [words], weight, seq: to };
}

function numbersLabel(word: string, from: number, to: number): Line {
  if (from === to) return [span(`${word} `, "dim"), span(`${from}`, "strong")];
  return [span(`${plural(word)} `, "dim"), span(`${from} to ${to}`, "strong")];
}

/** One row has the answers of all clients of a race. It follows the `requests` that have executed them. */
export function raceItems({ races, clockBeganMs }: DashboardState, requests: readonly HistoryItem[]): readonly HistoryItem[] {
  return races.flatMap((race) => {
    const answers = race.rivals.flatMap(({ answer }) => answer ?? []);
    if (answers.length === 0) return [];
    const rows = requests.filter((row) => answers.some(({ seq }) => seq === row.seq));
    const atMs = Math.max(...answers.map(({ at }) => clockBeganMs + at + CLOCK_ERROR_MS), ...rows.map((row) => row.atMs ?? 0));
    return historyItem(atMs, printable(raceText(race)), "strong");
  });
}

/** With a classic: the latest `count` instances with their verdicts. */
export function instanceItems({ cluster, instances }: DashboardState, count: number): readonly HistoryItem[] {
  return instances.slice(-count).flatMap((run): HistoryItem[] => {
    const entry = cluster.feed.entries.find(({ fact }) => fact.kind === "instance" && fact.instance === run.instance);
    if (entry === undefined) return [];
    const { kind } = run.verdict;
    const words = [span("instance ", "dim"), span(`${run.instance}  `, "strong"), span(verdictText(run), INSTANCE_TONES[kind])];
    return [{ atMs: entry.atMs, sentences: [words], weight: kind === "holds" ? "routine" : "event" }];
  });
}

/** Numbers without an account, such as those from before the dashboard was opened. */
function rangeItem({ cluster }: DashboardState, range: Reported<"executed">): HistoryItem {
  const { from, to, operations, atMs, last } = range;
  const label = numbersLabel(wordsOf(cluster.facts.protocol).seq, from, to);
  const batch = operations === 0 ? EMPTY_NAME : `${withoutFiller(last)}${operations > 1 ? ` and ${operations - 1} more` : ""}`;
  const what = from === to ? batch : counted(operations, "operation");
  return {
    atMs,
    sentences: [[...label, span(`  ${shorten(printable(what), SUBJECT_WIDTH)}, `), span("executed", "good")]],
    weight: "routine",
    seq: to,
  };
}

function accountItem(account: Account, atMs: number | null, columns: number): HistoryItem {
  const { seq, rules } = account;
  const { result, more, weight } = getOrCreate(known, account, () => clausesOf(account));
  // In a DAG, a request gets its number only when it is executed.
  const isNumbered = isDag(rules.protocol) ? account.executions.length > 0 : hasNumber(account);
  const words = [...(isNumbered ? numbersLabel(rules.words.seq, seq, seq) : [span("request", "dim")]), ...result];
  for (const clause of more) {
    const added = [span(clause.text.startsWith(" ") ? "" : ", "), clause];
    if (lineWidth([...words, ...added]) <= columns) words.push(...added);
  }
  return { atMs, sentences: [words], weight, seq };
}

/** Whether a request's row shows its whole answer. */
export function showsAnswer(account: Account): boolean {
  const answer = answerOf(account);
  return answer !== null && outcomeOf(account).kind !== "diverged" && widthOf(resultsText(answer.results)) <= RESULT_WIDTH;
}

function subjectSpan(operations: readonly string[], count: number): Span {
  return span(`  ${shorten(withoutFiller(printable(operationsName(operations, count, (text) => text))), SUBJECT_WIDTH)}`);
}

function clausesOf(account: Account): Clauses {
  const { rules, executions, down } = account;
  const { kind } = outcomeOf(account);
  const subject = span(`  ${shorten(subjectOf(account), SUBJECT_WIDTH)}`);
  const notable = (result: readonly Span[]) => ({ result: [subject, ...result], more: [], weight: "event" }) as const;
  if (kind === "diverged") {
    const isOneBatch = distinct(correctExecutions(account).map(({ digest }) => digest)).length === 1;
    const sides = shorten(subjectOf(account), 2 * SUBJECT_WIDTH) + (isOneBatch ? " had different results" : "");
    return { result: [span("  a fork: ", "bad"), span(sides)], more: [], weight: "event" };
  }
  if (kind === "open" && account.request?.answer)
    return notable([span(" was answered, but no correct replica has executed it", "bad")]);
  if (kind === "open")
    return notable([span(isDag(rules.protocol) ? " waits" : ` waits in ${stepsOf(account).at(-1)?.name}`, "warn")]);
  const [skip, otherSkip] = correctExecutions(account)[0]?.skipped ?? [];
  const { how, why } = skip === undefined ? { how: null, why: null } : skipWords(skip.fate, rules.words.seq);
  const isLost = skip?.fate.kind === "skipped";
  const skipped = (what: string) => span(`, ${what}${prefixed(" ", how)}`, isLost ? "bad" : "dim");
  if (correctExecutions(account).every((execution) => isSkipped(account, execution)))
    return {
      // The requests of a batch can have different fates.
      result: [
        skip && otherSkip ? subjectSpan([skip.operation], skip.count) : subject,
        skipped("skipped"),
        ...truthy([isLost && span(`: ${why}`)]),
      ],
      more: truthy([skip?.isResent && span("and its client submitted it again")]),
      weight: isLost ? "event" : "minor",
    };
  const answer = answerOf(account);
  const value = answer === null ? null : shorten(printable(resultsText(answer.results)), RESULT_WIDTH);
  if (kind === "misled") return notable([span(` → ${value}: the client accepted a wrong answer`, "bad")]);
  const isRefused = answer?.results.some(({ ok }) => !ok) === true;
  const result = value === null ? [span(", "), span("executed", "good")] : [span(" → "), span(value, isRefused ? "bad" : "good")];
  const took = tookMs(account);
  const hidden = hiddenLiesIn(account).filter((lie) => lie.kind !== "mute");
  const liars = distinct([...liesIn(account), ...hidden].map(({ replica }) => replica));
  const [first] = executions;
  const late = executions.filter(({ at }) => at > (first?.at ?? at) + LATE_MS).map(({ replica }) => replica);
  const executors = without(distinct(executions.map(({ replica }) => replica)), ...late).length;
  const by = executors === rules.replicas ? `all ${executors} replicas` : counted(executors, "replica");
  const round = shownRound(account);
  const change = round && changeBefore(account, round);
  const isRoutine = liars.length === 0 && change === undefined;
  const isDenied = lackOfReplies(account) !== null;
  // After "but not answered", a count would seem to be that of the missing replies.
  const namesExecutors = isRoutine && down.length === 0 && !isDenied;
  const more = truthy([
    took !== null && span(` in ${timeSpan(took)}`),
    isDenied && span("but not answered", "warn"),
    liars.length > 0 && span(`${isDenied ? "while" : "although"} ${replicasNamed(liars)} lied`, "lying"),
    change !== undefined && span(`after ${changeName(account, change)}`, "warn"),
    down.length > 0 && span(`without ${replicasNamed(down)}`),
    namesExecutors && span(`${value === null ? "" : "executed"} by ${by}`),
    namesExecutors && late.length > 0 && span(`later by ${replicasNamed(distinct(late))}`),
  ]);
  const usual = isInternal(account) ? "minor" : "routine";
  if (skip === undefined) return { result: [subject, ...result], more, weight: isRoutine ? usual : "event" };
  // The answer is that of the executed request, which need not be the first of the batch.
  const { operations = [] } = account.request ?? {};
  const named = operations.length === 0 ? subject : subjectSpan(operations, operations.length);
  const partly = [named, ...result, skipped(`but ${printable(skipName(skip))} skipped`)];
  return { result: partly, more: [], weight: isRoutine && !isLost ? usual : "event" };
}
