import { ascending } from "@bft/core";
import { type Budget, COSTS } from "./budget.ts";
import { type Fact, factName, isEffectless, type ServiceFacts, usesIn } from "./facts.ts";
import { answered, type History, type HistoryOperation } from "./history.ts";

/**
 * Cuts off everything after the first violation, and then removes
 * requests whose effects no remaining request can have seen. Neither step makes a correct history look wrong.
 * If the budget ends first, the result is the smallest history that is known to fail.
 */
export function smallestOffending(
  history: History,
  facts: ServiceFacts,
  budget: Budget,
  fails: (history: History) => boolean,
): History {
  let kept = history;
  budget.within(budget.left, () => {
    cutAfterFirstFailure();
    // The last answer is often wrong by itself, for example if no client wrote its value.
    const [, ...others] = kept.toSorted((a, b) => (b.returned ?? -Infinity) - (a.returned ?? -Infinity));
    tryWithout(others);
    for (let before = Number.POSITIVE_INFINITY; kept.length < before;) {
      before = kept.length;
      thin();
    }
  });
  return kept;

  /** A binary search works, because every prefix of a correct history is correct. */
  function cutAfterFirstFailure(): void {
    const answers = ascending(history.filter(answered).map(({ returned }) => returned));
    let [low, high] = [0, answers.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      const beginning = until(history, answers[middle] as number);
      if (fails(beginning)) [high, kept] = [middle, beginning];
      else low = middle + 1;
    }
  }

  function tryWithout(chosen: History): void {
    const rest = without(kept, chosen, facts, budget);
    if (rest.length < kept.length && fails(rest)) kept = rest;
  }

  /** Removes chunks of decreasing size (Zeller's delta debugging). */
  function thin(): void {
    for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      // Requests with `usesValuesOf` can depend on each other, so they can only be removed together.
      // Sorting puts them into one chunk.
      const uses = (request: HistoryOperation) => Number((facts.exchange(request)?.usesValuesOf.length ?? 0) > 0);
      const candidates = kept.toSorted((a, b) => uses(b) - uses(a));
      for (let i = 0; i < candidates.length; i += size) tryWithout(candidates.slice(i, i + size));
    }
  }
}

/** What the clients had seen by the time `at`. */
export function until(history: History, at: number): History {
  return history
    .filter(({ invoked }) => invoked <= at)
    .map((request) => (answered(request) && request.returned > at ? { ...request, returned: null, results: null } : request));
}

/** Removes each `chosen` request, unless a remaining request uses its effects. */
function without(history: History, chosen: History, facts: ServiceFacts, budget: Budget): History {
  const removed = new Set(chosen.filter((request) => facts.exchange(request) !== null || isEffectless(facts, request)));
  // If a request has to stay, the requests whose effects it uses must stay too.
  for (let before = -1; before !== removed.size;) {
    before = removed.size;
    budget.spend(COSTS.comparedRequest * history.length);
    const used = usesIn(history.flatMap((request) => (removed.has(request) ? [] : [facts.exchange(request)])));
    const isUsed = (fact: Fact) => used.facts.has(factName(fact)) || (fact.value !== null && used.keys.has(fact.key));
    for (const request of removed) {
      const isSeen = used.everything || facts.exchange(request)?.leaves.some(isUsed);
      if (isSeen && !isEffectless(facts, request)) removed.delete(request);
    }
  }
  return history.filter((request) => !removed.has(request));
}
