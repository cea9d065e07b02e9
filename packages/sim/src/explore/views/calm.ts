import { getOrCreate, range, without } from "@bft/core";
import type { Random } from "../../base/random.js";
import type { Tactic } from "../tactic.js";
import type { Actor } from "./actor.js";
import type { Envelope, Post } from "./envelopes.js";
import { Liars, type Timing } from "./liars.js";
import { type Calm, type Ending, Scene, type Situation, type Step } from "./scene.js";

/** Once the network is timely, no message of a correct replica takes longer. That is a hundredth of the timeout. */
export const DELAY_MS_MAX = 50;
/** The time at which the network becomes timely. All timers that run then count as started at 0. */
export const CALM_FROM_MS = 1;
const EVENTS_MAX = 600;

/** `stuck`: the view does not end. `stalled`: it has ended without a decision. */
export type CalmEnding = Ending | "decided" | "stuck" | "stalled";

/** `random` is for the choices that are no part of the tactic. */
export type Adversary = Readonly<{ tactic: Tactic; random: Random }>;

/** The network becomes timely: the running replicas resend their latest messages, and all others are lost. */
export function calmed(from: Situation, down: readonly number[]): Situation {
  const actors = from.actors.map((state) => ({ ...state, timers: state.timers.map((timer) => ({ ...timer, due: timer.ms })) }));
  return { ...from, actors, pending: [], view: -1, calm: { after: from.trail, now: CALM_FROM_MS, ends: [], tactics: [], down } };
}

/**
 * Whether a timer of a correct replica has run during a whole turn of the leaders. Views can follow each other at the
 * speed of the network. They prove no livelock as long as such a timer might still help.
 */
export function awaitsTimer({ cast, actors, calm }: Situation): boolean {
  const turnBegan = calm?.ends.at(-1 - cast.setting.plan.replicas) ?? Number.NEGATIVE_INFINITY;
  const timers = without(cast.correct, ...(calm?.down ?? [])).flatMap((id) => actors[id]?.timers ?? []);
  return timers.some(({ fired, due, ms }) => !fired && due - ms < turnBegan);
}

/**
 * Plays one view in which all messages of correct replicas arrive in time, and timers fire when they are due.
 * An adversary chooses each delay and leads the liars. Without one, all messages are fast, and the liars are silent.
 */
export class CalmView {
  readonly #from: Situation;
  readonly #calm: Calm;
  readonly #adversary: Adversary | null;
  readonly #scene: Scene;
  readonly #liars: Liars | null;
  readonly #running: readonly number[];
  readonly #delays = new Map<string, (from: number, to: number) => number>();
  /** Sorted by time. */
  readonly #queue: Step[] = [];
  readonly #before: Envelope[][];
  readonly #after: Envelope[][];
  /** So many timers of twins fire early, at this time. */
  readonly #haste = { at: 0, firings: 0 };
  #now: number;
  /** The latest view that f+1 running correct replicas have reached. */
  #view = 0;

