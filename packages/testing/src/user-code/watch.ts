import { getHeapStatistics } from "node:v8";
import { distinct } from "@bft/core";
import type { Roots } from "@bft/modules";
import { tellSupervisor } from "@bft/modules/supervised";
import { noteWork } from "@bft/sim/work";
import { abandon } from "./warnings.ts";

/** A rule usually takes microseconds. */
const CALL_MS_MAX = 4_000;
/** V8 ends the whole process when a single list reaches about twice this size. */
const CALL_BYTES_MAX = 512 * 2 ** 20;
const STEPS_PER_CHECK = 64;
const BRIEF_STEPS_MAX = 128_000;
const MEMORY_EVERY_MS = 20;
/** A process can be stopped, or wait at a breakpoint. So a single gap between two checks counts at most this much. */
const GAP_MS_MAX = 500;
const CALLS_PER_BEAT = 4_096;
/** The cost of a replica's step in a budget of work includes so many steps in each call of its rules. */
const USUAL_STEPS = 256;

/**
 * Ends the command if one call into a user's module takes too much time or memory, and names the line.
 *
 * Nothing can interrupt a loop in the same thread, so the instrumented code calls `check` every few steps. A limit in
 * time can't be replayed, which is why this ends the command and reports no finding. Code that blocks outside the
 * module never calls `check`; the supervisor ends that.
 */
export class CallWatch {
  /** The steps until the next `check`. For speed, the instrumented code counts them down itself. */
  fuel = STEPS_PER_CHECK;
  /** The instrumented code sets an entry for each stretch of statements that has run. */
  readonly ran: Uint8Array;
  /** While this is set, a single-shot protocol adds its variables. */
  roots: Roots | null = null;
  readonly #placesOf: (error: Error) => readonly string[];
  #calls = 0;
  /** The fuel that the latest call has got so far. Refuelling depends on the clock, but the fuel used does not. */
  #fuelGiven = STEPS_PER_CHECK;
  #checksLeft = Number.POSITIVE_INFINITY;
  /** The call that was running at the last check. */
  #checked = { call: -1, spentMs: 0, bytes: Number.POSITIVE_INFINITY };
  #checkedAtMs = 0;
  #measuredAtMs = 0;
  #thrown: Readonly<{ value: unknown; trace: Error }> | null = null;

  /** @param placesOf finds the user's places in a stack; it returns at least one text */
  constructor(placesOf: (error: Error) => readonly string[], stretches = 0) {
    this.#placesOf = placesOf;
    this.ran = new Uint8Array(stretches);
  }

  /** Call this before each call into the module. It charges the steps of the previous one to the budget of work. */
  enter(): void {
    const steps = this.#fuelGiven - this.fuel;
    this.#fuelGiven = this.fuel;
    if (steps > USUAL_STEPS) noteWork("step of the rules", steps - USUAL_STEPS);
    if (++this.#calls % CALLS_PER_BEAT === 0) tellSupervisor({ kind: "progress" });
  }

  /** Throws a RangeError into `run` if it takes too many steps. */
  briefly<T>(run: () => T): T {
    this.#checksLeft = BRIEF_STEPS_MAX / STEPS_PER_CHECK;
    this.#refuel(STEPS_PER_CHECK);
    try {
      return run();
    } finally {
      this.#checksLeft = Number.POSITIVE_INFINITY;
    }
  }

  check(): void {
    if (--this.#checksLeft < 0) throw new RangeError("this call takes too many steps");
    const nowMs = performance.now();
    const gapMs = nowMs - this.#checkedAtMs;
    this.#checkedAtMs = nowMs;
    // Slow steps might allocate much. But a brief call must end at the same step on a busy machine.
    const isBrief = Number.isFinite(this.#checksLeft);
    this.#refuel(gapMs > MEMORY_EVERY_MS && !isBrief ? 0 : STEPS_PER_CHECK);
    if (this.#checked.call === this.#calls) this.#spend(Math.min(gapMs, GAP_MS_MAX));
    else this.#checked = { call: this.#calls, spentMs: 0, bytes: Number.POSITIVE_INFINITY };
    if (nowMs - this.#measuredAtMs < MEMORY_EVERY_MS) return;
    this.#measuredAtMs = nowMs;
    this.#measureMemory();
  }

  #refuel(fuel: number): void {
    this.#fuelGiven += fuel - this.fuel;
    this.fuel = fuel;
  }

  #spend(ms: number): void {
    const { spentMs } = this.#checked;
    this.#checked.spentMs += ms;
    // Some calls come without `enter`, such as the callbacks of promises. They have ended when the event loop turns.
    if (spentMs <= GAP_MS_MAX && spentMs + ms > GAP_MS_MAX) setImmediate(() => this.enter()).unref();
    if (spentMs + ms > CALL_MS_MAX) this.#stop(`has not returned for ${CALL_MS_MAX / 1_000} s; look for an endless loop there`);
  }

  #measureMemory(): void {
    const { used_heap_size: heap, external_memory: buffers, heap_size_limit: limit } = getHeapStatistics();
    this.#checked.bytes = Math.min(this.#checked.bytes, heap + buffers);
    // V8 limits its heap, but not the buffers.
    if (heap + buffers - this.#checked.bytes > CALL_BYTES_MAX || buffers > limit)
      this.#stop("uses more and more memory; look for a list that grows without end");
  }

  #stop(what: string): never {
    const [place, ...callers] = distinct(this.#placesOf(new Error()));
    const calledFrom = callers.length === 0 ? "" : `, called from ${callers.slice(0, 2).join(" and ")},`;
    return abandon(`the code at ${place}${calledFrom} ${what}`);
  }

  /** A value such as a text has no stack of its own. */
  thrown(value: unknown): unknown {
    if (!(value instanceof Error)) this.#thrown = { value, trace: new Error() };
    return value;
  }

  traceOf(value: unknown): Error | null {
    return this.#thrown !== null && this.#thrown.value === value ? this.#thrown.trace : null;
  }
}
