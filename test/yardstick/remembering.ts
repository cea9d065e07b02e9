// Measures what the corpus of `bft test` is worth:
//   node build/test/test/yardstick/remembering.js <views of a short search> <seeds> <cases of one file>
// The budgets count views, so the results are the same on a busy machine.

import { range } from "@bft/core";
import { FLAWED as PUBLISHED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { Corpus, viewSearchFor } from "@bft/search";
import { FLAWED, moduleOf } from "./cases.js";

const SEARCHES = 6;
const [views = 0, seeds = 0] = process.argv.slice(2, 4).map(Number);
const names = process.argv.slice(4);

type Search = ReturnType<typeof viewSearchFor>;

/** The views until the first finding, or null. */
function viewsOf(search: Search, limit: number): number | null {
  while (search.views < limit) if (search.next() !== null) return search.views;
  return null;
}

/** All three ways begin with the same search. So a case that this one finds tells nothing. */
function compare(protocol: string, seed: number): string {
  const begin = (nth: number, corpus: Corpus) =>
    viewSearchFor({ protocol, f: 1 }, { seed: seed * SEARCHES + nth, mayGrow: true, corpus });
  const ofFirst = new Corpus([]);
  const first = begin(0, ofFirst);
  if (viewsOf(first, views) !== null) return "found by the first search";

  function inPieces(remembers: boolean): number | null {
    let corpus = ofFirst;
    for (let nth = 1; nth < SEARCHES; nth++) {
      corpus = new Corpus(remembers ? corpus.best : []);
      const found = viewsOf(begin(nth, corpus), views);
      if (found !== null) return nth * views + found;
    }
    return null;
  }
  return JSON.stringify({ remembering: inPieces(true), forgetting: inPieces(false), whole: viewsOf(first, SEARCHES * views) });
}

for (const name of names) {
  const flawed = FLAWED.find((each) => each.name === name);
  addProtocol(`./${name}.js`, (flawed === undefined ? PUBLISHED[name]?.(false) : moduleOf(flawed)) as CustomProtocol);
}
for (const seed of range(seeds))
  for (const name of names) process.stdout.write(`${name}, seed ${seed + 1}: ${compare(`./${name}.js`, seed + 1)}\n`);
