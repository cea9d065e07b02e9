import { CLASSICS, isMisuse, replicasFor } from "@bft/core/classics";
import { addClassic } from "@bft/core/protocols";
import type { ClassicOptions } from "@bft/search/classics";
import { expect } from "chai";
import * as fc from "fast-check";
import { matrix, SEEDS, scaled } from "../../support/profile.ts";
import { harmOf, loaded, replayed, saved, searched } from "./classics/bench.ts";
import { generatedClassic } from "./classics/generated.ts";
import { weakenedCopiesOf } from "./classics/weakened.ts";

/** The transcripts of all findings, each of which has shown its harm again. */
function playedFindings(name: string, options: ClassicOptions, steps: number): readonly string[] {
  return searched(name, options, steps).found.map((found) => {
    const text = saved(name, found);
    const { report, misfit } = replayed(text);
    expect([report.violation?.checker, misfit], text).to.eql([harmOf(found), null]);
    return text;
  });
}

async function checkGenerated(numRuns: number): Promise<void> {
  let played = 0;
  const law = fc.property(fc.noShrink(fc.noBias(fc.nat())), (seed) => {
    const { classic, size } = generatedClassic(seed);
    addClassic("./generated.js", classic);
    played += playedFindings("./generated.js", { ...size, seed, liars: [seed % 2, 3].slice(0, size.faults) }, 1_000).length;
  });
  for (const seed of SEEDS) await fc.assert(law, { seed, numRuns });
  expect(played).to.be.above(numRuns);
}

async function checkCopies(name: keyof typeof CLASSICS, count: number, steps: number): Promise<void> {
  const all = weakenedCopiesOf(name);
  const [drawn = []] = await fc.sample(fc.shuffledSubarray(all.slice(2), { minLength: count, maxLength: count }), 1);
  const options = { replicas: replicasFor(CLASSICS[name], 1), faults: 1 };
  const transcripts = [...all.slice(0, 2), ...drawn].flatMap((copy) => {
    try {
      return playedFindings(loaded(copy), { ...options, liars: [0] }, steps);
    } catch (error) {
      if (isMisuse(error)) return [];
      throw error;
    }
  });
  for (const text of transcripts) expect(replayed(text, name).report.violation, text).to.equal(null);
  expect(transcripts).not.to.eql([]);
}

describe("the law that a saved attack on a classic can be played, before and after shrinking", () => {
  it("holds for generated protocols", () => checkGenerated(scaled(8, 70)));
});

describe("the law that an attack on a weakened classic can be played, and passes on the original", () => {
  it("holds for a few copies of dolev-strong", () => checkCopies("dolev-strong", 2, 1_000));
  // Without rounds, the attack on a usual mistake takes many more steps. The drawn copies might all be correct.
  const EFFORT = { bracha: [1, 20_000], "ben-or": [4, 20_000] };
  for (const name of matrix(Object.keys(CLASSICS) as (keyof typeof CLASSICS)[], (name) => name === "phase-king"))
    it(`holds for copies of ${name}`, () => checkCopies(name, ...(EFFORT[name] ?? [4, 3_000])));
});
