import path from "node:path";
import { range, truthy } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { withinBudget } from "@bft/modules/supervised";
import { FREEDOMS, merged, planFor, type SearchOptions, SLOW_RUNS, type Survey, seedFor } from "@bft/search";
import type { Pins, Plan } from "@bft/sim";
import { compileLess } from "@bft/testing/base/compiler";
import { cpuTimeMs } from "@bft/testing/base/cpu-time";
import type { Shard } from "@bft/testing/base/shard";
import { isAboutToStop } from "@bft/testing/base/signals";
import { codeOf } from "@bft/testing/folder/code-hash";
import { prepareFolder, whyGitIgnores } from "@bft/testing/folder/files";
import { titleOf } from "@bft/testing/folder/places";
import { savedFilesIn } from "@bft/testing/folder/saved";
import { effortOf } from "@bft/testing/report/effort";
import { budgetFields, drawSeed } from "@bft/testing/report/matching";
import type { Report } from "@bft/testing/report/stored";
import { usedText } from "@bft/testing/runner/budget-text";
import type { SearchBudget } from "@bft/testing/runner/clock";
import { GRACE_MS, runSearch, STUCK } from "@bft/testing/runner/search";
import type { RunnerOutcome } from "@bft/testing/runner/threads";
import type { SimulatedFinding } from "@bft/testing/simulated/finding";
import {
  EXCUSED_WAIT,
  hasUnknownPaths,
  limitsOf,
  notTriedIn,
  UNKNOWN_PATHS,
  UNLISTED,
  unusedLiesIn,
} from "@bft/testing/simulated/gaps";
import { type HuntNews, type HuntOrder, startHunt, triedIn, USUAL_BOUND } from "@bft/testing/simulated/searches";
import { programNamed } from "@bft/testing/user-code/custom-code";
import type { UnusedCode } from "@bft/testing/user-code/simulated-module";
import type { Context } from "../command-line/command.js";
import { ProgressLine } from "../sim/lines.js";
import { phaseLines } from "../sim/program-lines.js";
import { explaining, type PinTexts, pinsOf } from "../sim/subject.js";
import { triedText } from "../testing/lines.js";
import { Findings } from "./findings.js";

/** What the user asks of `bft test`. */
export interface TestOrder {
  readonly protocol: string;
  readonly folder: string;
  readonly texts: PinTexts;
  readonly faults: Pick<SearchOptions, "liars" | "crashes" | "mayGrow">;
  readonly budget: SearchBudget;
  readonly jobs: number;
  readonly seed: number | null;
  readonly shard: Shard | null;
  readonly known: ReadonlyMap<string, string>;
}

/** Shrinking comes on top of the budget. */
const SHRINKING = { share: 0.25, msMax: 60_000 };

/**
 * Replays the kept findings, searches, and shrinks what is new.
 * @param onFinding gets a report with the findings so far, because the process can be killed at any time
 */
export async function runTest(order: TestOrder, context: Context, onFinding?: (report: Report) => void): Promise<Report> {
  compileLess();
  const { protocol, folder, texts, faults, budget } = order;
  const pins = await pinsOf(texts);
  const plan = explaining("the search", () => planFor(pins, []));
  const program = programNamed(protocol);
  if (program?.core.toleratesLies === true) context.output.lines(phaseLines(program));
  const { stopped } = context.signals();
  const head = beginTest(order, { ...texts, ...faults, protocol: undefined }, context);
  const { seed } = head;
  const findings = new Findings(folder, protocol, pins.without ?? []);
  let told = "";
  function tellFindings(): void {
    const ids = findings.entries.map(({ id }) => id).join();
    if (ids !== told) onFinding?.({ ...head, ...resultsOf(plan, findings, null, true) });
    told = ids;
  }

  const line = new ProgressLine(true);
  try {
    const outcome = await withinBudget(GRACE_MS, async () => {
      await findings.replayKept(stopped, (file) => {
        tellFindings();
        line.update(() => `replaying ${file}`);
      });
      tellFindings();
      if (budget.ms === 0 || stopped()) return null;
      return withinBudget(budget.ms + GRACE_MS, () =>
        search({ ...order, seed, pins }, findings, { line, stopped, tellFindings }),
      );
    });
    const isInterrupted = stopped();
    const shrinkingMs = Math.min(SHRINKING.share * budget.ms, SHRINKING.msMax);
    const entries = await withinBudget(shrinkingMs + GRACE_MS, async () => {
      await findings.shrink({ ...budget, ms: shrinkingMs }, stopped, (id) => line.update(() => `shrinking ${id}`));
      // A CI service kills a job a few seconds after its signal. A person who has pressed Ctrl+C wants the stories.
      const hasTime = !stopped() || process.stdout.isTTY === true;
      return findings.finish(order.known, hasTime, (id) => line.update(() => `describing ${id}`));
    });
    return { ...head, ...resultsOf(plan, findings, outcome, isInterrupted), findings: entries };
  } finally {
    line.clear();
  }
}

