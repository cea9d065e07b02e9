import path from "node:path";
import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { compact, counted, prefixed, timeSpan } from "@bft/basics/format";
import { manualPage } from "@bft/basics/manual";
import { groupBy, truthy } from "@bft/core";
import { riskOf } from "@bft/observe";
import type { Mutant, Recipe } from "@bft/testing/mutants/mutant";
import {
  isSurvivor,
  type MutantEffort,
  type MutantFate,
  type MutantResult,
  type MutantState,
  totalOf,
} from "@bft/testing/mutants/report";
import type { MutationSchedule } from "@bft/testing/mutants/schedule";
import type { MutationVerdict } from "@bft/testing/mutants/verdict";
import { budgetText, flagOf } from "@bft/testing/runner/budget-text";
import type { SearchBudget } from "@bft/testing/runner/clock";
import { type Line, paragraph, span, type Tone } from "../terminal/line.ts";

/** What the screen needs besides the verdict. `page` is the file with Stryker's viewer. */
export type Surroundings = Readonly<{ flags: string; page: string | null; width: number }>;

const WORDS: Readonly<Record<MutantState, readonly [one: string, many: string]>> = {
  caught: ["caught", "caught"],
  survived: ["survived", "survived"],
  "never-ran": ["never ran in", "never ran"],
  faultless: ["fails without any fault", "fail without any fault"],
  throws: ["throws an error", "throw an error"],
  hangs: ["hangs", "hang"],
  skipped: ["is skipped", "are skipped"],
  untested: ["was not searched", "were not searched"],
};
const APART: readonly MutantState[] = ["faultless", "throws", "hangs", "skipped"];
const FEW = 5;
const MEANING = "either the protocol doesn't need that code, or the search never put it to the test; bft can't tell which";

const copiesText = (count: number) => counted(count, "mutant");

export function openingText(
  protocol: string,
  copies: number,
  jobs: number,
  { budgetMs, expectedMs }: MutationSchedule,
  unit: SearchBudget["unit"],
): string {
  const roughly = (ms: number) => budgetText({ unit, ms }).replace(/ 0 (s|min)$/, "");
  if (copies === 0) return `no mutant of ${protocol} is left to search`;
  const what = `searching ${copiesText(copies)} of ${protocol} with ${counted(jobs, "job")}`;
  if (expectedMs === budgetMs) return `${what}, for about ${roughly(budgetMs)}`;
  return `${what}; ${flagOf(unit)} is for all of them together and too short, so this takes ${roughly(expectedMs)} or more`;
}

export function placeOf(protocol: string, { location: { start } }: Mutant): string {
  return `${path.normalize(protocol)}:${start.line}:${start.column}`;
}

function searchedText({ views, runs, processorMs }: MutantEffort): string {
  return `${compact(views)} view${views === 1 ? "" : "s"} and ${counted(runs, "other run")} (${timeSpan(processorMs)})`;
}

/** What has become of a copy, as the rest of a sentence about it. */
export function fateText(fate: MutantFate): string {
  const [words] = WORDS[fate.state];
  if (!isSurvivor(fate)) return words + prefixed(": ", fate.reason);
  const { excused, unconfirmed, unfinished } = fate.searched;
  return truthy([
    `${words} ${searchedText(fate.searched)}`,
    fate.actsDifferently === true && "a replica acted differently",
    fate.actsDifferently === false && "no difference seen",
    excused > 0 && `${excused} might show a known finding`,
    unfinished > 0 && `${unfinished} got no verdict`,
    unconfirmed > 0 && `${unconfirmed} looked wrong, but did not repeat`,
  ]).join("; ");
}

export function listLines(protocol: string, recipes: readonly Recipe[], width: number): readonly Line[] {
  const idWidth = Math.max(...recipes.map(({ mutant }) => mutant.id.length));
  const placeWidth = Math.max(...recipes.map(({ mutant }) => placeOf(protocol, mutant).length));
  return recipes.flatMap(({ mutant, skipped }) => {
    const label = `${mutant.id.padEnd(idWidth)}  ${placeOf(protocol, mutant).padEnd(placeWidth)}  `;
    return paragraph(mutant.change + prefixed("; skipped: ", skipped), width, "plain", span(label, "dim"));
  });
}

const isDifferentSurvivor = (result: MutantResult) => isSurvivor(result) && result.actsDifferently === true;
const differentFirst = (a: MutantResult, b: MutantResult) => Number(isDifferentSurvivor(b)) - Number(isDifferentSurvivor(a));

