import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { manualPage } from "@bft/basics/manual";
import { folderFor, nearby, protocolFromHere } from "@bft/testing/folder/places";
import { folderOfSystem, nameOfSystem } from "@bft/testing/live/system";
import { clockBudget, defaultBudget } from "@bft/testing/runner/clock";
import { command } from "../../command-line/command.ts";
import { durationFlag, flagsFor, numberFlag, optionalArg, switchFlag, textFlag } from "../../command-line/flags.ts";
import { shardFlag } from "../../experiment/shard.ts";
import { budgetIn, jobsIn, workFlag } from "../../explore/budget.ts";
import { clusterFlags, failIfShortFlag } from "../../explore/flags.ts";
import { mutantFlags, testMutants } from "../../mutants/command.ts";
import { junitFlag } from "../../testing/announce.ts";
import {
  cosmosFlags,
  faultFlags,
  isOnlySimulated,
  liveFlags,
  refuseFlags,
  systemFlags,
  systemIn,
  workloadFlags,
} from "../../testing/live-flags.ts";
import { testAndAnnounce } from "../../testing/run.ts";
import { simulatedSubject, subjectOfProcesses } from "../../testing/subjects.ts";

const BUDGET_MS = 60_000;
const LIVE_BUDGET_MS = 300_000;

const { f, stakes, without, ...simulatorFlags } = clusterFlags;

function withNote<Flag extends { summary?: string }>(flag: Flag, note: string): Flag {
  return { ...flag, summary: `${flag.summary}; ${note}` };
}

