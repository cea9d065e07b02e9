import { missesFor } from "@bft/basics/pass/judge";
import { DOES_NOT_REPEAT } from "@bft/counterexamples";
import { harmOf } from "@bft/observe";
import type { ProgramProtocol } from "@bft/sim/program";
import { isAboutToStop } from "../base/signals.ts";
import type { FindingGroup, SubjectCoverage, TestContext } from "../pipeline/subject.ts";
import type { TestCoverage } from "../report/coverage.ts";
import type { ReportedFinding } from "../report/report.ts";
import { identified, type SimulatedFinding } from "../simulated/finding.ts";
import { fieldGapsIn, limitsOf, UNLISTED, unusedLiesIn, voteGapsIn } from "../simulated/gaps.ts";
import { engineCounts } from "../simulated/observed.ts";
import { type SearchedCluster, statisticsOf } from "../simulated/searches.ts";
import type { CounterexampleWriter } from "../simulated/subject.ts";
import { renewPrograms } from "../user-code/custom-code.ts";
import { ProtocolSubject } from "./protocol.ts";

const UNREPEATED_CRASH =
  "the program has crashed, but not when its run was repeated; something has killed it, or it doesn't always do the same";

type Context = TestContext<SimulatedFinding>;

/**
 * An engine, or any other program that answers the simulator in lines of JSON. It gets the search of a protocol.
 *
 * But its replicas are processes, which others can end: the kernel when memory is short, or a CI service that signals
 * the whole job at its time limit. That looks like a crash of the engine. So a crash counts only if it repeats.
 */
export class EngineSubject extends ProtocolSubject {
  readonly hashVariesWithBuild = true;
  readonly #program: ProgramProtocol;
  #unrepeatedCrashes = 0;

  constructor(name: string, program: ProgramProtocol, cluster: SearchedCluster, writeCounterexample: CounterexampleWriter) {
    super(name, cluster, writeCounterexample);
    this.#program = program;
  }

  protected override async confirmed(finding: SimulatedFinding, context: Context): Promise<SimulatedFinding | null> {
    if (context.findings.has(finding.id)) return finding;
    if (await isAboutToStop(() => context.signal.aborted)) {
      // The same signal might have ended the processes that have confirmed this run.
      renewPrograms();
      const again = context.timetable.within("identifying", () => identified(finding));
      return again === null || again.symptom === DOES_NOT_REPEAT ? null : again;
    }
    const isUnrepeatedCrash = finding.symptom === DOES_NOT_REPEAT && harmOf(finding.checker) === "crash";
    if (!isUnrepeatedCrash) return finding;
    this.#unrepeatedCrashes += 1;
    this.addUnconfirmed({ plan: finding.plan, suspicion: finding.what.replace(/\s+/g, " ") }, context);
    return null;
  }

  override async shrink(groups: readonly FindingGroup<SimulatedFinding>[], context: Context): Promise<void> {
    await super.shrink(groups, context);
    // The runs for the files come next, and a signal might have ended the processes that wait for them.
    renewPrograms();
  }

  override coverage(findings: readonly ReportedFinding[], isInterrupted: boolean): TestCoverage & SubjectCoverage {
    const coverage = super.coverage(findings, isInterrupted);
    const program = this.#program;
    const statistics = statisticsOf(this.threads);
    const tested = statistics.program;
    const unusedLies = tested === undefined ? [] : unusedLiesIn(program, tested);
    const { fixed, faults } = this.cluster;
    const counts = { ...this.observed.counts, ...engineCounts(program, statistics, { ...fixed, ...faults }) };
    const irregular = this.#unrepeatedCrashes > 0 ? missesFor([UNREPEATED_CRASH]) : counts.determinism;
    const listed = program.declared?.notTested ?? [UNLISTED];
    return {
      ...coverage,
      unconfirmed: coverage.unconfirmed + this.#unrepeatedCrashes,
      notTried: [...coverage.notTried, ...unusedLies.map((name) => `the lie ${name}`)],
      notTested: [
        ...coverage.notTested,
        ...(tested ? [...fieldGapsIn(tested), ...voteGapsIn(program, tested)] : []),
        ...limitsOf(program).filter((limit) => !listed.some((own) => own.startsWith(limit))),
        ...listed,
      ],
      // After a signal, the program is not to blame for acting differently.
      observed: [{ subject: "engine", counts: { ...counts, determinism: isInterrupted ? [] : irregular } }],
    };
  }
}
