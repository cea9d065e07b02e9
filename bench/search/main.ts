// `npm run bench -- search` measures the search of `bft test` (docs/maintainers/search-benchmark.md).

import { execFile } from "node:child_process";
import { basename, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs, promisify } from "node:util";
import { distinct, groupBy, range } from "@bft/core";
import { IDEAS, type Idea } from "@bft/search";
import { inProject } from "../../test/support/project.ts";
import { isBuilt } from "../checkout.ts";
import { CASES, type Case, SAMPLE } from "./cases.ts";
import {
  budgetLinesOf,
  type Contender,
  cellOf,
  comparisonOf,
  harmOf,
  isSlower,
  type Result,
  rateOf,
  rowOf,
  type Trial,
} from "./table.ts";

/** Even if nothing is found, one contender then needs at most about an hour of one core. */
const FULL = { seeds: 3, limitSeconds: 10 };
/** Even if nothing is found, this takes about ten minutes. */
const QUICK = { seeds: 1, limitSeconds: 6 };

/** A planted bug can make the rules loop for ever. So a search also ends after this many times its limit on the clock. */
const CLOCK_FACTOR = 20;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    quick: { type: "boolean" },
    seeds: { type: "string" },
    seed: { type: "string" },
    limit: { type: "string" },
    jobs: { type: "string" },
    harm: { type: "boolean" },
    explore: { type: "boolean" },
    tuning: { type: "boolean" },
    "held-out": { type: "boolean" },
    against: { type: "string" },
    without: { type: "string" },
  },
});

function refuse(why: string): never {
  process.stderr.write(`${why}\n`);
  process.exit(2);
}

function whole(flag: "seeds" | "seed" | "limit" | "jobs", usual: number): number {
  const value = Number(values[flag] ?? usual);
  return Number.isInteger(value) && value > 0 ? value : refuse(`--${flag} needs a whole number above 0, not "${values[flag]}"`);
}

function chosenCases(): readonly Case[] {
  const wordsOf = ({ name, kind }: Case) => [kind, name, ...(SAMPLE.includes(name) ? ["sample"] : [])];
  const names = distinct(CASES.flatMap(wordsOf));
  const unknown = positionals.find((word) => !names.includes(word));
  if (unknown !== undefined) refuse(`there is no case "${unknown}"; choose from: ${names.join(", ")}`);
  const named = CASES.filter((each) => positionals.length === 0 || wordsOf(each).some((word) => positionals.includes(word)));
  const chosen = named.filter(({ isHeldOut }) => (isHeldOut ? !values.tuning : !values["held-out"]));
  return chosen.length > 0 ? chosen : refuse("no case is left; omit --tuning or --held-out, or name other cases");
}

function chosenContenders(): readonly Contender[] {
  const known = Object.keys(IDEAS);
  const ideas = values.without === "each" ? known : (values.without?.split(",") ?? []);
  const unknown = ideas.find((idea) => !known.includes(idea));
  if (unknown !== undefined) refuse(`there is no idea "${unknown}"; choose "each", or from: ${known.join(", ")}`);
  const others = values.against === undefined ? [] : [resolve(process.env["INIT_CWD"] ?? "", values.against)];
  for (const checkout of others) if (!isBuilt(checkout)) refuse(`${checkout} is no built checkout; run npm run build there`);
  return [
    { title: "this checkout", checkout: inProject(), without: [] },
    ...others.map((checkout) => ({ title: basename(checkout), checkout, without: [] })),
    ...ideas.map((idea) => ({ title: `no ${idea}`, checkout: inProject(), without: [idea as Idea] })),
  ];
}

async function resultOf(trial: Trial): Promise<Result | null> {
  const child = fileURLToPath(new URL("child.ts", import.meta.url));
  try {
    const { stdout } = await promisify(execFile)(process.execPath, [child, JSON.stringify(trial)], {
      timeout: CLOCK_FACTOR * trial.limitMs,
    });
    return JSON.parse(stdout);
  } catch (error) {
    const search = `the search of ${trial.subject.name} in ${trial.contender.title} with seed ${trial.seed}`;
    if ((error as { killed?: boolean }).killed !== true) refuse(`${search} has failed:\n${error}`);
    process.stderr.write(`${search} did not end, and counts as a miss\n`);
    return { ms: trial.limitMs, found: null, overrunMs: (CLOCK_FACTOR - 1) * trial.limitMs };
  }
}