/** Prepares the folder, and returns what a report says about the test itself. */
export function beginTest(order: Omit<TestOrder, "texts" | "faults">, options: object, { output, version }: Context) {
  const { protocol, folder, budget, seed, shard } = order;
  const code = codeOf(protocol);
  prepareFolder(folder);
  output.warn(whyGitIgnores(folder));
  return {
    test: {
      protocol,
      title: titleOf(protocol),
      ...budgetFields(budget),
      code,
      release: version,
      options: JSON.stringify(options),
      seed,
    },
    shard,
    isProgram: programNamed(protocol) !== null,
    seed: seed ?? drawSeed(),
    notReplayed: savedFilesIn(folder).others,
  };
}

function resultsOf(
  plan: Plan,
  findings: Findings,
  outcome: RunnerOutcome<SimulatedFinding, HuntNews> | null,
  isInterrupted: boolean,
) {
  const progress: readonly HuntNews[] = outcome?.progress ?? [];
  const survey = merged(progress.map((each) => each.survey));
  const tried = triedIn(progress);
  const { unrepeatedCrashes } = findings;
  const crashes =
    unrepeatedCrashes > 0 &&
    "the program has crashed, but not when its run was repeated; something has killed it, or it doesn't always do the same";
  return {
    isInterrupted,
    replays: findings.replays,
    findings: findings.entries,
    tried: { ...tried, unconfirmed: Math.max(tried.unconfirmed + unrepeatedCrashes, findings.unconfirmed.length) },
    effort: progress.length === 0 ? undefined : effortOf(survey),
    unconfirmedRuns: findings.unconfirmed,
    ...gapsOf(plan, survey),
    unused: truthy(progress.map(({ unused }) => unused && relativeTo(path.dirname(plan.protocol), unused))),
    obstacles: truthy([
      // The signal might have reached the program, too.
      !isInterrupted && (crashes || survey.program?.different),
      outcome?.isStuck === true && STUCK,
    ]),
    endedAt: Date.now(),
    processorMs: Math.round(cpuTimeMs()),
  };
}

export function relativeTo(folder: string, { stretches, ...rest }: UnusedCode): UnusedCode {
  return { ...rest, stretches: stretches.map((each) => ({ ...each, file: path.relative(folder, each.file) })) };
}

type Audience = Readonly<{ line: ProgressLine; stopped: () => boolean; tellFindings: () => void }>;

function search(order: TestOrder & { seed: number; pins: Pins }, findings: Findings, { line, stopped, tellFindings }: Audience) {
  const { pins, faults, budget, jobs, seed, known } = order;
  const shard = order.shard?.index ?? 1;
  const orderFor = (thread: number): HuntOrder => ({
    kind: "test",
    pins,
    stale: findings.stale,
    // The complete search would do the same everywhere.
    options: { ...faults, seed: seedFor(seed, `${shard} ${thread}`), bound: shard === 1 && thread === 0 ? USUAL_BOUND : null },
  });
  return runSearch(startHunt, range(jobs).map(orderFor), {
    budget,
    until: "budget",
    stopped,
    async onFound(first) {
      const sighting = await findings.confirmed(first, stopped);
      if (sighting !== null) findings.add(sighting, tellFindings);
    },
    async onUnconfirmed(run) {
      // The signal might have spoiled the run.
      if (!(await isAboutToStop(stopped))) findings.addUnconfirmed(run);
    },
    onProgress(all, usedMs) {
      const found = findings.count(known);
      const counts = `${found.new} new, ${found.known} known`;
      line.update(() => `${usedText(usedMs, budget)} · ${counts} · ${triedText(triedIn(all))}`);
    },
  });
}

function gapsOf(plan: Plan, survey: Survey): Pick<Report, "notTried" | "notTested"> {
  const program = programNamed(plan.protocol);
  const lies = program === null || survey.program === undefined ? [] : unusedLiesIn(program, survey.program);
  const lacksSlowLinks = program === null && protocolNamed(plan.protocol).usesRuntime === true && survey.slowRuns < SLOW_RUNS;
  return {
    notTried: truthy([
      ...notTriedIn({ survey, plan }).map(({ fault }) => FREEDOMS[fault]),
      lacksSlowLinks && "slow links",
      ...lies.map((name) => `the lie ${name}`),
    ]),
    notTested: [
      ...(plan.without ?? []).map((name) => `what ${name} would find`),
      ...(hasUnknownPaths(plan) ? [UNKNOWN_PATHS] : []),
      ...(survey.excusedWaits > 0 ? [EXCUSED_WAIT] : []),
      ...(program === null ? [] : [...limitsOf(program), ...(program.declared?.notTested ?? [UNLISTED])]),
    ],
  };
}
