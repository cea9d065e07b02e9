import { counted } from "@bft/basics/format";
import { missesFor, outcomeFrom, type UnmetJson, unexcused, unmetIn, unmetJson } from "@bft/basics/pass/judge";
import { TOO_SHORT } from "@bft/basics/pass/requirements";
import { objectOf, truthy } from "@bft/core";
import { shardOf } from "../base/shard.ts";
import { isBrief, isSurvivor, type MutantResult, type MutantState, type MutationReport, STATES } from "./report.ts";

/** The report of one command, or those of all shards as one. */
export interface GatheredMutants {
  readonly report: MutationReport;
  readonly seeds: readonly number[];
  readonly missing: readonly Readonly<{ shard: number; why: string }>[];
}

/** The result of `bft test --mutants`, or of a merge. */
export interface MutationVerdict
  extends Pick<MutationReport, "protocol" | "shard" | "baseline" | "notChanged">,
    Pick<GatheredMutants, "seeds" | "missing"> {
  readonly outcome: "measured" | "failed" | "incomplete" | "interrupted";
  /** Set if the budget was one of work. */
  readonly unit?: "work";
  readonly caught: number;
  /** The caught mutants and the survivors. */
  readonly of: number;
  readonly counts: Readonly<Record<MutantState, number>>;
  /** How many survivors have had too short a search to mean much. */
  readonly brief: number;
  readonly mutants: readonly MutantResult[];
  /** Why it has failed, and why it is incomplete. */
  readonly failures: readonly string[];
  readonly obstacles: readonly string[];
  readonly unmet: readonly UnmetJson[];
}

/** @param minCaught in percent */
export function mutationVerdictOf(
  { report, seeds, missing }: GatheredMutants,
  minCaught: number | null,
  failsIfShort = true,
): MutationVerdict {
  const { protocol, shard, baseline, notChanged } = report;
  const wanted = report.mutants.filter(({ state }) => state !== "skipped");
  const mutants = shard === null ? report.mutants : shardOf(wanted, shard);
  const counts = objectOf(STATES, (name) => mutants.filter(({ state }) => state === name).length) as MutationVerdict["counts"];
  const { caught, untested } = counts;
  const survivors = mutants.filter(isSurvivor);
  const of = caught + survivors.length;
  const brief = survivors.filter(isBrief).length;
  const seen = {
    shards: missesFor(missing.map((each) => `shard ${each.shard} is missing (${each.why}); run it again`)),
    mutants: missesFor([untested > 0 && `${counted(untested, "mutant was", "mutants were")} not searched`]),
    effort: [{ seen: Number(brief === 0), why: TOO_SHORT, lacksTime: true }],
    // Without --min-caught, the command only measures.
    runs: [{ seen: minCaught === null ? 1 : of + untested, why: "no mutant counts, so there is no share for --min-caught" }],
  };
  const unmet = unexcused(unmetIn([{ subject: "mutants", counts: seen }], shard === null ? "whole" : "part"), failsIfShort);
  const obstacles = unmet.map(({ text }) => text);
  const isTooFew = obstacles.length === 0 && !report.isInterrupted && 100 * caught < (minCaught ?? 0) * of;
  const failures = truthy([
    ...baseline.findings.map(({ id, what }) => `the unchanged file has the finding ${id}: ${what}`),
    isTooFew && `${Math.floor((100 * caught) / of)} % are caught, but --min-caught asks for ${minCaught} %`,
  ]);
  const outcome = outcomeFrom({ hasFailed: failures.length > 0, isInterrupted: report.isInterrupted }, unmet);
  return {
    outcome: outcome === "passed" ? "measured" : outcome,
    protocol,
    ...(report.test.workMs !== undefined && { unit: "work" }),
    caught,
    of,
    counts,
    brief,
    mutants,
    baseline,
    notChanged,
    failures,
    obstacles,
    unmet: unmetJson(unmet),
    seeds,
    shard,
    missing,
  };
}
