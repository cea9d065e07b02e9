import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { without } from "@bft/core";
import { type Classic, isMisuse, promisesOf } from "@bft/core/classics";
import { addClassic, classicNamed } from "@bft/core/protocols";
import { type ClassicCrash, type ClassicFinding, type ClassicOptions, ClassicSearch } from "@bft/search/classics";
import { parseTranscript, planOfAttack, replayOf, writeTranscript } from "@bft/sim";
import { SimulatedModule } from "@bft/testing/user-code/simulated-module";

/** A finding or a crash. */
export type Found = ClassicFinding | ClassicCrash;

/** Loads a classic as the commands do, and returns its name. `imported` is the text of ./other.js. */
export function loaded(text: string, imported = ""): string {
  const folder = mkdtempSync(join(tmpdir(), "bft-laws-"));
  const name = join(folder, "mine.ts");
  try {
    writeFileSync(name, text);
    writeFileSync(join(folder, "other.js"), imported);
    addClassic(name, new SimulatedModule(name, () => undefined).protocol());
    return name;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** `found` has each finding as it was first seen, and after shrinking. The budget can end at either moment. */
export function searched(name: string, options: ClassicOptions, steps: number) {
  const search = new ClassicSearch(classicNamed(name) as Classic, options);
  const work = search.work();
  const found = new Set<Found>();
  const note = () => {
    for (const each of [...search.result.findings, ...search.result.crashes]) found.add(each);
  };
  for (let step = 0, wasShrinking = false; step < steps && work.next().done !== true; step++) {
    if (search.isShrinking && !wasShrinking) note();
    wasShrinking = search.isShrinking;
  }
  note();
  return { ...search.result, found: [...found] };
}

export function harmOf(found: Found): string {
  return "breach" in found ? found.breach.promise : "broke";
}

/** The harms, "complete", "a sample", or the sentence of a refusal. */
export function verdictOf(name: string, options: ClassicOptions, steps: number): string {
  try {
    const { findings, crashes, coverage } = searched(name, options, steps);
    return [...findings, ...crashes].map(harmOf).sort().join() || (coverage.isComplete ? "complete" : "a sample");
  } catch (error) {
    if (!isMisuse(error)) throw error;
    return (error as Error).message;
  }
}

export function saved(name: string, found: Found): string {
  const violated = harmOf(found);
  const others = without<string>(promisesOf((classicNamed(name) as Classic).problem), violated);
  return writeTranscript({
    purpose: "a law",
    plan: { ...planOfAttack(name, found.attack), without: others },
    violated,
    trace: null,
  });
}

/** With a `repair`, that protocol runs instead, and all its promises count. */
export function replayed(text: string, repair?: string) {
  const parsed = parseTranscript(text);
  if (!parsed.ok) throw new Error(`${parsed.error}\n${text}`);
  const { transcript } = parsed;
  return replayOf({ ...transcript, plan: { ...transcript.plan, ...(repair && { protocol: repair, without: [] }) } });
}
