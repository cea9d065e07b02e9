import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { groupBy, without } from "@bft/core";
import { inProject } from "../../support/project.ts";
import { groundOf, MUTANTS, pinsOf } from "./catalogue/index.ts";
import { SCRIPTED } from "./catalogue/pinned.ts";
import type { Catch, Ground } from "./hunt.ts";
import type { Mutant } from "./mutant.ts";

const seedsFile = inProject("test", "regression", "mutants", "seeds.json");
const transcriptOf = (mutant: string) => inProject("test", "regression", "mutants", "transcripts", `${mutant}.txt`);
const plansFolder = inProject("test", "regression", "mutants", "plans");
const planFile = (plan: string) => `${plansFolder}/${plan}.txt`;

/** The one run that has caught the mutant. */
export function groundBy(mutant: Mutant, { plan, transcript }: Catch): Ground {
  if (SCRIPTED.has(mutant.name)) return groundOf(mutant, []);
  const file = plan === undefined ? transcriptOf(mutant.name) : planFile(plan);
  return { kind: "transcript", text: transcript ?? readFileSync(file, "utf8") };
}

/** Returns the first run that catches each mutant, as found by the last hunt. */
export function readCatches(): Map<string, Catch> {
  return new Map(Object.entries(JSON.parse(readFileSync(seedsFile, "utf8")) as Record<string, Catch>));
}

/** Replaces the record of a mutant, or deletes it if `by` is null. Also removes mutants that have left the catalogue. */
export function recordCatch(mutant: string, by: Catch | null): void {
  const catches = readCatches();
  rmSync(transcriptOf(mutant), { force: true });
  if (by === null) catches.delete(mutant);
  else {
    const { seed, checker, what } = by;
    catches.set(mutant, { seed, ...saveRun(mutant, by), checker, what });
  }
  // In the order of their names, so that the file stays the same if a mutant moves in the catalogue.
  const known = [...catches].filter(([name]) => MUTANTS.some((each) => each.name === name)).sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(seedsFile, `${JSON.stringify(Object.fromEntries(known), null, 2)}\n`);
  const inUse = known.map(([, { plan }]) => `${plan}.txt`);
  for (const file of without(readdirSync(plansFolder), ...inUse)) rmSync(`${plansFolder}/${file}`);
}

/** Returns the fields by which `groundBy` finds the run again. A scenario has its own file already. */
function saveRun(mutant: string, { seed, search, transcript }: Catch): Pick<Catch, "search" | "plan"> {
  if (transcript === undefined) return {};
  const plan = `${seed}-${createHash("sha256").update(transcript).digest("hex").slice(0, 6)}`;
  writeFileSync(search === undefined ? planFile(plan) : transcriptOf(mutant), transcript);
  return search === undefined ? { plan } : { search };
}

export function describeMutant(mutant: Mutant, found: Catch | undefined): string {
  const script = SCRIPTED.get(mutant.name);
  const pinned = Object.entries(pinsOf(mutant)).map(([option, value]) => ` ${option}=${value}`);
  const drawn = found?.search === undefined ? `plan ${found?.plan}` : `a transcript of the search ${found.search}`;
  const how = script === undefined ? `${drawn}${pinned.join("")}` : `scenario ${script}`;
  const result = found === undefined ? "survives" : `caught by ${found.checker}, ${how}`;
  return `${mutant.name} (${mutant.section}): ${mutant.what}; ${result}`;
}

/** A table of how many planted bugs are caught, by protocol. */
export function describeCatches(mutants: readonly Mutant[], catches: ReadonlyMap<string, Catch>): string {
  const share = (some: readonly Mutant[]) => `${some.filter(({ name }) => catches.has(name)).length} of ${some.length}`;
  const row = (title: string, some: readonly Mutant[]) =>
    `| ${title} | ${share(some)} | ${share(some.filter(({ isBlind }) => isBlind === true))} |`;
  const rows = [...groupBy(mutants, ({ protocol }) => protocol)].map(([protocol, some]) => row(`\`${protocol}\``, some));
  return ["| protocol | caught | of the blind ones |", "| --- | ---: | ---: |", ...rows, row("all", mutants)].join("\n");
}
