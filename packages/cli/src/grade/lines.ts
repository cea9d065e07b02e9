import { counted, outputLinesOf } from "@bft/basics/format";
import { sum } from "@bft/core";
import type { Choice, TestResult } from "@bft/grader";
import { fitLine, type Line, paragraph, span } from "../terminal/line.ts";
import { commandAgain, type Grade, pointsOf, whyUnfinished } from "./reports.ts";

export function testLines(result: TestResult, program: string, choice: Choice, columns: number): readonly Line[] {
  const { title, points, maximum, failed } = result;
  const score = maximum === 0 ? "" : `${`${points}/${maximum}`.padStart(5)} points`;
  if (failed === null) return [[span("  ✓  ", "good"), span(`${score}  ${title}`)]];
  const indent = span(" ".repeat(score === "" ? 7 : 19));
  const again = commandAgain(program, result, choice);
  return [
    [failed.isUnfinished ? span("  …  ", "dim") : span("  ✗  ", "bad"), span(`${score}  ${title}`)],
    ...outputLinesOf(failed.because).flatMap((text) => paragraph(text, columns, "plain", indent)),
    ...(choice.world !== null || failed.isUnfinished ? [] : [[indent, span("see it  ", "dim"), span(again)]]),
  ];
}

/** For whole stages that have failed without being played. */
export function leftOutLines(results: readonly TestResult[], columns: number): readonly Line[] {
  const [first, last] = [results[0], results.at(-1)];
  const points = `0/${sum(results, ({ maximum }) => maximum)} points`;
  return [
    [span(`Stages ${first?.stage} to ${last?.stage}`, "strong")],
    [span("  ✗  ", "bad"), span(points.padStart(12))],
    ...paragraph(`${first?.failed?.because} To play one of them, add --stage.`, columns, "plain", span(" ".repeat(19))),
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
  const unfinished = whyUnfinished({ results });
  const without = unfinished === null ? "failed" : "no result";
  if (world !== null) return [span(`${passed === results.length ? "passed" : without} in world ${world}`, tone)];
  const [points, maximum] = [sum(results, (result) => result.points), sum(results, (result) => result.maximum)];
  const score = maximum === 0 ? `${passed} of ${counted(results.length, "test")} passed` : `${points} of ${maximum} points`;
  return [span(unfinished === null ? score : `unfinished: ${score} so far, and ${unfinished}`, tone)];
}

export function gradeLine(grade: Grade, columns: number): Line {
  const first = grade.results.find(({ failed }) => failed !== null);
  const leftOut = grade.results.find(({ failed }) => failed?.isLeftOut);
  const idle = leftOut && `it does nothing, so the stages from ${leftOut.stage} on were not played`;
  const why = headline(grade.unusable ?? idle ?? (first === undefined ? "" : `stage ${first.stage}: ${first.failed?.because}`));
  const [points, unfinished] = [pointsOf(grade), whyUnfinished(grade)];
  const name = span(`  ${grade.submission.name}  `);
  if (unfinished !== null)
    return fitLine([span("  …"), name, span(`unfinished: ${unfinished}; `, "warn"), span(why, "dim")], columns);
  const hasPoints = grade.results.some(({ maximum }) => maximum > 0);
  const mark = first === undefined ? "✓" : "✗";
  const score = span(String(hasPoints ? points : mark).padStart(3), first === undefined ? "good" : "strong");
  return fitLine([score, name, span(why, "dim")], columns);
}

/** One line of a failure: for an exception, its message without the stack trace. */
function headline(text: string): string {
  const [first = "", ...more] = text.split("\n");
  const error = more.findLast((line) => /^\w*(Error|Exception|panic)\b/.test(line)) ?? more[0];
  return error === undefined ? first : `${first}: ${error.trim()}`;
}
