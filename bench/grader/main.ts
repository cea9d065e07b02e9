import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setImmediate } from "node:timers/promises";
import { parseArgs } from "node:util";
import { planOf, STAGES } from "@bft/grader";
import { addSimProtocol, judge, type ProgramProtocol, programProtocol, whyUnusable } from "@bft/sim/program";
import { Programs } from "../../packages/grader/src/programs.ts";
import { type Habit, habitsFor } from "./habits.ts";
import { Original } from "./original.ts";
import { hashOf, plainRunner, type Runner, runnerOf } from "./runner.ts";
import { type Variant, variantsOf } from "./variants.ts";

const HELP = `npm run bench -- mistakes replica.py [--sample 100] [--survivors] [--results file] [--run "java {}"]

Leaves out or weakens one thing at a time in a program that gets all points, and grades the result. Whatever still gets all points either
does no harm, or a world is missing. Run it again to continue.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: "string" },
    survivors: { type: "boolean" },
    results: { type: "string" },
    run: { type: "string" },
    grep: { type: "string" },
  },
});
const [file] = positionals;
if (file === undefined || positionals.length > 1) {
  process.stderr.write(`${HELP}\n`);
  process.exit(2);
}

/** How a variant ended: the world that found the mistake, null if none did, or that it is no program at all. */
type Result = Readonly<{ name: string; caught: string | null; because: string }>;
const NO_PROGRAM = "no program";
const ORIGINAL = "the program itself";

const source = readFileSync(file, "utf8");
const isPython = file.endsWith(".py");
const resultsFile = values.results ?? `${file}.mistakes`;
const results = new Map<string, Result>(
  (existsSync(resultsFile) ? readFileSync(resultsFile, "utf8").split("\n") : []).filter(Boolean).map((line) => {
    const result = JSON.parse(line) as Result;
    return [result.name, result];
  }),
);

/** All worlds that give points. Those that have found the most mistakes come first. */
const worlds = STAGES.flatMap(({ tests }, stage) =>
  tests.flatMap((test, index) =>
    test.points === 0
      ? []
      : test.worlds.map((_, world) => ({
          name: `${stage + 1}.${index + 1}.${world + 1}`,
          test,
          world,
          found: 0,
        })),
  ),
);
for (const { caught } of results.values()) for (const each of worlds) if (each.name === caught) each.found += 1;

const programs = new Programs({ spare: 0 });
const folder = mkdtempSync(path.join(tmpdir(), "bft-mistakes-"));

/** Each text has a file of its own, because the program itself still starts while its variants run. */
function runnerFor(text: string): Runner {
  const place = path.join(folder, hashOf(text).slice(0, 16));
  mkdirSync(place, { recursive: true });
  return runnerOf(programs, path.join(place, path.basename(file as string)), text, values.run);
}

let original: Original<(typeof worlds)[number]> | null = null;

async function grade(text: string, habit?: Habit): Promise<Omit<Result, "name">> {
  const runner = runnerFor(text);
  try {
    return await firstLoss(habit === undefined ? runner : plainRunner(habit(runner.start)));
  } finally {
    runner.end();
  }
}

async function firstLoss(variant: Runner): Promise<Omit<Result, "name">> {
  const { start } = variant;
  try {
    const unusable = whyUnusable(start())?.message ?? null;
    if (unusable !== null) return { caught: NO_PROGRAM, because: unusable };
  } catch (error) {
    return { caught: NO_PROGRAM, because: String(error) };
  }
  const protocol: ProgramProtocol = programProtocol("variant", start);
  const lies = new Map<unknown, number>();
  let hasSameTimes: boolean | undefined;
  for (const each of [...worlds].sort((a, b) => b.found - a.found)) {
    await setImmediate();
    try {
      hasSameTimes ??= original?.hasTimesOf(variant) ?? false;
      addSimProtocol(protocol);
      const known = hasSameTimes ? original?.planFor(each) : undefined;
      const plan = known ?? planOf(protocol, each.test, each.world, 1);
      if (original?.isLike(variant, each, plan)) {
        lies.set(each.test, 1);
        continue;
      }
      addSimProtocol(protocol);
      const { failure, wasLiedTo } = judge(plan, each.test);
      lies.set(each.test, (lies.get(each.test) ?? 0) + Number(wasLiedTo));
      if (failure === null) continue;
      each.found += 1;
      return { caught: each.name, because: failure.what };
    } catch (error) {
      return { caught: each.name, because: String(error) };
    }
  }
  for (const { name, test } of worlds)
    if (test.hasLiars === true && lies.get(test) === 0) return { caught: name, because: "nobody heard a lie" };
  return { caught: null, because: "" };
}

/** The same variants in each run, in an order that makes the first ones a random sample. */
function shuffled(variants: readonly Variant[]): readonly Variant[] {
  return [...variants].sort((a, b) => (hashOf(a.name) < hashOf(b.name) ? -1 : 1));
}

function record(result: Result): Result {
  results.set(result.name, result);
  appendFileSync(resultsFile, `${JSON.stringify(result)}\n`);
  return result;
}

/** Returns the names in what the program saves. */
function savedFields(): readonly string[] {
  const fields = new Set<string>();
  const watched = () => {
    const program = itself.start();
    const ask = (line: string) => {
      const answer = program.ask(line);
      for (const { state } of JSON.parse(answer)) for (const name of Object.keys(state ?? {})) fields.add(name);
      return answer;
    };
    return { ask, end: () => program.end() };
  };
  const protocol = programProtocol("watched", watched);
  addSimProtocol(protocol);
  const [{ test, world }] = worlds as [(typeof worlds)[number]];
  judge(planOf(protocol, test, world, 1), test);
  return [...fields];
}

const itself = runnerFor(source);
const habits = [...habitsFor(savedFields())].map(([name, habit]) => ({ name, text: source, habit }));
const chosen = [...habits, ...shuffled(variantsOf(source, isPython))]
  .slice(0, Number(values.sample ?? Number.POSITIVE_INFINITY))
  .filter(({ name }) => name.includes(values.grep ?? ""));

const own = results.get(ORIGINAL) ?? record({ name: ORIGINAL, ...(await grade(source)) });
if (own.caught !== null) {
  process.stderr.write(`the program itself loses points in world ${own.caught}: ${own.because}\n`);
  process.exit(1);
}
original = new Original("variant", itself.start, worlds);
for (const { name, text, habit } of chosen as readonly (Variant & { readonly habit?: Habit })[]) {
  const known = results.get(name);
  const began = Date.now();
  if (known !== undefined && (known.caught !== null || values.survivors !== true)) continue;
  const result = record({ name, ...(await grade(text, habit)) });
  process.stdout.write(
    `${(result.caught ?? "SURVIVES").padEnd(10)} ${((Date.now() - began) / 1000).toFixed(1).padStart(6)} s  ${name}\n`,
  );
}
const judged = chosen.flatMap(({ name }) => results.get(name) ?? []).filter(({ caught }) => caught !== NO_PROGRAM);
const survivors = judged.filter(({ caught }) => caught === null);
process.stdout.write(`\n${judged.length - survivors.length} of ${judged.length} mistakes lose points\n`);
for (const { name } of survivors) process.stdout.write(`survives  ${name}\n`);
itself.end();
programs.end();
rmSync(folder, { recursive: true });
