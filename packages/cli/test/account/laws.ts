// The exact laws of screens.
//
// A law compares words on a screen with a fact that the simulator has recorded. It infers nothing, has no excuses, and
// passes over words that it doesn't know. So a broken law is a fault of the product, and only the laws get new seeds at
// night. A statement about reasons, order or waiting needs a second narrator, which can be wrong: it is a claim.

import { distinct, joinerIn, range, type TraceEvent } from "@bft/core";
import { type Account, stepsOf } from "@bft/observe/account";
import { requestTable } from "../../src/dashboard/overview/request-table.ts";
import type { DashboardState } from "../../src/dashboard/state.ts";
import { statusLines } from "../../src/status/report.ts";
import { lineText } from "../../src/terminal/line.ts";
import type { Lecture } from "./lecture.ts";
import type { Played } from "./played.ts";
import type { Look } from "./random-run.ts";
import { explanationsIn, headlineOf, historyOf, narrationOf, rowOf } from "./screens.ts";
import { answerIn, type Of, Truth } from "./truth.ts";
import { idsIn, matches } from "./words.ts";

/** Whether two of these executions have one number, but differ in their batches, or in what they did with them. */
function haveForked(executions: readonly Of<"executed">[]): boolean {
  const outcomes = distinct(executions.map(({ seq, digest, requests }) => JSON.stringify([seq, digest, requests])));
  return outcomes.length > distinct(executions.map(({ seq }) => seq)).length;
}

function* forks(isShown: boolean, executions: readonly Of<"executed">[], truth: Truth, text: string) {
  if (!isShown && haveForked(executions.filter(({ replica }) => !truth.wasSetToLie(replica)))) yield `hides a fork: ${text}`;
  if (isShown && !haveForked(executions)) yield `invents a fork: ${text}`;
}

/** Yields the text if its `words` say something about a replica that doesn't hold. */
function* untrue(text: string, words: string, holds: (id: number, rest: string) => boolean) {
  for (const [ids, rest] of matches(text, words))
    for (const id of idsIn(ids)) if (!holds(id, rest)) yield `is not true of replica ${id}: ${text}`;
}

/** A text about the past names only faults that have happened. */
function* pastFaults(text: string, truth: Truth) {
  yield* untrue(text, "IDS(?:, the \\w+,)? (?:is|are|was|were|went) down", (id) => truth.hasCrashed(id));
  yield* untrue(text, "IDS (?:is|are|was|were) paused", (id) => truth.hasSuffered(id, "pause"));
  yield* untrue(text, "IDS (?:lie[sd]?\\b|votes twice|(?:was|were) set to lie)", (id) => truth.wasSetToLie(id));
}

function isAnswer(truth: Truth, value: string): boolean {
  return truth.all("answered").some((event) => event.seq === truth.seq && answerIn(event) === value);
}

/** What a text about one number calls executed or answered was so. */
function* outcomes(text: string, truth: Truth) {
  yield* untrue(text, "IDS execute[sd]? NAME", (id, name) => truth.hasExecuted(id, name));
  for (const [value] of matches(text, '[Tt]he client accept(?:s|ed) "([^"]*)"'))
    if (!isAnswer(truth, value)) yield `invents an answer: ${text}`;
}

/** The row in the list shows forks and executions, and the table of the first page shows faults and the answer. */
function* pictures(account: Account, truth: Truth) {
  const row = lineText(rowOf(account, truth.run.protocol));
  yield* forks(row.includes("DIVERGED"), truth.executed, truth, row);
  const lights = row.match(/(?<= )[●◆▲△○·A-H]{3,}(?= )/g)?.at(-1) ?? "";
  for (const id of range(truth.run.replicas)) {
    const hasExecuted = truth.executed.some(({ replica }) => replica === id);
    const sign = lights[id] ?? "";
    const isTrue = sign === "▲" ? truth.wasSetToLie(id) : /[●A-H]/.test(sign) === hasExecuted;
    if (!isTrue || (sign === "○" && !truth.hasCrashed(id))) yield `has a false light for replica ${id}: ${row}`;
  }
  for (const step of stepsOf(account).slice(-1)) {
    const { rows, client } = requestTable(account, step, true);
    for (const { id, role } of rows) yield* pastFaults(`replica ${id} ${role.remark?.[0]?.replace("liar", "lies")}`, truth);
    for (const [value] of matches(client?.wordings[0] ?? "", 'accepts "?(.*?)"?$'))
      if (!isAnswer(truth, value)) yield `invents an answer in the table: ${value}`;
  }
}

