import type { Signed } from "../../base/messages.js";
import type { Protocol } from "./protocol.js";

/** These never travel from one replica to another. A request does, because replicas relay it. */
const OF_CLIENTS = ["reply", "fetch-session", "last-session"];
/** On the wire, all messages that a one-file protocol declares have this kind. */
const WRAPPER = "own";

/** The kind of a message as people know it, such as `commit` or `prevote`. */
export function messageKindOf({ kind, message }: Pick<Signed, "kind" | "message">): string {
  return "name" in message && typeof message.name === "string" ? message.name : kind;
}

/** Why a link between this protocol's replicas can't single out this kind of message, or null. */
export function whyNoMessageKind({ title, codec, plain, classic }: Protocol, kind: string): string | null {
  if (classic !== undefined)
    return `--kind does not work for ${title}, because a single-shot protocol sends several messages in one packet; omit --kind`;
  // A file without a table of messages can send any kind.
  if (codec.kinds.includes(WRAPPER) && !plain?.table) return null;
  const builtIn = codec.kinds.filter((each) => each !== WRAPPER && !OF_CLIENTS.includes(each));
  const kinds = new Set([...(plain?.table?.keys() ?? []), ...builtIn]);
  if (kinds.has(kind)) return null;
  return `replicas of ${title} send each other no ${JSON.stringify(kind)}; their kinds of message are: ${[...kinds].join(", ")}`;
}
