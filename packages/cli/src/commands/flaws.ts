import { writeFileSync } from "node:fs";
import { misuse, writingTo } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import { invariant } from "@bft/core";
import { addressOfBoard, attackOn, RULE_LESSONS } from "@bft/play";
import { usableCores } from "@bft/replica";
import { changeablePlan } from "@bft/sim";
import { MISTAKE_NAMES, MISTAKES, mistakeFields, mistakeNamed } from "@bft/testing/mutants/usual-mistakes";
import { clockBudget } from "@bft/testing/runner/clock";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { command } from "../command-line/command.ts";
import { durationFlag, fileFlag, numberFlag, optionalArg, switchFlag } from "../command-line/flags.ts";
import { didYouMean } from "../command-line/other-words.ts";
import { type Output, outputWidth } from "../command-line/output.ts";
import { foundText, harmFields, hasSearched, nextSteps } from "../explore/lines.ts";
import { type SearchResult, searchProtocol } from "../explore/searching.ts";
import { FLAW_NAMES, FLAWS, type Flaw } from "../flaws/catalogue.ts";
import { lessonLines } from "../flaws/lesson.ts";
import { introductionLines, listLines, paragraphsOf, repairLines } from "../flaws/lines.ts";
import { type Shown, teachMistake } from "../flaws/mistake-lesson.ts";
import { ruleFields, teachRule } from "../flaws/rule-lesson.ts";
import { compare } from "../flaws/screen.ts";
import { keptRunOf, planIn, repairIn, sourceOf } from "../flaws/source.ts";
import { writeFindingPage } from "../play/board.ts";
import { pageAt, writeRoundsPage } from "../play/page.ts";
import { outFlag } from "../sim/flags.ts";
import { ProgressLine } from "../sim/lines.ts";
import { ResultsFolder } from "../sim/results.ts";
import { storyAndVerdict, storyFor } from "../sim/story.ts";
import { span } from "../terminal/line.ts";

const SEARCH_FLAGS = ["budget", "repair-budget", "seed", "jobs"] as const;
const BUDGET_MS = 300_000;
const REPAIR_BUDGET_MS = 15_000;
/** A lesson needs a terminal of this height. Without a terminal, it takes the usual one. */
const ROWS = { min: 24, usual: 40 };

