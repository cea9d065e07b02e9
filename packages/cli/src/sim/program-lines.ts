import { printable } from "@bft/basics/format";
import { listed, truthy, without } from "@bft/core";
import type { ProgramSurvey } from "@bft/search";
import type { ProgramProtocol } from "@bft/sim/program";
import { fieldGapsIn, limitsOf, UNLISTED, unusedLiesIn, voteGapsIn } from "@bft/testing/simulated/gaps";
import { type Line, paragraph, span } from "../terminal/line.ts";

/** What JSON says about the phases at which the faults aim. */
export function phaseFields({ declared, habits }: ProgramProtocol) {
  const { phases, complaints, timeoutMs } = habits();
  return { phases, stated: declared?.phases !== undefined, complaints, timeoutMs };
}

/** If the phases are wrong, the faults miss. So the user must see them. */
export function phaseLines(program: ProgramProtocol): readonly Line[] {
  const { phases, stated, complaints, timeoutMs } = phaseFields(program);
  const { usual, votesNil, namesValues } = program.habits();
  const unseen = without(phases, ...usual);
  const otherwise = votesNil ? "votes for nil" : complaints.join(", ");
  const waits = otherwise === "" ? "" : `; after ${timeoutMs} ms without a decision: ${otherwise}`;
  const warnings = truthy([
    unseen.length > 0 && `no replica sent ${listed(unseen)} in a run without faults; "phases" must name the "type" of messages`,
    program.declared !== null &&
      !namesValues &&
      'the last phase names no value, so the search is blind to locks; add "vote" to its messages',
  ]);
  return [
    [span(`phases (${stated ? "stated" : "inferred"}): `, "dim"), span(printable(`${phases.join(" → ") || "none"}${waits}`))],
    ...warnings.map((text) => [span(printable(text), "warn")]),
  ];
}

/** The lies that have reached a correct replica, with the number of runs. */
export function liesText({ lies }: ProgramSurvey): string {
  const counts = Object.entries(lies).sort(([, a], [, b]) => b - a);
  return (
    counts.map(([name, runs], index) => `${name} in ${runs}${index === 0 ? " of the runs" : ""}`).join(", ") || "none took effect"
  );
}

/** What a search could not test in a program. */
export function gapsIn(program: ProgramProtocol, survey: ProgramSurvey): readonly string[] {
  const unused = unusedLiesIn(program, survey);
  return truthy([
    unused.length > 0 && `${unused.length === 1 ? "the lie" : "the lies"} ${listed(unused)}`,
    ...limitsOf(program),
    ...voteGapsIn(program, survey),
    ...fieldGapsIn(survey).map(printable),
  ]);
}

/** What JSON says about the differences from a real node. Null means that they are unknown. */
export function notTestedField({ declared }: ProgramProtocol) {
  return { notTested: declared?.notTested ?? null };
}

/** A verdict is about the adapter, so each clean one says how that differs from a real node. */
export function notTestedLines({ declared }: ProgramProtocol, width: number): readonly Line[] {
  const list = declared?.notTested;
  if (list === undefined) return paragraph(`not tested: ${UNLISTED}`, width, "warn");
  if (list.length === 0) return [];
  const items = list.flatMap((text) => paragraph(text, width, "plain", span("  - ", "dim")));
  return [[span("not tested, as the adapter declares:", "warn")], ...items];
}