  constructor(from: Situation, adversary: Adversary | null) {
    this.#from = from;
    this.#calm = from.calm as Calm;
    this.#adversary = adversary;
    this.#scene = new Scene(from, adversary !== null);
    this.#running = without(from.cast.correct, ...this.#calm.down);
    this.#before = from.actors.map(() => []);
    this.#after = from.actors.map(() => []);
    this.#now = this.#calm.now;
    const habits = adversary?.tactic.choice("liars");
    const send = (lie: Envelope, to: number, timing: Timing) => this.#sendLie(lie, to, timing);
    this.#liars =
      adversary !== null && from.cast.liars.length > 0 && habits?.chance(0.9)
        ? new Liars(this.#scene, { tactic: adversary.tactic, sides: null, lateness: habits.pick([0.4, 0.8]) }, send)
        : null;
    if (adversary !== null) this.#scene.lean(adversary.random);
  }

  play(): { readonly next: Situation; readonly ending: CalmEnding } {
    const ran = this.#run();
    // The runtime brings replicas that are behind up to date, which actors don't imitate.
    const ending = (ran === "stuck" || ran === "stalled") && !this.#isEven ? "decided" : ran;
    // The other replicas leave the view a little later, and the lies that wait for their timers must not be lost.
    for (const to of this.#running)
      for (const envelope of this.#before[to] ?? []) {
        const due = this.#scene.actor(to).nextTimer?.due ?? 0;
        if (due >= this.#now) this.#enqueue({ kind: "letter", envelope, to, at: due });
      }
    const { ends, tactics } = this.#calm;
    const worked = this.#adversary !== null && this.#running.includes(this.#scene.leader) ? [this.#adversary.tactic] : [];
    const calm = { ...this.#calm, now: this.#now, ends: [...ends, this.#now], tactics: [...tactics, ...worked] };
    return { next: this.#scene.close({ pending: this.#queue, view: this.#view, calm }), ending };
  }

  #run(): CalmEnding {
    const scene = this.#scene;
    const answered = this.#answered;
    let hasResent = false;
    let views = this.#views;
    this.#begin(views[0] as number);
    for (let event = 0; event < EVENTS_MAX; event++) {
      if (!this.#next()) {
        if (hasResent) break;
        hasResent = true;
        this.#resend();
      }
      if (scene.ending !== null) return scene.ending;
      if (this.#answered > answered) return "decided";
      const before = views;
      views = this.#views;
      this.#view = before[scene.cast.setting.plan.faults] ?? (before[0] as number);
      // The view ends when the first replica leaves it, so that the next view decides when its messages arrive.
      const hasLeft = views.some((view, i) => view > (before[i] as number) && view > this.#view);
      if (hasLeft && this.#view > this.#from.view && this.#now > this.#calm.now + DELAY_MS_MAX) return "stalled";
    }
    return "stuck";
  }

  #begin(view: number): void {
    for (const step of this.#from.pending) {
      if (step.kind !== "letter" || step.sentAt === undefined) this.#enqueue(step);
      else this.#send(step.envelope, step.to, step.sentAt);
    }
    if (this.#calm.ends.length === 0) this.#resend();
    if (this.#liars === null) return;
    const haste = this.#adversary?.tactic.choice("haste");
    if (haste?.chance(0.2)) Object.assign(this.#haste, { at: this.#now + DELAY_MS_MAX + 1, firings: haste.pick([2, 4]) });
    for (const post of [...this.#scene.log]) if (post.envelope.view >= view) this.#liars.overhear(post);
    this.#liars.improvise(view);
  }

  /** The views of the running correct replicas, the latest first. */
  get #views(): readonly number[] {
    return this.#running.map((id) => this.#scene.actor(id).view).sort((a, b) => b - a);
  }

  get #answered(): number {
    let count = 0;
    for (const id of this.#running) {
      const { state, nothing } = this.#scene.actor(id);
      for (const batch of state.executed) if (batch !== nothing) count += 1;
    }
    return count;
  }

  get #isEven(): boolean {
    return new Set(this.#running.map((id) => this.#scene.actor(id).executed)).size === 1;
  }

  #resend(): void {
    for (const id of this.#running) {
      for (const post of this.#scene.actor(id).state.told) this.#carry(post);
      for (const errand of this.#scene.errandsOf(id, this.#now + 1, this.#running)) this.#enqueue(errand);
    }
  }

  /** Returns false if nothing is left to happen to a correct replica. */
  #next(): boolean {
    let waiting: Actor | null = null;
    let due = Number.POSITIVE_INFINITY;
    let isAlive = this.#queue.length > 0;
    for (const actor of this.#scene.actors) {
      const timer = actor === null || this.#calm.down.includes(actor.index) ? null : actor.nextTimer;
      if (actor === null || timer === null) continue;
      isAlive ||= this.#scene.isCorrect(actor.index);
      const isHasty = !this.#scene.isCorrect(actor.index) && this.#haste.firings > 0;
      const at = isHasty ? Math.min(timer.due, this.#haste.at) : timer.due;
      if (at < due) [waiting, due] = [actor, at];
    }
    if (!isAlive) return false;
    const [step] = this.#queue;
    if (step !== undefined && step.at <= due) {
      this.#now = step.at;
      this.#happen(this.#queue.shift() as Step);
    } else if (waiting !== null) this.#onDue(waiting, due);
    return true;
  }

  #onDue({ index: to, state, nextTimer }: Actor, due: number): void {
    const at = Math.max(this.#now, due);
    const lies = this.#before[to] as Envelope[];
    const isLast = state.timers.filter(({ fired }) => !fired).length === 1;
    this.#now = at;
    if (!this.#scene.isCorrect(to)) this.#haste.firings -= 1;
    if (lies.length > 0 && (isLast || this.#adversary?.tactic.choice(`timer ${nextTimer?.name}`).chance(0.5) === true)) {
      for (const envelope of lies.splice(0)) this.#happen({ kind: "letter", envelope, to, at });
      return;
    }
    this.#happen({ kind: "timer", timer: nextTimer?.name ?? "", to, at });
    for (const envelope of (this.#after[to] as Envelope[]).splice(0)) this.#sendLie(envelope, to, "now");
  }

  #happen(step: Step): void {
    for (const post of this.#scene.happen(step)) {
      this.#carry(post);
      this.#liars?.overhear(post);
    }
    for (const errand of this.#scene.errandsOf(step.to, this.#now + 2, this.#running))
      if (!this.#queue.some(({ kind, to }) => kind === errand.kind && to === errand.to)) this.#enqueue(errand);
  }

  #carry({ envelope, to, author }: Post): void {
    const scene = this.#scene;
    for (const actor of scene.actors) {
      if (actor === null || actor.id === envelope.from || (to !== null && to !== actor.id)) continue;
      const { index } = actor;
      if (!scene.isCorrect(index)) {
        if (this.#liars?.hears(index, envelope) !== false)
          this.#enqueue({ kind: "letter", envelope, to: index, at: this.#now + 1 });
      } else if (scene.isCorrect(author) && this.#running.includes(index)) this.#send(envelope, index, this.#now);
    }
  }

  #send(envelope: Envelope, to: number, sentAt: number): void {
    const delay = getOrCreate(this.#delays, envelope.message.kind, () => this.#drawDelays(envelope.message.kind));
    this.#enqueue({
      kind: "letter",
      envelope,
      to,
      sentAt,
      at: Math.min(sentAt + DELAY_MS_MAX, Math.max(this.#now + 1, sentAt + delay(envelope.from, to))),
    });
  }

  #drawDelays(kind: string): (from: number, to: number) => number {
    const random = this.#adversary?.tactic.choice(`delays of ${kind}`);
    if (random === undefined) return () => 1;
    const { replicas } = this.#scene.cast.setting.plan;
    const distance = random.below(replicas);
    // Instead of a faulty replica, the tactic means the one before it.
    const one = range(replicas)
      .map((back) => this.#scene.afterLeader(distance + replicas - back))
      .find((id) => this.#running.includes(id));
    const slowIf = (isSlow: boolean) => (isSlow ? DELAY_MS_MAX : 2);
    return random.pick<(from: number, to: number) => number>([
      () => slowIf(false),
      () => slowIf(true),
      (from) => slowIf(from === one),
      (from) => slowIf(from === one),
      (from) => slowIf(from === one),
      (_, to) => slowIf(to === one),
      (_, to) => slowIf(to !== one),
      () => slowIf(random.chance(0.5)),
      () => 1 + random.below(DELAY_MS_MAX),
    ]);
  }

  #sendLie(envelope: Envelope, to: number, timing: Timing): void {
    if (this.#calm.down.includes(to)) return;
    if (timing === "now") this.#enqueue({ kind: "letter", envelope, to, at: this.#now + 1 });
    else (timing === "before" ? this.#before : this.#after)[to]?.push(envelope);
  }

  #enqueue(step: Step): void {
    this.#queue.splice(this.#queue.findLastIndex(({ at }) => at <= step.at) + 1, 0, step);
  }
}
