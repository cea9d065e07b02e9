import { TICK_MS } from "@bft/cluster/look/watcher";
import { range, VIEWS_PER_EPOCH, without } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { findingsOf } from "@bft/observe/account";
import { knownSteps } from "../../src/dashboard/figure/replay.js";
import { verdictLines } from "../../src/dashboard/headline.js";
import { historyItems } from "../../src/dashboard/history/history.js";
import { notesOf } from "../../src/dashboard/overview/notes.js";
import { lineText } from "../../src/terminal/line.js";
import { falseSentences, idsIn, pattern } from "./claims.js";
import { isTrueItem } from "./history-claims.js";
import { Truth } from "./truth.js";

// These claims read the screen's words, as a person does, and compare them with what the simulator knows.

export const headlineOf = (cluster) => lineText(verdictLines(cluster, 1000, 1)[0]).trim();
export const historyOf = (state) => historyItems(state, 1000, 200).map(({ sentences }) => sentences.map(lineText).join(" "));
const withViewNumbers = (text) => text.replace(/(\d+):(\d+)/g, (_, epoch, view) => epoch * VIEWS_PER_EPOCH + Number(view));
const matches = (text, words) => [...text.matchAll(pattern(words, "g"))].map((match) => match.slice(1));

const isCut = ({ processes }, a, b) => processes[a].cuts.includes(b) || processes[b].cuts.includes(a);
const lieAt = (truth, id, at) => truth.all("behaves").findLast((each) => each.replica === id && each.at <= at)?.behaviour ?? null;

/** Whether two of these replicas have executed different batches under one number. */
function haveForked(truth, ids) {
  const executions = truth.all("executed").filter(({ replica }) => ids.includes(replica));
  return executions.some((one) => executions.some((other) => one.seq === other.seq && one.digest !== other.digest));
}

function* falseHeadline(lecture, truth) {
  const { ids, processes, rules, shown } = lecture;
  const text = headlineOf(shown.cluster);
  const correct = ids.filter((id) => !truth.wasSetToLie(id));
  const isDiverged = text.startsWith("DIVERGED");
  if (haveForked(truth, correct) && !isDiverged) yield `hides a fork: ${text}`;
  if (isDiverged && !haveForked(truth, ids)) yield `invents a fork: ${text}`;
  const running = lecture.idsThat(({ state }) => state === "running");
  const voters = running.filter((id) => processes[id].behaviour === null);
  const reachesQuorum = (id) => voters.filter((other) => !isCut(lecture, id, other)).length >= rules.quorum;
  if (/^(AGREES|SERVES)/.test(text) && !voters.some(reachesQuorum)) yield `has no quorum: ${text}`;
  if (text.includes("no replica is faulty") && voters.length < ids.length) yield `hides a fault: ${text}`;
  const isNow = (id, what) => {
    if (what === "cut off") return ids.some((other) => isCut(lecture, id, other));
    return what === undefined ? processes[id].behaviour !== null : processes[id].state === what;
  };
  for (const [who, what] of matches(text, "IDS (?:(?:is|are) (down|paused|cut off|starting|busy)|lies?\\b)"))
    if (!idsIn(who).every((id) => isNow(id, what))) yield `names a fault that is none: ${text}`;
  const revived = matches(text, "bft (?:restart|resume) (\\d+(?:,\\d+)*)").flatMap(([list]) => list.split(","));
  if (revived.length > 0 && running.length + revived.length < rules.quorum) yield `advises too little: ${text}`;
}

function* falseNotes(lecture, truth) {
  const hasAsked = (id, view) => truth.all("view-change-started").some((each) => each.replica === id && each.view === view);
  const asks = (id, view) => lecture.processes[id].state === "running" && (hasAsked(id, view) || truth.wasSetToLie(id));
  for (const { text } of notesOf(lecture.shown))
    for (const [who, view] of matches(text, "IDS asks? for \\w+ (\\d+)[,.]"))
      if (!idsIn(who).every((id) => asks(id, Number(view)))) yield `does not ask now: ${text}`;
}

function unanswered(truth) {
  const isAnswered = ({ client, timestamp }) =>
    truth.all("answered").some((answer) => answer.client === client && answer.timestamp === timestamp);
  return truth.all("invoked").flatMap((request) => (isAnswered(request) ? [] : request.operations));
}

/** Whether the replicas still work on an answered request. A liar can answer one that nobody else has executed. */
function undone(truth) {
  const executions = truth.all("executed").filter(({ replica }) => !truth.wasSetToLie(replica));
  const done = executions.flatMap(({ requests }) => requests.flatMap(({ operations }) => operations));
  return [
    ...unanswered(truth),
    ...without(
      truth.all("invoked").flatMap(({ operations }) => operations),
      ...done,
    ),
  ];
}

function* falsePanel(lecture, { events }) {
  const { account } = lecture.shown.replay;
  if (account === null || protocolNamed(lecture.protocol).hasLinks) return;
  const truth = new Truth(lecture, account.seq, events);
  const steps = knownSteps(account);
  if (steps.at(-1).mood === "waits" && undone(truth).length === 0) yield `nothing waits: the panel of ${account.seq}`;
  for (const { act: index, name, text, reached } of steps) {
    const act = account.acts[index];
    const view = name === "outcome" ? null : (act?.view ?? null);
    const where = { ...account.rules, truth, view, place: act?.kind === "round" ? reached - 1 : -1 };
    yield* falseSentences(withViewNumbers(text), where).map((sentence) => `is false in the panel: ${account.seq}: ${sentence}`);
  }
}

