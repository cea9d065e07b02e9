import { type ClientId, isSamePrincipal, type Principal, type ReplicaId, replicaPrincipal } from "../ids.js";
import type { Effect, Encoded, Input, Machine, MessageBase, Ports, Signed } from "../machine.js";
import type { QuorumSystem } from "../quorum.js";
import { rootDigest } from "../store/merkle.js";
import { tellingOf } from "../trace/telling.js";
import type { MessageCodec } from "../wire/schema.js";
import { type ReplicaConfig, startOf } from "./config.js";
import { fault, repeat } from "./explanations.js";
import { type ClientMessage, clientCodec } from "./messages.js";
import type { Protocol } from "./protocol.js";
import { endOf, successorState } from "./replicated-state.js";
import { readSuccession } from "./succession.js";
import type { Beginning, End, SuccessionMessage, Successor } from "./succession-messages.js";
import { digestOfOrder, isEnough, isSameEnd, provenBeginning, successionCodec, successorOf } from "./succession-messages.js";

const TIMER = "succession";
const LATE_TIMER = "find-successor";
/** Once the end is proven, a replica that stays in the next cluster repeats the proof for this many status intervals. */
const HELPING_INTERVALS = 2;
/** A replica that leaves repeats the proof for this many intervals. One that is behind has as long to catch up in the old cluster. */
const TRYING_INTERVALS = 8;

const REASONS = {
  "ended-already": repeat("this replica already knows how the cluster ends"),
  "successor-not-proven": fault("too few replicas have signed that the cluster has ended in this way"),
};
type Reason = keyof typeof REASONS;

function withSuccession(codec: MessageCodec<MessageBase>): MessageCodec<MessageBase> {
  return {
    kinds: [...codec.kinds, ...successionCodec.kinds],
    encode: (message) => (isSuccessionMessage(message) ? successionCodec : codec).encode(message as never),
    decode: (payload) => (successionCodec.kindOf(payload) === null ? codec : successionCodec).decode(payload),
    kindOf: (payload) => successionCodec.kindOf(payload) ?? codec.kindOf(payload),
  };
}

export const clientCodecWithSuccession = withSuccession(clientCodec) as MessageCodec<ClientMessage | Successor>;

function isSuccessionMessage(message: MessageBase): message is SuccessionMessage {
  return message.kind === "end" || message.kind === "successor" || message.kind === "find-successor";
}

/** Lets a cluster of any protocol end, so that another cluster continues with its state (succession.ts). */
export function succeeding(protocol: Protocol): Protocol {
  const { telling, explanations, codec } = protocol;
  return {
    ...protocol,
    codec: withSuccession(codec),
    telling: tellingOf((message, context) =>
      isSuccessionMessage(message) ? { kind: "other", message: message.kind } : telling.statementOf(message, context),
    ),
    explanations: { ...explanations, reasons: { ...explanations.reasons, ...REASONS } },
    replica(config, ports, service, saved) {
      const system = protocol.quorums(config.replicas, config.faults);
      return new EndingReplica(protocol.replica(config, ports, service, saved), config, system, ports);
    },
  };
}

class EndingReplica implements Machine<MessageBase> {
  readonly #inner: Machine<MessageBase>;
  readonly #config: ReplicaConfig;
  readonly #system: QuorumSystem;
  readonly #ports: Ports;
  /** The first END of each replica. A correct replica never signs a second. */
  readonly #ends = new Map<ReplicaId, Signed<End>>();
  /** The replicas that have sent us the proof of the end. */
  readonly #proven = new Set<ReplicaId>();
  #order: string | null = null;
  #proof: Signed<Successor> | null = null;
  /** The effect that moves this replica to the next cluster. Null before the proof exists, and after the move. */
  #move: Effect<MessageBase> | null = null;
  #intervals = 0;
  readonly #liars = new Set<ReplicaId>();
  readonly #effects: Effect<MessageBase>[] = [];

  constructor(inner: Machine<MessageBase>, config: ReplicaConfig, system: QuorumSystem, ports: Ports) {
    this.#inner = inner;
    this.#config = config;
    this.#system = system;
    this.#ports = ports;
  }

  reasonToLeaveUnread(via: Principal, encoded: Encoded) {
    return this.#inner.reasonToLeaveUnread?.(via, encoded) ?? null;
  }

