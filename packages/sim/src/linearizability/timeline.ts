import { getOrCreate } from "../collections.js";
import { isEffectless, type ServiceFacts } from "./facts.js";
import { answered, type History, type HistoryOperation } from "./history.js";

export type Timeline = Readonly<ReturnType<typeof timelineOf>>;

/**
 * One part of a history, prepared for a search. Each move of the search chooses the next request. The moves are numbered: first
 * the answered requests in order of invocation, then the kinds of pending requests. Identical pending requests are of one kind.
 */
export function timelineOf(history: History, facts: ServiceFacts) {
  const alike = new Map(facts.alike(history).map((request, i) => [history[i], request]));
  const asModelled = (original: HistoryOperation) => alike.get(original) ?? original;
  const known = history.filter(answered).sort((a, b) => a.invoked - b.invoked);
  const kinds = new Map<string, HistoryOperation[]>();
  for (const original of history) {
    // A pending request that changes nothing can be ignored, because no answer shows whether it was executed.
    if (answered(original) || isEffectless(facts, original)) continue;
    const { client, operations } = asModelled(original);
    const kind = JSON.stringify(facts.anonymous ? operations : [client, ...operations]);
    getOrCreate(kinds, kind, () => []).push(original);
  }
  const pending = [...kinds.values()].map((requests) => requests.sort((a, b) => a.invoked - b.invoked));
  const originals = [...known, ...pending.map(([first]) => first as HistoryOperation)];
  return {
    /** The request for each possible move, with equivalent values merged (`ServiceFacts.alike`). */
    requests: originals.map(asModelled),
    /** The same requests, as their clients submitted them. */
    originals,
    /** The times at which the answered requests were invoked and answered. */
    invoked: known.map(({ invoked }) => invoked),
    returned: known.map(({ returned }) => returned),
    /** For each answered request, true if a correct answer means that the request had no effect. */
    effectless: known.map((request) => isEffectless(facts, request)),
    /** For each kind of pending request, all requests of this kind, in order of invocation. */
    pending,
  };
}