export default command({
  summary: "search a protocol, an engine, an application or real nodes for bugs, and save each finding",
  description: [
    `The command replays the findings that are saved beside the protocol, such as in bft-test/mine.ts/findings. Then it runs the search of bft sim explore for the whole budget, and goes on after each finding. It groups the findings, and shrinks and saves one run of each group (${manualPage("test")}). Replays don't count against the budget. Nor do shrinking and explaining, which in the simulator take at most 30s, or half as long as a longer search, up to 3m.`,
    `For a single-shot protocol, such as phase-king, it tries every attack in one thread, and ends as soon as it has. If the cluster is too large for that, it samples, and says so (${manualPage("single-shot")}).`,
    "A finding fails the test until you fix it, or write its id and a reason into bft-test/<name>/known.txt. A * after the id of a stall marks it with any faults. A mark covers nothing once its own saved finding no longer fails.",
    "With --json: {outcome, inconclusive, protocol, folder, seeds, shards: {of, done, missing: [{shard, why}]} | null, findings: [{id, known, checker, harm, title, symptom, needs, what, leads, runs, file, story, suspects: [{file, line, why, lines}]}], absent: [{id, reason, state}], replays: [{file, outcome, reason}], tried: {views, runs, unconfirmed, unexamined}, tooShort: {unit, count, needed} | null, unconfirmedRuns: [{file, suspicion, unjudged}], notes, notTried, fields: [{kind, field, changed, received}], notTested, neverRan, obstacles, unmet: [{requirement, text}], processorMs, interrupted}. outcome is passed, failed, incomplete or interrupted. known is your reason, or null. unjudged is stall or run if the run has no verdict.",
    `With --json, a single-shot protocol adds the key classic (${manualPage("single-shot")}).`,
    "With --json, real processes add live: {episodes, withDown, requests, failedRequests, queries, discardedBytes, faults, whyNot, spared, scenarioFlags}, and for each finding live: {height, repeated, shownAgain}.",
    `Exit codes: 0 if the test has passed; 1 for a finding that is not marked as known; 2 if it has not seen all that a pass needs, such as enough runs, a verdict on each, and each fault that you have named (${manualPage("passes")}); 130 if you interrupted it before any such finding.`,
    `With --app, the command plays CometBFT around real processes of your application, and checks what the specification of ABCI requires of it. A finding is a file with the chain's steps, which replays exactly (${manualPage("app-simulation")}). With --node, this simulation gets the first fifth of the budget.`,
    "With --json, the simulation of CometBFT adds application: {chains, blocks, sent, succeeded, invariants, faults, lies, whyNot, requested, replayFlags}.",
    `With --node or --live, the command starts real clusters, causes random faults under load, ends them, and checks. A finding is a scenario with logs; it might not show again, because timing varies (${manualPage("node-clusters")}).`,
    `With --mutants, the command searches mutants of a one-file protocol, and lists those that survive. Each mutant is a copy in which one check, threshold, remembered field or message is weakened. The budget is for all mutants; by default, it is 20s for each mutant of a job. Survivors fail the test only with --min-caught. ${manualPage("mutants")} has its JSON and exit codes.`,
  ],
  examples: [
    "bft test ./mine.ts # replay, and then search for a minute on all cores",
    "bft test ./mine.ts --work 60 --seed 7 # the same findings on every host, however busy it is",
    "bft test ./replica --budget 10m --junit report.xml # test an engine in CI",
    "bft test --app ./my-app # play CometBFT around your application, with lies and faults",
    "bft test --node cometbft --app ./my-app --budget 10m # the same, and then random faults on real nodes",
    "bft test raft --live # the same on bft's own replicas",
    "bft test ./mine.ts --replay-only # only replay the saved findings",
    "bft test phase-king --replicas 3 --f 1 # a single-shot protocol, with one replica too few",
    "bft test ./mine.ts --mutants # how many planted mistakes would the search find?",
    "bft test ./mine.ts --shard 3/40 --seed 7 # one of forty hosts; bft test merge gives their verdict",
  ],
  givesVerdict: true,
  args: {
    protocol: optionalArg(
      'your own module, the program of an engine, such as ./replica or "python3 replica.py", or a built-in name; omit it with --app or --node',
    ),
  },
  flags: {
    budget: durationFlag(
      "search for this wall-clock time (default: 1m; on real processes, 5m; with --mutants, see below; up to five times as long if the search would be too short)",
    ),
    work: withNote(workFlag, "not for real nodes or --live"),
    "replay-only": switchFlag("replay the saved findings, and search for no new ones"),
    jobs: numberFlag(
      "number of threads (default: one per core; with --work, 1), or of real clusters at a time (default: 1)",
      1,
      256,
    ),
    seed: numberFlag(
      "seed of the search, such as the number of the build (default: a new one each time)",
      0,
      Number.MAX_SAFE_INTEGER,
    ),
    folder: textFlag("where findings are saved (default: bft-test/<name>, beside the protocol)", "<folder>"),
    without: withNote(without, "with --app, --node or --live, leave out a fault instead"),
    ...flagsFor("the cluster", {
      f,
      stakes: withNote(stakes, "not for single-shot protocols, or nodes without voting power"),
    }),
    ...flagsFor("CI", {
      "fail-if-short": failIfShortFlag,
      junit: junitFlag,
      shard: shardFlag({ summary: "be one of several searches, such as the third of forty; each has the whole budget" }),
    }),
    ...flagsFor("protocols and engines in the simulator", simulatorFlags),
    ...flagsFor("applications and real processes", { ...systemFlags, ...workloadFlags }),
    ...cosmosFlags,
    ...flagsFor("the faults of real processes", faultFlags),
    ...flagsFor("mutants", mutantFlags),
  },
  run(context) {
    const { args, flags, output } = context;
    const budgetOr = (usualMs: number) => (flags["replay-only"] ? clockBudget(0) : (budgetIn(flags) ?? defaultBudget(usualMs)));
    const system = systemIn(flags, args.protocol);
    if (system !== null) {
      const isSimulated = isOnlySimulated(flags);
      if (!isSimulated)
        refuseFlags(flags, ["work"], "is for the simulator, because real processes never repeat a run; use --budget");
      const folder = nearby(flags.folder ?? folderOfSystem(system));
      const budget = budgetOr(isSimulated ? BUDGET_MS : LIVE_BUDGET_MS);
      const load = () => subjectOfProcesses(system, flags, isSimulated);
      return testAndAnnounce({ name: nameOfSystem(system), folder, budget, jobs: flags.jobs ?? 1, load }, flags, context);
    }

    if (args.protocol === undefined)
      throw misuse(`name what to test, as in: ${bft`test ./mine.ts`}, or: ${bft`test --node cometbft`}`);
    refuseFlags(flags, Object.keys(liveFlags), "needs real processes; add --live, or use --app or --node");
    const protocol = protocolFromHere(args.protocol);
    const folder = nearby(flags.folder ?? folderFor(args.protocol));
    if (flags.mutants) return testMutants(protocol, folder, flags, context);
    const budget = budgetOr(BUDGET_MS);
    const load = () => simulatedSubject({ ...flags, protocol }, budget.ms > 0, output);
    return testAndAnnounce({ name: protocol, folder, budget, jobs: jobsIn(flags), load }, flags, context);
  },
});
