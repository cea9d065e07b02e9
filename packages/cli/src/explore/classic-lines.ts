import { counted } from "@bft/cluster/base/text";
import { listed, truthy, without } from "@bft/core";
import { type Classic, promisesOf, replicasFor } from "@bft/core/classics";
import type { Finding } from "@bft/search";
import { type Coverage, coverageSentences, gapsOf } from "@bft/search/classics";
import { simulate } from "@bft/sim";
import { shortfallOf, TOO_SHORT } from "@bft/testing/report/effort";
import { pitfallLines } from "../terminal/instance.js";
import { type Line, paragraph, span } from "../terminal/line.js";
import { runLines } from "../terminal/rounds.js";
import type { ClassicOrder } from "./classic-order.js";
import { type ClassicSearched, effortOfClassic, UNCONFIRMED_ATTACK } from "./classic-search.js";

/** The broken promise, and the picture of its run in the simulator. */
export function attackLines(
  classic: Classic,
  { plan, violation }: Finding,
  width: number,
  rows = Number.POSITIVE_INFINITY,
): readonly Line[] {
  const { instance } = simulate(plan);
  const { checker, what } = violation;
  const verdict = paragraph(checker === "broke" ? what : `${checker} is violated: ${what}`, width, "bad");
  if (instance === undefined) return verdict;
  const below = [...verdict, ...pitfallLines(classic, instance, width)];
  return [...runLines(classic, instance, width, { rows: rows - below.length }), ...below];
}

/** The promises that a search can show to hold. */
function wantedPromises({ classic, without: leftOut }: ClassicOrder, { phases }: Coverage): readonly string[] {
  return without<string>(promisesOf(classic.problem), ...leftOut, ...(phases === null ? [] : ["termination"]));
}

/** Those of them that some run has put to the test. */
export function checkedPromises(order: ClassicOrder, coverage: Coverage): readonly string[] {
  return without(wantedPromises(order, coverage), ...coverage.untested);
}

/**
 * Why a search without findings is no pass. Null if it has tested each promise, or was too short anyway.
 * @param isStuck true if a run has broken termination, which more phases would not mend
 */
export function untestedText(order: ClassicOrder, coverage: Coverage, isStuck = false): string | null {
  const untested = wantedPromises(order, coverage).filter((promise) => coverage.untested.includes(promise));
  const effort = effortOfClassic(coverage);
  if (untested.length === 0 || (effort !== undefined && shortfallOf(effort) !== null)) return null;
  const bound = coverage.phases === null || isStuck ? "" : ` within ${counted(coverage.phases, "phase")}; raise --phases`;
  return `no run has put ${listed(untested)} to the test, because too few replicas output${bound}`;
}

export function notTestedOf(order: ClassicOrder, coverage: Coverage): readonly string[] {
  return [...order.without.map((promise) => `${promise}, which you have left out`), ...gapsOf(order.classic, coverage)];
}

/** Null if the cluster is as large as the protocol wants. */
export function tooFewText({ classic, replicas, faults }: ClassicOrder): string | null {
  const needed = replicasFor(classic, faults);
  return replicas < needed ? `for f = ${faults}, the protocol needs ${needed} replicas, but this cluster has ${replicas}` : null;
}

/** The verdict of a search that has no finding. */
export function nothingFoundLines(order: ClassicOrder, searched: ClassicSearched, width: number): readonly Line[] {
  const { coverage } = searched;
  const rows = (name: string, texts: readonly (string | null)[]) =>
    truthy(texts).flatMap((text) => paragraph(text, width, "plain", span(`  ${name.padEnd(12)}`, "dim")));
  return [
    headline(order, searched),
    ...rows("problem", [untestedText(order, coverage)]),
    ...rows("searched", coverageSentences(order.classic, order, coverage)),
    ...rows("not tested", notTestedOf(order, coverage)),
  ];
}

function headline(order: ClassicOrder, { coverage, unconfirmed }: ClassicSearched): Line {
  if (unconfirmed.length > 0) return [span("unknown", "warn"), span(`: ${UNCONFIRMED_ATTACK}`)];
  if (untestedText(order, coverage) !== null) return [span("unknown", "warn"), span(": not each promise was tested")];
  const effort = effortOfClassic(coverage);
  const holds = checkedPromises(order, coverage);
  if (effort === undefined && holds.length === 0) return [span("nothing found", "warn"), span(", but no promise was tested")];
  if (effort === undefined) return [span("holds", "good"), span(`: ${listed(holds)}`)];
  return [
    span("nothing found", "warn"),
    span(shortfallOf(effort) === null ? ", but not everything was tried" : `; ${TOO_SHORT}`),
  ];
}
