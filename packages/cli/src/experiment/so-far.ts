import path from "node:path";
import { counted } from "@bft/basics/format";
import { type Experiment, type Part, partsOf } from "@bft/sim/perf";
import type { Output } from "../command-line/output.ts";
import { linesOf, SO_FAR, tableOf, writeFiles } from "./report.ts";
import type { Store } from "./store.ts";

/** Drawing the plots takes a second or two. */
const PAUSE_MS = 20_000;

/**
 * The largest experiment that needs none of the `open` parts: the first seeds with all sizes, or else the first seed
 * with the smallest sizes. So its tables and plots have no gaps. Null if there is none.
 */
export function finishedOf(whole: Experiment, open: readonly Part[]): Experiment | null {
  const seeds = Math.min(whole.seeds + 1, ...open.map(({ seed }) => seed)) - 1;
  if (seeds > 0) return { ...whole, seeds };
  const sizes = "replicas" in whole.sizes ? whole.sizes.replicas : whole.sizes.faults;
  const smaller = sizes.map((_, index): Experiment => {
    const first = sizes.slice(0, index + 1);
    return { ...whole, seeds: 1, sizes: "replicas" in whole.sizes ? { replicas: first } : { faults: first } };
  });
  return smaller.findLast((each) => !open.some((part) => contains(each, part))) ?? null;
}

function contains(experiment: Experiment, { protocol, replicas, seed }: Part): boolean {
  return partsOf(experiment).some((each) => each.protocol === protocol && each.replicas === replicas && each.seed === seed);
}

/** Shows the results of an experiment that is still running. */
export class SoFar {
  readonly #store: Store;
  readonly #output: Output;
  #parts = 0;
  #shownMs = Number.NEGATIVE_INFINITY;

  constructor(store: Store, output: Output) {
    this.#store = store;
    this.#output = output;
  }

  /** Calls `makeRoom` before it prints. */
  async update(open: readonly Part[], makeRoom: () => void): Promise<void> {
    const store = this.#store;
    if (performance.now() - this.#shownMs < PAUSE_MS) return;
    const experiment = finishedOf(store.experiment, open);
    const parts = experiment === null ? [] : partsOf(experiment);
    if (experiment === null || parts.length === this.#parts) return;
    this.#parts = parts.length;
    this.#shownMs = performance.now();
    const rows = store.rows(parts);
    await writeFiles(store, SO_FAR, { experiment, rows, live: [] });
    makeRoom();
    this.#output.hint(`so far, with ${counted(experiment.seeds, "seed")}; plots: ${path.join(store.folder, SO_FAR)}`);
    for (const line of [...linesOf(tableOf(experiment, rows)), []]) this.#output.note(...line);
  }
}
