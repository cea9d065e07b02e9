import { getOrCreate, groupBy } from "@bft/core";
import { type Fact, factName, isEffectless, type ServiceFacts } from "./facts.ts";
import { answered, type History, type HistoryOperation } from "./history.ts";
import type { Model, State } from "./model.ts";

/** The requests of a history by their moves. `invoked`, `returned` and `effectless` cover only the answered ones. */
export interface Timeline {
  /** The request of each move, simplified so that requests with the same effect look the same. */
  readonly requests: readonly HistoryOperation[];
  readonly originals: readonly HistoryOperation[];
  readonly invoked: readonly number[];
  readonly returned: readonly number[];
  readonly effectless: readonly boolean[];
  /** The requests of each pending kind, in order of invocation. */
  readonly pending: readonly (readonly [HistoryOperation, ...HistoryOperation[]])[];
}

/**
 * Numbers the requests for the search, which calls these numbers moves.
 * Answered requests come first, in order of invocation.
 * Pending requests, which have no answer, follow. Identical pending requests form a kind, and share a number.
 */
export function timelineOf(history: History, facts: ServiceFacts): Timeline {
  const alike = new Map(facts.alike(history).map((request, i) => [history[i], request]));
  const asModelled = (original: HistoryOperation) => alike.get(original) ?? original;
  const known = history.filter(answered).sort((a, b) => a.invoked - b.invoked);
  // Leave out pending requests that change nothing, because no answer can depend on them.
  const unanswered = history.filter((request) => !answered(request) && !isEffectless(facts, request));
  const kinds = groupBy(unanswered, (original) => {
    const { client, operations } = asModelled(original);
    return JSON.stringify(facts.anonymous ? operations : [client, ...operations]);
  });
  const pending = [...kinds.values()].map((requests) => requests.sort((a, b) => a.invoked - b.invoked));
  const originals = [...known, ...pending.map(([first]) => first)];
  return {
    requests: originals.map(asModelled),
    originals,
    invoked: known.map(({ invoked }) => invoked),
    returned: known.map(({ returned }) => returned),
    effectless: known.map((request) => isEffectless(facts, request)),
    pending,
  };
}

interface FactUse {
  readonly fact: Fact;
  /** Sorted by the time of the answer. */
  readonly readers: RequestList;
  /** Sorted by invocation time. */
  readonly writers: RequestList;
  readonly pending: number[];
}

/** The search has placed the first `ordered` requests, and perhaps some later ones. */
interface RequestList {
  readonly requests: number[];
  ordered: number;
}

/** Detects early that an attempt must fail, because an answer needs a value that no request can write in time. */
export function prunerOf(model: Model, timeline: Timeline, facts: ServiceFacts, made: readonly number[]) {
  const { originals, invoked, returned, pending: kinds } = timeline;
  const factUses = new Map<string, FactUse>();
  const exchanges = originals.map((request) => facts.exchange(request));
  for (const [move, exchange] of exchanges.entries()) {
    // A request that we know nothing about could write any value.
    if (exchange === null) return null;
    const isPending = move >= invoked.length;
    for (const fact of exchange.needs) useOf(fact).readers.requests.push(move);
    for (const fact of exchange.leaves) (isPending ? useOf(fact).pending : useOf(fact).writers.requests).push(move);
  }
  /** For each answered request, its positions in the lists of `factUses`. */
  const places = originals.map((): { readonly list: RequestList; readonly index: number }[] => []);
  for (const { readers, writers } of factUses.values()) {
    readers.requests.sort((a, b) => (returned[a] as number) - (returned[b] as number));
    for (const list of [readers, writers])
      for (const [index, request] of list.requests.entries()) places[request]?.push({ list, index });
  }

  function useOf(fact: Fact): FactUse {
    const newList = () => ({ requests: [], ordered: 0 });
    return getOrCreate(factUses, factName(fact), () => ({ fact, readers: newList(), writers: newList(), pending: [] }));
  }

  function firstRemaining(list: RequestList): number | undefined {
    while (made[list.requests[list.ordered] as number] === 1) list.ordered += 1;
    return list.requests[list.ordered];
  }

  function isInitial({ key, value }: Fact): boolean {
    return model.valueAt(model.initial, key) === value;
  }

  function comesTooLate({ readers, writers, pending }: FactUse): boolean {
    const reader = firstRemaining(readers);
    if (reader === undefined) return false;
    const answer = returned[reader] as number;
    const writer = firstRemaining(writers);
    if (writer !== undefined && (invoked[writer] as number) <= answer) return false;
    const nextTime = (move: number) => kinds[move - invoked.length]?.[made[move] as number]?.invoked;
    return !pending.some((move) => (nextTime(move) ?? Number.POSITIVE_INFINITY) <= answer);
  }

  return {
    /** Call this before the first move. */
    mustFail: () => [...factUses.values()].some((use) => comesTooLate(use) && !isInitial(use.fact)),
    /** True if the latest move overwrote a value that is still needed, and no request can write it again in time. */
    mustFailAfter: (move: number, before: State, after: State) =>
      (exchanges[move]?.leaves ?? []).some(({ key }) => {
        const value = model.valueAt(before, key);
        const use = factUses.get(factName({ key, value }));
        return use !== undefined && comesTooLate(use) && model.valueAt(after, key) !== value;
      }),
    undone(move: number): void {
      for (const { list, index } of places[move] ?? []) list.ordered = Math.min(list.ordered, index);
    },
  };
}
