import type { Scheduler } from "../world/scheduler.js";

/** First in, first out. Unlike `shift` on an array, this also takes constant time if many items wait. */
export class Queue<T> {
  #items: T[] = [];
  #first = 0;

  get length(): number {
    return this.#items.length - this.#first;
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

  clear(): void {
    this.#items = [];
    this.#first = 0;
  }
}

/** Processor cores. A program uses one of them at a time, and waits if all are busy. */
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

/** A job runs at once, and reports its cost with `spend`. It returns a function, which is called after that much time has passed. */
export type Job = () => () => void;

export interface Hardware {
  /** The index of this computer among all computers, and the index of its region. */
  readonly index: number;
  readonly region: number;
  readonly cores: Cores;
  /** The number of further cores that only check signatures. */
  readonly helpers: number;
  /** The processor time that the program needs to give a helper a batch of signatures, and to take the answer. */
  readonly handOverUs: number;
  /** What the network link carries in each direction, in milliseconds per byte. 0 means that it has no limit. */
  readonly msPerByte: number;
}

/** How long a program can work before other programs get its core, as in Linux. An idle program gives up the core earlier. */
const SLICE_MS = 3;

/** One program on its computer. The program handles one job at a time, like a replica with one thread. */
export class Computer {
  readonly hardware: Hardware;
  /** When the link will have carried everything that is on its way out or in. */
  outFree = 0;
  inFree = 0;
  bytesOut = 0;
  busyUs = 0;
  /** How long the helpers worked, all together. */
  helpersUs = 0;
  readonly #scheduler: Scheduler;
  /** The processor time of the job that is running. */
  #us = 0;
  readonly #jobs = new Queue<Job>();
  /** When each helper will be free. */
  readonly #helpersFree: number[] = [];
  #isWorking = false;
  isPaused = false;
  /** When the program must let others use its core. */
  #sliceEnds = 0;

  constructor(hardware: Hardware, scheduler: Scheduler) {
    this.hardware = hardware;
    this.#scheduler = scheduler;
  }

  spend(us: number): void {
    this.#us += us;
  }

  run(job: Job): void {
    this.#jobs.push(job);
    this.#continue();
  }

  /** Gives a helper work that takes this long. The helper begins it after all its earlier work. */
  help(helper: number, us: number, done: () => void): void {
    const until = Math.max(this.#scheduler.now, this.#helpersFree[helper] ?? 0) + us / 1000;
    this.#helpersFree[helper] = until;
    this.helpersUs += us;
    this.#scheduler.at(until, done);
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.#continue();
  }

  forgetJobs(): void {
    this.#jobs.clear();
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
    this.#scheduler.at(this.#scheduler.now + this.#us / 1000, () => {
      finish?.();
      if (this.#jobs.length > 0 && !this.isPaused && this.#scheduler.now < this.#sliceEnds) return this.#work();
      this.#isWorking = false;
      this.hardware.cores.release();
      this.#continue();
    });
  }
}
