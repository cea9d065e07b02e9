import { type Digest, getOrCreate, type Ports, type Principal } from "@bft/core";
import { simPorts } from "@bft/lies";
import type { Scheduler } from "../world/scheduler.ts";

/** An array's `shift` gets slow if many items wait. */
export class Queue<T> {
  #items: T[] = [];
  #first = 0;

  get length(): number {
    return this.#items.length - this.#first;
  }

  get first(): T | undefined {
    return this.#items[this.#first];
  }

  push(item: T): void {
    this.#items.push(item);
  }

  shift(): T | undefined {
    const item = this.#items[this.#first++];
    if (this.#first >= this.#items.length || this.#first > 4096) {
      this.#items = this.#items.slice(this.#first);
      this.#first = 0;
    }
    return item;
  }
}

export class Cores {
  #free: number;
  readonly #waiting = new Queue<() => void>();

  constructor(count: number) {
    this.#free = count;
  }

  take(run: () => void): void {
    if (this.#free === 0) return this.#waiting.push(run);
    this.#free -= 1;
    run();
  }

  release(): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free += 1;
    else next();
  }
}

/**
 * A job calls `spend` with its processor time. After that time, the returned function carries out the job's effects.
 */
type Job = () => () => void;

export interface Hardware {
  readonly index: number;
  readonly region: number;
  readonly cores: Cores;
  /** The link needs this long for a byte, in each direction. 0 means no limit. */
  readonly msPerByte: number;
}

/** A busy program gives its core to other programs after this time, as in Linux. */
const SLICE_MS = 3;

/** One program on its computer. The program has one thread, so it handles one job at a time. */
export class Computer {
  readonly hardware: Hardware;
  /** When the network link will have sent (`outFree`) and received (`inFree`) all bytes that wait for it. */
  outFree = 0;
  inFree = 0;
  busyUs = 0;
  helpersUs = 0;
  readonly #scheduler: Scheduler;
  #bytesOut = 0;
  /** What waits for the link, and when it will have left. */
  readonly #leaving = new Queue<{ readonly bytes: number; readonly leftAt: number }>();
  #us = 0;
  #jobs = new Queue<Job>();
  readonly #helperFreeAt: number[] = [];
  #isWorking = false;
  isPaused = false;
  #sliceEnds = 0;

  constructor(hardware: Hardware, scheduler: Scheduler) {
    this.hardware = hardware;
    this.#scheduler = scheduler;
  }

  /** The bytes that have left the computer, without those that still wait for its link. */
  get bytesOut(): number {
    this.#countWhatHasLeft();
    return this.#bytesOut;
  }

  occupyLink(bytes: number, notBefore: number): void {
    this.#countWhatHasLeft();
    this.outFree = Math.max(this.outFree, notBefore, this.#scheduler.now) + bytes * this.hardware.msPerByte;
    this.#leaving.push({ bytes, leftAt: this.outFree });
  }

  #countWhatHasLeft(): void {
    while ((this.#leaving.first?.leftAt ?? Infinity) <= this.#scheduler.now) this.#bytesOut += this.#leaving.shift()?.bytes ?? 0;
  }

  spend(us: number): void {
    this.#us += us;
  }

  run(job: Job): void {
    this.#jobs.push(job);
    this.#continue();
  }

  help(helper: number, us: number, done: () => void): void {
    const until = Math.max(this.#scheduler.now, this.#helperFreeAt[helper] ?? 0) + us / 1000;
    this.#helperFreeAt[helper] = until;
    this.helpersUs += us;
    this.#scheduler.at(until, done);
  }

  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    this.#continue();
  }

  forgetJobs(): void {
    this.#jobs = new Queue();
  }

  #continue(): void {
    if (this.#isWorking || this.isPaused || this.#jobs.length === 0) return;
    this.#isWorking = true;
    this.hardware.cores.take(() => {
      this.#sliceEnds = this.#scheduler.now + SLICE_MS;
      this.#work();
    });
  }

  #work(): void {
    this.#us = 0;
    const finish = this.#jobs.shift()?.();
    this.busyUs += this.#us;
    this.#scheduler.after(this.#us / 1000, () => {
      finish?.();
      if (this.#jobs.length > 0 && !this.isPaused && this.#scheduler.now < this.#sliceEnds) return this.#work();
      this.#isWorking = false;
      this.hardware.cores.release();
      this.#continue();
    });
  }
}

/**
 * Processor time in microseconds.
 * `hashKb` is added for each KiB that is hashed, and `kb` for each KiB that is sent or received.
 * A replica spends `step` on each message or timer, and `execute` on each operation.
 */
export type Costs = Readonly<Record<keyof typeof COST_PROFILES.native, number>>;

/**
 * These costs are fixed, so that results are the same on every machine.
 * `native` models a replica in a fast language, which signs about as fast as libsodium.
 * With `free`, computing takes no time.
 */
export const COST_PROFILES = {
  native: { sign: 17, verify: 43, hash: 0.5, hashKb: 0.6, step: 6, receive: 10, send: 8, kb: 1, execute: 3 },
  free: { sign: 0, verify: 0, hash: 0, hashKb: 0, step: 0, receive: 0, send: 0, kb: 0, execute: 0 },
} as const;

/**
 * All receivers of a message get the same array object, so its digest is cached.
 * Each replica is still charged the time to hash it.
 */
const digests = new WeakMap<Uint8Array, Digest>();

export function meteredPorts(self: Principal, costs: Costs, computer: Computer, isTrusted: boolean): Ports {
  const real = simPorts(self);
  return {
    hash(bytes) {
      computer.spend(costs.hash + (bytes.length / 1024) * costs.hashKb);
      return getOrCreate(digests, bytes, () => real.hash(bytes));
    },
    sign(payload) {
      computer.spend(costs.sign);
      return real.sign(payload);
    },
    verify(signer, payload, signature) {
      computer.spend(costs.verify);
      return isTrusted || real.verify(signer, payload, signature);
    },
  };
}
