import {
  clientPrincipal,
  type Effect,
  HAND_OVER_TIMER,
  type Input,
  type Machine,
  type MessageBase,
  messageKindOf,
  type Principal,
  type ReplicaId,
  replicaPrincipal,
  type SignedOf,
} from "@bft/core";
import { type RunningTimer, timeOfDay } from "./clock.ts";
import { DEFAULT_LIMITS } from "./context.ts";
import { type Member, memberName } from "./crypto/keyring.ts";
import { Endpoint, type EndpointObserver, type EndpointOptions, type EndpointStats } from "./endpoint.ts";
import { decodeEnvelope, encodeEnvelopeFrame } from "./envelope.ts";
import { FRAME_HEADER_BYTES } from "./frame.ts";
import type { FramedSocket } from "./framed-socket.ts";
import { Link, type PeerAddress } from "./link.ts";
import { type DurableLog, Outbox } from "./outbox.ts";
import { Server, type ServerOptions } from "./server.ts";
import { Timekeeper } from "./timekeeper.ts";

/** Makes a replica lie. Returns the effects to carry out instead of the `honest` ones. */
export type Behaviour<M extends MessageBase> = (input: Input<M>, honest: readonly Effect<M>[]) => readonly Effect<M>[];

/** Injects link faults. It can call `deliver` now, later, several times or never. */
export type OutgoingFilter = (to: Principal, frame: Uint8Array, deliver: () => void, kind?: string) => void;

const noFaults: OutgoingFilter = (_to, _frame, deliver) => deliver();

/** The callbacks must be quick and must not throw. */
export interface DriverObserver<M extends MessageBase> extends EndpointObserver<M> {
  readonly onInput?: (input: Input<M>) => void;
  /** Gets the honest machine's effects. If the machine threw an error, the list is empty. */
  readonly onStep?: (input: Input<M>, honest: readonly Effect<M>[]) => void;
  /** Gets each effect that the driver carries out, including lies. */
  readonly onEffect?: (effect: Effect<M>) => void;
  readonly onLink?: (replica: ReplicaId, up: boolean) => void;
}

/** The other replicas from which this one has ever received a message (core/src/runtime/start-up/first-start.ts). */
export interface KnownPeers {
  /** Called before this driver handles its first message from `replica`. */
  note(replica: ReplicaId): void;
  /**
   * The answer to whether `replica` is new. `asks` is true if it has connected only to ask.
   * Older releases never set `asks`.
   */
  answerTo(replica: ReplicaId, asks: boolean): number;
}

interface DriverOptions<M extends MessageBase> extends EndpointOptions<M>, ServerOptions {
  readonly machine: Machine<M>;
  readonly log: DurableLog;
  readonly observer?: DriverObserver<M>;
  readonly filter?: OutgoingFilter;
  /** Lets a liar postpone an input. If it returns true, the input counts only once it is given to `pass`. */
  readonly postpones?: (input: Input<M>, pass: (input: Input<M>) => void) => boolean;
  /** On several machines, another replica asks us whether it is new or has lost its disk. */
  readonly knownPeers?: KnownPeers;
  /**
   * If set, the replicas agree on a time, and tolerate this many wrong clocks
   * (core/src/runtime/replication/agreed-time.ts).
   */
  readonly faults?: number;
  /** With these, each clock counts as much as its replica's stake. */
  readonly stakes?: readonly number[] | undefined;
}

export interface DriverStats extends EndpointStats {
  readonly clientsConnected: number;
  readonly liesTold: number;
  /** How many of them came before the present behaviour. */
  readonly earlierLies: number;
  readonly timers: readonly RunningTimer[];
}

type Out<M extends MessageBase> = Extract<Effect<M>, { kind: "send" | "broadcast" | "reply" }>;

