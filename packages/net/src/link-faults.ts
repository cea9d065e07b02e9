import { isDeepStrictEqual } from "node:util";
import { affectsKind } from "@bft/basics/faults";
import { getOrCreate, type ReplicaId } from "@bft/core";
import { type Clock, systemClock } from "./clock.ts";
import type { OutgoingFilter } from "./driver.ts";

export const LINK_DELAY_MS_MAX = 60_000;

/** A link without faults. `drop`, `duplicate` and `reorder` are fractions of the frames, from 0 to 1. */
export const SOUND_LINK = { cut: false, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };

/** The faults of a link. With `kind`, all but `cut` affect only the kinds of message that `kindsOf` lists. */
export type LinkFault = Readonly<typeof SOUND_LINK & { kind?: string }>;
export type LinkImpairment = Omit<LinkFault, "cut">;

/** How many frames each kind of fault has affected on one link. A `reordered` frame has been overtaken by another. */
const NO_COUNTS = { cut: 0, dropped: 0, delayed: 0, duplicated: 0, reordered: 0, overflowed: 0 };

export function sameFault(a: LinkFault | null, b: LinkFault | null): boolean {
  return isDeepStrictEqual(a ?? SOUND_LINK, b ?? SOUND_LINK);
}

const REORDER_MS_MAX = 50;

export interface LinkFaultsOptions {
  readonly clock?: Clock;
  readonly random?: () => number;
  /**
   * Limits the delayed frames of one link; further frames are lost. The default is about one second of heavy traffic.
   */
  readonly limits?: { readonly framesMax: number; readonly bytesMax: number };
}

/** Injects faults into one driver's outgoing links to replicas. The connections stay up. */
export class LinkFaults {
  readonly #options: Required<LinkFaultsOptions>;
  readonly #links = new Map<ReplicaId, FaultyLink>();
  #closed = false;

  constructor(options: LinkFaultsOptions = {}) {
    const limits = { framesMax: 16_384, bytesMax: 16 << 20 };
    this.#options = { clock: systemClock, random: Math.random, limits, ...options };
  }

