import type { Signed } from "../../base/messages.ts";
import { listed } from "../../base/wire/text.ts";
import type { Protocol } from "./protocol.ts";

/** These never travel from one replica to another. A request does, because replicas relay it. */
const OF_CLIENTS = ["reply", "fetch-session", "last-session"];
/** On the wire, all messages that a one-file protocol declares have this kind. */
const WRAPPER = "own";

/** The kind of a message as people know it, such as `commit` or `prevote`. */
export function messageKindOf({ kind, message }: Pick<Signed, "kind" | "message">): string {
  return "name" in message && typeof message.name === "string" ? message.name : kind;
}

/** Why a link between this protocol's replicas can't single out these kinds of message, or null. */
export function whyNoMessageKinds(protocol: Protocol, wanted: readonly string[]): string | null {
  const { title, classic } = protocol;
  if (classic !== undefined)
    return `--kind does not work for ${title}, because a single-shot protocol sends several messages in one packet; omit --kind`;
  if (canSendAnyKind(protocol)) return null;
  const kinds = knownKindsOf(protocol);
  const kind = wanted.find((each) => !kinds.has(each));
  if (kind === undefined) return null;
  return `replicas of ${title} send each other no ${JSON.stringify(kind)}; their kinds of message are: ${[...kinds].join(", ")}`;
}

/** A warning if some of these kinds might be misspelt, and `whyNoMessageKinds` can't tell. Otherwise null. */
export function doubtAboutKinds(protocol: Protocol, wanted: readonly string[]): string | null {
  if (!canSendAnyKind(protocol)) return null;
  const known = knownKindsOf(protocol);
  const doubted = wanted.filter((each) => !known.has(each)).map((each) => JSON.stringify(each));
  if (doubted.length === 0) return null;
  const why = `${protocol.title} has no table of messages, so bft can't tell whether it sends ${listed(doubted)}`;
  return `${why}; a misspelt kind affects no message, and bft status shows how many the fault has affected`;
}

/** True for a file without a table of messages. */
function canSendAnyKind({ codec, plain }: Protocol): boolean {
  return codec.kinds.includes(WRAPPER) && !plain?.table;
}

/** Without a table, a file still names some of its kinds as phases, or as the votes of certificates. */
function knownKindsOf({ codec, plain }: Protocol): ReadonlySet<string> {
  const votes = Object.values(plain?.certificates ?? {}).map(({ of }) => of);
  const own = plain?.table?.keys() ?? [...(plain?.module.phases ?? []), ...votes];
  return new Set([...own, ...codec.kinds.filter((each) => each !== WRAPPER && !OF_CLIENTS.includes(each))]);
}
