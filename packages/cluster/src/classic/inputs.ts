import { misuse } from "@bft/basics/cli-error";
import { shellOperation } from "@bft/basics/commands";
import { cut } from "@bft/basics/format";
import { range, truthy } from "@bft/core";
import { type Classic, hasInput, type Value } from "@bft/core/classics";
import type { Cluster } from "../folder/cluster.ts";
import { submitToTry } from "../folder/examples.ts";

const WORD_SHOWN = 20;
/** The generals' words for 0 and 1. */
const ORDERS = ["retreat", "attack"];

/**
 * Reads a text such as `1 0 1 0`. A broadcast needs only the first value, which is the sender's.
 * @throws CliError
 */
export function inputsIn(text: string, cluster: Cluster, { problem, values }: Classic): readonly (Value | null)[] {
  const { protocol, replicas } = cluster.config;
  const refusal = (why: string) => misuse(`${why}; try: ${submitToTry(cluster)}`);
  const given = truthy(text.split(/[\s,]+/)).map((word) => {
    const value = values.find((each) => String(each) === word);
    if (value !== undefined) return value;
    const order = ORDERS.indexOf(word.toLowerCase());
    if (order >= 0 && values.includes(order)) return order;
    throw refusal(`an input of ${protocol} must be ${values.join(" or ")}, not ${shellOperation(cut(word, WORD_SHOWN))}`);
  });
  const ids = range(replicas.length);
  const needed = ids.filter((id) => hasInput(problem, id)).length;
  if (given.length !== needed && given.length !== ids.length) {
    const what = needed === 1 ? "one input, that of the sender" : `${needed} inputs, one for each replica`;
    throw refusal(`${protocol} needs ${what}, but got ${given.length}`);
  }
  return ids.map((id) => (hasInput(problem, id) ? (given[id] ?? null) : null));
}
