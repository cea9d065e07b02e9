import { type MissingShard, matchShards } from "./matching.ts";
import type { TestIdentity, TestReport } from "./report.ts";

/** What each report means for a merge. */
export interface SortedReports {
  /** The latest report of each shard of this test, even if it has not finished. */
  readonly belonging: readonly TestReport[];
  readonly missing: readonly MissingShard[];
  /** Reports that stand for no shard, but whose findings count. */
  readonly strays: readonly TestReport[];
  /** Reports on other code. What they have found might be fixed. */
  readonly outdated: readonly TestReport[];
}

export function isOfSameProtocol(a: TestIdentity, b: TestIdentity): boolean {
  return a.protocol === b.protocol || (a.title !== undefined && a.title === b.title);
}

/** @param all the newest first. @param model says which test is meant */
export function sortReports(all: readonly TestReport[], model: TestReport): SortedReports {
  const { belonging, misfits, missing } = matchShards(all, model);
  const mightBeSameCode = (report: TestReport) =>
    report.test.code === model.test.code || (report.hashVariesWithBuild && misfits.includes(report));
  const counts = (report: TestReport) => isOfSameProtocol(report.test, model.test) && mightBeSameCode(report);
  const others = all.filter((report) => !belonging.includes(report));
  return { belonging, missing, strays: others.filter(counts), outdated: others.filter((each) => !counts(each)) };
}