/** Begins the trials in their order, and runs `--jobs` of them at a time. */
async function resultsOf(trials: readonly Trial[]): Promise<readonly (Result | null)[]> {
  const results: (Result | null)[] = [];
  const waiting = trials.entries();
  await Promise.all(
    range(whole("jobs", 1)).map(async () => {
      for (const [index, trial] of waiting) results[index] = await resultOf(trial);
    }),
  );
  return results;
}

const form = values.quick === true ? QUICK : FULL;
const [seeds, limitMs] = [range(whole("seeds", form.seeds), whole("seed", 1)), 1_000 * whole("limit", form.limitSeconds)];
const [cases, contenders] = [chosenCases(), chosenContenders()];
const untilHarm = values.harm === true;
const explores = values.explore === true;
const print = (line: string) => process.stdout.write(`${line}\n`);

print(`Found, and the CPU time (geometric mean). A miss counts as ${limitMs / 1_000} s.`);
const allRows: Row[] = [];
for (const [title, group] of groupBy(cases, ({ isHeldOut }) => (isHeldOut ? "held out" : "for tuning"))) {
  const titles = contenders.map((contender) => contender.title);
  const rows: Row[] = [];
  print(`\n${rowOf(title, titles)}`);
  for (const subject of group) {
    // The contenders take turns, so a busy moment of the machine hits all of them.
    const results = await resultsOf(
      seeds.flatMap((seed) => contenders.map((contender) => ({ subject, contender, seed, limitMs, untilHarm, explores }))),
    );
    if (!results.every((result) => result !== null)) {
      print(`  ${subject.name} is left out, because a checkout lacks this planted bug`);
      continue;
    }
    const columns = contenders.map((_, i) => results.filter((_, index) => index % contenders.length === i));
    rows.push({ name: subject.name, columns });
    const leads = columns[0]?.flatMap(({ leadMs }) =>
      leadMs === undefined ? [] : `a lead after ${(leadMs / 1_000).toFixed(1)} s`,
    );
    const how = [...distinct(columns[0]?.flatMap(({ found }) => found ?? []) ?? []), ...(leads ?? [])].join("; ");
    print(`${rowOf(`  ${subject.name}`, columns.map(cellOf))}   ${how}`.trimEnd());
  }
  printSum(`all ${title}`, rows);
  for (const [harm, some] of groupBy(rows, ({ columns }) => harmOf(columns.flat()))) printSum(`${harm} ${title}`, some);
  print(`this checkout, ${title}: ${rateOf(rows.map(({ columns }) => columns[0] ?? []))}`);
  allRows.push(...rows);
}
for (const [i, { title }] of contenders.entries()) {
  print(`\n${title}`);
  for (const line of budgetLinesOf(allRows.map(({ name, columns }) => ({ name, results: columns[i] ?? [] })))) print(`  ${line}`);
}

/** The results of one case, with a column for each contender. */
type Row = Readonly<{ name: string; columns: readonly (readonly Result[])[] }>;

function printSum(title: string, rows: readonly Row[]): void {
  if (rows.length === 0) return;
  const totals = contenders.map((_, i) => rows.flatMap(({ columns }) => columns[i] ?? []));
  print(rowOf(title, totals.map(cellOf)));
  for (const [i, { title: other }] of [...contenders.entries()].slice(1)) {
    print(`  ${other} takes ${comparisonOf(totals[0] ?? [], totals[i] ?? [])}`);
    const slower = rows.filter(({ columns }) => isSlower(columns[0] ?? [], columns[i] ?? [])).map(({ name }) => name);
    if (slower.length > 0 && !title.startsWith("all")) print(`    slower here, or found less often: ${slower.join(", ")}`);
  }
}
