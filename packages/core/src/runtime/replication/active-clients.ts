import { LatestMap, sum } from "../../base/collections.ts";
import type { ClientId, ReplicaId, SeqNum } from "../../base/ids.ts";
import { stakeIn } from "../../base/stakes.ts";
import { utf8Length } from "../../base/wire/text.ts";
import type { ClientConfig, Outcome, ServedLoad } from "./client-types.ts";

// A late answer doesn't tell a client whether the cluster is busy with other clients, or whether a liar has waited.
// So a replica attaches to each reply the load that it has served since the previous batch with a request of that
// client: how many clients, and how many bytes for the others. Correct replicas execute the same requests, so they
// report the same load, and a leader can raise it only by really serving it. From this load, the client works out its
// share of the cluster's room (pace.ts).
//
// The load is an attachment, and not a field of the reply, because clients of release 0.12.0 and earlier would refuse
// another field. It is not signed, so it must never decide more than the pace.

/** Besides its text, a request or an operation counts as this many bytes. An operation can be costly to execute. */
export const FIXED_BYTES = { request: 6 << 10, operation: 2 << 10 } as const;
const NUMBER_MAX = 0xffff;
/** A client has at most so many open requests, and so at most so many batches can answer them out of order. */
const BATCHES_KEPT = 64;

export function bytesOfRequest(operations: readonly string[]): number {
  return FIXED_BYTES.request + sum(operations, (operation) => FIXED_BYTES.operation + utf8Length(operation));
}

export function bytesOfAnswer(results: Outcome["results"]): number {
  return sum(results, ({ value }) => value?.length ?? 0);
}

/** What a replica knows about one client. */
interface Served {
  /** The latest two batches with its requests. After its first one, `previous` is 0, so all clients count. */
  readonly latest: SeqNum;
  readonly previous: number;
  /** The bytes that the replica has served to all other clients, until its first request in each of these batches. */
  readonly othersUntil: Readonly<{ latest: number; previous: number }>;
  ownBytes: number;
}

/** A replica's side. It keeps a few numbers for each client, and begins anew after a restart. */
export class ActiveClients {
  readonly #served = new Map<ClientId, Served>();
  /** For each batch, the number of clients that have had no later one. */
  readonly #lastServedIn = new Map<SeqNum, number>();
  #allBytes = 0;

  /** Every client that this replica has served. */
  get all(): Iterable<ClientId> {
    return this.#served.keys();
  }

  noteExecuted(client: ClientId, seq: SeqNum, bytes: number): void {
    const known = this.#served.get(client);
    const served = known?.latest === seq ? known : this.#beginBatch(client, seq, known);
    served.ownBytes += bytes;
    this.#allBytes += bytes;
  }

  /** The attachment for a reply to this client. */
  attachmentFor(client: ClientId): Uint8Array | null {
    const served = this.#served.get(client);
    if (served === undefined) return null;
    let clients = 0;
    for (const [seq, count] of this.#lastServedIn) if (seq >= served.previous) clients += count;
    return loadAsAttachment({ clients, othersBytes: served.othersUntil.latest - served.othersUntil.previous });
  }

  #beginBatch(client: ClientId, seq: SeqNum, before: Served | undefined): Served {
    if (before !== undefined) this.#add(before.latest, -1);
    this.#add(seq, 1);
    const ownBytes = before?.ownBytes ?? 0;
    const othersUntil = { latest: this.#allBytes - ownBytes, previous: before?.othersUntil.latest ?? 0 };
    const served = { latest: seq, previous: before?.latest ?? 0, othersUntil, ownBytes };
    this.#served.set(client, served);
    return served;
  }

  #add(seq: SeqNum, change: 1 | -1): void {
    const count = (this.#lastServedIn.get(seq) ?? 0) + change;
    if (count === 0) this.#lastServedIn.delete(seq);
    else this.#lastServedIn.set(seq, count);
  }
}

/** Two numbers of two bytes each: the clients, and the others' KiB. */
export function loadAsAttachment({ clients, othersBytes }: ServedLoad): Uint8Array {
  const [count, kib] = [Math.min(clients, NUMBER_MAX), Math.min(Math.round(othersBytes / 1024), NUMBER_MAX)];
  return Uint8Array.of(count >> 8, count & 0xff, kib >> 8, kib & 0xff);
}

/** Null if the attachment is missing or is no load. */
export function loadIn(attachment: Uint8Array | null): ServedLoad | null {
  if (attachment?.length !== 4) return null;
  const numberAt = (index: number) => 256 * (attachment[index] ?? 0) + (attachment[index + 1] ?? 0);
  return numberAt(0) === 0 ? null : { clients: numberAt(0), othersBytes: 1024 * numberAt(2) };
}

/** The load that one replica has attached to its reply from the batch `seq`. */
export type ReportedLoad = ServedLoad & Readonly<{ seq: SeqNum }>;

/** The load in the replies to one request, if a correct replica is among those that report it. */
export function confirmedLoad(config: ClientConfig, loads: ReadonlyMap<ReplicaId, ReportedLoad>): ReportedLoad | null {
  for (const { seq, clients, othersBytes } of loads.values()) {
    const isSame = (other: ReportedLoad) => other.seq === seq && other.clients === clients && other.othersBytes === othersBytes;
    const reporters = [...loads].filter(([, other]) => isSame(other));
    if (stakeIn(config, reporters, ([replica]) => replica) > config.liars) return { seq, clients, othersBytes };
  }
  return null;
}

/** A client's side. Several of its requests can be in one batch, whose load must count only once. */
export class LoadTotal {
  /** The latest number of clients, and the sum of the others' bytes. Null until a load is confirmed. */
  total: ServedLoad | null = null;
  readonly #counted = new LatestMap<number, true>(2 * BATCHES_KEPT, BATCHES_KEPT);

  add({ seq, clients, othersBytes }: ReportedLoad): void {
    const added = this.#counted.has(seq) ? 0 : othersBytes;
    this.#counted.set(seq, true);
    this.total = { clients, othersBytes: (this.total?.othersBytes ?? 0) + added };
  }
}
