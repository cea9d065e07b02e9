import { getOrCreate } from "@bft/core";
import { isEffectless, type ServiceFacts } from "./facts.js";
import { answered, type History, type HistoryOperation } from "./history.js";

export type Timeline = Readonly<ReturnType<typeof timelineOf>>;

/**
 * Numbers the moves of a search, each of which chooses the next request: first the answered requests in order of invocation,
 * then the kinds of pending requests, which have no answer. Identical pending requests are of one kind.
 */
export function timelineOf(history: History, facts: ServiceFacts) {
  const alike = new Map(facts.alike(history).map((request, i) => [history[i], request]));
  const asModelled = (original: HistoryOperation) => alike.get(original) ?? original;
  const known = history.filter(answered).sort((a, b) => a.invoked - b.invoked);
  const kinds = new Map<string, HistoryOperation[]>();
  for (const original of history) {
    // No answer shows whether a pending request without an effect was executed.
    if (answered(original) || isEffectless(facts, original)) continue;
    const { client, operations } = asModelled(original);
    const kind = JSON.stringify(facts.anonymous ? operations : [client, ...operations]);
    getOrCreate(kinds, kind, () => []).push(original);
  }
  const pending = [...kinds.values()].map((requests) => requests.sort((a, b) => a.invoked - b.invoked));
  const originals = [...known, ...pending.map(([first]) => first as HistoryOperation)];
  return {
    /** The request of each move, after `ServiceFacts.alike`. */
    requests: originals.map(asModelled),
    originals,
    invoked: known.map(({ invoked }) => invoked),
    returned: known.map(({ returned }) => returned),
    effectless: known.map((request) => isEffectless(facts, request)),
    /** The requests of each kind, in order of invocation. */
    pending,
  };
}