function* numbers(played: Played, events: readonly TraceEvent[], accounts: readonly Account[]) {
  for (const account of accounts) {
    const truth = new Truth(played, account.seq, events);
    const inWords = narrationOf(account).flatMap((text) => [...pastFaults(text, truth), ...outcomes(text, truth)]);
    yield* [...pictures(account, truth), ...inWords].map((problem) => `number ${account.seq} ${problem}`);
  }
}

function* history(state: DashboardState, truth: Truth) {
  for (const row of historyOf(state)) {
    yield* pastFaults(row, truth);
    for (const [seq, value] of matches(row, "^SEQ (\\d+)  [^,]* → (.*?)(?: in [\\d.]+ m?s|, |: |$)"))
      if (!isAnswer(new Truth(truth.run, +seq, truth.events), value)) yield `invents an answer: ${row}`;
  }
}

/** A text about the present names only faults that last. */
function* presentFaults(text: string, lecture: Lecture) {
  yield* untrue(text, "IDS (?:is|are) (down|paused)", (id, state) => lecture.processOf(id).state === state);
}

function* headline(lecture: Lecture, truth: Truth) {
  const text = headlineOf(lecture.state.cluster);
  yield* forks(text.startsWith("DIVERGED"), truth.all("executed"), truth, text);
  yield* presentFaults(text, lecture);
  yield* untrue(text, "IDS lies?\\b", (id) => lecture.processOf(id).behaviour !== null);
  yield* untrue(text, "IDS (?:is|are) cut off", (id) => lecture.ids.some((other) => lecture.isCut(id, other)));
  // A simulated replica starts at once, and is never too busy to answer.
  yield* untrue(text, "IDS (?:is|are) (?:starting|busy)", () => false);
  const faulty = lecture.idsThat(({ state, behaviour }) => state !== "running" || behaviour !== null);
  if (text.includes("no replica is faulty") && faulty.length > 0) yield `hides a fault: ${text}`;
}

function* commands(lecture: Lecture, truth: Truth) {
  for (const line of statusLines(lecture.state.cluster, 1000)) yield* presentFaults(lineText(line), lecture);
  for (const { explanation, text } of explanationsIn(lecture)) {
    yield* presentFaults(text, lecture);
    const { subject, seq, verdict } = explanation;
    if (seq === null && text.includes("\nit contains ")) yield `gives a request the content of a number: ${text}`;
    // No execution lists a request to join, so only its number can be looked up.
    const isIt = (event: Of<"executed">) =>
      subject.kind === "request" && joinerIn(subject) === null
        ? event.requests.some(({ client, timestamp }) => client === subject.client && timestamp === subject.timestamp)
        : event.seq === seq;
    if (/ was executed(?! differently)/.test(verdict.text) && !truth.all("executed").some(isIt))
      yield `invents an execution: ${verdict.text}`;
  }
}

export function brokenLawsOfRun(run: Played, looks: readonly Look[]): readonly string[] {
  return looks.flatMap(({ events, accounts, dashboard }) => [
    ...numbers(run, events, accounts),
    ...(dashboard === null ? [] : history(dashboard, new Truth(run, 0, events))),
  ]);
}

/** @param accounts those that have changed since the last call */
export function brokenLawsOfLecture(lecture: Lecture, accounts: readonly Account[]): readonly string[] {
  const truth = new Truth(lecture, 0, [...lecture.events]);
  return [
    ...headline(lecture, truth),
    ...numbers(lecture, truth.events, accounts),
    ...history(lecture.shown, truth),
    ...commands(lecture, truth),
  ];
}