export default command({
  summary: "see why PBFT has each rule, or a flaw in a published protocol",
  description: [
    "Each of PBFT's rules has a lesson, such as no-commit-phase. It draws an attack on PBFT without the rule, runs the same attack with the rule, and says at which step the rule stops it.",
    "Without a name, the command lists the protocols. With a name, it draws a saved run of that flaw in the same way, and says what the fix changes in it. A lesson fits into 24 rows of 80 columns, and a taller terminal also shows the code.",
    `With --search, --json, --budget, --repair-budget, --seed or --jobs, it runs the search of bft sim explore on that protocol, reports the counterexample, shows the lines that fix it, and searches the fixed protocol. Either way, it saves both protocols and the run. ${manualPage("play")} names the sources, and says where our versions differ.`,
    "With --json: {flaws: [{name, protocol, year, harm, foundBy, foundIn, rules, about, repair, since}]}; or with a name: {flaw, published, repair: [[{number, text}]], repaired}. published and repaired are {file, violation, harm, lead, transcript, interrupted, elapsedMs, processorMs}; repaired is null if the first search has found nothing.",
    "With --json, for PBFT's rules, the list has rules: [{name, question, change, answer}], and a lesson is {rule, without, with}, each with {file, transcript, violated, verdict}.",
    "With --json, for single-shot protocols, the list has classics: [{name, protocol, title, breaks, about, repair}], and a lesson is {flaw, published, repaired}.",
    "The list also has the usual mistakes in the single-shot protocols of a course, such as three-generals. Their lessons show an attack round by round, and --search tries every attack on the fix.",
    "Exit codes: 0 after a saved run, or if the search finds the flaw, and nothing in the fixed protocol; 1 if it finds a violation in the fixed one; 2 for a usage error, or if the time was not enough to find the flaw, or to search the fix at all; 130 if you interrupted it.",
  ],
  examples: [
    "bft flaws # lists them",
    "bft flaws no-commit-phase # shows why PBFT has a commit phase",
    "bft flaws zyzzyva # shows the fork that stood for ten years",
    "bft flaws zyzzyva --search # lets the search find it",
    "bft flaws three-generals # two runs that one general can't tell apart",
    "bft flaws fab --page fab.html # also writes a page that plays the counterexample",
    "bft flaws ibft --repair-budget 5m # looks harder at the fix",
  ],
  args: { name: optionalArg("the protocol, as in the list") },
  flags: {
    page: fileFlag("write a page that plays the counterexample"),
    search: switchFlag("search for the flaw, instead of replaying the saved run"),
    budget: durationFlag("stop looking for the flaw after this time (default: 5m)"),
    "repair-budget": durationFlag(
      "search the fixed protocol for this long (default: 15s; for a single-shot protocol, until every attack is tried)",
    ),
    seed: numberFlag("seed of the search; another seed can find another counterexample (default: 1)", 1, 1_000_000),
    jobs: numberFlag("number of threads (default: one for each CPU core)", 1, 256),
    out: outFlag,
  },
  givesVerdict: true,
  async run({ args, flags, output, signals }) {
    const width = outputWidth(120);
    if (args.name === undefined) {
      if (flags.page !== undefined)
        throw misuse(`--page needs the name of a protocol, such as: ${bft`flaws zyzzyva --page ${flags.page}`}`);
      const all = { rules: RULE_LESSONS.map(ruleFields), flaws: FLAWS, classics: MISTAKES.map(mistakeFields) };
      return output.answer(all, listLines(FLAWS, width));
    }
    const rule = RULE_LESSONS.find(({ name }) => name === args.name?.toLowerCase());
    if (rule !== undefined) {
      if (flags.search || SEARCH_FLAGS.some((name) => flags[name] !== undefined))
        throw misuse(
          `a lesson has no search; copy it with "bft new protocol mine.ts --like ${rule.name}", and run bft test on that`,
        );
      const { out, page } = flags;
      if (page !== undefined)
        writingTo(page, "--page", () => writeFileSync(page, pageAt(addressOfBoard(rule.name, { moves: attackOn(rule) }))));
      teachRule(rule, out, { width, rows: rowsBeside(page) }, output);
      return output.lines(page === undefined ? [] : [`wrote ${page}; open it in a browser`]);
    }
    const isSearch = flags.search || output.json || SEARCH_FLAGS.some((name) => flags[name] !== undefined);
    const mistake = mistakeNamed(args.name.toLowerCase());
    if (mistake !== undefined) {
      const { out, page, seed = 1, budget: budgetMs = BUDGET_MS } = flags;
      const repairBudgetMs = isSearch ? (flags["repair-budget"] ?? BUDGET_MS) : null;
      const order = { out, rows: rowsBeside(page), seed, budgetMs, repairBudgetMs, stopped: signals().stopped };
      return teachMistake(mistake, { ...order, onShown: (shown) => writePage(page, shown, output) }, output);
    }
    const flaw = flawNamed(args.name);
    if (!isSearch) return showKeptRun(flaw, flags, output, width);
    const { seed = 1, jobs = usableCores() } = flags;
    const { stopped } = signals();
    const folder = new ResultsFolder(flags.out);

    /** Searches one of the two variants, and prints the story or the verdict. */
    async function search(isRepaired: boolean, budgetMs: number) {
      const name = isRepaired ? `${flaw.name}-repaired` : flaw.name;
      const file = folder.write(`${name}.ts`, sourceOf(flaw.name, isRepaired));
      output.lines([
        [],
        [span(`Searching ${isRepaired ? "the fixed protocol" : "the protocol as it was"}`, "strong"), span(`, ${file}`, "dim")],
      ]);
      const line = new ProgressLine();
      const order = { ...limitsOf(flaw, file, isRepaired), budget: clockBudget(budgetMs), seed, jobs, stopped };
      const result = await searchProtocol({ ...order, onProgress: (text) => line.update(text) }).finally(() => line.clear());
      const transcript = result.found && folder.write(`${name}.txt`, result.found.transcript);
      const plan = result.found && changeablePlan(result.found.plan, result.found.violation);
      const story = plan && storyFor(plan);
      output.lines(story === null ? result.closing : storyAndVerdict(story, true));
      if (transcript !== null) output.lines(findingLines(result, transcript));
      const { isInterrupted: interrupted, elapsedMs, processorMs } = result;
      const violation = result.found?.violation ?? null;
      return {
        plan,
        story,
        isSearched: hasSearched(result),
        summary: { file, violation, ...harmFields(result.found), transcript, interrupted, elapsedMs, processorMs },
      };
    }

    output.lines(introductionLines(flaw, width));
    const { plan, story, summary: published } = await search(false, flags.budget ?? BUDGET_MS);
    const source = sourceOf(flaw.name, false);
    const found = { flaw, published, repair: repairIn(source) };
    if (plan === null || story === null) {
      output.answer(
        { ...found, repaired: null },
        published.interrupted ? [] : "the flaw was not found in time; raise --budget, or try another --seed",
      );
      return published.interrupted ? 130 : 2;
    }
    if (flags.page !== undefined) {
      writeFindingPage(flags.page, plan, story, paragraphsOf(flaw));
      output.lines([`wrote ${flags.page}; open it in a browser`]);
    }
    output.lines([[], ...repairLines(flaw, source, width)]);
    const { summary: repaired, isSearched } = await search(true, flags["repair-budget"] ?? REPAIR_BUDGET_MS);
    output.answer({ ...found, repaired }, [[], `change it yourself: ${bft`new protocol mine.ts --like ${flaw.name}`}`]);
    if (repaired.violation !== null) return 1;
    if (repaired.interrupted) return 130;
    return isSearched ? 0 : 2;
  },
});

