import {
  type ClientId,
  type Digest,
  type Principal,
  type ReplicaId,
  replicaPrincipal,
  type SeqNum,
  type SessionId,
} from "../../base/ids.ts";
import type { Codec, MessageBase, Ports, Signed, SignedOf } from "../../base/messages.ts";
import type { QuorumSystem } from "../../base/quorum.ts";
import type { MessageCodec } from "../../base/wire/schema.ts";
import { bytes, list } from "../../base/wire/schema.ts";
import type { Service } from "../../state/service.ts";
import { rootDigest, withLeaves } from "../../state/store/merkle.ts";
import type { Snapshot } from "../../state/store/trie.ts";
import { beginsWithLaterRules } from "../earlier-releases/upgrade.ts";
import type { Effect } from "../machine.ts";
import { refuseUnknownKind } from "../start-up/releases.ts";
import { ActiveClients } from "./active-clients.ts";
import { type ReplicaConfig, startOf, windowOf } from "./config.ts";
import { signAs } from "./messages.ts";
import { ReplicatedState } from "./replicated-state.ts";
import { RequestPool, requestKey } from "./request-pool.ts";
import { eventInLog, noteLoss, type Standing, type StandingEvent, standingAfter } from "./standing.ts";

export class RecoveryError extends Error {
  override readonly name = "RecoveryError";
}

/** Throw this message as a RangeError. A RecoveryError would make the driver give up the log, although it is intact. */
export const INTERVAL_TOO_SMALL = "checkpointInterval is too small for the log of this replica; choose a larger value";

/** What a replica finds on its disk when it starts. */
export interface SavedState {
  /** The state at the last checkpoint, or else the cluster's first state. Null stands for an empty state. */
  readonly state: { readonly seq: SeqNum; readonly root: Snapshot } | null;
  /** The records since the last checkpoint, in order. PBFT iterates over them twice. */
  readonly records: Iterable<Uint8Array>;
  /** From `record.json` (start-up/superblock.ts). True if records are lost, and with them votes (standing.ts). */
  readonly lost: boolean;
  /** True if the power might have failed since the replica last ran, so records that were not synced can be missing. */
  readonly powerFailed?: boolean;
  /** A new random number for each process. A replica that lost its disk needs it (joining.ts). */
  readonly session?: SessionId;
  /** Lets the driver see the effects of the records, which it must not carry out again. */
  readonly onReplayed?: (effect: Effect) => void;
}

export const NOTHING_SAVED: SavedState = { state: null, records: [], lost: false };

export type StateAt = Readonly<{ seq: SeqNum; stateDigest: Digest; root: Snapshot }>;

/** The length has no limit, because a replica trusts its own records. */
export const recordBytes = bytes(Number.MAX_SAFE_INTEGER);
/** A field of the records that store a fetched state in parts. An `installed` record follows the last part. */
export const leaves = list(recordBytes, 4096);

/** What all protocols' replicas have in common. `M` are the messages, and `R` the records on disk. */
export class ReplicaBase<M extends MessageBase, R extends MessageBase = MessageBase, Reason extends string = string> {
  readonly config: ReplicaConfig;
  readonly system: QuorumSystem;
  /** How far the log reaches beyond the last stable checkpoint or snapshot. */
  readonly window: number;
  readonly self: ReplicaId;
  readonly ports: Ports;
  readonly service: Service;
  readonly pool: RequestPool;
  readonly activeClients = new ActiveClients();
  readonly state: ReplicatedState;
  lastExecuted = 0 as SeqNum;
  session = 0 as SessionId;
  /** False if the protocol cannot begin with the state of another cluster. */
  canEnd = true;
  readonly #codec: Codec<M>;
  readonly #records: MessageCodec<R>;
  #read: Omit<StateAt, "stateDigest"> | null = null;
  #effects: Effect<M>[] = [];
  /** Leaves out the event `has-first-state`, which follows from `lastExecuted`. */
  #standing: Standing = "new";

  constructor(
    config: ReplicaConfig,
    system: QuorumSystem,
    ports: Ports,
    service: Service,
    codec: Codec<M>,
    records: MessageCodec<R>,
  ) {
    this.config = config;
    this.system = system;
    this.window = windowOf(config);
    this.self = config.self;
    this.ports = ports;
    this.service = service;
    this.#codec = codec;
    this.#records = records;
    this.pool = new RequestPool(config);
    this.state = new ReplicatedState(config.clientWindow, beginsWithLaterRules(config));
  }

  /** True if the replica lacks the state with which its cluster began (reconfiguration.ts). */
  get lacksFirstState(): boolean {
    return this.lastExecuted < startOf(this.config);
  }

