import type { Scheduler } from "../world/scheduler.js";

/** Unlike an array's `shift`, this queue takes constant time even if many items wait. */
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
}

/** A program uses one core at a time, and waits if all cores are busy. */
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

/** A job runs at once, and reports its cost with `spend`. The function that it returns is called once that time has passed. */
type Job = () => () => void;

export interface Hardware {
  readonly index: number;
  readonly region: number;
  readonly cores: Cores;
  /** Further cores, which only check signatures. */
  readonly helpers: number;
  /** The program's processor time for passing a batch of signatures to a helper and back. */
  readonly handOverUs: number;
  /** The link needs this long for a byte, in each direction. 0 means no limit. */
  readonly msPerByte: number;
}

/** A busy program gives its core to other programs after this time, as in Linux. */
const SLICE_MS = 3;

/** One program on its computer. The program has one thread, so it handles one job at a time. */
export class Computer {
  readonly hardware: Hardware;
  /** When the link will have carried everything that is on its way out or in. */
  outFree = 0;
  inFree = 0;
  bytesOut = 0;
  busyUs = 0;
  helpersUs = 0;
  readonly #scheduler: Scheduler;
  /** The processor time of the job that is running. */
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

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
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
    this.#scheduler.at(this.#scheduler.now + this.#us / 1000, () => {
      finish?.();
      if (this.#jobs.length > 0 && !this.isPaused && this.#scheduler.now < this.#sliceEnds) return this.#work();
      this.#isWorking = false;
      this.hardware.cores.release();
      this.#continue();
    });
  }
}
