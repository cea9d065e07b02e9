import { isRuntimeTimer, STATUS_TIMER, timerKind } from "@bft/core";
import type { RunningTimer } from "../../world/scheduler.ts";
import type { World } from "../../world/world.ts";
import { HORIZON_MS, type Limits } from "./limits.ts";
import type { Wait } from "./wait.ts";

// Skips idle time, so that a timeout of a day costs no more than one of a second.
//
// While the cluster waits for a long timer, short ones repeat themselves: ticks, heartbeats, and the runtime's resends.
// A timer that has repeated itself often enough during a standstill is held until the next progress. The timers that
// its messages keep restarting are held with it, so that no failure detector notices the pause.
//
// This assumes that more repetitions would have changed nothing. A count of ticks can race with a long timer, so no
// timer is held before `wait.ticksMax` if a rehearsal shows such a count. For counts that no rehearsal shows, some
// whole turns of the leaders are *thorough*, and allow many repetitions. A protocol that needs them decides then.
//
// A cluster can also be busy in vain, with quick views or with later requests. Its long timers are then fired early,
// which assumes that the protocol doesn't need many ticks of one in a row.

/**
 * How many firings of a timer that only resends are played in a standstill: in the first turn of the leaders, in a
 * later thorough turn, and before a dead end. A replica resends its messages at least once in 16 status intervals.
 */
const RESENDS = { first: 18, thorough: 5, spent: 40 };
/** The status timer also renews what a replica may receive. So a held one still fires once in this many steps. */
const STEPS_PER_STATUS = 200;
/** The ticks of any other timer that are played in a brief turn, and the share of `limits.ticks` in a thorough one. */
const TICKS = { brief: 30, thoroughShare: 1 / 20 };

export type CoreTimer = RunningTimer & Readonly<{ replica: number }>;

/** A timer that is due. A client's timer has no `running`. */
interface DueTimer {
  readonly process: number;
  readonly name: string;
  readonly running: RunningTimer | undefined;
  fire(): void;
}

/** What `IdleTime` needs to know of the judge. */
export interface Watched {
  readonly world: World;
  readonly wait: Wait;
  /** The correct replicas that must finish. */
  readonly core: readonly number[];
  /** Whether this timer has fired without bringing any replica closer to acting. False until that is known. */
  isIdle(process: number, timer: string): boolean;
}

/** The first two turns, and then ever fewer: 4, 16, 64 and so on. */
function isThorough(turn: number): boolean {
  return turn === 0 || Number.isInteger(Math.log2(turn) / 2);
}

export class IdleTime {
  readonly #judge: Watched;
  readonly #limits: Limits;
  #held: DueTimer[] = [];
  /** When the first timer of the protocol was held. Null if none is. */
  #pausedAt: number | null = null;

  constructor(judge: Watched, limits: Limits) {
    this.#judge = judge;
    this.#limits = limits;
  }

