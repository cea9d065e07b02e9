import { type ClientId, isNatural, type SeqNum, type SessionId, type Timestamp } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import { arrayIn } from "../../base/wire/text.ts";
import type { OperationResult } from "../../state/service.ts";
import type { Store } from "../../state/store/store.ts";
import type { SkippedRequest } from "../trace/events.ts";
import type { LastSession, Request } from "./messages.ts";

export type CachedReply = Readonly<{ timestamp: Timestamp; seq: SeqNum; results: readonly OperationResult[] }>;

/** In the client's current session, timestamps up to `floor` and those in `replies` count as executed. */
interface ClientRow {
  session: SessionId | null;
  floor: number;
  /** At most `window` replies, in order of timestamp. */
  readonly replies: { readonly timestamp: number; readonly text: string }[];
  /** The timestamps of the replies that are in the store. */
  saved: ReadonlySet<number>;
}

/** Correct programs would need billions of sessions to get this far. */
const USED_UP = 2 ** 52;
/** This is still higher than all timestamps of correct programs, so their old requests can't execute again. */
const STARTING_OVER = (2 ** 51) as Timestamp;

export type Place = Pick<Request, "client" | "session" | "after" | "timestamp" | "previous">;

/**
 * Records each client's executed requests and their results in the replicated store (§4.1).
 *
 * Unlike the paper, a client can have up to `window` outstanding requests.
 *
 * Unlike the paper, timestamps do not come from the client's clock, because a clock can be wrong.
 * Several programs can use a client's key one after the other, each in its own session.
 * A session begins with its first executed request, whose `after` must be the client's last executed timestamp.
 * So no program gets another program's results, and no old request executes later.
 *
 * Whoever has a client's key can jump to any timestamp. If too few are left, the next session begins at a lower one.
 * So the thief of a key can't make the identity useless for its next owner.
 */
export class ClientTable {
  readonly #store: Store;
  readonly #window: number;
  readonly #canStartOver: () => boolean;
  readonly #rows = new Map<ClientId, ClientRow>();
  readonly #changed = new Set<ClientId>();

  /** @param canStartOver false while the cluster follows the rules of earlier releases (upgrade.ts) */
  constructor(store: Store, window: number, canStartOver = () => true) {
    this.#canStartOver = canStartOver;
    this.#store = store;
    this.#window = window;
  }

  isPast({ client, session, after, timestamp }: Place): boolean {
    const row = this.#row(client);
    if (session !== row.session) return after < this.#endOf(row);
    return isDone(row, timestamp);
  }

  /** Why a request that `isPast` is not executed. */
  whyPast(request: Place): Pick<SkippedRequest, "because" | "executedAt"> {
    // Only the number at the beginning is read, because a liar can repeat a request whose results are large.
    const reply = this.#replyText(request);
    if (reply !== undefined) return { because: "repeat", executedAt: Number.parseInt(reply.slice(1, 20), 10) };
    return { because: request.session === this.#row(request.client).session ? "too-old" : "other-session" };
  }

  /** True if another request must execute first. */
  isAhead({ client, session, after, previous }: Place): boolean {
    const row = this.#row(client);
    if (session !== row.session) return after > this.#endOf(row) || previous !== null;
    return previous !== null && !isDone(row, previous);
  }

  /** Null if the request was not executed, or if its reply is no longer kept. */
  cached(request: Place): CachedReply | null {
    const text = this.#replyText(request);
    if (text === undefined) return null;
    const [seq, results] = JSON.parse(text) as [SeqNum, [boolean, string | null][]];
    return { timestamp: request.timestamp, seq, results: results.map(([ok, value]) => ({ ok, value })) };
  }

  cachedLength(request: Place): number {
    return this.#replyText(request)?.length ?? 0;
  }

  #replyText({ client, session, timestamp }: Place): string | undefined {
    const row = this.#row(client);
    return session === row.session ? find(row, timestamp)?.text : undefined;
  }

  last(client: ClientId): LastSession {
    const row = this.#row(client);
    return { kind: "last-session", client, session: row.session ?? (0 as SessionId), timestamp: this.#endOf(row) };
  }

  /** The `after` of the client's next session. */
  #endOf(row: ClientRow): Timestamp {
    const last = lastOf(row);
    return last > USED_UP && this.#canStartOver() ? STARTING_OVER : last;
  }

