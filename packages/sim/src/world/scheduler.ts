interface Task {
  readonly due: number;
  readonly order: number;
  readonly run: () => void;
}

/** More tasks than a search adds to one run. */
const RESERVED = 1_000_000;

/** Virtual time in milliseconds. Simultaneous tasks run in the order in which they were added. */
export class Scheduler {
  now = 0;
  #added = 0;
  /** A binary heap: the task at `i` runs before those at `2i + 1` and `2i + 2`. */
  readonly #tasks: Task[] = [];

  get nextDue(): number {
    return this.#tasks[0]?.due ?? Number.POSITIVE_INFINITY;
  }

  at(due: number, run: () => void): void {
    this.#add({ due: Math.max(due, this.now), order: this.#added++, run });
  }

  /** Returns a function like `at`, whose tasks take their turn as if they had been added now. */
  reserve(): Scheduler["at"] {
    let order = this.#added;
    this.#added += RESERVED;
    return (due, run) => this.#add({ due, order: order++, run });
  }

  #add(task: Task): void {
    const tasks = this.#tasks;
    let place = tasks.length;
    while (place > 0) {
      const parent = (place - 1) >>> 1;
      const above = tasks[parent] as Task;
      if (isBefore(above, task)) break;
      tasks[place] = above;
      place = parent;
    }
    tasks[place] = task;
  }

  after(ms: number, run: () => void): void {
    this.at(this.now + ms, run);
  }

  step(): boolean {
    const next = this.#tasks[0];
    if (next === undefined) return false;
    this.#removeFirst();
    this.now = next.due;
    next.run();
    return true;
  }

  #removeFirst(): void {
    const tasks = this.#tasks;
    const last = tasks.pop() as Task;
    if (tasks.length === 0) return;
    let place = 0;
    for (;;) {
      let child = 2 * place + 1;
      if (child + 1 < tasks.length && isBefore(tasks[child + 1] as Task, tasks[child] as Task)) child += 1;
      const below = tasks[child];
      if (below === undefined || isBefore(last, below)) break;
      tasks[place] = below;
      place = child;
    }
    tasks[place] = last;
  }

  runTo(time: number): void {
    while (this.nextDue <= time) this.step();
    this.now = Math.max(this.now, time);
  }

  /** Unlike `runTo`, leaves the tasks that are due at exactly `time`, so that the caller can act before they run. */
  runBefore(time: number): void {
    while (this.nextDue < time) this.step();
    this.now = Math.max(this.now, time);
  }
}

function isBefore(a: Task, b: Task): boolean {
  return a.due < b.due || (a.due === b.due && a.order < b.order);
}

/** A timer that has started `ms` before it is `due`. */
export type RunningTimer = Readonly<{ name: string; due: number; ms: number }>;

/** The named timers of one simulated process. */
export interface Timers {
  start(name: string, delayMs: number): void;
  /** Fires a running timer at once. */
  fire(name: string): void;
  dueAt(name: string): number | null;
  all(): readonly RunningTimer[];
  cancel(name: string): void;
  clear(): void;
}

/** Decides when a timer that is due fires. `fire` does nothing once that timer has been restarted or cancelled. */
export type OnDue = (name: string, fire: () => void) => void;

/**
 * The process's clock runs at `rate` times the true speed.
 * Starting a running timer restarts it.
 */
export function timersOf(scheduler: Scheduler, rate: number, onFired: (name: string) => void, onDue?: OnDue): Timers {
  /** A timer's earlier tasks stay in the scheduler, but do nothing. */
  const running = new Map<string, RunningTimer>();
  const fire = (name: string) => {
    if (running.delete(name)) onFired(name);
  };
  return {
    start(name: string, delayMs: number): void {
      const task = { name, due: scheduler.now + delayMs / rate, ms: delayMs / rate };
      running.set(name, task);
      const fireIfRunning = () => {
        if (running.get(name) === task) fire(name);
      };
      scheduler.at(task.due, () => (onDue && running.get(name) === task ? onDue(name, fireIfRunning) : fireIfRunning()));
    },
    fire,
    dueAt: (name: string): number | null => running.get(name)?.due ?? null,
    all: () => [...running.values()],
    cancel: (name: string) => void running.delete(name),
    clear: () => running.clear(),
  };
}
