import { bft } from "@bft/basics/commands";
import { counted, outputLinesOf } from "@bft/basics/format";
import { sum } from "@bft/core";
import type { Choice, TestResult } from "@bft/grader";
import { fitLine, type Line, paragraph, span } from "../terminal/line.js";
import { type Grade, pointsOf } from "./reports.js";

export function testLines(result: TestResult, program: string, { world, seed }: Choice, columns: number): readonly Line[] {
  const { stage, test, title, points, maximum, failed } = result;
  const score = maximum === 0 ? "" : `${`${points}/${maximum}`.padStart(5)} points`;
  if (failed === null) return [[span("  ✓  ", "good"), span(`${score}  ${title}`)]];
  const indent = span(" ".repeat(score === "" ? 7 : 19));
  const again = `${bft`grade`} ${program} --stage ${stage} --test ${test} --world ${failed.world ?? 1}${seed === 1 ? "" : ` --seed ${seed}`}`;
  return [
    [failed.isUnfinished ? span("  …  ", "dim") : span("  ✗  ", "bad"), span(`${score}  ${title}`)],
    ...outputLinesOf(failed.because).flatMap((text) => paragraph(text, columns, "plain", indent)),
    ...(world !== null || failed.isUnfinished ? [] : [[indent, span("see it  ", "dim"), span(again)]]),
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
