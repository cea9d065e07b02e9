import { TOO_SHORT } from "@bft/basics/pass/requirements";
import { listed, truthy } from "@bft/core";
import type { Classic } from "@bft/core/classics";
import type { Finding } from "@bft/search";
import { coverageSentences } from "@bft/search/classics";
import { simulate } from "@bft/sim";
import { shortfallOf } from "@bft/testing/report/effort";
import type { SingleShotOptions } from "@bft/testing/single-shot/options";
import { checkedProperties, notTestedOf, untestedText } from "@bft/testing/single-shot/properties";
import { type SingleShotResult, singleShotEffort, UNCONFIRMED_ATTACK } from "@bft/testing/single-shot/search";
import { pitfallLines } from "../terminal/instance.ts";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { runLines } from "../terminal/rounds.ts";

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

/** The verdict of a search that has no finding. */
export function nothingFoundLines(order: SingleShotOptions, searched: SingleShotResult, width: number): readonly Line[] {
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

function headline(order: SingleShotOptions, { coverage, unconfirmed }: SingleShotResult): Line {
  if (unconfirmed.length > 0) return [span("unknown", "warn"), span(`: ${UNCONFIRMED_ATTACK}`)];
  if (untestedText(order, coverage) !== null) return [span("unknown", "warn"), span(": not every property was tested")];
  const effort = singleShotEffort(coverage);
  const holds = checkedProperties(order, coverage);
  if (effort === undefined && holds.length === 0) return [span("nothing found", "warn"), span(", but no property was tested")];
  if (effort === undefined) return [span("holds", "good"), span(`: ${listed(holds)}`)];
  return [
    span("nothing found", "warn"),
    span(shortfallOf(effort) === null ? ", but not everything was tried" : `; ${TOO_SHORT}`),
  ];
}