/** Drives one replica's machine over TCP. Call `listen`, then `start`, then `close`. */
export class Driver<M extends MessageBase> extends Endpoint<M, DriverOptions<M>> {
  readonly #self: Principal;
  readonly #server: Server;
  readonly #outbox: Outbox<Out<M>>;
  readonly #heard = new Set<ReplicaId>();
  readonly #told = new WeakSet<FramedSocket>();
  #behaviour: Behaviour<M> | null = null;
  #liesTold = 0;
  #earlierLies = 0;
  #turnEnd: NodeJS.Immediate | null = null;
  #timekeeper: Timekeeper | null = null;

  constructor(options: DriverOptions<M>) {
    const { machine, keyring, log, knownPeers } = options;
    const { self } = keyring;
    if (self.role !== "replica") throw new TypeError(`a driver needs the keyring of a replica, got that of ${memberName(self)}`);
    // All clients might connect at once, for example after this replica has restarted.
    const pendingConnectionsMax = DEFAULT_LIMITS.pendingConnectionsMax + keyring.clientCount;
    super({ ...options, limits: { pendingConnectionsMax, ...options.limits } });
    this.#self = self;
    const release = (outs: readonly Out<M>[]) => this.guarded(() => this.#release(outs));
    this.#outbox = new Outbox(log, release, (error) => this.fail(error));
    const hintFor = (peer: Member, asks: boolean) =>
      peer.role === "replica" ? knownPeers?.answerTo(peer.id, asks) : machine.inspect().view;
    this.#server = new Server(this.context, {
      ...options,
      hint: (peer, asks) => this.guarded(() => hintFor(peer, asks)) ?? 0,
      onFrame: (peer, body, connection) => this.onFrame(peer, body, connection),
      // A replica that dials us is running, so dial it at once, without waiting for the back-off.
      onPeer: (peer) => peer.role === "replica" && this.links.get(peer.id)?.dial(),
    });
    this.#server.hold();
  }

  /**
   * Messages wait until `start`. A null `host` means all addresses, and port 0 means any free port.
   * @throws ListenError
   */
  listen(host: string | null, port: number): Promise<number> {
    return this.#server.listen(host, port);
  }

  start(peers: readonly PeerAddress[]): void {
    const others = peers.filter(({ id }) => id !== this.#self.id).sort((a, b) => a.id - b.id);
    for (const peer of others) {
      const onChange = (up: boolean) => this.options.observer?.onLink?.(peer.id, up);
      const onFrame = (body: Uint8Array, connection: FramedSocket) => this.#onAnswer(peer.id, body, connection);
      this.links.set(peer.id, new Link(this.context, peer, { onChange, onFrame }));
    }
    this.guarded(() => this.step({ kind: "start" }));
    if (this.isClosed) return;
    for (const link of this.links.values()) link.dial();
    this.#server.release();
    const { faults, stakes } = this.options;
    if (faults === undefined) return;
    const self = this.#self.id as ReplicaId;
    this.#timekeeper = new Timekeeper({ self, links: this.links, faults, stakes, clock: this.context.clock, time: timeOfDay });
    this.#timekeeper.start();
  }

  /**
   * On a connection that we have dialled, the other replica may send only one message: the proof that the cluster has
   * ended.
   */
  #onAnswer(from: ReplicaId, body: Uint8Array, connection: FramedSocket): void {
    const envelope = decodeEnvelope(body);
    if (typeof envelope === "string" || this.#told.has(connection)) return connection.close("link-unexpected-frame");
    const decoded = this.options.codec.decode(envelope.payload);
    if (!decoded.ok || decoded.message.kind !== "successor") return connection.close("link-unexpected-frame");
    this.#told.add(connection);
    this.onFrame(replicaPrincipal(from), body, connection);
  }

  /** Call this before a planned stop, so that a leader can let another replica take over. */
  handOver(): void {
    this.guarded(() => this.step({ kind: "timer-fired", timer: HAND_OVER_TIMER }));
  }

  /** Gives the machine a message of this replica itself, such as its input in a classic. */
  tellItself(signed: SignedOf<M>): void {
    this.guarded(() => this.step({ kind: "message", signed, via: this.#self }));
  }

  setBehaviour(behaviour: Behaviour<M> | null): void {
    this.#behaviour = behaviour;
    this.#earlierLies = this.#liesTold;
  }

  override stats(): DriverStats {
    return {
      ...super.stats(),
      clientsConnected: this.#server.clientsConnected,
      liesTold: this.#liesTold,
      earlierLies: this.#earlierLies,
      timers: this.timers.running(),
    };
  }

  protected override async stop(): Promise<void> {
    this.#timekeeper?.stop();
    if (this.#turnEnd !== null) clearImmediate(this.#turnEnd);
    await Promise.all([super.stop(), this.#server.close(), this.#outbox.close()]);
  }

  protected step(input: Input<M>): void {
    const isPostponed = this.#behaviour !== null && this.options.postpones?.(input, this.#stepLater);
    if (!isPostponed) this.#stepNow(input);
  }

  readonly #stepLater = (input: Input<M>) => this.guarded(() => this.#stepNow(input));

  #stepNow(input: Input<M>): void {
    const { machine, observer, knownPeers } = this.options;
    if (input.kind === "message" && input.via.role === "replica" && !this.#heard.has(input.via.id)) {
      knownPeers?.note(input.via.id);
      this.#heard.add(input.via.id);
    }
    observer?.onInput?.(input);
    let honest: readonly Effect<M>[] = [];
    try {
      honest = machine.step(input);
    } finally {
      observer?.onStep?.(input, honest);
    }
    const effects = this.#behaviour === null ? honest : this.#behaviour(input, honest);
    if (effects.length !== honest.length || effects.some((effect, i) => effect !== honest[i])) this.#liesTold++;
    for (const effect of effects) {
      observer?.onEffect?.(effect);
      this.#carryOut(effect, input);
    }
    if (this.#outbox.waiting > 0) this.#turnEnd ??= setImmediate(() => this.guarded(() => this.#endTurn()));
  }

  #carryOut(effect: Effect<M>, input: Input<M>): void {
    switch (effect.kind) {
      case "persist":
      case "checkpoint-stable":
        return this.#outbox.write(effect);
      case "send":
      case "broadcast":
      case "reply":
        return this.#outbox.send(effect);
      case "start-timer":
        return this.timers.start(effect.timer, effect.delayMs);
      case "cancel-timer":
        return this.timers.cancel(effect.timer);
      case "dropped":
        this.drop(input.kind === "message" ? input.via : effect.from, effect.reason);
      // All other effects are only for the observer.
    }
  }

  #endTurn(): void {
    this.#turnEnd = null;
    this.#outbox.flush();
    if (this.#outbox.waiting > this.context.limits.waitingEffectsMax) this.#server.hold();
  }

  #release(outs: readonly Out<M>[]): void {
    for (const out of outs) {
      const frame = encodeEnvelopeFrame(out.signed);
      // Every receiver would refuse such a large frame and close the connection.
      if (frame.length - FRAME_HEADER_BYTES > this.context.limits.frameBytesMax) this.refuse(this.#self, "own-frame-too-large");
      else if (out.kind === "broadcast") for (const id of this.links.keys()) this.#send(replicaPrincipal(id), frame, out.signed);
      else this.#send(out.kind === "send" ? replicaPrincipal(out.to) : clientPrincipal(out.to), frame, out.signed);
    }
    this.#server.release();
  }

  #send(to: Principal, frame: Uint8Array, signed: Out<M>["signed"]): void {
    const { filter = noFaults } = this.options;
    const isRelayedRequest = signed.signer.role === "client";
    const deliver = () => {
      if (this.isClosed) return;
      if (to.role === "replica") this.sendTo(to.id, frame, isRelayedRequest);
      else if (!this.#server.send(to, frame)) this.drop(to, "client-not-connected");
    };
    filter(to, frame, deliver, messageKindOf(signed));
  }
}
