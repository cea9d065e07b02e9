import { listed, truthy, without } from "@bft/core";
import { type Classic, promisesOf, replicasFor } from "@bft/core/classics";
import type { Finding } from "@bft/search";
import { type Coverage, coverageSentences, gapsOf } from "@bft/search/classics";
import { simulate } from "@bft/sim";
import { type Line, paragraph, span } from "../terminal/line.js";
import { runLines } from "../terminal/rounds.js";
import type { ClassicOrder } from "./classic-order.js";
import { type ClassicSearched, effortOfClassic, UNCONFIRMED_ATTACK } from "./classic-search.js";
import { shortfallOf, TOO_SHORT } from "./effort.js";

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
  return [...(instance === undefined ? [] : runLines(classic, instance, width, { rows: rows - verdict.length })), ...verdict];
}

/** The promises that a search can show to hold. */
export function checkedPromises({ classic, without: leftOut }: ClassicOrder, { phases }: Coverage): readonly string[] {
  return without<string>(promisesOf(classic.problem), ...leftOut, ...(phases === null ? [] : ["termination"]));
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
    ...rows("searched", coverageSentences(order.classic, order, coverage)),
    ...rows("not tested", notTestedOf(order, coverage)),
  ];
}

function headline(order: ClassicOrder, { coverage, unconfirmed }: ClassicSearched): Line {
  if (unconfirmed.length > 0) return [span("unknown", "warn"), span(`: ${UNCONFIRMED_ATTACK}`)];
  const effort = effortOfClassic(coverage);
  if (effort === undefined) return [span("holds", "good"), span(`: ${listed(checkedPromises(order, coverage))}`)];
  return [
    span("nothing found", "warn"),
    span(shortfallOf(effort) === null ? ", but not everything was tried" : `; ${TOO_SHORT}`),
  ];
}
