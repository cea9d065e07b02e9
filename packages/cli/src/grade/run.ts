import { bft } from "@bft/basics/commands";
import { outputLinesOf } from "@bft/basics/format";
import {
  budgetOf,
  type Choice,
  firstFailure,
  type Grading,
  Programs,
  STAGES,
  type TestResult,
  testOf,
  UNTESTED,
  ungraded,
} from "@bft/grader";
import { addSimProtocol, programProtocol } from "@bft/sim/program";
import { chartSvg } from "../chart/svg.js";
import { chartLines } from "../chart/text.js";
import { bundled } from "../command-line/bundled.js";
import { type Output, outputWidth, saveFile } from "../command-line/output.js";
import { chartPage } from "../play/page.js";
import { span } from "../terminal/line.js";
import { gradeLine, scoreLine, testLines, withoutRepetition } from "./lines.js";
import { type Grade, gradesCsv, gradescopeJson, pointsOf } from "./reports.js";
import { storyOf } from "./story.js";

const COLUMNS = 110;
const NOT_YET = "not graded yet";

/**
 * `name` is shown in reports, `typed` selects the program in a suggested `bft grade` command, and `command` runs it.
 */
export type Subject = Readonly<Record<"name" | "typed" | "command", string>>;

type Flags = Readonly<{ budget: number } & Record<"svg" | "page" | "csv" | "gradescope", string | undefined>>;

export async function runGrade(
  subjects: readonly Subject[],
  choice: Choice,
  { budget, svg, page, csv, gradescope }: Flags,
  output: Output,
): Promise<readonly Grade[]> {
  const programs = new Programs({ watchdog: bundled("watchdog.js"), forkServer: bundled("fork-server.py") });
  /** If there are several programs, each gets only a line of summary. */
  const details = subjects.length === 1 ? output : null;
  const columns = Math.min(outputWidth(COLUMNS), COLUMNS);
  const grades: Grade[] = [];
  try {
    for (const subject of subjects) {
      const grade = await gradeOne(subject);
      const { program, unusable, results } = grade;
      output.object({ program, points: pointsOf(grade), unusable, tests: results });
      if (details === null) output.lines([gradeLine(grade, outputWidth(COLUMNS))]);
      grades.push(grade);
    }
    return grades;
  } finally {
    programs.end();
  }

  async function gradeOne({ name, typed, command }: Subject): Promise<Grade> {
    const began = performance.now();
    const report = (results: readonly TestResult[], unusable: string | null = null): Grade => {
      const grade = { program: name, unusable, results, seconds: (performance.now() - began) / 1_000 };
      // Save after each step, because a grading service might stop bft early.
      save(csv, "--csv", () => gradesCsv([...grades, grade]));
      save(gradescope, "--gradescope", () => gradescopeJson(grade));
      return grade;
    };
    report(ungraded(choice, NOT_YET));
    const unusable = programs.whyUnusable(command);
    programs.isTimeUp = budgetOf(budget);
    if (unusable !== null) {
      details?.lines(outputLinesOf(`${name} ${unusable}`).map((text) => [span(text, "bad")]));
      return report(ungraded(choice, unusable), unusable);
    }
    const protocol = programProtocol(name, () => programs.start(command));
    addSimProtocol(protocol);
    const grading = { protocol, programs, choice };
    const tests = ungraded(choice, NOT_YET, protocol.core.toleratesLies);
    const results: TestResult[] = [];
    for (const test of tests) {
      const last = results.at(-1);
      const failed = last?.failed?.isUnfinished ? UNTESTED : await firstFailure(grading, testOf(test));
      const result = { ...test, points: failed === null ? test.maximum : 0, failed };
      const heading = [span(`Stage ${test.stage}  ${STAGES[test.stage - 1]?.title}`, "strong")];
      if (last?.stage !== test.stage) details?.lines(last ? [[], heading] : [heading]);
      const shown = withoutRepetition(result, results);
      results.push(result);
      report([...results, ...tests.slice(results.length)]);
      details?.lines(testLines(shown, typed, choice, columns));
      if (!failed?.isUnfinished) showStory(grading, result);
    }
    details?.lines([[], scoreLine(results, choice)]);
    const isComplete = choice.stage === null && results.every(({ failed }) => failed === null);
    if (isComplete) details?.lines([[span(`random worlds, without points: ${bft`grade`} ${typed} --stage 8`, "dim")]]);
    return report(results);
  }

  function showStory(grading: Grading, result: TestResult): void {
    if (details === null || choice.world === null) return;
    if (result.failed !== null) details.progress("looking for a smaller world in which it fails");
    const { lines, chart, failure, picture } = storyOf(grading, result, choice.world, columns);
    details.lines([...lines, [], ...chartLines(chart, outputWidth(COLUMNS)), ...picture]);
    save(svg, "--svg", () => chartSvg(chart));
    save(page, "--page", () => chartPage(chart, failure));
  }
}

function save(file: string | undefined, flag: string, text: () => string): void {
  if (file !== undefined) saveFile(file, flag, text());
}
