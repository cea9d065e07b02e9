import { type Digest, isNatural, type SeqNum } from "../../base/ids.ts";
import { arrayIn } from "../../base/wire/text.ts";
import { isRemembered } from "../../state/service-calls.ts";
import { forgetCode } from "../../state/service-code.ts";
import type { Hash } from "../../state/store/merkle.ts";
import { MerkleStore, PrefixStore } from "../../state/store/store.ts";
import { type Snapshot, trieGet, trieScan } from "../../state/store/trie.ts";
import type { Machine } from "../machine.ts";
import { ClientTable, isReadable } from "./client-table.ts";
import { CLIENTS_MAX, EPOCHS_MAX, type Epoch, epochAfter, FIRST_EPOCH, nextWithRemainder } from "./epochs.ts";
import { HeldStates } from "./held-states.ts";
import { readReconfiguration } from "./reconfiguration.ts";
import { type Standing, standingInNextCluster } from "./standing.ts";

/** In epoch 0, the state has no entry with this key, so that states from earlier releases of bft keep their digests. */
const EPOCH = "e/epoch";
/** The operator's order that ended the cluster (reconfiguration.ts), and its sequence number. */
const END = "e/end";
/** How many batches were executed on this state before it moved to this cluster (`continuedAfter`). */
const EARLIER = "e/earlier";
/** Only in clusters of earlier releases: the sequence number since which the later rules hold (upgrade.ts). */
const LATER_RULES = "e/rules";
/**
 * Only in clusters of release 0.6.0, once leaders follow stake (upgrade.ts). Its value is that of `EARLIER`, so it
 * doesn't count in a cluster that 0.6.0 has restored from a backup.
 */
const LEADERS_BY_STAKE = "e/leaders";
/** Only with links: how far the DAG is executed (one-file/links/position.ts). */
export const DAG_POSITION = "e/dag";

/** The service's data, the client table and the epoch (epochs.ts), in one tree with one digest. */
export class ReplicatedState {
  /** Changes to the client table reach the tree only when `digest` or `snapshot` is called. */
  readonly tree = new MerkleStore();
  readonly serviceStore = new ServiceStore(this.tree, "s/");
  readonly clients: ClientTable;
  /** Earlier versions of this state. They are not part of it. */
  readonly held = new HeldStates();
  #epoch = FIRST_EPOCH;
  #end: LastOrder | null = null;
  readonly #beganWithLaterRules: boolean;
  #hasLaterRules: boolean;