  get #now(): number {
    return this.#judge.world.scheduler.now;
  }

  /** The running timers of the correct replicas. Those of a deaf one count, because it might still give up the lead. */
  timers(): readonly CoreTimer[] {
    const { world, core } = this.#judge;
    const timersOf = (replica: number) => world.replicas[replica]?.timers.all() ?? [];
    const audible = [...core, ...(world.plan.heal.deaf ?? [])];
    return audible.flatMap((replica) => timersOf(replica).map(({ name, due, ms }) => ({ replica, name, due, ms })));
  }

  /** Fires the timer, or holds it. */
  onDue(timer: DueTimer): void {
    if (!this.#mustHold(timer)) return timer.fire();
    this.#held.push(timer);
    if (!onlyResends(timer)) this.#pausedAt ??= this.#now;
  }

  #mustHold(timer: DueTimer): boolean {
    const { process, name, running } = timer;
    const { standstill } = this.#judge.wait;
    if (this.#now >= HORIZON_MS) return true;
    if (onlyResends(timer)) {
      const { firings } = standstill.of(process, name);
      return firings >= RESENDS.spent || (firings >= this.#resendsPlayed && this.#awaitsTimer(0));
    }
    if (this.#pausedAt !== null && this.#isFed(process, name)) return true;
    const { ticks } = standstill.of(process, timerKind(name));
    if (ticks >= this.#judge.wait.ticksMax) return true;
    return ticks >= this.#ticksPlayed && this.#awaitsTimer(running?.ms ?? 0) && this.#judge.isIdle(process, name);
  }

  get #turn(): number {
    return Math.floor(this.#judge.wait.count / this.#limits.replicas);
  }

  get #resendsPlayed(): number {
    if (this.#turn === 0) return RESENDS.first;
    return isThorough(this.#turn) ? RESENDS.thorough : 0;
  }

  get #ticksPlayed(): number {
    return isThorough(this.#turn) ? TICKS.thoroughShare * this.#limits.ticks : TICKS.brief;
  }

  /** Whether the messages of correct replicas keep restarting this timer, or did until the pause. */
  #isFed(process: number, name: string): boolean {
    const { standstill } = this.#judge.wait;
    const { fedAt } = standstill.of(process, timerKind(name));
    return fedAt !== null && standstill.isLate(fedAt, this.#pausedAt ?? this.#now);
  }

  /** Whether a timer of the protocol that is longer than `ms` will fire, and doesn't merely repeat itself. */
  #awaitsTimer(ms: number): boolean {
    const { standstill } = this.#judge.wait;
    return this.timers().some(({ replica, name, due, ms: longerMs }) => {
      const willFire = longerMs > ms && due >= this.#now && due < HORIZON_MS && !isRuntimeTimer(name);
      return willFire && standstill.of(replica, timerKind(name)).ticks < this.#ticksPlayed && !this.#isFed(replica, name);
    });
  }

  isHeld({ replica, name, due }: CoreTimer): boolean {
    return this.#held.some(({ process, running }) => process === replica && running?.name === name && running.due === due);
  }

  /** Call this at each progress. The held timers go on in the order in which they were due. */
  release(): void {
    if (this.#held.length === 0) return;
    const pausedAt = this.#pausedAt ?? this.#now;
    for (const timer of this.#held.splice(0)) {
      const { due = pausedAt, ms = 0 } = timer.running ?? {};
      const remainingMs = onlyResends(timer) ? 0 : Math.min(due - pausedAt, ms);
      this.#judge.world.scheduler.after(remainingMs, () => this.#retry(timer));
    }
    this.#pausedAt = null;
  }

  /** Call this now and then. If the timer for which the others were held has gone, they have more to play. */
  releaseIfUnneeded(): void {
    const hasMore = (timer: DueTimer) => this.#isRunning(timer) && !this.#mustHold(timer);
    if (this.#held.some(hasMore)) this.release();
  }

  /** Call this after each step of a correct replica. */
  onStep(): void {
    const { world, wait } = this.#judge;
    if (wait.steps % (STEPS_PER_STATUS * this.#limits.replicas) !== 0) return;
    for (const { name, fire } of this.#held) if (name === STATUS_TIMER) world.scheduler.after(0, fire);
    this.#held = this.#held.filter(({ name }) => name !== STATUS_TIMER);
  }

  #retry(timer: DueTimer): void {
    if (this.#isRunning(timer)) this.onDue(timer);
  }

  #isRunning({ process, running }: DueTimer): boolean {
    return running === undefined || this.#judge.world.replicas[process]?.timers.dueAt(running.name) === running.due;
  }

  /**
   * Call this for each view. Quick views prove nothing while a timer might still help. So once half of the needed views
   * have failed, this fires the timers that have run through a quarter of them. Until three quarters have failed, it
   * also lets everybody resend in each view, unless enough time has passed for that anyway.
   */
  hurry(): void {
    const { world, wait } = this.#judge;
    const quarter = Math.ceil(wait.viewsNeeded / 4);
    if (wait.count < 2 * quarter) return;
    this.fireOlderThan(wait.views.at(-1 - quarter)?.at ?? 0);
    if (wait.count >= 3 * quarter || this.#now - wait.beganAt >= this.#limits.quietMs) return;
    for (const timer of this.timers()) if (isRuntimeTimer(timer.name)) this.#fireEarly(timer);
    if (wait.count % this.#limits.replicas !== 0) return;
    for (const client of world.clients) if (!client.isLying) client.retry();
  }

  /** Fires the timers of the protocol that have been running since before this time. */
  fireOlderThan(time: number): void {
    for (const timer of this.timers()) if (!isRuntimeTimer(timer.name) && timer.due - timer.ms < time) this.#fireEarly(timer);
  }

  #fireEarly(timer: CoreTimer): void {
    if (timer.due < HORIZON_MS && !this.isHeld(timer)) this.#judge.world.replicas[timer.replica]?.timers.fire(timer.name);
  }
}

/** The status timer and the timers of clients count nothing. They make sure that no message stays lost. */
function onlyResends({ name, running }: DueTimer): boolean {
  return running === undefined || name === STATUS_TIMER;
}
