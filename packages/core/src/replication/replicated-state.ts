import type { Digest, SeqNum } from "../ids.js";
import type { Machine, MessageBase } from "../machine.js";
import { isRemembered } from "../service-calls.js";
import { forgetCode } from "../service-code.js";
import type { Hash } from "../store/merkle.js";
import { MerkleStore, PrefixStore } from "../store/store.js";
import { type Snapshot, trieGet, trieScan } from "../store/trie.js";
import { jsonIn } from "../wire/text.js";
import { ClientTable, isReadable } from "./client-table.js";
import { EPOCHS_MAX, type Epoch, FIRST_EPOCH } from "./epochs.js";
import { readSuccession } from "./succession.js";

/** The key of the epoch. The entry exists only after the first epoch, so states from before epochs were introduced keep their digests. */
const EPOCH = "e/epoch";
/** The order that ended the cluster, and its sequence number. Missing while the cluster continues. */
const END = "e/end";
/** The key of the number of batches that earlier clusters executed on this state. */
const EARLIER = "e/earlier";

/** The service's data, the client table and the epoch, in one tree with one digest. */
export class ReplicatedState {
  /** The whole state. Changes to the client table reach the tree only when `digest` or `snapshot` is called. */
  readonly tree = new MerkleStore();
  readonly serviceStore = new ServiceStore(this.tree, "s/");
  readonly clients: ClientTable;
  #epoch = FIRST_EPOCH;
  #end: LastOrder | null = null;
  #earlier: number | null = null;

  constructor(window: number) {
    this.clients = new ClientTable(new PrefixStore(this.tree, "c/", Number.POSITIVE_INFINITY), window);
  }

  get epoch(): Epoch {
    return this.#epoch;
  }

