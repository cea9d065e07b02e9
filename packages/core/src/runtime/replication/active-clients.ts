import type { ClientId, ReplicaId, SeqNum } from "../../base/ids.js";
import { stakeIn } from "../../base/stakes.js";
import type { ClientConfig } from "./client-types.js";

// A late answer doesn't tell a client whether the cluster is busy with other clients, or whether a liar has waited.
// So a replica attaches to each reply how many clients it has served since the previous batch with a request of that
// client. Correct replicas execute the same requests, so they report the same number, and a leader can raise it only
// by really serving that many clients. The client divides the cluster's room by this number (pace.ts).
//
// The number is an attachment, and not a field of the reply, because clients of release 0.12.0 and earlier would
// refuse another field. It is not signed, so it must never decide more than the pace.

const COUNT_MAX = 0xffff;

/** The latest two batches with a request of one client. After its first one, `previous` is 0, so all clients count. */
type Served = Readonly<{ latest: SeqNum; previous: number }>;

/** A replica's side. It keeps two numbers for each client, and begins anew after a restart. */
export class ActiveClients {
  readonly #served = new Map<ClientId, Served>();
  /** For each batch, the number of clients that have had no later one. */
  readonly #lastServedIn = new Map<SeqNum, number>();

  /** Every client that this replica has served. */
  get all(): Iterable<ClientId> {
    return this.#served.keys();
  }

  noteExecuted(client: ClientId, seq: SeqNum): void {
    const before = this.#served.get(client)?.latest;
    if (before === seq) return;
    if (before !== undefined) this.#add(before, -1);
    this.#add(seq, 1);
    this.#served.set(client, { latest: seq, previous: before ?? 0 });
  }

  /** The attachment for a reply to this client. The count includes the client itself. */
  attachmentFor(client: ClientId): Uint8Array | null {
    const since = this.#served.get(client)?.previous;
    if (since === undefined) return null;
    let clients = 0;
    for (const [seq, count] of this.#lastServedIn) if (seq >= since) clients += count;
    return countAsAttachment(clients);
  }

  #add(seq: SeqNum, change: 1 | -1): void {
    const count = (this.#lastServedIn.get(seq) ?? 0) + change;
    if (count === 0) this.#lastServedIn.delete(seq);
    else this.#lastServedIn.set(seq, count);
  }
}

export function countAsAttachment(clients: number): Uint8Array {
  const count = Math.min(clients, COUNT_MAX);
  return Uint8Array.of(count >> 8, count & 0xff);
}

/** Null if the attachment is missing or is no count. */
export function countIn(attachment: Uint8Array | null): number | null {
  if (attachment?.length !== 2) return null;
  const [high = 0, low = 0] = attachment;
  return 256 * high + low || null;
}

/** The count in the replies to one request, if a correct replica is among those that report it. */
export function confirmedCount(config: ClientConfig, counts: ReadonlyMap<ReplicaId, number>): number | null {
  for (const count of counts.values()) {
    const reporters = [...counts].filter(([, other]) => other === count);
    if (stakeIn(config, reporters, ([replica]) => replica) > config.liars) return count;
  }
  return null;
}
