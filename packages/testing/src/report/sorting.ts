import { type MissingShard, matchShards } from "./matching.js";
import type { Report } from "./stored.js";

type Test = Report["test"];

/** What each report means for a merge. */
export interface Sorted {
  /** The latest report of each shard of this test, even if it has not finished. */
  readonly belonging: readonly Report[];
  readonly missing: readonly MissingShard[];
  /** Reports that stand for no shard, but whose findings count. */
  readonly strays: readonly Report[];
  /** Reports on other code. What they have found might be repaired. */
  readonly outdated: readonly Report[];
}

export function isOfSameProtocol(a: Test, b: Test): boolean {
  return a.protocol === b.protocol || (a.title !== undefined && a.title === b.title);
}

/** @param all the newest first. @param model says which test is meant */
export function sortReports(all: readonly Report[], model: Report): Sorted {
  const { belonging, misfits, missing } = matchShards(all, model);
  // Two builds of one engine can differ in their bytes.
  const mightBeSameCode = (report: Report) =>
    report.test.code === model.test.code || (report.isProgram && misfits.includes(report));
  const counts = (report: Report) => isOfSameProtocol(report.test, model.test) && mightBeSameCode(report);
  const others = all.filter((report) => !belonging.includes(report));
  return { belonging, missing, strays: others.filter(counts), outdated: others.filter((each) => !counts(each)) };
}
