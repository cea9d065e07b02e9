import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import { exitCodeFrom, unmetJson } from "@bft/basics/pass/judge";
import { sizeWarning } from "@bft/cluster/classic/size";
import { truthy } from "@bft/core";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { withinBudget } from "@bft/modules/supervised";
import { clockBudget } from "@bft/testing/runner/clock";
import { deadlineFor } from "@bft/testing/runner/search";
import { unjudgedText } from "@bft/testing/runner/unconfirmed";
import { notTriedIn } from "@bft/testing/simulated/gaps";
import { programNamed } from "@bft/testing/user-code/custom-code";
import { command } from "../../command-line/command.ts";
import { durationFlag, flagsFor, numberFlag } from "../../command-line/flags.ts";
import { budgetIn, jobsIn, workFlag } from "../../explore/budget.ts";
import { exploreClassic } from "../../explore/classic.ts";
import { classicOrderOf } from "../../explore/classic-order.ts";
import { describeFinding } from "../../explore/finding-lines.ts";
import { clusterFlags, failIfShortFlag, searchedCluster } from "../../explore/flags.ts";
import { cycleOf, foundText, harmFields, missingLines, nextSteps, shortfallIn, subjectText } from "../../explore/lines.ts";
import { unmetByExploration } from "../../explore/observed.ts";
import { type SearchResult, searchProtocol } from "../../explore/searching.ts";
import { saveUnconfirmedIn, unconfirmedTexts } from "../../explore/unconfirmed.ts";
import { allFlag, outFlag, pinFlags } from "../../sim/flags.ts";
import { ProgressLine, verdictLine } from "../../sim/lines.ts";
import { notTestedField, phaseFields, phaseLines } from "../../sim/program-lines.ts";
import { ResultsFolder } from "../../sim/results.ts";
import { type Line, span } from "../../terminal/line.ts";

const BUDGET_MS = 300_000;

const FILES = {
  complete: "shortest.txt",
  "view-by-view": "views.txt",
  "single-steps": "random.txt",
  "slow-links": "slow.txt",
  "random-plans": "plan.txt",
  "crash-points": "crash.txt",
};

