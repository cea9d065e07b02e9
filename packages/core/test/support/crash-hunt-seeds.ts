import { expect } from "chai";

/** Runs each seed and adds up the counted events. Fails if one kind of event never occurred. */
export function runEach(seeds: readonly number[], run: (seed: number) => object): void {
  const total = new Map<string, number>();
  for (const seed of seeds) {
    try {
      for (const [name, count] of Object.entries(run(seed))) total.set(name, (total.get(name) ?? 0) + Number(count));
    } catch (error) {
      throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : error}`, { cause: error });
    }
  }
  for (const [name, count] of total) expect(count, name).to.be.greaterThan(0);
}
