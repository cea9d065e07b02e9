import { type Effect, isRuntimeTimer } from "@bft/core";
import type { Telling, World } from "@bft/sim";
import type { Letter, RecordedMoment, Restart, ToldMove } from "./notes.ts";

/** What a `Recording` notes for a loop: the adversary's lies, and the timers that messages restart. */
export class AfterFaults {
  readonly moves: ToldMove[] = [];
  readonly restarts: Restart[] = [];
  readonly #world: World;
  /** A map's iterator also sees later entries, as long as it has never run out. */
  readonly #tellings: Iterator<Telling>;
  #seen = 0;
  readonly #running = new Set<string>();
  readonly #firings = new Map<string, number>();

  constructor(world: World) {
    this.#world = world;
    this.#tellings = world.scripted.told.keys();
  }

  onStep(now: RecordedMoment, replica: number, cause: Letter | string | null, effects: readonly Effect[]): void {
    const letter = cause instanceof Object ? cause : null;
    for (; this.#seen < this.#world.scripted.told.size; this.#seen++) {
      const telling: Telling = this.#tellings.next().value;
      if (letter?.from === telling.replica && replica === telling.receiver) this.#noteMove(now, telling, letter);
    }
    if (typeof cause === "string") this.#onFired(`${replica} ${cause}`);
    for (const effect of effects) {
      if (effect.kind === "cancel-timer") this.#running.delete(`${replica} ${effect.timer}`);
      if (effect.kind !== "start-timer" || isRuntimeTimer(effect.timer)) continue;
      const key = `${replica} ${effect.timer}`;
      const firings = this.#firings.get(key) ?? 0;
      if (letter !== null && this.#running.has(key))
        this.restarts.push({ ...now, replica, timer: effect.timer, ms: effect.delayMs, cause: letter, firings });
      this.#running.add(key);
    }
  }

  #onFired(key: string): void {
    this.#running.delete(key);
    this.#firings.set(key, (this.#firings.get(key) ?? 0) + 1);
  }

  #noteMove(now: RecordedMoment, telling: Telling, letter: Letter): void {
    const origin = this.#world.adversary?.origins.get(telling);
    if (origin !== undefined) this.moves.push({ ...now, ...origin, letter, receiver: telling.receiver });
  }
}
