// Measures what the corpus of `bft test` is worth (docs/maintainers/search-benchmark.md):
//   node build/test/test/yardstick/remembering.js <seconds of a short search> <seeds> <cases of one file>
// The seconds are processor time. All searches share one process.

import { range } from "@bft/core";
import { FLAWED as PUBLISHED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { Corpus, Portfolio } from "@bft/search";
import { FLAWED, moduleOf } from "./cases.js";
import { cellOf, comparisonOf, processorMs, type Result, rowOf } from "./table.js";

const SEARCHES = 6;
const WAYS = ["six with a corpus", "six without", "one long search"];
const [seconds = 0, seeds = 0] = process.argv.slice(2, 4).map(Number);
const names = process.argv.slice(4);
const shortMs = 1_000 * seconds;
const print = (line: string) => process.stdout.write(`${line}\n`);

/** Begins a search. The function continues it until its first finding, or until it has had so much time in all. */
function begun(protocol: string, seed: number, corpus: Corpus): (limitMs: number) => Result {
  const beganMs = processorMs();
  const usedMs = () => processorMs() - beganMs;
  const search = new Portfolio({ protocol, f: 1 }, { seed, bound: null, mayGrow: true, corpus }, usedMs);
  return (limitMs) => {
    while (usedMs() < limitMs) {
      const found = search.step();
      if (found !== null) return { ms: Math.min(limitMs, usedMs()), found: found.violation.checker };
    }
    return { ms: limitMs, found: null };
  };
}

/** One result for each of the `WAYS`. They share their first search, so a case that it finds tells nothing: null. */
function compared(protocol: string, seed: number): readonly Result[] | null {
  const ofFirst = new Corpus([]);
  const searchUntil = begun(protocol, seed * SEARCHES, ofFirst);
  if (searchUntil(shortMs).found !== null) return null;
  const { best } = ofFirst;
  const whole = searchUntil(SEARCHES * shortMs);

  function inPieces(remembers: boolean): Result {
    let earlier = best;
    for (let nth = 1; nth < SEARCHES; nth++) {
      const corpus = new Corpus(remembers ? earlier : []);
      const { ms, found } = begun(protocol, seed * SEARCHES + nth, corpus)(shortMs);
      if (found !== null) return { ms: nth * shortMs + ms, found };
      earlier = corpus.best;
    }
    return { ms: SEARCHES * shortMs, found: null };
  }
  return [inPieces(true), inPieces(false), whole];
}

for (const name of names) {
  const flawed = FLAWED.find((each) => each.name === name);
  addProtocol(`./${name}.js`, (flawed === undefined ? PUBLISHED[name]?.(false) : moduleOf(flawed)) as CustomProtocol);
}

print(rowOf("", WAYS));
const totals = WAYS.map((): Result[] => []);
for (const seed of range(seeds, 1))
  for (const name of names) {
    const results = compared(`./${name}.js`, seed);
    print(rowOf(`  ${name}, seed ${seed}`, results?.map((each) => cellOf([each])) ?? ["found by the first"]));
    for (const [way, result] of results?.entries() ?? []) totals[way]?.push(result);
  }
const [remembering = [], ...others] = totals;
if (remembering.length > 0) {
  print(rowOf("all", totals.map(cellOf)));
  for (const [i, theirs] of others.entries()) print(`  ${WAYS[i + 1]}: ${comparisonOf(remembering, theirs)}`);
}