export default command({
  summary: "search a protocol for forks and stalls, and try everything within a bound",
  description: [
    `A few clients submit one request each to a small cluster. Messages arrive late, twice or never, timers fire at any time, replicas restart, and some lie. The command shares its time between the guided search (long runs with twins and invented messages), random runs of single steps, the runs of bft sim run, crashes at chosen moments, and an exhaustive search of two views (${manualPage("explore")}). It needs to know nothing about the protocol.`,
    `For a program in another language, the adversary sees each proposal and vote as it is sent, and chooses then who hears it (${manualPage("engine")}).`,
    `For a single-shot protocol, such as phase-king, it tries every attack in one thread, and ends at the first that violates a property (${manualPage("single-shot")}).`,
    "With --views or --timeouts, it does the exhaustive search within that bound, and ends with it. Only if 70% of the time is not enough, the other searches get the rest.",
    "If a run breaks an invariant, the search goes on until replicas disagree, a client gets a wrong answer, or the cluster is stuck. It shows that run, and saves it for bft sim replay. Otherwise, it says how much it has tried, how deep, what of your protocol never ran, and what to try next.",
    "With --json: {complete, interrupted, views, states, decided, replicaStates, depth, deadEnds, continued: {deadEnds, others}, unconfirmed, unconfirmedRuns: [{file, suspicion, unjudged}], tooShort: {unit, count, needed} | null, randomRuns, randomPlans, crashRuns, faultsUsed: [name], notTried: [{fault, why}], fields: [{kind, field, changed, received}], neverRan: {messages, lines: [{file, from, to}]} | null, viewByView: {views, deepest, sizes} | null, liars: [[id]], elapsedMs, processorMs, violation: {checker, what} | null, harm, lead: {checker, what} | null, foundBy, cycle: {from, to} | null, transcript, unmet: [{requirement, text}]}. Everything within that many views has been tried. harm is fork, wrong-answer, stall, crash or null.",
    "With --json, a program in another language adds program: {phases, stated, complaints, timeoutMs, runs, heights, lies, different}, and notTested: what its adapter leaves out, or null if it declares no list.",
    "With --json, for a single-shot protocol: {complete, violation, transcript, classic, unconfirmedRuns, interrupted, elapsedMs, processorMs}.",
    `Exit codes: 0 if nothing was found, and the exhaustive search has finished or the protocol is a program; 1 for a violation, even if only an invariant is broken; 2 for a usage error, or if the search lacks what a pass needs, such as enough runs, a decision within its bound, or a protocol that keeps its assumptions (${manualPage("passes")}); 130 if you interrupted it.`,
  ],
  examples: [
    "bft sim explore --protocol ./mine.js # search your own protocol for five minutes, on all cores",
    "bft sim explore --protocol ./mine.js --without liveness # look for forks in a protocol that is known to stall",
    "bft sim explore --protocol ./replica --budget 10m # search your own engine until its first finding; in CI, use bft test",
    "bft sim explore --views 1 # everything that can happen in the first view of PBFT while one of four replicas lies",
    "bft sim explore --replicas 3 --views 1 # one replica too few: the shortest run in which replicas execute different requests",
  ],
  flags: {
    budget: durationFlag("stop after this wall-clock time; each thread uses at most as much CPU time (default: 5m)"),
    work: workFlag,
    jobs: numberFlag("number of threads (default: one per core; with --work, 1)", 1, 256),
    seed: numberFlag("seed of the searches that sample", 1, 1_000_000, { default: 1 }),
    "fail-if-short": failIfShortFlag,
    all: allFlag,
    out: outFlag,
    ...flagsFor("the simulation", {
      protocol: pinFlags.protocol,
      ...clusterFlags,
    }),
    ...flagsFor("the exhaustive search", {
      views: numberFlag("try everything within this many views, with the first one, and then end", 1, 10),
      timeouts: numberFlag("within the bound, let timers fire only in this many views (default: in all)", 0, 10),
    }),
  },
  async run({ flags, output, signals }) {
    const budget = budgetIn(flags) ?? clockBudget(BUDGET_MS);
    // This loads the user's code, which can block.
    const classic = await withinBudget(deadlineFor(budget), () => classicOrderOf(flags));
    output.warn(classic && sizeWarning(classic.classic, classic, "search"));
    if (classic !== null) return exploreClassic(classic, { ...flags, budget }, { output, signals });
    const { protocol, liars, crashes, views, timeouts, seed } = flags;
    const { texts, mayGrow } = await searchedCluster(flags);
    const program = programNamed(protocol ?? DEFAULT_PROTOCOL);
    const hasPhases = program?.core.toleratesLies === true;
    if (hasPhases) output.lines([...phaseLines(program), []]);
    const more = Object.entries({ liars, crashes }).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const bound = views === undefined && timeouts === undefined ? null : { views: views ?? 2, timeouts: timeouts ?? views ?? 2 };
    const { stopped, dispose } = signals();
    const line = new ProgressLine();
    const pins = { ...texts, ...Object.fromEntries(more) };
    const onProgress = (text: () => string) => line.update(text);
    const search = () => searchProtocol({ pins, budget, seed, jobs: jobsIn(flags), bound, mayGrow, stopped, onProgress });
    const result = await withinBudget(deadlineFor(budget), search).finally(() => {
      line.clear();
      dispose();
    });
    const { found } = result;
    const file = found && new ResultsFolder(flags.out).write(FILES[found.by], found.transcript);
    const unconfirmedRuns = saveUnconfirmedIn(flags.out, result.unconfirmed);
    const summary = summaryOf(result);
    const tooShort = found === null ? shortfallIn(result) : null;
    const unmet = unmetByExploration(result, flags["fail-if-short"]);
    output.object({
      ...summary,
      unmet: unmetJson(unmet),
      unconfirmedRuns,
      tooShort,
      ...(hasPhases && { program: { ...phaseFields(program), ...result.statistics.program } }),
      ...(program && notTestedField(program)),
      transcript: file,
    });
    const unjudged = unjudgedText(unconfirmedRuns);
    if (found === null && unjudged !== null) output.lines([[span(unjudged, "warn")]]);
    output.lines(
      file === null
        ? [...result.closing, ...missingLines(unmet)]
        : findingLines(result, shellWord(file), !output.json, flags.all),
    );
    output.lines(unconfirmedTexts(summary.unconfirmed, unconfirmedRuns).map((text) => [span(`unconfirmed: ${text}`, "warn")]));
    output.warn(result.statistics.program?.different ?? null);
    return exitCodeFrom({ hasFailed: found !== null, isInterrupted: result.isInterrupted }, unmet);
  },
});

function summaryOf({ statistics, plan, neverRan, found, isComplete, isInterrupted, elapsedMs, processorMs }: SearchResult) {
  const { complete, randomRuns, randomPlans, crashRuns, used, viewByView: sampled } = statistics;
  return {
    complete: isComplete,
    interrupted: isInterrupted,
    ...complete,
    unconfirmed: complete.unconfirmed + (sampled?.unconfirmed ?? 0),
    randomRuns,
    randomPlans,
    crashRuns,
    faultsUsed: used,
    notTried: notTriedIn({ statistics, plan }),
    fields: statistics.fields,
    neverRan,
    viewByView: sampled && { views: sampled.views, deepest: sampled.deepest, sizes: sampled.sizes },
    elapsedMs,
    processorMs,
    violation: found?.violation ?? null,
    ...harmFields(found),
    foundBy: found?.by ?? null,
    cycle: found && cycleOf(found),
  };
}

function findingLines(result: SearchResult, file: string, hasStory: boolean, showsAll: boolean): readonly (Line | string)[] {
  const { found } = result;
  if (found === null) return [];
  const story = () => result.timetable.within("reporting", () => describeFinding(found, { showsAll }).counterexample);
  const isShortest = found.by === "complete";
  return truthy([
    ...(hasStory ? (story() ?? [verdictLine(found.violation)]) : []),
    foundText(result, found),
    isShortest && "the shortest such run is saved",
    ...nextSteps(found.plan, file),
    !isShortest && `  shrink it  ${bft`sim shrink`} ${subjectText(found.plan, file)}`,
  ]);
}
