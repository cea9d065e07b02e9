import { counted } from "@bft/basics/format";
import { missesFor } from "@bft/basics/pass/judge";
import type { Observed } from "@bft/basics/pass/requirements";
import { listed, without } from "@bft/core";
import { promisesOf, replicasFor } from "@bft/core/classics";
import { type Coverage, gapsOf } from "@bft/search/classics";
import { shortfallOf } from "../report/effort.ts";
import type { SingleShotOptions } from "./options.ts";
import { singleShotEffort, UNCONFIRMED_ATTACK } from "./search.ts";

/** The properties that a search can show to hold. */
function wantedProperties({ classic, without: leftOut }: SingleShotOptions, { phases }: Coverage): readonly string[] {
  return without<string>(promisesOf(classic.problem), ...leftOut, ...(phases === null ? [] : ["termination"]));
}

/** Those of them that some run has put to the test. */
export function checkedProperties(order: SingleShotOptions, coverage: Coverage): readonly string[] {
  return without(wantedProperties(order, coverage), ...coverage.untested);
}

/**
 * Why a search without findings is no pass. Null if it has tested each property, or was too short anyway.
 * @param isStuck true if a run has broken termination, which more phases would not fix
 */
export function untestedText(order: SingleShotOptions, coverage: Coverage, isStuck = false): string | null {
  const wanted = wantedProperties(order, coverage);
  if (wanted.length === 0) return "no property is left to test; name fewer with --without";
  const untested = wanted.filter((property) => coverage.untested.includes(property));
  const effort = singleShotEffort(coverage);
  if (untested.length === 0 || (effort !== undefined && shortfallOf(effort) !== null)) return null;
  const bound = coverage.phases === null || isStuck ? "" : ` within ${counted(coverage.phases, "phase")}; raise --phases`;
  return `no run has put ${listed(untested)} to the test, because too few replicas output${bound}`;
}

/** @param untested from `untestedText` */
export function observedAttacks(unconfirmed: number, untested: string | null): Observed<"single-shot"> {
  const property = [{ seen: Number(untested === null), why: untested ?? undefined }];
  return { subject: "single-shot", counts: { verdicts: missesFor([unconfirmed > 0 && UNCONFIRMED_ATTACK]), property } };
}

export function notTestedOf(order: SingleShotOptions, coverage: Coverage): readonly string[] {
  return [...order.without.map((property) => `${property}, which you have left out`), ...gapsOf(order.classic, coverage)];
}

/** Null if the cluster is as large as the protocol wants. */
export function tooFewText({ classic, replicas, faults }: SingleShotOptions): string | null {
  const needed = replicasFor(classic, faults);
  return replicas < needed ? `for f = ${faults}, the protocol needs ${needed} replicas, but this cluster has ${replicas}` : null;
}
