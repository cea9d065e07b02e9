import { getOrCreate, sum } from "../../../base/collections.ts";
import { isSamePrincipal, type Principal, replicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { Ports, Signed } from "../../../base/messages.ts";
import type { Effect, Encoded, Input, Machine, MachineStatus } from "../../machine.ts";
import type { ReplicaConfig } from "../../replication/config.ts";
import { RecoveryError, type SavedState } from "../../replication/replica-base.ts";
import { refuseUnknownKind } from "../../start-up/releases.ts";
import { roundsOf, timingOf } from "../check.ts";
import type { Classic } from "../interface.ts";
import { messageKey, readMessage } from "../messages.ts";
import type { ClassicMessage } from "../run.ts";
import type { ClassicReason } from "./drop-reasons.ts";
import { type Arrival, areTooMany, Instance, type InstanceContext } from "./instance.ts";
import { verifiedProofs } from "./proofs.ts";
import { type Begin, PACKET_BYTES_MAX, type Packet, recordCodec, type WireMessage } from "./wire.ts";

/** A replica remembers this many instances. Some, such as a broadcast with a silent sender, never end. */
export const INSTANCES_KEPT = 128;
export const DEFAULT_ROUND_MS = 500;

/**
 * A replica that runs instances of a classic, any number of them at once.
 *
 * It writes the number of an instance to its disk before it says anything there. After a restart, it stays out of all
 * instances up to the highest number. So a crash makes it silent, and it can never contradict itself.
 */
export class ClassicMachine implements Machine<WireMessage> {
  readonly #classic: Classic;
  readonly #config: ReplicaConfig;
  readonly #rounds: number;
  readonly #context: InstanceContext;
  readonly #effects: Effect<WireMessage>[] = [];
  readonly #instances = new Map<number, Instance>();
  /** By sender: the packets of instances that have not begun here yet. */
  readonly #early = new Map<number, Arrival[]>();
  /** The replica takes no part in the instances up to this one. */
  #closed = 0;

  constructor(classic: Classic, config: ReplicaConfig, ports: Ports, saved: SavedState) {
    this.#classic = classic;
    this.#config = config;
    this.#rounds = roundsOf(classic, config);
    this.#context = { ports, roundMs: config.roundMs ?? DEFAULT_ROUND_MS, emit: (effect) => void this.#effects.push(effect) };
    for (const bytes of saved.records) {
      refuseUnknownKind(bytes, recordCodec);
      const record = recordCodec.decode(bytes);
      if (!record.ok) throw new RecoveryError(`a record cannot be read: ${record.error.detail}`);
      this.#closed = Math.max(this.#closed, record.message.instance);
    }
  }

  reasonToLeaveUnread(via: Principal, { signer, payload, attachment }: Encoded) {
    const because = (reason: ClassicReason) => ({ message: "packet", reason }) as const;
    if (!isSamePrincipal(via, signer)) return because("passed-on");
    return payload.length > PACKET_BYTES_MAX || attachment !== null ? because("too-large") : null;
  }

  reasonToDrop(from: Principal, message: WireMessage): ClassicReason | null {
    if (from.role !== "replica") return "wrong-sender";
    const isLocal = from.id === this.#config.self;
    if (message.kind === "begin" ? !isLocal : isLocal) return "wrong-sender";
    if (message.instance <= this.#closed) return "old-instance";
    if (message.kind === "packet") return this.#fitsTiming(message) ? null : "malformed";
    if (this.#instances.has(message.instance)) return "old-instance";
    return message.input === null || this.#classic.values.includes(message.input) ? null : "malformed";
  }

  #fitsTiming({ round, messages }: Packet): boolean {
    switch (timingOf(this.#classic)) {
      case "synchronous rounds":
        return round >= 1 && round <= this.#rounds;
      case "asynchronous rounds":
        return round >= 1 && messages.length > 0;
      case "no rounds":
        return round === 0 && messages.length === 1;
    }
  }

  step(input: Input<WireMessage>): readonly Effect<WireMessage>[] {
    if (input.kind === "timer-fired") [...this.#instances.values()].find(({ timer }) => timer === input.timer)?.passDeadline();
    if (input.kind === "message") {
      const { signed } = input;
      const reason = this.reasonToDrop(signed.signer, signed.message);
      if (reason !== null) this.#effects.push({ kind: "dropped", from: signed.signer, message: signed.kind, reason });
      else if (signed.kind === "begin") this.#onBegin(signed.message);
      else this.#onPacket(signed);
    }
    return this.#effects.splice(0);
  }

  #onBegin(message: Begin): void {
    const { self: id, replicas, faults } = this.#config;
    const { instance: number, input } = message;
    this.#effects.push({ kind: "persist", record: recordCodec.encode({ kind: "begun", instance: number }), sync: true });
    const instance = new Instance({ classic: this.#classic, replicas, faults, id, input }, message, this.#context);
    this.#instances.set(number, instance);
    instance.start();
    for (const [from, waiting] of this.#early) {
      const later = waiting.filter((each) => each.instance !== number);
      this.#early.set(from, later);
      for (const arrival of waiting) if (arrival.instance === number) this.#deliver(arrival);
    }
    if (this.#instances.size > INSTANCES_KEPT) this.#forget(Math.min(...this.#instances.keys()));
  }

  #forget(instance: number): void {
    if (this.#instances.get(instance)?.isRunning) this.#effects.push({ kind: "instance-forgotten", instance });
    this.#instances.delete(instance);
    this.#closed = instance;
  }

  #onPacket({ signer: { id: from }, message: packet, payload }: Signed<Packet>): void {
    const byKey = new Map<string, ClassicMessage>();
    for (const given of packet.messages) {
      const message = readMessage(this.#classic, this.#config.replicas, given);
      if (typeof message === "string") return this.#drop(from, "malformed");
      byKey.set(messageKey(message), message);
    }
    const messages = [...byKey.values()];
    const proofs = verifiedProofs(packet, messages, this.#context.ports);
    if (proofs === null) return this.#drop(from, "false-signature");
    this.#deliver({ instance: packet.instance, round: packet.round, from, messages, proofs, bytes: payload.length });
  }

  #deliver(arrival: Arrival): void {
    const instance = this.#instances.get(arrival.instance);
    if (instance === undefined) return this.#keepEarly(arrival);
    const reason = instance.hear(arrival);
    if (reason !== null) this.#drop(arrival.from, reason);
  }

  /** The oldest packets make room, because an instance that this replica has missed will never begin here. */
  #keepEarly(arrival: Arrival): void {
    const waiting = getOrCreate(this.#early, arrival.from, (): Arrival[] => []);
    waiting.push(arrival);
    while (areTooMany(waiting)) {
      waiting.shift();
      this.#drop(arrival.from, "too-much-waiting");
    }
  }

  #drop(from: number, reason: ClassicReason): void {
    this.#effects.push({ kind: "dropped", from: replicaPrincipal(replicaId(from)), message: "packet", reason });
  }

  inspect(): MachineStatus {
    const latest = Math.max(this.#closed, ...this.#instances.keys());
    const early = sum(this.#early.values(), ({ length }) => length);
    return {
      ...WITHOUT_LOG,
      quorum: this.#config.replicas - this.#config.faults,
      retained: {
        slots: this.#instances.size,
        votes: early,
        requests: 0,
        batches: 0,
        viewChanges: 0,
        checkpointVotes: 0,
        snapshots: 0,
      },
      instance: this.#instances.get(latest)?.status ?? { number: latest, round: 0, input: null, outputs: [] },
    };
  }

  state(): null {
    return null;
  }
}

const WITHOUT_LOG: Omit<MachineStatus, "quorum" | "retained"> = {
  view: 0,
  primary: null,
  isPrimary: false,
  viewChange: null,
  lastExecuted: 0,
  lowWaterMark: 0,
  highWaterMark: 0,
  queued: 0,
  waiting: [],
  wants: [],
  checkpointVotes: [],
  checkpoint: { seq: 0, stateDigest: "" },
  abstaining: null,
  transfer: null,
  slots: [],
};
