import { stripVTControlCharacters } from "node:util";
import { getOrCreate } from "@bft/core";

const PHRASES_MAX = 200;
const SEARCHED_CHARACTERS = 300;
/** A running node is expected to repeat a phrase that has come this often, and this recently. */
const USUAL_COUNT = 3;
const RECENT_MS = 5_000;

/** What a node is doing while it prints a line. */
export type Activity = "running" | "starting" | "joining after a wipe" | "joining by state sync";

/** The longest run of plain words in a line. Unlike its time and numbers, it is the same when the line comes again. */
export function phraseOf(line: string): string | null {
  const plain = stripVTControlCharacters(line.slice(0, SEARCHED_CHARACTERS));
  const runs = plain.match(/\b[a-z]{2,24}(?: [a-z]{1,24}){1,6}(?![\w=])/gi) ?? [];
  return runs.toSorted((a, b) => b.length - a.length)[0] ?? null;
}

/** What the nodes of a cluster print, so that a kill can wait for a line without any knowledge of the system. */
export class Phrases {
  readonly #seen = new Map<Activity, Map<string, { count: number; atMs: number }>>();

  add(activity: Activity, line: string, atMs: number): void {
    const phrase = phraseOf(line);
    if (phrase === null) return;
    const seen = getOrCreate(this.#seen, activity, () => new Map());
    const count = (seen.get(phrase)?.count ?? 0) + 1;
    seen.delete(phrase);
    seen.set(phrase, { count, atMs });
    if (seen.size > PHRASES_MAX) seen.delete(seen.keys().next().value);
  }

  /** For a node that joins, these are the phrases that a plain start lacks, if any are known. */
  expected(activity: Activity, nowMs: number): readonly string[] {
    const seen = [...(this.#seen.get(activity) ?? [])];
    if (activity === "running")
      return seen.filter(([, { count, atMs }]) => count >= USUAL_COUNT && nowMs - atMs < RECENT_MS).map(([phrase]) => phrase);
    const plain = [...(this.#seen.get("starting")?.keys() ?? [])];
    const special = seen.map(([phrase]) => phrase).filter((phrase) => !plain.includes(phrase));
    return special.length > 0 ? special : plain;
  }
}
