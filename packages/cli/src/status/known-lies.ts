import { isProtocol } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import { lieClause } from "./lie-words.ts";

// `bft status` must start quickly, so it doesn't import this file with all lies. A liar reports its summary instead.

/** What a replica with this lie does. Null for a user's own lie. */
export function lieInWords(protocol: string, behaviour: string): string | null {
  const known = isProtocol(protocol) ? behavioursOf(protocol).find(({ name }) => name === behaviour) : undefined;
  return known === undefined ? null : lieClause(known.summary);
}