type Files = Readonly<{ out: string; page: string | undefined }>;

function showKeptRun(flaw: Flaw, { out, page }: Files, output: Output, width: number): void {
  const { name } = flaw;
  allowCustomModules();
  const folder = new ResultsFolder(out);
  const source = sourceOf(name, false);
  const kept = keptRunOf(name, folder.write(`${name}.ts`, source));
  const keptWithFix = keptRunOf(name, folder.write(`${name}-repaired.ts`, sourceOf(name, true)));
  folder.write(`${name}.txt`, kept);
  const plan = planIn(kept);
  if (page !== undefined) {
    const story = storyFor(plan);
    invariant(story !== null, "the saved run shows its flaw");
    writeFindingPage(page, plan, story, paragraphsOf(flaw));
  }
  const wrote = page === undefined ? [] : [`wrote ${page}; open it in a browser`];
  const comparison = compare(name, plan, planIn(keptWithFix));
  const lesson = { flaw, source, comparison, transcript: folder.nameOf(`${name}.txt`) };
  output.lines([...lessonLines(lesson, { width, rows: rowsBeside(page) }), ...wrote]);
}

/** The shell's next prompt takes a row, and so does the line that names the written page. */
function rowsBeside(page: string | undefined): number {
  return Math.max(ROWS.min, process.stdout.rows || ROWS.usual) - (page === undefined ? 1 : 2);
}

function writePage(page: string | undefined, { classic, run, found, lookalike }: Shown, output: Output): void {
  if (page === undefined) return;
  writeRoundsPage(page, classic, run, `${found.violation.checker} is violated: ${found.violation.what}`, lookalike ?? undefined);
  output.lines([`wrote ${page}; open it in a browser`]);
}

function flawNamed(name: string): Flaw {
  const flaw = FLAWS.find((each) => each.name === name.toLowerCase());
  if (flaw !== undefined) return flaw;
  throw misuse(
    `there is no flaw "${name.slice(0, 40)}"${didYouMean(name, [...RULE_LESSONS.map((each) => each.name), ...FLAW_NAMES, ...MISTAKE_NAMES])}; to list them: ${bft`flaws`}`,
  );
}

function limitsOf({ only }: Flaw, protocol: string, isRepaired: boolean) {
  const faults = only === "correct replicas" ? { replicas: "4", liars: "0", crashes: "0" } : {};
  // These models have only the rules that matter for their flaws, and are not meant for random plans.
  const withoutIdeas = ["random-plans"] as const;
  const skipsStalls = only === "safety" || (only === "safety before the repair" && !isRepaired);
  return { pins: { protocol, ...faults }, without: skipsStalls ? ["liveness"] : [], withoutIdeas };
}

function findingLines(result: SearchResult, transcript: string) {
  if (result.found === null) return [];
  return [[], foundText(result, result.found), ...nextSteps(result.found.plan, shellWord(transcript))];
}
