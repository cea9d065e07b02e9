import { getOrCreate, groupBy, range, sum, without } from "../../../base/collections.ts";
import { replicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { Ports } from "../../../base/messages.ts";
import { encodeWire } from "../../../base/wire/cbor.ts";
import type { Effect, InstanceStatus } from "../../machine.ts";
import { signAs } from "../../replication/messages.ts";
import { timingOf } from "../check.ts";
import type { Value } from "../interface.ts";
import { advance, awaitedBy, begin, endRound, fingerprintOf, newlyTold, othersAwaited } from "../interpreter.ts";
import { type Inbox, inboxOf, messageKey } from "../messages.ts";
import type { ClassicMessage, Timing, Told } from "../run.ts";
import { type ClassicState, type Coin, MAX_TOLD, type Seat } from "../step.ts";
import type { ClassicReason } from "./drop-reasons.ts";
import { ValueProofs } from "./proofs.ts";
import { type Begin, classicCodec, PACKET_BYTES_MAX, type ValueProof, type WireMessage } from "./wire.ts";

/** A packet that fits the protocol's table, and whose signatures are genuine. */
export interface Arrival {
  readonly instance: number;
  readonly round: number;
  readonly from: number;
  readonly messages: readonly ClassicMessage[];
  readonly proofs: readonly ValueProof[];
  readonly bytes: number;
}

/** Limits what one sender has waiting in one instance, and also what it has waiting for instances to begin. */
export function areTooMany(waiting: readonly Arrival[]): boolean {
  return waiting.length > MAX_TOLD || sum(waiting, ({ bytes }) => bytes) > 2 * PACKET_BYTES_MAX;
}

/** What the instances of one replica share. */
export interface InstanceContext {
  readonly ports: Ports;
  readonly roundMs: number;
  emit(effect: Effect<WireMessage>): void;
}

const FINGERPRINT_LENGTH = 16;

/**
 * One replica's part in one instance.
 *
 * Synchronous round r ends r times `roundMs` after the beginning, or once all others have spoken in it. A round that
 * ends early moves no later deadline. Otherwise, a liar could hurry one replica, which would then miss the others.
 */
export class Instance {
  readonly timer: string;
  readonly #number: number;
  readonly #seat: Seat;
  readonly #begin: Begin;
  readonly #timing: Timing;
  readonly #context: InstanceContext;
  readonly #proofs: ValueProofs;
  /** Null before the first step, and after an error in the rules. */
  #state: ClassicState | null = null;
  /** In the order of arrival: the packets of this round and of later ones. Without rounds, all of them. */
  #waiting: Arrival[] = [];
  /** What each sender has said already: the round, or without rounds, the message. */
  readonly #spoken = new Map<number, Set<string | number>>();
  #deadlinesPassed = 0;

  constructor(seat: Seat, message: Begin, context: InstanceContext) {
    this.timer = `round of instance ${message.instance}`;
    this.#number = message.instance;
    this.#seat = seat;
    this.#begin = message;
    this.#timing = timingOf(seat.classic);
    this.#context = context;
    this.#proofs = new ValueProofs(message.instance, (id) => (id === seat.id ? context.ports : null));
  }

  get isRunning(): boolean {
    return this.#state?.isStopped === false;
  }

  get status(): InstanceStatus {
    return { number: this.#number, round: this.#state?.round ?? 0, input: this.#seat.input, outputs: this.#state?.outputs ?? [] };
  }

  start(): void {
    const { instance, input, absent, isLying } = this.#begin;
    this.#context.emit({ kind: "instance-began", instance, input, absent, isLying });
    this.#guarded(() => {
      this.#enter(begin(this.#seat, this.#coinAfter(0)));
      this.#endRounds();
    });
    this.#awaitDeadline();
  }

  hear(arrival: Arrival): ClassicReason | null {
    const { instance, round, from, messages } = arrival;
    const spoken = getOrCreate(this.#spoken, from, () => new Set<string | number>());
    const said = this.#timing === "no rounds" ? messages.map(messageKey).join() : round;
    if (spoken.has(said)) return "duplicate";
    if (areTooMany([...this.#waiting.filter((each) => each.from === from), arrival])) return "too-much-waiting";
    spoken.add(said);
    for (const message of messages) this.#context.emit({ kind: "heard", instance, round, from, message });
    const state = this.#state;
    if (round >= (state?.round ?? 0)) this.#waiting.push(arrival);
    if (state === null) return null;
    this.#proofs.add(arrival.proofs);
    if (this.#timing === "no rounds") this.#guarded(() => this.#enter(advance(this.#seat, state, inboxWith(this.#waiting))));
    else this.#guarded(() => this.#endRounds());
    return null;
  }

  passDeadline(): void {
    this.#deadlinesPassed += 1;
    this.#guarded(() => this.#endRounds());
    this.#awaitDeadline();
  }

  #awaitDeadline(): void {
    if (this.#timing !== "synchronous rounds" || !this.isRunning) return;
    this.#context.emit({ kind: "start-timer", timer: this.timer, delayMs: this.#context.roundMs });
  }

  /** An error in the rules ends only this instance, so that no liar can stop the replica. */
  #guarded(run: () => void): void {
    try {
      run();
      if (this.isRunning && this.#timing !== "synchronous rounds") this.#context.emit({ kind: "waits", instance: this.#number });
    } catch (error) {
      this.#state = null;
      this.#context.emit({ kind: "rules-failed", instance: this.#number, error: String(error) });
    }
  }

  #endRounds(): void {
    for (let state = this.#state; state?.isStopped === false; state = this.#state) {
      const { round } = state;
      const counted = this.#packetsThatEnd(state);
      if (counted === null) return;
      this.#waiting = this.#waiting.filter((each) => each.round > round);
      this.#context.emit({ kind: "round-ended", instance: this.#number, round, heard: counted.map(({ from }) => from) });
      this.#enter(endRound(this.#seat, state, inboxWith(counted), this.#coinAfter(round)));
    }
  }

  /** Null while the round goes on. */
  #packetsThatEnd(state: ClassicState): readonly Arrival[] | null {
    const arrived = this.#waiting.filter(({ round }) => round === state.round);
    switch (this.#timing) {
      case "synchronous rounds":
        return arrived.length === this.#seat.replicas - 1 || state.round <= this.#deadlinesPassed ? arrived : null;
      case "asynchronous rounds": {
        const awaited = othersAwaited(this.#seat, state);
        const isAwaited = awaitedBy(this.#seat, state);
        const counting = arrived.filter(({ messages }) => messages.some(isAwaited));
        return counting.length >= awaited ? counting.slice(0, awaited) : null;
      }
      case "no rounds":
        return null;
    }
  }

  #enter(after: ClassicState): void {
    const { emit, ports } = this.#context;
    const instance = this.#number;
    const before = this.#state;
    if (after === before) return;
    this.#state = after;
    const ended = before?.round ?? 0;
    for (const value of after.outputs.slice(before?.outputs.length ?? 0)) emit({ kind: "output", instance, round: ended, value });
    if (after.round > ended) {
      const fingerprint = ports.hash(encodeWire([fingerprintOf(this.#seat, after)])).slice(0, FINGERPRINT_LENGTH);
      emit({ kind: "round-began", instance, round: after.round, fingerprint });
    }
    if (after.round > ended || this.#timing === "no rounds") this.#tell(after.round, newlyTold(this.#seat, before, after));
    if (after.isStopped) emit({ kind: "instance-ended", instance });
  }

  #tell(round: number, told: readonly Told[]): void {
    for (const same of groupBy(told, ({ message }) => messageKey(message)).values())
      this.#context.emit({ kind: "told", instance: this.#number, round, to: same.map(({ to }) => to), message: same[0].message });
    for (const to of without(range(this.#seat.replicas), this.#seat.id)) {
      const messages = told.filter((each) => each.to === to).map(({ message }) => message);
      for (const content of inPackets(this.#timing, messages)) this.#send(to, round, content);
    }
  }

  #send(to: number, round: number, messages: readonly ClassicMessage[]): void {
    const { emit, ports } = this.#context;
    const signed = signAs(
      replicaPrincipal(replicaId(this.#seat.id)),
      ports,
      classicCodec,
      this.#proofs.packetOf(round, messages),
    );
    if (signed.payload.length > PACKET_BYTES_MAX)
      throw new RangeError(`the messages for replica ${to} in round ${round} have more than ${PACKET_BYTES_MAX} bytes`);
    emit({ kind: "send", to: replicaId(to), signed });
  }

  #coinAfter(round: number): Coin {
    let tosses = 0;
    return () => {
      const value = this.#sideOf(round, tosses++);
      this.#context.emit({ kind: "tossed", instance: this.#number, round, value });
      return value;
    };
  }

  #sideOf(round: number, toss: number): Value {
    const { seed, tosses } = this.#begin;
    const { values } = this.#seat.classic;
    if (seed === null) return tosses.filter((each) => each.round === round)[toss]?.value ?? (values[0] as Value);
    const digest = this.#context.ports.hash(encodeWire([seed, round, toss]));
    return values[Number.parseInt(digest.slice(0, 8), 16) % values.length] as Value;
  }
}

/** The contents of the packets that carry one step's messages to one receiver. */
export function inPackets(timing: Timing, messages: readonly ClassicMessage[]): readonly (readonly ClassicMessage[])[] {
  if (timing === "no rounds") return messages.map((message) => [message]);
  return timing === "synchronous rounds" || messages.length > 0 ? [messages] : [];
}

function inboxWith(arrivals: readonly Arrival[]): Inbox {
  return inboxOf(arrivals.flatMap(({ from, messages }) => messages.map((message) => ({ from, message }))));
}