/** The survivors, and last the summary, which is what people see of a log. */
export function verdictLines(verdict: MutationVerdict, around: Surroundings): readonly Line[] {
  const { protocol, mutants, baseline } = verdict;
  if (baseline.findings.length > 0) return flawLines(verdict, around);
  // With few copies, people want to see the fate of each.
  const shown = mutants.filter((each) => isSurvivor(each) || each.state === "hangs" || mutants.length <= FEW);
  const entries = shown
    .toSorted(differentFirst)
    .flatMap((mutant) => [
      ...paragraph(mutant.change, around.width, "strong", span(`${placeOf(protocol, mutant)}  `)),
      ...paragraph(fateText(mutant), around.width, isDifferentSurvivor(mutant) ? "warn" : "dim", span(`  ${mutant.id} `, "dim")),
    ]);
  return [...entries, ...(entries.length > 0 ? [[]] : []), headlineOf(verdict), ...summaryLines(verdict, around)];
}

function rowsIn(width: number) {
  return (name: string, texts: readonly (string | false | null | undefined)[], tone: Tone = "plain") =>
    truthy(texts).flatMap((text) => paragraph(text, width, tone, span(`  ${name.padEnd(13)}`, "dim")));
}

function flawLines({ protocol, baseline: { findings } }: MutationVerdict, { width }: Surroundings): readonly Line[] {
  const rows = rowsIn(width);
  return [
    [span("failed", "bad"), span(`: ${protocol} has a finding without any change, so its mutants say nothing`)],
    ...findings.flatMap(({ id, what, file }) => [
      ...rows("new", [`${id}: ${what}`], "bad"),
      ...rows("replay it", [bft`sim replay ${file}`.typed()]),
    ]),
    ...rows("next", [`fix it, or mark it as known (${manualPage("test")}); then try --mutants again`]),
  ];
}

function headlineOf({ outcome, caught, of, shard, brief }: MutationVerdict): Line {
  return truthy([
    outcome !== "measured" && span(`${outcome}: `, outcome === "failed" ? "bad" : "warn"),
    span(`caught ${caught} of ${copiesText(of)}`, "strong"),
    shard !== null && span(` in shard ${shard.index} of ${shard.of}`),
    brief > 0 && span(", in a short search", "warn"),
  ]);
}

function summaryLines(verdict: MutationVerdict, { flags, page, width }: Surroundings): readonly Line[] {
  const { protocol, mutants, counts, brief, baseline, seeds, shard } = verdict;
  const rows = rowsIn(width);
  const survivors = mutants.filter(isSurvivor);
  const [example] = survivors.toSorted(differentFirst);
  const neverRan = counts["never-ran"] > 0 ? `, of which ${counts["never-ran"]} never ran` : "";
  const apart = APART.filter((state) => counts[state] > 0).map((state) => counted(counts[state], ...WORDS[state]));
  const subject = `${shellWord(protocol)} --mutants`;
  const seed = seeds.length === 1 ? `, with --seed ${seeds.join()}` : "";
  const tooShort = `${counted(brief, "survivor")} had too little time to mean much; raise ${flagOf(verdict.unit)}`;
  return [
    ...rows("problem", [...verdict.failures, ...verdict.obstacles], "warn"),
    ...rows("caught by", [catchesText(mutants)]),
    ...rows("survived", [example && `${survivors.length}${neverRan}: ${MEANING}`]),
    ...rows("too short", [brief > 0 && tooShort], "warn"),
    ...rows("not counted", [apart.join(", ")]),
    ...rows("not changed", verdict.notChanged),
    ...rows("baseline", [baseline.searched.views > 0 && `nothing new in ${searchedText(baseline.searched)}`]),
    ...rows("searched", [searchedText(totalOf(mutants)) + seed]),
    ...rows("report", [page]),
    ...rows("search one", [
      shard === null && example && mutants.length > 1 && `${bft`test`} ${subject} --only ${example.id} --budget 5m${flags}`,
    ]),
  ];
}

function catchesText(mutants: readonly MutantResult[]): string {
  const caught = mutants.filter(({ state }) => state === "caught");
  const groups = [...groupBy(caught, ({ by }) => (riskOf(by ?? "") === null ? by : "built-in invariant"))];
  return groups.map(([by, { length }]) => `${by} (${length})`).join(", ");
}
