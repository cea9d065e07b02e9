import { listed, truthy, without } from "@bft/core";
import { replicasFor } from "@bft/core/classics";
import { signatureOf } from "@bft/counterexamples";
import type { Finding } from "@bft/search";
import { coverageSentences } from "@bft/search/classics";
import type { Plan } from "@bft/sim";
import type { SubjectCoverage, TestContext } from "../pipeline/subject.ts";
import { relativeToProtocol } from "../report/never-ran.ts";
import type { ReportedFinding } from "../report/report.ts";
import { type SimulatedFinding, simulatedFinding } from "../simulated/finding.ts";
import { type CounterexampleWriter, SimulatedSubject } from "../simulated/subject.ts";
import type { SingleShotOptions } from "../single-shot/options.ts";
import { checkedProperties, notTestedOf, observedAttacks, tooFewText, untestedText } from "../single-shot/properties.ts";
import { type SingleShotResult, searchSingleShot, singleShotEffort } from "../single-shot/search.ts";
import { latestCrashIn, unusedIn } from "../user-code/custom-code.ts";

/**
 * A protocol that decides once, such as phase king. One thread tries every attack, or samples if there are too many.
 * That search shrinks its attacks itself.
 */
export class SingleShotSubject extends SimulatedSubject {
  readonly options: object;
  readonly #order: SingleShotOptions;
  /** The saved files that are about another size of the cluster. */
  readonly #skipped: string[] = [];
  #searched: SingleShotResult | null = null;

  constructor(order: SingleShotOptions, writeCounterexample: CounterexampleWriter) {
    super(order.protocol, order.without, writeCounterexample);
    const { classic: _rules, protocol: _name, ...options } = order;
    this.options = options;
    this.#order = order;
  }

  protected override skips(file: string, plan: Plan): boolean {
    const isSkipped = !belongsTo(this.#order, plan);
    if (isSkipped) this.#skipped.push(file);
    return isSkipped;
  }

  protected async identify(run: Finding): Promise<SimulatedFinding> {
    return identifiedAttack(run);
  }

  async search(context: TestContext<SimulatedFinding>): Promise<void> {
    const { budget, timetable, findings, onProgress } = context;
    const searched = await searchSingleShot(this.#order, {
      budget,
      seed: context.seedFor(),
      stopped: timetable.stopped,
      needsMore: context.needsMore,
      onFinding: (found) => findings.add(identifiedAttack(found)),
      onPulse: () => timetable.pulse(),
      onProgress,
    });
    for (const run of searched.unconfirmed) this.addUnconfirmed(run, context);
    this.#searched = searched;
  }

  coverage(findings: readonly ReportedFinding[]): SubjectCoverage {
    const skipped = this.#skipped;
    const notes = truthy([
      tooFewText(this.#order),
      skipped.length > 0 && `not replayed, because of another size of the cluster: ${listed(skipped)}`,
    ]);
    if (this.#searched === null)
      return { notes, observed: [{ subject: "single-shot", counts: { verdicts: [], property: [{ seen: 0 }] } }] };
    const broken = findings.map(({ checker }) => checker);
    return { notes, ...coverageOf(this.#order, this.#searched, broken) };
  }
}

/**
 * Suppose that a student breaks phase king with three replicas, and then tests it with four. The saved attack still
 * works, but says nothing about four. A test without a chosen size replays all that the protocol must withstand.
 */
function belongsTo({ classic, replicas, faults, mostLiars, isSizeChosen }: SingleShotOptions, plan: Plan): boolean {
  if (isSizeChosen) return plan.replicas === replicas && plan.faults === faults && plan.liars.length <= mostLiars;
  return plan.replicas >= replicasFor(classic, plan.faults);
}

/** Each size of the cluster has its own findings, so that a known attack on three replicas hides none on four. */
function identifiedAttack({ plan, violation }: Finding): SimulatedFinding {
  const { checker } = violation;
  const { symptom: ending } = signatureOf(plan, violation, latestCrashIn);
  const symptom = `${ending} with ${plan.replicas} replicas and f = ${plan.faults}`;
  return simulatedFinding({ plan, violation }, { symptom, needs: [] }, checker === "broke" ? "crash" : checker);
}

/** @param broken the checkers of all findings */
function coverageOf(
  order: SingleShotOptions,
  { coverage, unconfirmed }: SingleShotResult,
  broken: readonly string[],
): SubjectCoverage {
  const { classic, protocol, replicas, faults, mostLiars } = order;
  // The search doesn't follow a run beyond an error of the rules.
  const hasCrashed = broken.includes("broke");
  const isProof = coverage.isComplete && unconfirmed.length === 0 && !hasCrashed;
  const holds = isProof ? without(checkedProperties(order, coverage), ...broken) : [];
  const untested = hasCrashed ? null : untestedText(order, coverage, broken.includes("termination"));
  const unusedCode = unusedIn(protocol);
  return {
    tried: { states: coverage.states, samples: coverage.samples },
    effort: singleShotEffort(coverage),
    unconfirmed: unconfirmed.length,
    // A finding, such as a replica that never outputs, is a verdict.
    observed: [observedAttacks(unconfirmed.length, broken.length === 0 ? untested : null)],
    notTested: truthy([broken.length > 0 && untested, ...notTestedOf(order, coverage)]),
    unusedCode: unusedCode === null ? [] : [relativeToProtocol(protocol, unusedCode)],
    singleShot: { replicas, faults, ...coverage, liars: mostLiars, holds, covered: coverageSentences(classic, order, coverage) },
  };
}
