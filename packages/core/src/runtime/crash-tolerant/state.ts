import { clamp, range, without } from "../../base/collections.ts";
import { type Digest, INTEGER_MAX, type ReplicaId, type SeqNum, type View } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { MessageBase, Ports } from "../../base/messages.ts";
import { encodeWire, wireInteger } from "../../base/wire/cbor.ts";
import { makeValue, readValue, type Value } from "../replication/batch.ts";
import { epochOf, firstViewOf } from "../replication/epochs.ts";
import { RecoveryError, ReplicaBase, type StateAt } from "../replication/replica-base.ts";

/** Whether to resend a message that was first sent `ticks` ticks ago. The pauses grow, because links can be slow. */
export function due(ticks: number): boolean {
  const waited = ticks - 1;
  return waited > 0 && (waited % 16 === 0 || isPowerOfTwo(waited));
}

const isPowerOfTwo = (count: number) => (count & (count - 1)) === 0;

/** Takes the first item even if it exceeds `bytesMax`. */
export function fitting<T>(items: Iterable<T>, most: number, bytesMax: number, bytesOf: (item: T) => Uint8Array): T[] {
  const taken: T[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += bytesOf(item).length;
    if (taken.length > 0 && (taken.length >= most || bytes > bytesMax)) break;
    taken.push(item);
  }
  return taken;
}

/** The timeout stops doubling, so that it soon becomes short again after a long outage. */
const DOUBLINGS_MAX = 6;
const CALM_HEARTBEATS = 32;
const CALM_DOUBLINGS_MAX = 4;
/** A leader without a majority first pauses for this many heartbeat intervals. Later pauses double. */
const ALONE_HEARTBEATS = 16;
/** A leader rests after this many heartbeat intervals without work. */
const IDLE_HEARTBEATS = 8;

/**
 * The random timeout after which a replica tries to replace its leader (Raft §5.2; "Paxos Made Simple" §2.4).
 * Each attempt doubles the timeout, because links can be slow.
 * The timeout shrinks again while the leader stays the same.
 * Unlike in the papers, the randomness comes from a hash, because a replica must be deterministic.
 */
export class ElectionBackoff {
  #attempts = 0;
  #calm = 0;
  /**
   * How often a leader was replaced although it was only slow. Each such mistake makes the timeout shrink more slowly.
   */
  #mistakes = 0;
  #isMistaken = false;
  #draws = 0;

  get isShortest(): boolean {
    return this.#attempts === 0;
  }

  get doublings(): number {
    return this.#attempts;
  }

  countAttempt(): void {
    this.#attempts = Math.min(this.#attempts + 1, DOUBLINGS_MAX);
  }

