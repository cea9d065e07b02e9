import { getOrCreate, isRuntimeTimer, messageIdOf, type Signed, type TraceEvent } from "@bft/core";
import type { Flight, Step, Watcher, World } from "@bft/sim";
import type { MessageFields } from "../recording/notes.ts";
import { RunRecording } from "../recording/recording.ts";
import type { Cutoff } from "./cutoff.ts";

/** The states end after so many steps without a fault or an executed request. */
const STATES_MAX = 20_000;

/** A replica after one of its steps. */
export interface StateAfterStep {
  readonly tick: number;
  readonly at: number;
  readonly view: number;
  readonly leader: number | null;
  readonly executed: number;
  readonly memory: MessageFields;
  readonly slots: ReadonlyMap<number, MessageFields>;
  readonly timers: readonly string[];
  /** The protocol's timer that has caused this step. */
  readonly fired: string | null;
  /** The tick of its latest start. It has forgotten what it had heard before. */
  readonly started: number;
}

/** What a report needs of a run, and also the state of each replica after each step. */
export class BoardRecording implements Watcher {
  readonly run = new RunRecording();
  /** All messages that went out, in that order. */
  readonly sent = new Map<string, Signed>();
  world: World | null = null;
  /** The last tick before the faults end. */
  healed = 0;
  readonly #states = new Map<number, StateAfterStep[]>();
  readonly #cutoff: Cutoff | null;
  #tick = 0;
  #lastKept = STATES_MAX;

  constructor(cutoff: Cutoff | null) {
    this.#cutoff = cutoff;
  }

  readonly onWorld = (world: World): void => {
    this.world = world;
    this.run.onWorld(world);
    this.#cutoff?.onWorld(world);
  };

  readonly observe = (event: TraceEvent): void => this.run.observe(event);

  readonly onFlight = (flight: Flight): void => {
    this.run.onFlight(flight);
    if (this.isWhole) getOrCreate(this.sent, messageIdOf(flight.signed), () => flight.signed);
  };

  readonly onStep = (step: Step): void => {
    this.run.onStep(step);
    this.#cutoff?.onStep(step);
    this.#tick += 1;
    if (this.world?.hasHealed === false) this.healed = this.#tick;
    const { process, replica, machine, input, honest } = step;
    if (process !== replica || !this.isWhole) return;
    const at = this.world?.scheduler.now ?? 0;
    const hasExecuted = honest.some((effect) => effect.kind === "executed" && effect.requests.length > 0);
    if (hasExecuted || at < (this.world?.plan.heal.at ?? 0)) this.#lastKept = this.#tick + STATES_MAX;
    const states = getOrCreate(this.#states, replica, () => []);
    const before = input.kind === "start" ? undefined : states.at(-1);
    const timers = new Set(before?.timers);
    if (input.kind === "timer-fired") timers.delete(input.timer);
    for (const effect of honest) {
      if (effect.kind === "start-timer" && !isRuntimeTimer(effect.timer)) timers.add(effect.timer);
      if (effect.kind === "cancel-timer") timers.delete(effect.timer);
    }
    const started = before?.started ?? this.#tick;
    const { view, primary, lastExecuted } = machine.inspect();
    const { memory = {}, slots = new Map() } = machine.forInvariants?.()?.state ?? {};
    states.push({
      tick: this.#tick,
      at,
      view,
      leader: primary,
      executed: lastExecuted,
      memory,
      slots,
      timers: [...timers],
      fired: input.kind === "timer-fired" && !isRuntimeTimer(input.timer) ? input.timer : null,
      started,
    });
  };

  /** The last tick of which the states are known. */
  get end(): number {
    return Math.min(this.#tick, this.#lastKept);
  }

  /** False if the run has gone on after `end`. */
  get isWhole(): boolean {
    return this.#tick <= this.#lastKept;
  }

  statesOf(replica: number): readonly StateAfterStep[] {
    return this.#states.get(replica) ?? [];
  }

  stateAt(replica: number, tick: number): StateAfterStep | undefined {
    const states = this.statesOf(replica);
    let [low, high] = [0, states.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((states[middle] as StateAfterStep).tick <= tick) low = middle + 1;
      else high = middle;
    }
    return states[low - 1];
  }
}
