import { asMisuse } from "@bft/basics/cli-error";
import { range, truthy } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { withinBudget } from "@bft/modules/supervised";
import { type Finding, FREEDOMS, planFor, SLOW_RUNS } from "@bft/search";
import type { Plan } from "@bft/sim";
import { isAboutToStop } from "../base/signals.js";
import type { FindingGroup, TestContext } from "../pipeline/subject.js";
import { NO_COVERAGE, type TestCoverage, triedText } from "../report/coverage.js";
import { relativeToProtocol } from "../report/never-ran.js";
import type { CounterexampleLines, ReportedFinding } from "../report/report.js";
import { usedText } from "../runner/budget-text.js";
import { stopwatch } from "../runner/clock.js";
import { GRACE_MS, runSearch, type SearchRunOptions, STUCK } from "../runner/search.js";
import { identified, type SimulatedFinding } from "../simulated/finding.js";
import { EXCUSED_WAIT, hasUnknownPaths, notTriedIn, UNKNOWN_PATHS } from "../simulated/gaps.js";
import {
  type CampaignProgress,
  countsOf,
  effortOf,
  type SearchedCluster,
  startCampaign,
  statisticsOf,
  type ThreadOrder,
  USUAL_BOUND,
} from "../simulated/searches.js";
import { shrunkFinding } from "../simulated/shrink.js";
import { type CounterexampleWriter, SimulatedSubject } from "../simulated/subject.js";

/** The time for shrinking, as a share of the budget. All findings get equal parts of it. */
const SHRINKING = { share: 0.25, msMax: 60_000 };

type Context = TestContext<SimulatedFinding>;

/** A protocol with a log, built in or in one file. Each thread runs a campaign, and goes on after its findings. */
export class ProtocolSubject extends SimulatedSubject {
  readonly options: object;
  /** What each thread has done. Empty until the search has ended. */
  protected threads: readonly CampaignProgress[] = [];
  readonly #cluster: SearchedCluster;
  /** The smallest cluster of the search, without any fault. */
  readonly #plan: Plan;
  #isStuck = false;

  /** The protocol must be loaded. @throws CliError if no such cluster is possible */
  constructor(protocol: string, cluster: SearchedCluster, writeCounterexample: CounterexampleWriter) {
    super(protocol, cluster.fixed.without ?? [], writeCounterexample);
    this.options = { ...cluster.typed, ...cluster.faults, protocol: undefined };
    this.#cluster = cluster;
    this.#plan = asMisuse(() => planFor(cluster.fixed, []), "the search: ");
  }

  protected identify(run: Finding, context: Context): Promise<SimulatedFinding | null> {
    return this.confirmed(identified(run), context);
  }

  /** Null if the finding is not the protocol's fault. That can only happen to a program, such as an engine. */
  protected async confirmed(finding: SimulatedFinding, _context: Context): Promise<SimulatedFinding | null> {
    return finding;
  }

  async search(context: Context): Promise<void> {
    const { budget, jobs, signal, findings } = context;
    const stopped = () => signal.aborted;
    const orders = range(jobs).map((thread) => this.#orderFor(thread, context));
    const options: SearchRunOptions<SimulatedFinding, CampaignProgress> = {
      budget,
      until: "budget",
      stopped,
      onFound: async (found) => {
        const finding = await this.confirmed(found, context);
        if (finding !== null) findings.add(finding);
      },
      onUnconfirmed: async (run) => {
        // A signal might have spoiled the run.
        if (!(await isAboutToStop(stopped))) this.addUnconfirmed(run, context);
      },
      onProgress: (threads, usedMs) =>
        context.onProgress(
          () => `${usedText(usedMs, budget)} · ${findings.countsText()} · ${triedText(countsOf(threads).tried)}`,
        ),
    };
    const outcome = await withinBudget(budget.ms + GRACE_MS, () => runSearch(startCampaign, orders, options));
    this.threads = outcome.progress;
    this.#isStuck = outcome.isStuck;
  }

  #orderFor(thread: number, context: Context): ThreadOrder {
    const { fixed, faults } = this.#cluster;
    // The exhaustive search would do the same everywhere.
    const bound = context.shardIndex === 1 && thread === 0 ? USUAL_BOUND : null;
    return { goal: "all findings", fixed, stale: this.stale, options: { ...faults, seed: context.seedFor(thread), bound } };
  }

  async shrink(groups: readonly FindingGroup<SimulatedFinding>[], context: Context): Promise<void> {
    const { budget, signal, findings } = context;
    const allMs = Math.min(SHRINKING.share * budget.ms, SHRINKING.msMax);
    await withinBudget(allMs + GRACE_MS, async () => {
      for (const { finding } of groups) {
        if (signal.aborted) return;
        const usedMs = stopwatch(budget.unit);
        context.onProgress(() => `shrinking ${finding.id}`);
        const smaller = await shrunkFinding(finding, {
          stopped: () => signal.aborted || usedMs() > allMs / groups.length,
          onProgress: (text) => context.onProgress(() => `shrinking ${finding.id} · ${text()}`),
        });
        if (smaller !== null) findings.replace(smaller);
      }
    });
  }

  /** A counterexample takes many runs, so it is left out in a hurry. */
  override describe(finding: SimulatedFinding, isHurried: boolean): CounterexampleLines {
    return isHurried ? [] : super.describe(finding, isHurried);
  }

  coverage(_findings: readonly ReportedFinding[], _isInterrupted: boolean): TestCoverage {
    const { threads } = this;
    const plan = this.#plan;
    const statistics = statisticsOf(threads);
    const untried = notTriedIn({ statistics, plan }).map(({ fault }) => FREEDOMS[fault]);
    const lacksSlowLinks = protocolNamed(plan.protocol).usesRuntime === true && statistics.slowRuns < SLOW_RUNS;
    return {
      ...NO_COVERAGE,
      ...countsOf(threads),
      effort: threads.length === 0 ? undefined : effortOf(statistics),
      notTried: truthy([...untried, lacksSlowLinks && "slow links"]),
      notTested: truthy([
        ...(plan.without ?? []).map((name) => `what ${name} would find`),
        hasUnknownPaths(plan) && UNKNOWN_PATHS,
        statistics.excusedWaits > 0 && EXCUSED_WAIT,
      ]),
      unusedCode: threads.flatMap(({ unusedCode }) => (unusedCode === null ? [] : relativeToProtocol(this.name, unusedCode))),
      obstacles: this.#isStuck ? [STUCK] : [],
    };
  }
}