  /** Call this when a replaced leader turns out to be alive. */
  hearOldLeader(): void {
    if (!this.#isMistaken) this.#mistakes = Math.min(this.#mistakes + 1, CALM_DOUBLINGS_MAX);
    this.#isMistaken = true;
  }

  /** Call this when a higher ballot or term begins. */
  begin(): void {
    this.#calm = 0;
    this.#isMistaken = false;
  }

  heartbeat(): void {
    this.#calm += 1;
    if (this.#calm < CALM_HEARTBEATS * 2 ** this.#mistakes) return;
    this.#calm = 0;
    this.#attempts = Math.max(0, this.#attempts - 1);
    if (this.#attempts === 0) this.#mistakes = 0;
  }

  drawMs(baseMs: number, self: ReplicaId, view: View, { hash }: Pick<Ports, "hash">, doublings = this.#attempts): number {
    this.#draws += 1;
    const shortest = baseMs * 2 ** doublings;
    const drawn = hash(encodeWire([self, wireInteger(view), this.#draws]));
    const fraction = Number.parseInt(drawn.slice(0, 8), 16) / 2 ** 32;
    return shortest + Math.floor(shortest * fraction);
  }

  longestMs(baseMs: number): number {
    return 2 * baseMs * 2 ** this.#attempts;
  }
}

/** A replica keeps this many checkpoint intervals and bytes of old entries, for replicas that are behind. */
export const KEPT = { intervals: 16, bytes: 32 << 20 };
/** A replica that fetches a snapshot would have to start over if the entries after that snapshot were discarded. */
const KEPT_AFTER_FETCH = { intervals: 512, bytes: 256 << 20 };
/** After this many heartbeats of silence, a replica no longer counts as fetching a snapshot. */
export const FETCHING_TICKS = 64;

export abstract class CrashState<M extends MessageBase, R extends MessageBase> extends ReplicaBase<M, R> {
  snapshot = this.stateNow();
  readonly backoff = new ElectionBackoff();
  readonly others = without(range(this.config.replicas) as ReplicaId[], this.self);
  /** For how many heartbeat intervals this leader has had no majority. */
  #alone = 0;
  /** For how many heartbeat intervals this leader has had the same view, and the same last entry. */
  #idle = { view: 0, last: 0, intervals: 0 };
  /** Entries up to this sequence number are kept only for replicas that fetch a snapshot. */
  keptForFetching = 0;

  /** The last sequence number that this replica can order. The limit bounds its memory. */
  get high(): SeqNum {
    return Math.min(this.snapshot.seq + this.window, INTEGER_MAX) as SeqNum;
  }

  /** The ballot or term with which a replica starts in the current epoch. No election takes place in it. */
  get firstView(): View {
    return firstViewOf(this.state.epoch.number, this.config.replicas);
  }

  stateNow(): StateAt {
    return { seq: this.lastExecuted, stateDigest: this.state.digest(this.ports.hash), root: this.state.snapshot() };
  }

  /**
   * Only during a restart: the state that the `leaves` records have built.
   * @throws RecoveryError if it has another digest
   */
  fetchedState(seq: SeqNum, stateDigest: Digest): StateAt {
    const state = this.readState(seq, stateDigest);
    if (state === null)
      throw new RecoveryError(`the fetched snapshot of sequence number ${seq} in the log is not the installed one`);
    return state;
  }

  /** @throws RecoveryError that names `place`, such as `entry 7` */
  savedValue(bytes: Uint8Array, place: string): Value {
    const value = readValue(bytes, this.ports);
    if (value === null) throw new RecoveryError(`the value of ${place} in the log cannot be read`);
    return value;
  }

  install(snapshot: StateAt): void {
    invariant(snapshot.seq >= this.lastExecuted, "a snapshot never undoes an execution");
    this.state.restore(snapshot.root);
    this.lastExecuted = snapshot.seq;
    this.snapshot = snapshot;
  }

  /** At most a third of the timeout, so that one lost heartbeat does not start an election. */
  get heartbeatMs(): number {
    return clamp(this.config.statusIntervalMs, 1, Math.floor(this.config.viewChangeTimeoutMs / 3));
  }

  /**
   * A leader calls this in each heartbeat interval. `last` is the highest sequence number in use.
   * Unlike in the papers, a leader that rests skips a heartbeat if the follower has answered the previous one and is up
   * to date, because heartbeats are all the work of an idle cluster. Three of them still fit into a timeout.
   */
  restsAsLeader(view: number, last: number): boolean {
    const isIdle = view === this.#idle.view && last === this.#idle.last && last === this.lastExecuted;
    this.#idle = { view, last, intervals: isIdle ? this.#idle.intervals + 1 : 0 };
    const hasTime = 2 * this.heartbeatMs <= this.config.viewChangeTimeoutMs / 3;
    // Timeouts that an election has doubled shrink with the number of heartbeats.
    return hasTime && this.backoff.isShortest && this.#idle.intervals >= IDLE_HEARTBEATS;
  }

  /**
   * Whether to send a heartbeat.
   * A leader that hears no majority sends few, so that the other replicas can time out and elect a new leader.
   * It still sends some, so that an old and a new leader hear of each other even if all others have lost their disks.
   */
  speaksAsLeader(hasMajority: boolean): boolean {
    this.#alone = hasMajority ? 0 : this.#alone + 1;
    return hasMajority || (this.#alone >= ALONE_HEARTBEATS && isPowerOfTwo(this.#alone));
  }

  /**
   * True if this replica must not become a candidate in `view`, because an election cannot begin a new epoch
   * (replication/epochs.ts).
   * `current` is this replica's ballot or term. In practice, an epoch never runs out of views.
   */
  isReserved(view: View, current: View): boolean {
    return view > INTEGER_MAX || epochOf(view) > Math.max(epochOf(current), this.state.epoch.number);
  }

  takeRequests(othersInFlight: boolean): Value | null {
    const commands = this.pool.take(othersInFlight).map(({ message }) => message);
    return commands.length === 0 ? null : makeValue(commands, this.ports);
  }

  /**
   * Returns the last sequence number whose entry can be discarded, and sets `keptForFetching`.
   * @param wanted for each replica that is behind, the last entry that it has
   * @param fetched the part of `wanted` that belongs to replicas that fetch a snapshot
   */
  lastDiscardable(wanted: readonly number[], bytesAt: (seq: number) => number, fetched: readonly number[]): number {
    const latest = this.snapshot.seq;
    const lowest = (needed: readonly number[], most: typeof KEPT) => {
      const low = Math.max(Math.min(latest, ...needed), latest - most.intervals * this.config.checkpointInterval, 0);
      let bytes = 0;
      for (let seq: number = latest; seq > low; seq--) {
        bytes += bytesAt(seq);
        if (bytes > most.bytes) return seq;
      }
      return low;
    };
    this.keptForFetching = lowest(wanted, KEPT);
    return Math.min(this.keptForFetching, lowest(fetched, KEPT_AFTER_FETCH));
  }
}
