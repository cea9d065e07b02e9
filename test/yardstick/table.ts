import { sum } from "@bft/core";
import type { Idea } from "@bft/search";
import type { Case } from "./cases.js";

/** One of the searches that are compared: that of a built checkout, without some of its ideas. */
export type Contender = Readonly<{ title: string; checkout: string; without: readonly Idea[] }>;

export type Trial = Readonly<{ subject: Case; contender: Contender; seed: number; limitMs: number; untilHarm: boolean }>;

/**
 * `found` names the broken rule and the search. A miss has null there, and the whole limit as its processor time.
 * `leadMs` is when a search for harm found an inner rule broken, in a run without harm.
 */
export type Result = Readonly<{ ms: number; found: string | null; leadMs?: number | undefined }>;

/** `2/3 4.1 s`: how often something was found, and the geometric mean of the times. */
export function cellOf(results: readonly Result[]): string {
  const found = results.filter((result) => result.found !== null);
  const meanMs = Math.exp(sum(results, ({ ms }) => Math.log(ms)) / results.length);
  return `${found.length}/${results.length} ${(meanMs / 1_000).toFixed(1).padStart(5)} s`;
}

const TITLE_WIDTH = 54;
const CELL_WIDTH = 20;

export function rowOf(title: string, cells: readonly string[]): string {
  return `${title.padEnd(TITLE_WIDTH)}${cells.map((cell) => ` ${cell.padStart(CELL_WIDTH)}`).join("")}`;
}