  constructor(window: number, hasLaterRules = true) {
    const store = new PrefixStore(this.tree, "c/", Number.POSITIVE_INFINITY);
    this.clients = new ClientTable(store, window, () => this.#hasLaterRules);
    this.#beganWithLaterRules = this.#hasLaterRules = hasLaterRules;
  }

  /** Changes only when an epoch begins. */
  get hasLaterRules(): boolean {
    return this.#hasLaterRules;
  }

  /** Whether the batch with this sequence number was decided under the later rules. */
  hadLaterRulesAt(seq: SeqNum): boolean {
    return this.#beganWithLaterRules || seq > Number(this.tree.get(LATER_RULES) ?? seq);
  }

  adoptLaterRules(seq: SeqNum): void {
    this.#hasLaterRules = true;
    this.tree.put(LATER_RULES, String(seq));
  }

  /** Changes only when an epoch begins. */
  get hasAdoptedLeadersByStake(): boolean {
    return this.tree.get(LEADERS_BY_STAKE) === (this.tree.get(EARLIER) ?? "0");
  }

  adoptLeadersByStake(): void {
    this.tree.put(LEADERS_BY_STAKE, this.tree.get(EARLIER) ?? "0");
  }

  get epoch(): Epoch {
    return this.#epoch;
  }

  /** If several replicas join in one batch, only one epoch begins. */
  beginEpoch(seq: SeqNum, replicas: number): void {
    if (this.#epoch.start === seq) return;
    const number = this.#hasLaterRules ? epochAfter(this.#epoch, seq, replicas) : this.#epoch.number + 1;
    this.#epoch = { number, start: seq };
    this.tree.put(EPOCH, JSON.stringify([this.#epoch.number, seq]));
  }

  get end(): LastOrder | null {
    return this.#end;
  }

  /** Also ends the epoch, so the old replicas decide nothing after `seq`. */
  endWith(seq: SeqNum, order: string, replicas: number): void {
    this.beginEpoch(seq, replicas);
    this.#end = { seq, order };
    this.tree.put(END, JSON.stringify([seq, order]));
  }

  /**
   * A restored cluster counts from 1 again.
   * Its service continues the old count instead, so it never sees a sequence number twice.
   */
  seqForService(seq: SeqNum): SeqNum {
    return (Number(this.tree.get(EARLIER) ?? 0) + seq) as SeqNum;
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
    this.#hasLaterRules = this.#beganWithLaterRules || this.tree.get(LATER_RULES) !== undefined;
  }
}

export type LastOrder = Readonly<{ seq: SeqNum; order: string }>;

export function endOf(state: Snapshot): LastOrder | null {
  return endIn(trieGet(state, END));
}

/** The next cluster's first state. It begins a new epoch, so no pair of view and sequence number occurs twice. */
export function successorState(ended: Snapshot): Snapshot {
  const tree = new MerkleStore(ended);
  const { number, start } = epochIn(tree.get(EPOCH)) ?? FIRST_EPOCH;
  const { leader = 0, replicas = 1 } = readReconfiguration(endOf(ended)?.order ?? "") ?? {};
  tree.delete(END);
  // Skip to the next epoch in which `leader` is the first leader (`firstViewOf`).
  const next = nextWithRemainder(number + 1, leader, replicas);
  tree.put(EPOCH, JSON.stringify([next, start]));
  return tree.snapshot();
}

/** What a replica takes along from a cluster that has ended. */
export interface InheritedState {
  /** The next cluster's first state, or an earlier state if the replica is behind. */
  readonly state: { readonly seq: SeqNum; readonly root: Snapshot };
  readonly standing: Exclude<Standing, "voting">;
}

export function inheritedStateOf(machine: Machine): InheritedState {
  const status = machine.inspect();
  const root = machine.state();
  const end = endOf(root);
  const state = end === null ? { seq: status.lastExecuted as SeqNum, root } : { seq: end.seq, root: successorState(root) };
  return { state, standing: standingInNextCluster(status) };
}

/** The first state for an unrelated cluster with new keys, after the old cluster has executed `seq`. */
export function continuedAfter(seq: number, state: Snapshot): Snapshot {
  const tree = new MerkleStore(state);
  tree.put(EARLIER, String(Number(tree.get(EARLIER) ?? 0) + seq));
  tree.delete(EPOCH);
  tree.delete(DAG_POSITION);
  tree.delete(END);
  // The old replicas' joins say nothing about the release that the new ones run (upgrade.ts).
  for (const [key] of trieScan(state, "c/", "c0", Number.POSITIVE_INFINITY))
    if (Number.parseInt(key.slice(2), 10) >= CLIENTS_MAX) tree.delete(key);
  // The new cluster begins with the code that its folder contains.
  forgetCode(tree);
  return tree.snapshot();
}

/**
 * False for a state that would crash the replica. A lying leader can send any state, and a backup file can be damaged.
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
  const [number, start] = arrayIn(text);
  const isValid = isNatural(number) && number > 0 && number <= EPOCHS_MAX && isNatural(start) && start > 0;
  return isValid ? { number, start: start as SeqNum } : null;
}

function endIn(text: string | undefined): LastOrder | null {
  const [seq, order] = arrayIn(text);
  return Number.isSafeInteger(seq) && typeof order === "string" ? { seq: seq as SeqNum, order } : null;
}

/** To save memory, keys with the same hash share one entry of `#changes`. The hash is the same on all replicas. */
const BUCKETS = 4096;

/**
 * The service's data.
 * Records when entries last changed, because replies to a fast read must name the same write (pbft/request.ts).
 */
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

  /** The latest sequence number at which `key` might have changed. Null stands for any key. */
  changedAt(key: string | null): number {
    return key === null ? this.#latest : (this.#changes[bucketOf(key)] ?? 0);
  }
}

function bucketOf(key: string): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (Math.imul(hash, 31) + key.charCodeAt(i)) | 0;
  return hash & (BUCKETS - 1);
}
