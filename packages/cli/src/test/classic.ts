import path from "node:path";
import { listed, truthy, without } from "@bft/core";
import { replicasFor } from "@bft/core/classics";
import { withinBudget } from "@bft/modules/supervised";
import { seedFor } from "@bft/search";
import { coverageSentences } from "@bft/search/classics";
import type { Plan } from "@bft/sim";
import { cpuTimeMs } from "@bft/testing/base/cpu-time";
import type { Report } from "@bft/testing/report/stored";
import { GRACE_MS } from "@bft/testing/runner/search";
import { identified } from "@bft/testing/simulated/finding";
import { unusedIn } from "@bft/testing/user-code/custom-code";
import type { Context } from "../command-line/command.js";
import { checkedPromises, notTestedOf, tooFewText, untestedText } from "../explore/classic-lines.js";
import type { ClassicOrder } from "../explore/classic-order.js";
import { type ClassicSearched, effortOfClassic, huntClassic, UNCONFIRMED_ATTACK } from "../explore/classic-search.js";
import { Findings } from "./findings.js";
import { beginTest, relativeTo, type TestOrder } from "./run.js";

/**
 * Replays the kept findings of a classic, and searches it.
 * @param onFinding gets a report with the findings so far, because the process can be killed at any time
 */
export async function testClassic(
  subject: ClassicOrder,
  order: Omit<TestOrder, "texts" | "faults">,
  context: Context,
  onFinding?: (report: Report) => void,
): Promise<Report> {
  const { protocol, folder, budget, shard, known } = order;
  const { classic: _, protocol: _path, ...options } = subject;
  const { stopped } = context.signals();
  const head = beginTest(order, options, context);
  const findings = new Findings(folder, protocol, subject.without, (plan) => belongsTo(subject, plan));
  const tellFindings = () => onFinding?.({ ...head, ...resultsOf(subject, findings), isInterrupted: true });
  await withinBudget(GRACE_MS, () => findings.replayKept(stopped, () => undefined));
  if (findings.entries.length > 0) tellFindings();

  const seed = seedFor(head.seed, `${shard?.index ?? 1}`);
  const searched =
    budget.ms === 0
      ? null
      : await huntClassic(subject, {
          budget,
          seed,
          stopped,
          onFinding: (found) => findings.add(identified(found), tellFindings),
        });
  for (const run of searched?.unconfirmed ?? []) findings.addUnconfirmed(run);
  const results = { ...resultsOf(subject, findings), ...(searched && coverageOf(subject, searched, findings)) };
  return { ...head, ...results, isInterrupted: stopped(), findings: findings.finish(known) };
}

/**
 * Suppose that a student breaks phase king with three replicas, and then tests it with four. The kept attack still
 * works, but says nothing about four. A test without a chosen size replays all that the protocol must withstand.
 */
function belongsTo({ classic, replicas, faults, mostLiars, isSizeChosen }: ClassicOrder, plan: Plan): boolean {
  if (isSizeChosen) return plan.replicas === replicas && plan.faults === faults && plan.liars.length <= mostLiars;
  return plan.replicas >= replicasFor(classic, plan.faults);
}

function resultsOf(subject: ClassicOrder, { replays, entries, unconfirmed, skipped }: Findings) {
  return {
    replays,
    findings: entries,
    tried: { views: 0, runs: 0, unconfirmed: 0, unexamined: 0 },
    unconfirmedRuns: unconfirmed,
    notes: truthy([
      tooFewText(subject),
      skipped.length > 0 && `not replayed, because of another size of the cluster: ${listed(skipped)}`,
    ]),
    notTried: [],
    notTested: [],
    unused: [],
    obstacles: unconfirmed.length === 0 ? [] : [UNCONFIRMED_ATTACK],
    endedAt: Date.now(),
    processorMs: Math.round(cpuTimeMs()),
  };
}

function coverageOf(subject: ClassicOrder, { coverage, unconfirmed }: ClassicSearched, { entries }: Findings) {
  const { classic, protocol, replicas, faults, mostLiars } = subject;
  const broken = entries.map(({ checker }) => checker);
  // The search doesn't follow a run beyond an error of the rules.
  const isProof = coverage.isComplete && unconfirmed.length === 0 && !broken.includes("broke");
  const holds = isProof ? without(checkedPromises(subject, coverage), ...broken) : [];
  const untested = broken.includes("broke") ? null : untestedText(subject, coverage, broken.includes("termination"));
  const unused = unusedIn(protocol);
  return {
    tried: { views: coverage.states, runs: coverage.samples, unconfirmed: unconfirmed.length, unexamined: 0 },
    effort: effortOfClassic(coverage),
    // A finding, such as a replica that never outputs, is a verdict.
    obstacles: truthy([unconfirmed.length > 0 && UNCONFIRMED_ATTACK, broken.length === 0 && untested]),
    notTested: truthy([broken.length > 0 && untested, ...notTestedOf(subject, coverage)]),
    unused: unused === null ? [] : [relativeTo(path.dirname(protocol), unused)],
    classic: { replicas, faults, ...coverage, liars: mostLiars, holds, covered: coverageSentences(classic, subject, coverage) },
  };
}
