import { sum, type TraceEvent } from "@bft/core";
import type { Violation } from "@bft/sim";
import { knowledgeBehind, liesIn, STAGES } from "@bft/sim/program";
import { fitLine, type Line, paragraph, span } from "../terminal/line.js";
import { counted } from "../terminal/text.js";
import type { Choice, Grader, Print, TestResult } from "./grade.js";
import { type Grade, pointsOf } from "./reports.js";

export function stageLine(stage: number): Line {
  return [span(`Stage ${stage}  ${STAGES[stage - 1]?.title}`, "strong")];
}

/** @param again the command that shows the failing world, if one is worth suggesting */
export function testLines(result: TestResult, again: string | null, columns: number): readonly Line[] {
  const { title, points, maximum, failed } = result;
  const score = maximum === 0 ? "" : `${`${points}/${maximum}`.padStart(5)} points`;
  if (failed === null) return [[span("  ✓  ", "good"), span(`${score}  ${title}`)]];
  const indent = span(" ".repeat(score === "" ? 7 : 19));
  return [
    [failed.isUnfinished ? span("  …  ", "dim") : span("  ✗  ", "bad"), span(`${score}  ${title}`)],
    ...failed.because.split("\n").flatMap((text) => paragraph(text, columns, "plain", indent)),
    ...(again === null ? [] : [[indent, span("see it  ", "dim"), span(again)]]),
  ];
}

/** Refers to an earlier test instead of printing the same stack trace again. */
export function withoutRepetition(result: TestResult, earlier: readonly TestResult[]): TestResult {
  const { failed } = result;
  const [first = "", ...trace] = failed?.because.split("\n") ?? [];
  if (failed === null || trace.length === 0) return result;
  const same = earlier.find((each) => each.failed?.because.endsWith(`\n${trace.join("\n")}`));
  if (same === undefined) return result;
  return { ...result, failed: { ...failed, because: `${first}, as in stage ${same.stage}, test ${same.test}` } };
}

export function againCommand(program: string, { seed }: Choice, { stage, test, failed }: TestResult): string {
  // If the program passed every world but did too little, there is no failed world. Then suggest world 1.
  return `bft grade ${program} --stage ${stage} --test ${test} --world ${failed?.world ?? 1}${seed === 1 ? "" : ` --seed ${seed}`}`;
}

export function scoreLine(results: readonly TestResult[], { world }: Choice): Line {
  const passed = results.filter(({ failed }) => failed === null).length;
  const tone = passed === results.length ? "good" : "strong";
  const without = results.some(({ failed }) => failed?.isUnfinished) ? "no result" : "failed";
  if (world !== null) return [span(`${passed === results.length ? "passed" : without} in world ${world}`, tone)];
  const [points, maximum] = [sum(results, (result) => result.points), sum(results, (result) => result.maximum)];
  const score = maximum === 0 ? `${passed} of ${counted(results.length, "test")} passed` : `${points} of ${maximum} points`;
  return [span(score, tone)];
}

export function gradeLine(grade: Grade, columns: number): Line {
  const first = grade.results.find(({ failed }) => failed !== null);
  const why = headline(grade.unusable ?? (first === undefined ? "" : `stage ${first.stage}: ${first.failed?.because}`));
  const points = pointsOf(grade);
  const score = span(String(points).padStart(3), points === 100 ? "good" : "strong");
  return fitLine([score, span(`  ${grade.program}  `), span(why, "dim")], columns);
}

/** One line of a failure: for an exception, its message without the stack trace. */
function headline(text: string): string {
  const [first = "", ...more] = text.split("\n");
  const error = more.findLast((line) => /^\w*(Error|Exception|panic)\b/.test(line)) ?? more[0];
  return error === undefined ? first : `${first}: ${error.trim()}`;
}

export function storyLines(story: ReturnType<Grader["story"]>, failed: TestResult["failed"], columns: number): readonly Line[] {
  const { plan, failure, events, prints, missing } = story;
  // Describe the failure again, because the smaller world can have other requests and numbers.
  const smaller = failure === null || failure.because === failed?.because ? [] : [`In a smaller world: ${failure.because}`];
  return [
    ...[...missing, ...smaller, ...liesIn(plan)].flatMap((text) => [[], ...paragraph(text, columns, "strong")]),
    ...(failure === null ? [] : knowledgeLines(failure.violation, events, columns)),
    ...printLines(prints, columns),
  ];
}

const timeText = (at: number) => `${String(Math.round(at)).padStart(8)} ms  `;

const PRINTS_SHOWN = 100;

function printLines(prints: readonly Print[], columns: number): readonly Line[] {
  if (prints.length === 0) return [];
  const [shown, omitted] = [prints.slice(-PRINTS_SHOWN), prints.length - PRINTS_SHOWN];
  return [
    [],
    [span("the replicas wrote to standard error", "strong")],
    ...(omitted > 0 ? [[span(`            … ${counted(omitted, "earlier line")}`, "dim")]] : []),
    ...shown.flatMap(({ at, replica, text }) =>
      paragraph(text, columns, "plain", span(`${timeText(at)}replica ${replica}  `, "dim")),
    ),
  ];
}

function knowledgeLines(violation: Violation, events: readonly TraceEvent[], columns: number): readonly Line[] {
  return knowledgeBehind(violation, events).flatMap(({ replica, at, did, heard, earlier }) => [
    [],
    [span(`replica ${replica} ${did} at ${Math.round(at)} ms, after`, "strong")],
    ...(earlier === 0 ? [] : [[span(`          … ${counted(earlier, "earlier message")}`, "dim")]]),
    ...heard.map(({ at: time, text, from }) => {
      const who = from.map((name) => name.replace(/^replica /, "")).join(", ");
      return fitLine([span(timeText(time), "dim"), span(text), span(`  from ${who}`, "dim")], columns);
    }),
  ]);
}
