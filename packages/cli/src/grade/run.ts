import { writeFileSync } from "node:fs";
import { chartSvg } from "../chart/svg.js";
import { chartLines } from "../chart/text.js";
import { type Output, outputWidth, writingTo } from "../command-line/output.js";
import { chartPage } from "../play/page.js";
import { span } from "../terminal/line.js";
import { chartOfWorld } from "./chart.js";
import { type Choice, Grader, type TestResult, ungraded } from "./grade.js";
import { againCommand, gradeLine, scoreLine, stageLine, storyLines, testLines, withoutRepetition } from "./lines.js";
import { Programs } from "./programs.js";
import { type Grade, pointsOf } from "./reports.js";

const COLUMNS = 110;

/** `name` is shown in reports, `typed` selects the program in a suggested `bft grade` command, and `command` runs the program. */
export type Subject = Readonly<Record<"name" | "typed" | "command", string>>;

/** `watchdog` and `page` are files of bft itself. `svgTo` and `pageTo` say where to draw the chosen world. */
export type Files = Readonly<{ watchdog: string; page: string; svgTo?: string | undefined; pageTo?: string | undefined }>;

/** @param onProgress gets all grades so far, before the first test and after each one */
export async function runGrade(
  subjects: readonly Subject[],
  choice: Choice,
  budgetMs: number,
  files: Files,
  output: Output,
  onProgress: (grades: readonly Grade[]) => void,
): Promise<readonly Grade[]> {
  const programs = new Programs(files.watchdog);
  /** Null if several programs are graded, because each one then gets only a line of summary. */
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
    const began = Date.now();
    const results: TestResult[] = [];
    let unusable: string | null = null;
    let grader: Grader | null = null;
    const report = (): Grade => {
      const because = unusable ?? "not graded yet";
      const rest = (grader?.ungraded(because) ?? ungraded(choice, because)).slice(results.length);
      const grade = { program: name, unusable, results: [...results, ...rest], seconds: (Date.now() - began) / 1_000 };
      onProgress([...grades, grade]);
      return grade;
    };
    report();
    unusable = programs.whyUnusable(command);
    programs.allow(budgetMs);
    if (unusable !== null) {
      details?.lines(`${name} ${unusable}`.split("\n").map((text) => [span(text, "bad")]));
      return report();
    }
    grader = new Grader(name, command, programs, choice);
    for await (const result of grader.results()) {
      if (results.at(-1)?.stage !== result.stage) details?.lines([...(results.length > 0 ? [[]] : []), stageLine(result.stage)]);
      const shown = withoutRepetition(result, results);
      results.push(result);
      report();
      const again = choice.world !== null || result.failed?.isUnfinished ? null : againCommand(typed, choice, result);
      details?.lines(testLines(shown, again, columns));
      if (!result.failed?.isUnfinished) showStory(grader, result);
    }
    details?.lines([[], scoreLine(results, choice)]);
    const isComplete = choice.stage === null && results.every(({ failed }) => failed === null);
    if (isComplete) details?.lines([[span(`random worlds, without points: bft grade ${typed} --stage 8`, "dim")]]);
    return report();
  }

  function showStory(grader: Grader, { stage, test, failed }: TestResult): void {
    if (details === null || choice.world === null) return;
    if (failed !== null) details.progress("looking for a smaller world in which it fails");
    const story = grader.story(stage, test, choice.world);
    const { plan, failure, events } = story;
    const chart = chartOfWorld(plan, events, failure === null ? "What happened" : "The smallest world that was found");
    const { svgTo, pageTo, page } = files;
    details.lines([...storyLines(story, failed, columns), [], ...chartLines(chart, outputWidth(COLUMNS))]);
    if (svgTo !== undefined) writingTo(svgTo, "--svg", () => writeFileSync(svgTo, chartSvg(chart)));
    const shown = failure && { ...failure.violation, what: failure.because };
    if (pageTo !== undefined) writingTo(pageTo, "--page", () => writeFileSync(pageTo, chartPage(page, chart, shown)));
  }
}