  get standing(): Standing {
    return this.lacksFirstState ? this.#standing : standingAfter(this.#standing, "has-first-state");
  }

  changeStanding(event: StandingEvent): void {
    this.#standing = standingAfter(this.standing, event);
  }

  /**
   * Returns the saved state, or null if it is not proven.
   * A new member copies its first state from one old member, which can lie.
   * So the copy must have the digest with which the previous cluster ended.
   * Any later state must have the digest that `digestOf` returns. By default, later states are trusted.
   */
  provenState(
    { state }: SavedState,
    digestOf: (saved: StateAt) => Digest | undefined = ({ stateDigest }) => stateDigest,
  ): StateAt | null {
    const { start } = this.config;
    if (state === null || state.seq < startOf(this.config)) return null;
    const saved = { ...state, stateDigest: rootDigest(state.root, this.ports.hash) };
    // The first state of a cluster without a predecessor comes from the operator, and is trusted.
    const first = start?.stateDigest ?? saved.stateDigest;
    const expected = state.seq === startOf(this.config) ? first : digestOf(saved);
    return expected === saved.stateDigest ? saved : null;
  }

  get nextToExecute(): SeqNum {
    return (this.lastExecuted + 1) as SeqNum;
  }

  sign<N extends M>(message: N, attachment: Uint8Array | null = null): Signed<N> {
    return signAs(replicaPrincipal(this.self), this.ports, this.#codec, message, attachment);
  }

  emit(effect: Effect<M>): void {
    this.#effects.push(effect);
  }

  broadcast(signed: Signed<M>): void {
    this.emit({ kind: "broadcast", signed: signed as SignedOf<M> });
  }

  send(to: ReplicaId, signed: Signed<M>): void {
    this.emit({ kind: "send", to, signed: signed as SignedOf<M> });
  }

  reply(to: ClientId, message: M, attachment: Uint8Array | null = null): void {
    this.emit({ kind: "reply", to, signed: this.sign(message, attachment) as SignedOf<M> });
  }

  drop(from: Principal, message: M["kind"], reason: Reason): void {
    this.emit({ kind: "dropped", from, message, reason });
  }

  save(record: R, { sync } = { sync: true }): void {
    this.emit({ kind: "persist", record: this.#records.encode(record), sync });
  }

  replaceSaved({ seq, stateDigest, root }: StateAt, records: readonly R[], isFetched = false): void {
    const encoded = records.map(this.#records.encode);
    const saved = { kind: "checkpoint-stable", seq, stateDigest, state: root, records: encoded } as const;
    if (!isFetched) return this.emit(saved);
    // Save the state before this step sends any message.
    // Otherwise, a crash could lose a state on which a message depends.
    const before = this.#effects.filter(({ kind }) => kind === "persist");
    const after = this.#effects.filter(({ kind }) => kind !== "persist");
    this.#effects = [...before, { ...saved, isFetched }, ...after];
  }

  /** Also restores the standing. */
  *savedRecords({ records, onReplayed }: SavedState): Iterable<R> {
    let count = 0;
    for (const bytes of records) {
      const decoded = this.#records.decode(bytes);
      if (!decoded.ok) {
        refuseUnknownKind(bytes, this.#records);
        throw new RecoveryError(`record ${count} of the log cannot be read`);
      }
      const event = eventInLog(decoded.message.kind);
      if (event !== null) this.changeStanding(event);
      yield decoded.message;
      // The driver already carried out these effects before the restart.
      for (const effect of this.takeEffects()) onReplayed?.(effect as Effect);
      count += 1;
    }
    this.#read = null;
  }

  /** Call this after `savedRecords`. `amnesia` is the protocol's record for lost votes. */
  endReplay(saved: SavedState, amnesia: R & { readonly kind: "amnesia" }): void {
    this.session = saved.session ?? this.session;
    noteLoss<R>(this, saved.lost, amnesia);
  }

  readLeaves(seq: SeqNum, leaves: readonly Uint8Array[]): void {
    const grown = withLeaves(this.#read?.seq === seq ? this.#read.root : null, leaves);
    if (grown === null) throw new RecoveryError("a fetched state in the log cannot be read");
    this.#read = { seq, root: grown.root };
  }

  readState(seq: SeqNum, stateDigest: Digest): StateAt | null {
    const root = this.#read?.seq === seq ? this.#read.root : null;
    return rootDigest(root, this.ports.hash) === stateDigest ? { seq, stateDigest, root } : null;
  }

  forgetExecuted(): void {
    for (const { message } of this.pool.requests()) if (this.state.clients.isPast(message)) this.pool.remove(requestKey(message));
  }

  takeEffects(): readonly Effect<M>[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
