import { atEnd } from "@bft/basics/at-end";
import { CliError, reasonOf } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { outputLinesOf } from "@bft/basics/format";
import {
  budgetOf,
  type Choice,
  doesNothing,
  firstFailure,
  type Grading,
  LEFT_OUT,
  Programs,
  STAGES,
  STAGES_PLAYED,
  type TestResult,
  testOf,
  UNTESTED,
  ungraded,
} from "@bft/grader";
import { addSimProtocol, programProtocol } from "@bft/sim/program";
import { chartSvg } from "../chart/svg.ts";
import { chartLines } from "../chart/text.ts";
import { bundled } from "../command-line/bundled.ts";
import { type Output, outputWidth, saveFile } from "../command-line/output.ts";
import { narrated } from "../play/narration/narrate.ts";
import { chartPage } from "../play/page.ts";
import { span } from "../terminal/line.ts";
import { gradeLine, leftOutLines, scoreLine, testLines, withoutRepetition } from "./lines.ts";
import { type Grade, gradeObject, openGradescope } from "./reports.ts";
import { storyOf } from "./story.ts";
import type { Launch, Submission } from "./submissions.ts";
import type { TableFile } from "./table-file.ts";

const COLUMNS = 110;
const NOT_YET = "The grading has not reached the end of this test.";

type Flags = Readonly<{ budget: number; table: TableFile | null } & Record<"svg" | "page" | "gradescope", string | undefined>>;

function withoutResult(tests: readonly TestResult[], because: string): readonly TestResult[] {
  return tests.map((test) => ({ ...test, failed: { ...UNTESTED, because } }));
}

export async function runGrade(
  submissions: readonly Submission[],
  choice: Choice,
  { budget, svg, page, table, gradescope }: Flags,
  output: Output,
): Promise<readonly Grade[]> {
  const toGradescope = gradescope === undefined ? null : openGradescope(gradescope);
  const waiting = withoutResult(ungraded(choice, ""), NOT_YET);
  // If the command is stopped, the table must also list those whose turn has not come.
  const present = submissions.filter(({ isMissing }) => !isMissing);
  table?.write(
    present.map((submission) => ({ submission, choice, unusable: null, results: waiting, seconds: 0 })),
    "waiting",
  );
  // Those with nothing to run take no time, so one write each would take longer than their grading.
  const refused = present.flatMap((submission) => {
    const unusable = submission.launch instanceof CliError ? submission.launch.message : null;
    return unusable === null ? [] : { submission, choice, unusable, results: ungraded(choice, unusable), seconds: 0 };
  });
  if (refused.length > 0) table?.write(refused, "begun");
  // A world blocks the event loop, so a handler that said this after Ctrl+C would delay the end.
  if (table !== null && present.length > 1)
    output.hint(`if you stop this, ${table.path} says "unfinished" for each program that has yet to run`);
  const programs = new Programs({ watchdog: bundled("watchdog.js"), forkServer: bundled("fork-server.py") });
  /** If there are several programs, each gets only a line of summary. */
  const details = submissions.length === 1 ? output : null;
  const columns = Math.min(outputWidth(COLUMNS), COLUMNS);
  const grades: Grade[] = [];
  using _programs = atEnd(() => programs.end());
  for (const submission of submissions) {
    const grade = await gradeOne(submission);
    output.object(gradeObject(grade));
    if (details === null) output.lines([gradeLine(grade, outputWidth(COLUMNS))]);
    if (table !== null && submission.isMissing)
      output.warn(`${submission.name} does not exist, so nothing about it is written to ${table.path}`);
    grades.push(grade);
  }
  return grades;

  async function gradeOne(submission: Submission): Promise<Grade> {
    const { name, launch } = submission;
    const began = performance.now();
    let latest = waiting;
    const report = (results: readonly TestResult[], unusable: string | null = null): Grade => {
      const grade = { submission, choice, unusable, results, seconds: (performance.now() - began) / 1_000 };
      latest = results;
      // Save after each step, because a grading service might stop bft early.
      if (!submission.isMissing && !(launch instanceof CliError)) table?.write([grade], "begun");
      toGradescope?.(grade);
      return grade;
    };
    const refuse = (unusable: string, sentence: string): Grade => {
      details?.lines(outputLinesOf(sentence).map((text) => [span(text, "bad")]));
      return report(ungraded(choice, unusable), unusable);
    };
    report(waiting);
    if (launch instanceof CliError) return refuse(launch.message, launch.message);
    try {
      const unusable = programs.whyUnusable(launch.command, launch.cwd);
      if (unusable !== null) return refuse(unusable, `${name} ${unusable}`);
      return report(await runTests(submission, launch, report));
    } catch (error) {
      if (details !== null) throw error;
      // The rest of the class still gets its grades.
      const finished = latest.filter(({ failed }) => !failed?.isUnfinished);
      return report([...finished, ...withoutResult(latest.slice(finished.length), `bft has failed: ${reasonOf(error)}`)]);
    }
  }

  async function runTests(
    { name, typed }: Submission,
    { command, cwd }: Launch,
    report: (results: readonly TestResult[]) => void,
  ): Promise<readonly TestResult[]> {
    programs.isTimeUp = budgetOf(budget);
    const protocol = programProtocol(name, () => programs.start(command, cwd));
    addSimProtocol(protocol);
    const grading = { protocol, programs, choice };
    const tests = withoutResult(ungraded(choice, "", protocol.core.toleratesLies), NOT_YET);
    const results: TestResult[] = [];
    for (const test of tests) {
      const last = results.at(-1);
      if (last?.stage === STAGES_PLAYED && test.stage > last.stage && doesNothing(protocol, results)) {
        const leftOut = tests.slice(results.length).map((each) => ({ ...each, failed: LEFT_OUT }));
        results.push(...leftOut);
        details?.lines([[], ...leftOutLines(leftOut, columns)]);
        break;
      }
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
    return results;
  }

  function showStory(grading: Grading, result: TestResult): void {
    if (details === null || choice.world === null) return;
    if (result.failed !== null) details.progress("looking for a smaller world in which it fails");
    const { lines, traced, failure, picture } = storyOf(grading, result, choice.world, columns);
    const { chart } = traced;
    details.lines([...lines, [], ...chartLines(chart, outputWidth(COLUMNS)), ...picture]);
    save(svg, "--svg", () => chartSvg(chart));
    save(page, "--page", () => chartPage(narrated(traced), failure));
  }
}

function save(file: string | undefined, flag: string, text: () => string): void {
  if (file !== undefined) saveFile(file, flag, text());
}
