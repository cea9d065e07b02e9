// A report can't quote the source of a program, so it leads to one step of one correct replica, and quotes its log.
//
// That step is the crash, or the second vote or delivery. In a fork, it is the step that the report blames, or else the
// second decision. A stall has no such step, so the last one of a replica that is behind stands in. If the step has
// logged nothing, and in a stall, the quotation has the latest lines instead. Timers repeat their lines with other
// numbers, so only the latest of each kind counts there.
import { harmOf } from "@bft/observe";
import { simProtocolNamed } from "@bft/sim";
import type { RecordedExchange } from "../recording/notes.ts";
import type { RunRecording } from "../recording/recording.ts";
import type { TraceSlice } from "../recording/trace-slice.ts";
import type { DecisiveStep, LoggedLine } from "./counterexample.ts";
import type { LastSection } from "./drafts.ts";

const QUOTED = { lines: 6, earlierLines: 4, characters: 200 };

/** Colours and other sequences for a terminal, and then all invisible characters. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it removes
const CONTROLS = /\x1b\[[0-?]*[ -/]*[@-~]|\x1b\][^\x07\x1b]*(\x07|\x1b\\)|[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

type StepPointer = Readonly<{ from: number; tick: number }>;

/** Null unless the replicas are programs, whose `exchanges` were recorded. */
export function decisiveStepOf(
  slice: TraceSlice,
  ending: LastSection,
  { exchanges, reports }: RunRecording,
): DecisiveStep | null {
  const pointer = exchanges.length === 0 ? undefined : pointerOf(slice, ending, reports);
  if (pointer === undefined) return null;
  const own = exchanges.filter(({ start, tick }) => start.process === pointer.from && tick <= pointer.tick);
  const last = own.at(-1);
  if (last === undefined) return null;
  const ofStart = own.filter(({ start }) => start === last.start);
  const sinceStart = simProtocolNamed(slice.plan.protocol).program?.withLogs(ofStart) ?? ofStart;
  const step = sinceStart.filter(({ tick }) => tick === last.tick);
  return {
    replica: pointer.from,
    at: last.at,
    start: new Set(own.map(({ start }) => start)).size,
    inputs: { first: sinceStart.length - step.length + 1, last: sinceStart.length },
    ...quotationOf(slice, step, sinceStart),
  };
}

function pointerOf(
  slice: TraceSlice,
  ending: LastSection,
  { doubleVotes, decisions }: RunRecording["reports"],
): StepPointer | undefined {
  const { violation, executions, end } = slice;
  const lastSteps = violation.replicas.map((from) => ({ from, tick: end }));
  if (violation.checker === "broke") return lastSteps[0];
  // The checker can learn of a vote some steps later, when the disk has caught up.
  if (violation.checker === "equivocation")
    return doubleVotes.findLast(({ from, tick }) => violation.replicas.includes(from) && tick <= end);
  if (violation.checker === "delivered-once") {
    const again = decisions.findLast(({ replica, seq }) => violation.replicas.includes(replica) && seq === violation.height);
    return again && { from: again.replica, tick: again.tick };
  }
  const isCorrect = ({ from }: StepPointer) => !slice.lies(from);
  if (harmOf(violation.checker) === "stall") {
    const behind = lastSteps.filter(({ from }) => executions.every(({ replica }) => replica !== from));
    return [...behind, ...lastSteps].find(isCorrect);
  }
  const stepOf = ({ replica, tick }: Readonly<{ replica: number; tick: number }>) => ({ from: replica, tick });
  const rivals = executions.filter(({ digest }) => digest !== executions[0]?.digest);
  // A restart can be a cause too, but the replica goes wrong only with its next message.
  const messages = (ending.causes ?? []).filter((cause) => "kind" in cause);
  const suspected = ending.questions.filter(({ did }) => did !== "execute");
  const blamed = [...(ending.changesOfSides ?? []), ...messages, ...suspected.map(stepOf)];
  return [...blamed, ...rivals.map(stepOf), ...lastSteps].find(isCorrect);
}

function quotationOf(
  { violation }: TraceSlice,
  step: readonly RecordedExchange[],
  sinceStart: readonly RecordedExchange[],
): Pick<DecisiveStep, "log" | "omitted" | "isLogOfStep"> {
  // The verdict on a crash already quotes the end of the log, from this line on.
  const lastWords = violation.checker === "broke" ? cleaned(violation.what.split("\n")[1] ?? "") : "";
  const lines = linesIn(sinceStart);
  const quotedFrom = lines.findLastIndex(({ text }) => text === lastWords);
  const all = quotedFrom < 0 ? lines : lines.slice(0, quotedFrom);
  const inStep = all.slice(lines.length - linesIn(step).length);
  if (inStep.length === 0 || harmOf(violation.checker) === "stall")
    return { log: latestOfEachKind(all), omitted: 0, isLogOfStep: false };
  const omitted = Math.max(0, inStep.length - QUOTED.lines);
  return { log: inStep.toSpliced(QUOTED.lines / 2, omitted), omitted, isLogOfStep: true };
}

function linesIn(exchanges: readonly RecordedExchange[]): readonly LoggedLine[] {
  const lines = exchanges.flatMap(({ at, log }) => (log ?? []).map((text) => ({ at, text: cleaned(text) })));
  return lines.filter(({ text }) => text !== "");
}

function cleaned(line: string): string {
  const text = line.replaceAll("\t", " ").replace(CONTROLS, "").trim();
  return text.length > QUOTED.characters ? `${text.slice(0, QUOTED.characters - 1).replace(/\p{Cs}$/u, "")}…` : text;
}

function latestOfEachKind(lines: readonly LoggedLine[]): readonly LoggedLine[] {
  const latest = new Map<string, LoggedLine>();
  for (const line of lines.toReversed()) {
    const kind = line.text.replace(/(?<![\da-f])[a-f]*\d[\da-f]*/gi, "0");
    if (!latest.has(kind)) latest.set(kind, line);
    if (latest.size === QUOTED.earlierLines) break;
  }
  return [...latest.values()].reverse();
}