  reasonToDrop(from: Principal, message: MessageBase): string | null {
    if (!isSuccessionMessage(message)) return this.#inner.reasonToDrop(from, message);
    if (from.role !== "replica" || from.id >= this.#config.replicas) return "not-from-a-replica";
    if (from.id === this.#config.self) return "own-message";
    if (message.kind === "find-successor") return null;
    const isKnown = message.kind === "end" ? this.#ends.has(from.id) : this.#proof !== null && this.#proven.has(from.id);
    if (isKnown) return "ended-already" satisfies Reason;
    return this.#liars.has(from.id) ? ("successor-not-proven" satisfies Reason) : null;
  }

  step(input: Input<MessageBase>): readonly Effect<MessageBase>[] {
    if (input.kind === "message" && isSuccessionMessage(input.signed.message)) this.#onMessage(input.signed, input.via);
    else if (input.kind === "timer-fired" && input.timer === TIMER) this.#onTimer();
    else if (input.kind === "timer-fired" && input.timer === LATE_TIMER) this.#findSuccessor();
    else {
      const effects = this.#inner.step(input);
      if (this.#order === null && (input.kind === "start" || effects.some(canEnd))) this.#noteEnd();
      if (input.kind === "start") this.#findSuccessor();
      // The client might not have been connected when the cluster ended.
      if (input.kind === "message" && input.via.role === "client") this.#tellClient(input.via.id);
      return this.#effects.length === 0 ? effects : [...effects, ...this.#effects.splice(0)];
    }
    return this.#effects.splice(0);
  }

  inspect() {
    return this.#inner.inspect();
  }

  state() {
    return this.#inner.state();
  }

  memory() {
    return this.#inner.memory?.();
  }

  /** Broadcasts END once the cluster has ended. The host writes the last request to disk first, so the state can't get lost. */
  #noteEnd(): void {
    const state = this.#inner.state();
    const end = endOf(state);
    // An order at or before the start of this cluster ended an earlier cluster.
    if (end === null || end.seq <= startOf(this.#config)) return;
    const stateDigest = rootDigest(successorState(state), this.#ports.hash);
    const signed = this.#sign<End>({ kind: "end", seq: end.seq, stateDigest, order: digestOfOrder(end.order, this.#ports) });
    this.#order = end.order;
    this.#ends.set(this.#config.self, signed);
    this.#effects.push({ kind: "ended", seq: end.seq }, { kind: "broadcast", signed });
    this.#startTimer();
    this.#prove();
  }

  #onMessage(signed: Signed, via: Principal): void {
    const { signer, message } = signed;
    const drop = (reason: string) => this.#effects.push({ kind: "dropped", from: signer, message: message.kind, reason });
    const reason = this.reasonToDrop(signer, message);
    if (reason !== null) return void drop(reason);
    if (!isSamePrincipal(via, signer)) return void drop("relayed");
    const from = signer.id as ReplicaId;
    if (message.kind === "find-successor") {
      if (this.#proof !== null) this.#effects.push({ kind: "send", to: from, signed: this.#proof });
      return;
    }
    if (message.kind === "end") this.#ends.set(from, signed as Signed<End>);
    else if (this.#proof === null) {
      const successor = message as Successor;
      const beginning = provenBeginning({ ports: this.#ports, system: this.#system }, successor);
      if (beginning === null) {
        this.#liars.add(from);
        return void drop("successor-not-proven" satisfies Reason);
      }
      this.#adopt(successor, beginning);
    }
    if (message.kind === "successor") this.#proven.add(from);
    this.#prove();
  }

  #prove(): void {
    const order = this.#order;
    const own = this.#ends.get(this.#config.self)?.message;
    const succession = order === null ? null : readSuccession(order);
    if (order === null || own === undefined || succession === null) return;
    const ends = [...this.#ends.values()].filter(({ message }) => isSameEnd(message, own));
    const signers = ends.map(({ signer }) => signer.id);
    if (this.#proof === null && isEnough(signers, this.#system, succession))
      this.#adopt(successorOf(order, ends), { seq: own.seq, stateDigest: own.stateDigest, order });
    // A replica that leaves waits until all staying replicas have the proof. A replica that stays can still send them the proof from the
    // next cluster, so it waits only for their ENDs.
    const isStaying = succession.stay.includes(this.#config.self);
    const isReady = (id: ReplicaId) => this.#proven.has(id) || (isStaying && this.#ends.has(id));
    if (succession.stay.every((id) => isReady(id as ReplicaId))) this.#leave();
  }

  /** Must run only once: a second call would set `#move` again, and the replica could move to the next cluster twice. */
  #adopt(successor: Successor, beginning: Beginning): void {
    this.#proof = this.#sign(successor);
    this.#move = { kind: "succeeded", ...beginning, proof: this.#proof };
    this.#intervals = 0;
    if (this.#order !== null) this.#effects.push({ kind: "broadcast", signed: this.#proof });
    for (let id = 0; id < this.#config.clients; id++) this.#tellClient(id as ClientId);
    this.#startTimer();
  }

  /** Repeats END and the proof, because messages can be lost. */
  #onTimer(): void {
    this.#intervals += 1;
    const own = this.#ends.get(this.#config.self);
    if (own !== undefined) this.#effects.push({ kind: "broadcast", signed: own });
    if (own !== undefined && this.#proof !== null) this.#effects.push({ kind: "broadcast", signed: this.#proof });
    this.#startTimer();
    const isStaying = readSuccession(this.#order ?? "")?.stay.includes(this.#config.self);
    if (this.#intervals >= (isStaying ? HELPING_INTERVALS : TRYING_INTERVALS)) this.#leave();
  }

  #leave(): void {
    if (this.#move !== null) this.#effects.push(this.#move);
    this.#move = null;
  }

  /** A replica that lacks its cluster's first state asks whether the cluster has ended, or it might wait for that state forever. */
  #findSuccessor(): void {
    const { start, statusIntervalMs } = this.#config;
    if (start === undefined || this.#proof !== null || this.#inner.inspect().lastExecuted >= start.seq) return;
    this.#effects.push({ kind: "broadcast", signed: this.#sign({ kind: "find-successor" }) });
    this.#effects.push({ kind: "start-timer", timer: LATE_TIMER, delayMs: statusIntervalMs });
  }

  #tellClient(to: ClientId): void {
    if (this.#proof !== null) this.#effects.push({ kind: "reply", to, signed: this.#proof });
  }

  #startTimer(): void {
    this.#effects.push({ kind: "start-timer", timer: TIMER, delayMs: this.#config.statusIntervalMs });
  }

  #sign<M extends SuccessionMessage>(message: M): Signed<M> {
    const payload = successionCodec.encode(message);
    const signature = this.#ports.sign(payload);
    return { kind: message.kind, signer: replicaPrincipal(this.#config.self), message, payload, signature, attachment: null };
  }
}

/** Whether the cluster might have ended: its last request causes `epoch-began`, and a fetched state can include that request. */
function canEnd({ kind }: Effect<MessageBase>): boolean {
  return kind === "epoch-began" || kind === "state-installed";
}