  /** Ends the epoch after the batch at `seq`, however many replicas join in that batch. */
  beginEpoch(seq: SeqNum): void {
    if (this.#epoch.start === seq) return;
    this.#epoch = { number: this.#epoch.number + 1, start: seq };
    this.tree.put(EPOCH, JSON.stringify([this.#epoch.number, seq]));
  }

  /** The last request that this cluster executes (succession.ts). Null while the cluster continues. */
  get end(): LastOrder | null {
    return this.#end;
  }

  /** Also ends the epoch, so the old replicas decide nothing after `seq`. */
  endWith(seq: SeqNum, order: string): void {
    this.beginEpoch(seq);
    this.#end = { seq, order };
    this.tree.put(END, JSON.stringify([seq, order]));
  }

  /** A service never sees a sequence number twice, even if its data moves to a new cluster. */
  seqForService(seq: SeqNum): SeqNum {
    this.#earlier ??= Number(this.tree.get(EARLIER) ?? 0);
    return (this.#earlier + seq) as SeqNum;
  }

  digest(hash: Hash): Digest {
    this.clients.save();
    return this.tree.digest(hash);
  }

  snapshot(): Snapshot {
    this.clients.save();
    return this.tree.snapshot();
  }

  restore(snapshot: Snapshot): void {
    this.tree.restore(snapshot);
    this.clients.forget();
    this.#epoch = epochIn(this.tree.get(EPOCH)) ?? FIRST_EPOCH;
    this.#end = endIn(this.tree.get(END));
    this.#earlier = null;
  }
}

export type LastOrder = Readonly<{ seq: SeqNum; order: string }>;

/** Returns how the cluster with this state has ended, or null. */
export function endOf(state: Snapshot): LastOrder | null {
  return endIn(trieGet(state, END));
}

/**
 * Returns the state with which the next cluster begins. That cluster continues the sequence numbers in a new epoch, so no pair of view
 * and sequence number occurs twice.
 */
export function successorState(ended: Snapshot): Snapshot {
  const tree = new MerkleStore(ended);
  const { number, start } = epochIn(tree.get(EPOCH)) ?? FIRST_EPOCH;
  const { leader = 0, replicas = 1 } = readSuccession(endIn(tree.get(END))?.order ?? "") ?? {};
  tree.delete(END);
  // Choose the epoch whose first leader is `leader` (`firstViewOf`).
  const next = number + 1 + ((((leader - number - 1) % replicas) + replicas) % replicas);
  tree.put(EPOCH, JSON.stringify([next, start]));
  return tree.snapshot();
}

/**
 * What a replica takes along from a cluster that has ended. `state` is the state with which the next cluster begins, or an earlier state if the
 * replica is behind. In that case, it later fetches what has changed. `hasLostDisk` is true if the replica still abstains because it lost its
 * disk. Such a replica cannot know whether it has already voted in the next cluster.
 */
export function heritageOf(machine: Machine<MessageBase>) {
  const { lastExecuted, abstaining } = machine.inspect();
  const root = machine.state();
  const end = endOf(root);
  const state = end === null ? { seq: lastExecuted as SeqNum, root } : { seq: end.seq, root: successorState(root) };
  return { state, isLastState: end !== null, hasLostDisk: abstaining !== null };
}

/** Returns the state with which a new cluster can continue, after the old cluster has executed `seq`. */
export function continuedAfter(seq: number, state: Snapshot): Snapshot {
  const tree = new MerkleStore(state);
  tree.put(EARLIER, String(Number(tree.get(EARLIER) ?? 0) + seq));
  // The new replicas have new keys, so they begin with the first epoch.
  tree.delete(EPOCH);
  tree.delete(END);
  // The new cluster begins with the code that its folder contains.
  forgetCode(tree);
  return tree.snapshot();
}

/**
 * A lying leader or a damaged backup can contain any state. This function returns false for states that would crash the
 * replica.
 */
export function isUsable(state: Snapshot): boolean {
  const entries = (from: string, to: string) => trieScan(state, from, to, Number.POSITIVE_INFINITY);
  const epoch = trieGet(state, EPOCH);
  const end = trieGet(state, END);
  return (
    (end === undefined || endIn(end) !== null) &&
    (epoch === undefined || epochIn(epoch) !== null) &&
    /^\d{1,15}$/.test(trieGet(state, EARLIER) ?? "0") &&
    entries("c/", "c0").every(([key, text]) => isReadable(key.slice(2), text)) &&
    entries("o/k", "o/l").every(([, text]) => isRemembered(text))
  );
}

function epochIn(text: string | undefined): Epoch | null {
  const value = text === undefined ? null : jsonIn(text);
  if (!Array.isArray(value)) return null;
  const [number, start] = value as readonly unknown[];
  const isWhole = (each: unknown): each is number => Number.isSafeInteger(each) && (each as number) > 0;
  return isWhole(number) && number <= EPOCHS_MAX && isWhole(start) ? { number, start: start as SeqNum } : null;
}

function endIn(text: string | undefined): LastOrder | null {
  const value = text === undefined ? null : jsonIn(text);
  if (!Array.isArray(value)) return null;
  const [seq, order] = value as readonly unknown[];
  return Number.isSafeInteger(seq) && typeof order === "string" ? { seq: seq as SeqNum, order } : null;
}

/** Changes are tracked per hash bucket, so a change to a key counts for every key in its bucket. All replicas hash alike, so their replies match. */
const BUCKETS = 4096;

/** The service's data. Records when entries last changed, because equal values can come from different writes: 0, then 1, then 0. */
class ServiceStore extends PrefixStore {
  readonly #changes = new Float64Array(BUCKETS);
  #latest = 0;
  now = 0;

  override put(key: string, value: string): void {
    super.put(key, value);
    this.#note(key);
  }

  override delete(key: string): boolean {
    this.#note(key);
    return super.delete(key);
  }

  #note(key: string): void {
    this.#changes[bucketOf(key)] = this.now;
    this.#latest = this.now;
  }

  /** Returns the latest sequence number at which `key` might have changed. If `key` is null, any key counts. */
  changedAt(key: string | null): number {
    return key === null ? this.#latest : (this.#changes[bucketOf(key)] ?? 0);
  }
}

function bucketOf(key: string): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
  return hash & (BUCKETS - 1);
}