  isUsedUp(client: ClientId): boolean {
    return lastOf(this.#row(client)) > USED_UP;
  }

  /** The sequence number of the client's request with the highest timestamp. Null if there is none. */
  lastSeq(client: ClientId): SeqNum | null {
    const text = this.#row(client).replies.at(-1)?.text;
    return text === undefined ? null : (JSON.parse(text) as [SeqNum])[0];
  }

  record(request: Place & Pick<Request, "oldest">, { timestamp, seq, results }: CachedReply): void {
    invariant(!this.isPast(request) && !this.isAhead(request), "a request executes once, and sessions follow each other");
    const { client, session, oldest } = request;
    const row = this.#row(client);
    if (row.session !== session) {
      // In the new session, all earlier timestamps count as executed.
      row.floor = this.#endOf(row);
      row.replies.length = 0;
      row.session = session;
      // After starting over, a timestamp can occur again. So no reply in the store counts as saved.
      for (const saved of row.saved) this.#store.delete(replyKey(client, saved));
      row.saved = new Set();
    }
    const text = JSON.stringify([seq, results.map(({ ok, value }) => [ok, value])]);
    const later = row.replies.findLastIndex((reply) => reply.timestamp < timestamp) + 1;
    row.replies.splice(later, 0, { timestamp, text });
    row.floor = Math.max(row.floor, oldest - 1);
    // A faulty client can have more than `window` outstanding requests. It then loses its oldest reply.
    if (row.replies.length > this.#window) row.floor = Math.max(row.floor, row.replies[0]?.timestamp ?? 0);
    while (row.replies[0] !== undefined && row.replies[0].timestamp <= row.floor) row.replies.shift();
    this.#changed.add(client);
  }

  save(): void {
    for (const client of this.#changed) {
      const row = this.#row(client);
      const kept = new Set(row.replies.map(({ timestamp }) => timestamp));
      for (const timestamp of row.saved) if (!kept.has(timestamp)) this.#store.delete(replyKey(client, timestamp));
      for (const { timestamp, text } of row.replies)
        if (!row.saved.has(timestamp)) this.#store.put(replyKey(client, timestamp), text);
      this.#store.put(String(client), JSON.stringify([row.session, row.floor]));
      row.saved = kept;
    }
    this.#changed.clear();
  }

  forget(): void {
    this.#rows.clear();
    this.#changed.clear();
  }

  #row(client: ClientId): ClientRow {
    const known = this.#rows.get(client);
    if (known !== undefined) return known;
    const head = this.#store.get(String(client));
    const [session, floor] = head === undefined ? [null, 0] : (JSON.parse(head) as [SessionId, number]);
    // ':' sorts after the digits, so this range has all replies of the client.
    const entries = this.#store.scan(`${client}/`, `${client}/:`, this.#window);
    const replies = entries.map(([key, text]) => ({ timestamp: Number(key.slice(key.indexOf("/") + 1)), text }));
    const row: ClientRow = { session, floor, replies, saved: new Set(replies.map(({ timestamp }) => timestamp)) };
    this.#rows.set(client, row);
    return row;
  }
}

export function isReadable(key: string, text: string): boolean {
  const isResult = (value: unknown) =>
    Array.isArray(value) && typeof value[0] === "boolean" && (value[1] === null || typeof value[1] === "string");
  const [, client, timestamp] = /^(\d{1,10})(?:\/(\d{16}))?$/.exec(key) ?? [];
  if (client === undefined) return false;
  const [first, second] = arrayIn(text);
  if (timestamp === undefined) return (first === null || isNatural(first)) && isNatural(second);
  return isNatural(Number(timestamp)) && isNatural(first) && Array.isArray(second) && second.every(isResult);
}

function isDone(row: ClientRow, timestamp: number): boolean {
  return timestamp <= row.floor || find(row, timestamp) !== undefined;
}

function lastOf({ floor, replies }: ClientRow): Timestamp {
  return (replies.at(-1)?.timestamp ?? floor) as Timestamp;
}

function find({ replies }: ClientRow, timestamp: number): { readonly text: string } | undefined {
  return replies.findLast((reply) => reply.timestamp === timestamp);
}

/** Pads to the 16 digits of 2^53, so that the keys sort by timestamp. */
function replyKey(client: ClientId, timestamp: number): string {
  return `${client}/${String(timestamp).padStart(16, "0")}`;
}
