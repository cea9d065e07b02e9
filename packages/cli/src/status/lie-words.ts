import { isProtocol } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";

/** The first clause of a lie's summary, such as `receives everything and sends nothing`. Null for a user's own lie. */
export function lieInWords(protocol: string, behaviour: string): string | null {
  const known = isProtocol(protocol) ? behavioursOf(protocol).find(({ name }) => name === behaviour) : undefined;
  const [clause = null] = known?.summary.split(/[:;] /) ?? [];
  // The clause must be able to follow "it".
  return clause?.replace(/^(as (?:primary|leader|backup|follower)(?: of a new view)?),? (.*)/, "$2, $1") ?? null;
}
