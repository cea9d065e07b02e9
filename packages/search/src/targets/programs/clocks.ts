import { getOrCreate } from "@bft/core";
import type { Step, World } from "@bft/sim";
import type { Script } from "./script.ts";

/** A timer that is a little shorter than the measured timeout can still be that timeout. */
const TIMEOUT_SHARE = 0.9;
/** The names that a transcript can hold. */
const NAME = /^.{0,99}\S$/;

/** Lets the timeouts of a student's program fire early. If they double, a run would consist of the ticks in between. */
export class Clocks {
  /** The longest timeout that has been cut short. A recovery can have to wait for such ones. */
  longestMs = 0;
  readonly #world: World;
  readonly #script: Script;
  readonly #timeoutMs: number;
  /** The duration of each timer of each process. */
  readonly #timers = new Map<number, Map<string, number>>();

  constructor(world: World, script: Script, timeoutMs: number) {
    this.#world = world;
    this.#script = script;
    this.#timeoutMs = timeoutMs;
  }

  note({ process, honest }: Step): void {
    for (const effect of honest)
      if (effect.kind === "start-timer") getOrCreate(this.#timers, process, () => new Map()).set(effect.timer, effect.delayMs);
  }

  /** Fires the timers that are too short for a timeout, such as those for sending again. */
  tick(process: number): void {
    for (const [timer, ms] of this.#running(process))
      if (ms < TIMEOUT_SHARE * this.#timeoutMs) this.#script.carryOut({ kind: "fire", replica: process, timer });
  }

  #running(process: number): readonly (readonly [name: string, ms: number])[] {
    const dueAt = (name: string) => this.#world.replicas[process]?.timers.dueAt(name) ?? null;
    return [...(this.#timers.get(process) ?? [])].filter(([name]) => dueAt(name) !== null && NAME.test(name));
  }

  /** Fires the longest timeout of this process. */
  timeOut(process: number): void {
    const [first] = this.#running(process)
      .filter(([, ms]) => ms >= TIMEOUT_SHARE * this.#timeoutMs)
      .sort(([, a], [, b]) => b - a);
    if (first === undefined) return;
    const [timer, ms] = first;
    this.longestMs = Math.max(this.longestMs, ms);
    this.#script.carryOut({ kind: "fire", replica: process, timer });
  }
}