  readonly filter: OutgoingFilter = (to, frame, deliver, kind) => {
    const link = to.role === "replica" ? this.#links.get(to.id) : undefined;
    if (link === undefined) deliver();
    else if (!this.#closed) link.send(frame.length, deliver, kind);
  };

  /**
   * Repairing a link, or choosing other kinds of message, delivers its held frames. Cutting it discards them.
   * @throws RangeError if a field is out of range
   */
  set(to: ReplicaId, fault: LinkFault | null): void {
    const { cut, kind, ...impairment }: LinkFault = fault ?? SOUND_LINK;
    for (const [name, value] of Object.entries(impairment)) {
      const max = name.endsWith("Ms") ? LINK_DELAY_MS_MAX : 1;
      if (!(value >= 0 && value <= max)) throw new RangeError(`${name} must be a number from 0 to ${max}, got ${value}`);
    }
    if (this.#closed) return;
    const link = getOrCreate(this.#links, to, () => new FaultyLink(this.#options));
    const isImpaired = Object.values(impairment).some((value) => value > 0);
    const changesKind = kind !== link.fault.kind;
    link.fault = { cut, ...impairment, ...(isImpaired && kind !== undefined && { kind }) };
    if (cut) link.counts.cut += link.discard();
    else if (!isImpaired || changesKind) link.release();
  }

  faultOf(to: ReplicaId): LinkFault | null {
    const fault = this.#links.get(to)?.fault ?? null;
    return sameFault(fault, null) ? null : fault;
  }

  countsOf(to: ReplicaId): Readonly<typeof NO_COUNTS> {
    return { ...(this.#links.get(to)?.counts ?? NO_COUNTS) };
  }

  /** By kind of message, how many frames the faults have lost, delayed, repeated or held back. */
  affectedOf(to: ReplicaId): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#links.get(to)?.affected ?? []);
  }

  close(): void {
    this.#closed = true;
    for (const link of this.#links.values()) link.discard();
  }
}

interface Held {
  readonly number: number;
  readonly dueAtMs: number;
  readonly delayed: boolean;
  readonly bytes: number;
  readonly deliver: () => void;
}

class FaultyLink {
  fault: LinkFault = SOUND_LINK;
  readonly counts = { ...NO_COUNTS };
  readonly affected = new Map<string, number>();
  readonly #options: Required<LinkFaultsOptions>;
  /** Sorted by due time, then by order of arrival. */
  readonly #held: Held[] = [];
  #heldBytes = 0;
  #cancelTimer: () => void = () => undefined;
  /** The due time of the last frame that wasn't reordered. Later frames must not be due before that time. */
  #lastDueAtMs = 0;
  #numbers = 0;
  #lastDelivered = 0;

  constructor(options: Required<LinkFaultsOptions>) {
    this.#options = options;
  }

  send(bytes: number, deliver: () => void, kind = ""): void {
    if (this.#affects(bytes, deliver, kind)) this.affected.set(kind, (this.affected.get(kind) ?? 0) + 1);
  }

  /** Sends the frame, and returns whether the fault has done anything to it. */
  #affects(bytes: number, deliver: () => void, kind: string): boolean {
    const { cut, drop, duplicate } = this.fault;
    if (!cut && !affectsKind(this.fault, kind)) {
      deliver();
      return false;
    }
    if (cut || this.#chance(drop)) {
      this.counts[cut ? "cut" : "dropped"]++;
      return true;
    }
    const isHeld = this.#pass(bytes, deliver);
    if (!this.#chance(duplicate)) return isHeld;
    this.counts.duplicated++;
    this.#pass(bytes, deliver);
    return true;
  }

  release(): void {
    this.#lastDueAtMs = 0;
    for (const held of this.#takeUntil(Number.POSITIVE_INFINITY)) this.#deliver(held);
  }

  discard(): number {
    return this.#takeUntil(Number.POSITIVE_INFINITY).length;
  }

  /** Returns whether the frame was held back. */
  #pass(bytes: number, deliver: () => void): boolean {
    const { clock, random, limits } = this.#options;
    const { delayMs, jitterMs, reorder } = this.fault;
    const now = clock.now();
    const lateMs = delayMs + (jitterMs > 0 ? jitterMs * random() : 0);
    const inOrderAtMs = Math.max(now + lateMs, this.#lastDueAtMs);
    const heldBack = this.#chance(reorder);
    if (!heldBack) this.#lastDueAtMs = inOrderAtMs;
    const dueAtMs = heldBack ? inOrderAtMs + REORDER_MS_MAX * random() : inOrderAtMs;
    const passing: Held = { number: ++this.#numbers, dueAtMs, delayed: lateMs > 0, bytes, deliver };
    const place = this.#held.findLastIndex((held) => held.dueAtMs <= dueAtMs) + 1;
    // If `place` is above 0, another frame is due but still waits for the timer. This frame must not overtake it.
    if (dueAtMs <= now && place === 0) {
      this.#deliver(passing);
      return false;
    }
    if (this.#held.length >= limits.framesMax || this.#heldBytes + bytes > limits.bytesMax) {
      this.counts.overflowed++;
      return true;
    }
    this.#held.splice(place, 0, passing);
    this.#heldBytes += bytes;
    if (place === 0) this.#wait();
    return true;
  }

  #wait(): void {
    const { clock } = this.#options;
    this.#cancelTimer();
    const [first] = this.#held;
    if (first === undefined) return;
    this.#cancelTimer = clock.setTimer(() => {
      for (const held of this.#takeUntil(clock.now())) this.#deliver(held);
    }, first.dueAtMs - clock.now());
  }

  #takeUntil(ms: number): Held[] {
    const next = this.#held.findIndex(({ dueAtMs }) => dueAtMs > ms);
    const taken = this.#held.splice(0, next < 0 ? this.#held.length : next);
    for (const { bytes } of taken) this.#heldBytes -= bytes;
    this.#wait();
    return taken;
  }

  #deliver({ number, delayed, deliver }: Held): void {
    if (delayed) this.counts.delayed++;
    if (number < this.#lastDelivered) this.counts.reordered++;
    this.#lastDelivered = Math.max(this.#lastDelivered, number);
    deliver();
  }

  #chance(share: number): boolean {
    return share > 0 && this.#options.random() < share;
  }
}