/** The words with which the history tells each kind of deed. */
const DEEDS = {
  kill: "^IDS(?:, the \\w+,)? went down",
  restart: "^IDS came back",
  pause: "^IDS (?:was|were) paused",
  resume: "^IDS continued",
  byzantine: "^IDS (?:was|were) set to lie",
  honest: "^IDS stopped lying",
  cut: "^[^:]* (?:was|were) (?:cut|split)",
  heal: "^[^:]* (?:was|were) (?:removed|healed|reconnected)",
};

/** Nothing records when a process was paused or continued. The history can tell that too early, but never too late. */
function possibleTimes({ kind, at }) {
  const sinceLookMs = at % TICK_MS;
  return kind === "pause" || kind === "resume" ? range(sinceLookMs + 1, at - sinceLookMs) : [at];
}

/** The moments that a row of the history can stand for. Null if the row tells no single moment. */
function momentsOf(lecture, truth, row) {
  for (const [kind, words] of Object.entries(DEEDS)) {
    const [[who] = [null]] = matches(row, words);
    const isTold = (deed) => deed.kind === kind && (who === undefined || idsIn(who).includes(deed.replica));
    if (who !== null) return lecture.deeds.filter(isTold).flatMap(possibleTimes);
  }
  const first = (kind, holds) => {
    const all = truth.all(kind).filter(holds);
    return [all[0], all.find(({ replica, at }) => lieAt(truth, replica, at) === null)].flatMap((event) => event?.at ?? []);
  };
  const [[view] = []] = matches(row, "became the \\w+ of \\w+ (\\d+)");
  if (view !== undefined) return first("view-entered", (event) => event.view === Number(view));
  const [[seq] = []] = matches(row, "^SEQ (\\d+)  .*(?: → |, executed)");
  return seq === undefined ? null : first("executed", (event) => event.seq === Number(seq));
}

/** Replicas that learn of one decision within this time are not told apart. */
const SAME_MOMENT_MS = 5;

function* falseOrder(lecture, truth, rows) {
  let latest = { at: 0, row: "" };
  for (const row of rows) {
    const moments = momentsOf(lecture, truth, row);
    if (moments === null) continue;
    const at = moments.find((each) => each >= latest.at - SAME_MOMENT_MS);
    if (at === undefined) return yield `is out of order: "${latest.row}" stands above "${row}"`;
    latest = { at, row };
  }
}

function* falseHistory(lecture, truth) {
  const rows = historyOf(lecture.shown).map(withViewNumbers);
  yield* rows.filter((row) => !isTrueItem(truth, row)).map((row) => `is false in the history: ${row}`);
  yield* falseOrder(lecture, truth, rows);
  for (const row of rows.filter((each) => / waits\b/.test(each))) {
    const [[operation] = []] = matches(row, "  (set \\w \\d+) waits");
    const isTrue = operation === undefined ? undone(truth).length > 0 : undone(truth).includes(operation);
    if (!isTrue) yield `nothing waits: ${row}`;
  }
  const deed = lecture.deeds.at(-1);
  const isTold = ([who]) => who === undefined || idsIn(who).includes(deed.replica);
  if (deed && !rows.some((row) => matches(row, DEEDS[deed.kind]).some(isTold))) yield `omits a deed: ${deed.kind}`;
  const decided = rows.filter((row) => !row.includes(" waits"));
  const numbers = decided.flatMap((row) => matches(row, "^[a-z ]+ (\\d+(?: to \\d+)?)  ").flatMap(([ids]) => idsIn(ids)));
  const isDecided = (seq) => truth.all("executed").some((each) => each.seq === seq && !truth.wasSetToLie(each.replica));
  const between = range(Math.max(0, ...numbers), 1).filter((seq) => seq > Math.min(...numbers));
  const skipped = without(between, ...numbers).filter(isDecided);
  if (skipped.length > 0) yield `skips a number: ${skipped}`;
}

/** If lies are the only faults so far, then a lie has caused each timeout of a correct replica. */
function* unnamedLies(lecture) {
  if (lecture.deeds.some(({ kind }) => kind !== "byzantine")) return;
  for (const account of lecture.shown.accounts) {
    const { request, liars, acts } = account;
    const waitedMs = request?.answer ? request.answer.at - request.askedAt : 0;
    const isDelayed = waitedMs >= lecture.cluster.world.plan.settings.viewChangeTimeoutMs;
    if (!isDelayed || liars.size === 0 || acts.length === 0) continue;
    const told = findingsOf(account).map(({ text }) => text);
    if (told.join().includes("no contradiction")) yield `names no lie: ${account.seq}: ${told.join(" ")}`;
  }
}

/** Everything on the dashboard's first page that disagrees with what has happened. */
export function untruthsIn(lecture) {
  const truth = new Truth(lecture, 0, [...lecture.events]);
  return [falseHeadline, falseNotes, falsePanel, falseHistory, unnamedLies].flatMap((check) => [...check(lecture, truth)]);
}
