import { CliError, misuse } from "@bft/basics/cli-error";
import { STAGES, STARTERS } from "@bft/grader";
import { command } from "../command-line/command.ts";
import {
  choiceFlag,
  durationFlag,
  fileFlag,
  flagsFor,
  numberFlag,
  optionalArg,
  switchFlag,
  textFlag,
} from "../command-line/flags.ts";
import { reportToClassroom } from "../grade/reports.ts";
import { courseRules, courseRuleText } from "../grade/rules.ts";
import { runGrade } from "../grade/run.ts";
import { submissionsOf } from "../grade/submissions.ts";
import { TableFile } from "../grade/table-file.ts";

const LANGUAGES = Object.keys(STARTERS) as readonly (keyof typeof STARTERS)[];

export default command({
  summary: "grade a replica that you wrote in any language",
  description: [
    "Your program reads one line of JSON and answers with one line of JSON. The simulator runs it as every replica of a cluster, in test cases (worlds) with more and more faults. docs/course teaches how to write it, stage by stage.",
    "This is not a sandbox. If you don't trust the author of a program, grade it in a container without a network.",
    "Name a program, or a folder in which its file is named replica, with or without an extension. A named program runs in its own folder, and the command of --run in the current one. If you name several programs, it prints one line for each.",
    "With --json, for each program: {program, points, isUnfinished, unusable, tests: [{stage, test, title, points, maximum, failed: {world, because, command, isLeftOut}}]}. With --rules: {rules: [{stage, test, rule, worlds}]}.",
    "Exit codes: 0 if the program passed all tests, or with --classroom; 1 if it did not; 2 for a usage error.",
  ],
  examples: [
    "bft grade --starter python > replica.py # a program that reads and answers, and does nothing else yet",
    "bft grade replica.py # all stages",
    "bft grade replica.py --stage 2 # one stage",
    "bft grade replica.py --stage 8 # random worlds, which give no points",
    "bft grade replica.py --stage 5 --test 3 --world 1 # one world, with everything that happened there",
    'bft grade --run "java -cp out Replica" # any command',
    "bft grade submissions/* --csv grades.csv # a whole class",
  ],
  strict: false,
  givesVerdict: true,
  args: { program: optionalArg("file or folder with your program, or several of them") },
  flags: {
    run: textFlag("shell command that runs your program", "<command>"),
    budget: durationFlag("longest time for each program; on a busy host, up to four times as long", "40m"),
    starter: choiceFlag(LANGUAGES, "print a program to begin with", { exclusive: ["run", "stage"] }),
    rules: switchFlag("list the rules that the worlds test", { exclusive: ["run", "stage", "starter"] }),
    ...flagsFor("a part of the course", {
      stage: numberFlag("grade only this stage", 1, STAGES.length),
      test: numberFlag("grade only this test of the stage", 1, 9, { dependsOn: ["stage"] }),
      world: numberFlag("run only this world of the test", 1, 999, { dependsOn: ["test"] }),
      svg: fileFlag("with --world: draw this world to a file", { dependsOn: ["world"] }),
      page: fileFlag("with --world: write a page that plays this world, like bft play", { dependsOn: ["world"] }),
    }),
    ...flagsFor("teachers", {
      seed: numberFlag(
        "another number gives other worlds that test the same things; without it, the seed of --csv's table, or 1",
        1,
        1_000_000,
      ),
      csv: fileFlag("write the points to a table, which keeps its other rows and stages", { exclusive: ["world"] }),
      gradescope: fileFlag("write the results for Gradescope"),
      classroom: switchFlag("report to GitHub Classroom, through $GITHUB_OUTPUT"),
    }),
  },
  async run({ argv, flags, output }) {
    if (flags.starter !== undefined) {
      const text = STARTERS[flags.starter];
      output.object({ language: flags.starter, text });
      return output.values([text.trimEnd()]);
    }
    if (flags.rules) {
      const rules = courseRules();
      return output.answer({ rules }, rules.map(courseRuleText));
    }
    const { stage = null, test = null, world = null } = flags;
    const tests = stage === null ? [] : (STAGES[stage - 1]?.tests ?? []);
    if (test !== null && test > tests.length) throw misuse(`stage ${stage} has only ${tests.length} tests`);
    const worlds = test === null ? 0 : (tests[test - 1]?.worlds.length ?? 0);
    if (world !== null && world > worlds) throw misuse(`this test has only ${worlds} worlds`);
    const table = flags.csv === undefined ? null : new TableFile(flags.csv, flags.seed ?? null);
    const seed = table?.seed ?? flags.seed ?? 1;
    const submissions = submissionsOf(argv, flags.run, table?.programs ?? []);
    const isForService = flags.gradescope !== undefined || flags.classroom;
    if (submissions.length > 1 && isForService)
      throw misuse("--gradescope and --classroom report about one program; name only one, or use --csv");
    // Somebody who tries one program gets a usage error. In a report, a file that can't run is a result.
    const tried = submissions.length === 1 && flags.csv === undefined && !isForService ? submissions[0]?.launch : null;
    if (tried instanceof CliError) throw tried;
    const grades = await runGrade(submissions, { stage, test, world, seed }, { ...flags, table }, output);
    const [first] = grades;
    if (flags.classroom && first !== undefined) {
      reportToClassroom(first);
      // After a failed step, GitHub would skip the step that reads the report.
      return 0;
    }
    return grades.every(({ results }) => results.every(({ failed }) => failed === null)) ? 0 : 1;
  },
});
