import { parseArgs } from "node:util";
import { groundOf, MUTANTS, pinsOf } from "./catalogue/index.ts";
import { UNJUDGED } from "./catalogue/unjudged.ts";
import { type Catch, endHunting, type Ground, hunt, inParallel } from "./hunt.ts";
import type { Mutant } from "./mutant.ts";
import { describeCatches, describeMutant, groundBy, readCatches, recordCatch } from "./recorded.ts";
import { tryOut } from "./trial.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "1000" },
    walks: { type: "string", default: "300" },
    searches: { type: "string", default: "1" },
    list: { type: "boolean" },
    jobs: { type: "string", default: "2" },
    missing: { type: "boolean" },
    try: { type: "boolean" },
    explore: { type: "string" },
    views: { type: "string", default: "2" },
    timeouts: { type: "string" },
  },
});

/** First look for a catch in a short run, because the tests repeat every recorded run. */
const MESSAGES_MAX = [10_000, 350_000];

const all = values.try === true ? [...UNJUDGED, ...MUTANTS] : MUTANTS;
const unknown = positionals.find((name) => !all.some((each) => each.name === name));
if (unknown !== undefined) {
  process.stderr.write(`there is no mutant "${unknown}"; choose from: ${all.map(({ name }) => name).join(", ")}\n`);
  process.exit(2);
}
if (values.try === true) {
  const tried = positionals.length === 0 ? UNJUDGED : all.filter(({ name }) => positionals.includes(name));
  for (const mutant of tried) process.stdout.write(`${await tryOut(mutant)}\n`);
  process.exit();
}

const known = readCatches();
const upTo = (count: string) => Array.from({ length: Number(count) }, (_, index) => index + 1);
const seeds = upTo(values.seeds);
const wanted = MUTANTS.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
if (values.list === true) {
  for (const mutant of wanted) process.stdout.write(`${describeMutant(mutant, known.get(mutant.name))}\n`);
  // Wait until a pipe has taken all of the list.
  await new Promise((resolve) => process.stdout.write(`\n${describeCatches(wanted, known)}\n`, resolve));
  process.exit();
}
if (values.explore !== undefined) {
  const { views, timeouts = views } = values;
  const bound = { views: Number(views), timeouts: Number(timeouts), ms: Number(values.explore) * 1_000 };
  for (const mutant of wanted) {
    const found = await hunt(mutant, { kind: "complete", pins: pinsOf(mutant), ...bound });
    process.stdout.write(`${mutant.name}: ${found === null ? "not found" : `${found.checker}: ${found.what}`}\n`);
  }
  endHunting();
  process.exit();
}
if (values.missing !== true) for (const { name } of wanted) recordCatch(name, null);

const survivors: string[] = [];
await inParallel(wanted, Number(values.jobs), async (mutant) => {
  const earlier = values.missing === true ? known.get(mutant.name) : undefined;
  if (earlier !== undefined && (await firstCatch(mutant, groundBy(mutant, earlier))) !== null) return;
  const found = await newCatch(mutant);
  if (found === null) survivors.push(mutant.name);
  // Record each result immediately, so --missing can continue an interrupted hunt.
  recordCatch(mutant.name, found);
  const verdict = found && `${found.search ?? "seed"} ${found.seed}, ${found.checker}: ${found.what}`;
  process.stdout.write(`${mutant.name}: ${verdict ?? `survived ${seeds.length} seeds`}\n`);
});
endHunting();
process.stdout.write(
  `${wanted.length - survivors.length} of ${wanted.length} mutants caught${survivors.length > 0 ? `; survived: ${survivors.join(", ")}` : ""}\n`,
);
process.exitCode = survivors.length > 0 ? 1 : 0;

async function newCatch(mutant: Mutant): Promise<Catch | null> {
  const plans = groundOf(mutant, seeds);
  if (plans.kind === "scenario") return firstCatch(mutant, plans);
  const pins = pinsOf(mutant);
  // Random runs of single steps are much shorter than random plans.
  let found = await firstCatch(mutant, { kind: "single-steps", seeds: upTo(values.walks), pins });
  found ??= await firstCatch(mutant, { kind: "crash-points", seeds: upTo(values.searches), pins: { protocol: mutant.protocol } });
  found ??= await firstCatch(mutant, { kind: "view-by-view", seeds: upTo(values.searches), pins });
  for (const messagesMax of MESSAGES_MAX) found ??= await firstCatch(mutant, plans, messagesMax);
  return found;
}

/** Returns the first catch, but skips runs in which the unchanged core fails too, because they prove nothing. */
async function firstCatch(mutant: Mutant, ground: Ground, messagesMax?: number): Promise<Catch | null> {
  const found = await hunt(mutant, ground, { messagesMax });
  if (found === null) return null;
  const run = "seeds" in ground ? groundBy(mutant, found) : ground;
  if ((await hunt(null, run, { endMs: found.atMs })) === null) return found;
  process.stdout.write(`${mutant.name}, seed ${found.seed}: the unchanged core fails too\n`);
  if (!("seeds" in ground)) return null;
  return firstCatch(mutant, { ...ground, seeds: ground.seeds.slice(ground.seeds.indexOf(found.seed) + 1) }, messagesMax);
}
