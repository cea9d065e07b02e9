import type { TraceEvent } from "@bft/core";
import { messageKey, type Output, type Told, type Toss, type Value } from "@bft/core/classics";

/** An event of one replica in one instance of a classic. */
export type InstanceEvent = Extract<TraceEvent, { readonly instance: number }>;

/** What one replica has reported about one instance, apart from messages, coins and outputs. */
export interface Participant {
  readonly input: Value | null;
  /** True while the replica is set to lie. */
  isLying: boolean;
  /** True if it was set to lie at the beginning, or when it spoke. */
  isLiar: boolean;
  /** The latest round that it has begun. */
  round: number;
  /** By round. */
  readonly fingerprints: Map<number, string>;
  /** For each round that it has ended: the senders that have counted. */
  readonly counted: Map<number, readonly number[]>;
  /** True once its rules have stopped or failed. */
  hasEnded: boolean;
  /** Without a clock: true if its trace has all of its latest step. */
  isWaiting: boolean;
  error: string | null;
  /** When it crashed, or forgot the instance. That can be long after its last step. */
  leftAt: number | null;
}

function keyOf({ round, from, to, message }: Told): string {
  return `${round} ${from} ${to} ${messageKey(message)}`;
}

/** All that the traces say about one instance. Only the order of each replica's own events matters. */
export class InstanceRecord {
  readonly number: number;
  readonly beganAt: number;
  /** The time of the latest event. */
  lastAt: number;
  /** The replicas that were down or paused at the beginning. */
  absent: readonly number[] = [];
  readonly participants = new Map<number, Participant>();
  /** What senders and receivers have reported. The same message has the same key in both. */
  readonly told = new Map<string, Told>();
  readonly heard = new Map<string, Told>();
  readonly coins: Toss[] = [];
  readonly outputs: Output[] = [];

  constructor(number: number, at: number) {
    this.number = number;
    this.beganAt = at;
    this.lastAt = at;
  }

  add(event: InstanceEvent): void {
    const { replica } = event;
    if (event.kind === "instance-began") this.#begin(event);
    const participant = this.participants.get(replica);
    if (participant === undefined) return;
    if (event.kind === "instance-forgotten") {
      participant.leftAt ??= event.at;
      return;
    }
    this.lastAt = Math.max(this.lastAt, event.at);
    participant.isWaiting = event.kind === "waits";
    if (event.kind === "told" || event.kind === "round-began") participant.isLiar ||= participant.isLying;
    switch (event.kind) {
      case "round-began":
        participant.round = event.round;
        participant.fingerprints.set(event.round, event.fingerprint);
        break;
      case "told":
        for (const to of event.to) keep(this.told, { round: event.round, from: replica, to, message: event.message });
        break;
      case "heard":
        keep(this.heard, { round: event.round, from: event.from, to: replica, message: event.message });
        break;
      case "round-ended":
        participant.counted.set(event.round, event.heard);
        break;
      case "tossed":
        this.coins.push({ round: event.round, replica, value: event.value });
        break;
      case "output":
        this.outputs.push({ round: event.round, replica, value: event.value });
        break;
      case "rules-failed":
        participant.error = event.error;
        participant.hasEnded = true;
        break;
      case "instance-ended":
        participant.hasEnded = true;
    }
  }

  #begin({ replica, input, absent, isLying }: Extract<InstanceEvent, { kind: "instance-began" }>): void {
    this.absent = absent;
    this.participants.set(replica, {
      input,
      isLying,
      isLiar: isLying,
      round: 0,
      fingerprints: new Map(),
      counted: new Map(),
      hasEnded: false,
      isWaiting: false,
      error: null,
      leftAt: null,
    });
  }

  /** The messages that have not arrived. */
  unheard(): readonly Told[] {
    return [...this.told].flatMap(([key, told]) => (this.heard.has(key) ? [] : told));
  }

  /** The messages among these replicas that have not arrived, and that would let their receiver take a step. */
  awaited(among: readonly number[]): readonly Told[] {
    return this.unheard().filter(({ round, from, to }) => {
      const receiver = this.participants.get(to);
      return among.includes(from) && among.includes(to) && receiver?.hasEnded === false && receiver.round === round;
    });
  }

  /** Without a clock: whether the replica's trace stops within a step, or lacks something that others have heard. */
  isTraceBehind(replica: number): boolean {
    const participant = this.participants.get(replica);
    if (!participant?.isWaiting) return !participant?.hasEnded;
    return [...this.heard].some(([key, { from }]) => from === replica && !this.told.has(key));
  }

  /** Whether the receiver has ended the message's round without it. */
  isMissed({ round, from, to }: Told): boolean {
    return this.participants.get(to)?.counted.get(round)?.includes(from) === false;
  }

  withoutOutput(replicas: readonly number[]): readonly number[] {
    return replicas.filter((id) => !this.outputs.some(({ replica }) => replica === id));
  }
}

function keep(messages: Map<string, Told>, told: Told): void {
  messages.set(keyOf(told), told);
}
