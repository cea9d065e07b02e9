import { isRuntimeTimer, type TraceEvent, timerKind } from "@bft/core";
import { longestWaitMs, type Timing, type Violation } from "@bft/observe";
import { lyingReplicas, type Plan } from "../plan/plan.ts";
import type { Step } from "../world/environment.ts";
import type { World } from "../world/world.ts";
import { viewIn } from "./fruitless-views.ts";

// A cluster that stalls also breaks two other rules: its answers are late, and its memory can grow with each view. So a
// run without a deadline goes on after such a violation, which counts only if there is no stall.
//
// The bound of `bounded-wait` is that of PBFT. A protocol of one file chooses its own timeouts and leaders, so its late
// answer counts only if it is also late in the protocol's own terms (`OwnTimes`).

const SYMPTOMS = ["bounded-wait", "log-bytes"];
/** PBFT's bound lets a lying leader keep its view for eight timeouts (docs/start/guarantees.md). */
const TIMEOUTS_PER_VIEW = 8;
/** A chained protocol needs a few correct leaders in a row. None needs more than so many turns of them. */
const CORRECT_TURNS_MAX = 2;

export class Symptoms {
  readonly #mayStall: boolean;
  readonly #ownTimes: OwnTimes | null;
  readonly #found = new Map<string, Violation>();

  /** @param timing null unless `bounded-wait` judges the run */
  constructor(plan: Plan, timing: Timing | null, world: World) {
    this.#mayStall = plan.without?.includes("liveness") !== true;
    this.#ownTimes = timing && new OwnTimes(plan, timing, world);
    world.defers = (breach) => this.defers(breach);
  }

  /** The first violation that counts. If the run `isUnconfirmed`, nobody knows how long the protocol's timeouts are. */
  deferred(isUnconfirmed: boolean): Violation | null {
    const isExcused = isUnconfirmed || this.hasExcusedWait;
    return [...this.#found.values()].find(({ checker }) => checker !== "bounded-wait" || !isExcused) ?? null;
  }

  /** Whether an answer was later than PBFT's bound, but the protocol's own timeouts or leaders explain that. */
  get hasExcusedWait(): boolean {
    return this.#found.has("bounded-wait") && this.#ownTimes?.hasLateAnswer === false;
  }

  observe(event: TraceEvent): void {
    this.#ownTimes?.observe(event);
  }

  /** Whether the run goes on after this violation. */
  defers(found: Violation): boolean {
    const { checker } = found;
    if (!SYMPTOMS.includes(checker) || (!this.#mayStall && checker !== "bounded-wait")) return false;
    if (!this.#found.has(checker)) this.#found.set(checker, found);
    return true;
  }
}

/**
 * Measures the waits of clients in the protocol's own terms. The bound grows with the protocol's longest timeout, and
 * the clock stops for up to eight timeouts in each view that fails. Once two whole turns of correct leaders have failed
 * in a row, it stops no more.
 */
class OwnTimes {
  readonly #timing: Timing;
  readonly #world: World;
  readonly #liars: readonly number[];
  /** For each open request, what `#countedMs` was at its submission. */
  readonly #open = new Map<string, number>();
  /** The views since the latest execution, and how many of the latest ones have had correct leaders. */
  readonly #views = new Set<number>();
  #correctLeaders = 0;
  /** When the latest view has begun, or a batch was executed. */
  #changedAt = 0;
  /** How often each timer has begun anew at a firing since then. A protocol can count such ticks as one timeout. */
  readonly #firings = new Map<string, number>();
  #longestTimeoutMs = 0;
  #excusedMs = 0;
  #longestWaitMs = 0;

  constructor(plan: Plan, timing: Timing, world: World) {
    this.#timing = timing;
    this.#world = world;
    this.#liars = lyingReplicas(plan);
    const { onStep } = world;
    world.onStep = (step) => {
      onStep?.(step);
      if (!this.#liars.includes(step.replica)) this.#onStep(step);
    };
  }

  get hasLateAnswer(): boolean {
    const oldest = Math.min(this.#countedMs, ...this.#open.values());
    const extraMs = TIMEOUTS_PER_VIEW * Math.max(0, this.#longestTimeoutMs - this.#timing.viewChangeTimeoutMs);
    return Math.max(this.#longestWaitMs, this.#countedMs - oldest) > longestWaitMs(this.#timing, 0) + extraMs;
  }

  /** A clock that stands still during excused views. */
  get #countedMs(): number {
    return this.#world.scheduler.now - this.#excusedMs;
  }

  observe(event: TraceEvent): void {
    if (event.kind === "invoked" || event.kind === "fell-back")
      this.#open.set(`${event.client}/${event.timestamp}`, this.#countedMs);
    if (event.kind === "fell-back") this.#open.delete(`${event.client}/${event.from}`);
    if (event.kind === "answered") this.#onAnswered(`${event.client}/${event.timestamp}`);
    if (!("replica" in event) || this.#liars.includes(event.replica)) return;
    if (event.kind === "executed") return this.#onExecuted();
    const view = viewIn(event);
    if (view !== undefined && !this.#views.has(view)) this.#onView(view, event.replica);
  }

  #onAnswered(request: string): void {
    this.#longestWaitMs = Math.max(this.#longestWaitMs, this.#countedMs - (this.#open.get(request) ?? this.#countedMs));
    this.#open.delete(request);
  }

  #onExecuted(): void {
    this.#views.clear();
    this.#correctLeaders = 0;
    this.#onChange();
  }

  #onView(view: number, replica: number): void {
    const { replicas, scheduler, plan } = this.#world;
    if (this.#correctLeaders <= CORRECT_TURNS_MAX * plan.replicas)
      this.#excusedMs += Math.min(scheduler.now - this.#changedAt, TIMEOUTS_PER_VIEW * this.#longestTimeoutMs);
    const leader = replicas[replica]?.status()?.primary ?? null;
    this.#correctLeaders = leader !== null && this.#liars.includes(leader) ? 0 : this.#correctLeaders + 1;
    this.#views.add(view);
    this.#onChange();
  }

  #onChange(): void {
    this.#changedAt = this.#world.scheduler.now;
    this.#firings.clear();
  }

  #onStep({ replica, input, honest }: Step): void {
    for (const effect of honest) {
      if (effect.kind !== "start-timer" || isRuntimeTimer(effect.timer)) continue;
      const key = `${replica} ${timerKind(effect.timer)}`;
      const firings = (this.#firings.get(key) ?? 0) + (input.kind === "timer-fired" ? 1 : 0);
      this.#firings.set(key, firings);
      this.#longestTimeoutMs = Math.max(this.#longestTimeoutMs, Math.max(1, firings) * effect.delayMs);
    }
  }
}
