import type { Random } from "../../base/random.js";
import type { Tactic } from "../tactic.js";
import type { Actor } from "./actor.js";
import type { Envelope, Post } from "./envelopes.js";
import { Liars, type Timing } from "./liars.js";
import { type Ending, Scene, type Situation, type Step } from "./scene.js";
import { Weather } from "./weather.js";

const EVENTS_MAX = 500;
/** The most timers that fire at one replica in one view. */
const FIRINGS_MAX = 5;
/** A message can arrive this many views late. */
const LATE_VIEWS_MAX = 3;

/** Plays one view in a network that can lose and delay everything. Messages about later views wait for those views. */
export class RoughView {
  readonly #from: Situation;
  readonly #tactic: Tactic;
  /** For the order of events. */
  readonly #random: Random;
  readonly #scene: Scene;
  readonly #weather: Weather;
  readonly #liars: Liars;
  readonly #queue: Step[] = [];
  readonly #pending: Step[] = [];
  /** For each actor, what arrives just before and just after its next timer fires. */
  readonly #before: Step[][];
  readonly #after: Step[][];
  readonly #firings: number[];
  /** The actors that have sent a message about a later view. */
  readonly #leaving = new Set<number>();
  #view: number;
  /** The kinds of messages that are lost from now on, because one replica has executed a batch. */
  #isCut: (kind: string) => boolean = () => false;

  constructor(from: Situation, tactic: Tactic) {
    this.#from = from;
    this.#tactic = tactic;
    this.#random = tactic.choice("order");
    this.#scene = new Scene(from, true);
    this.#weather = new Weather(this.#scene, tactic, from.trail === null);
    this.#view = from.view;
    this.#before = from.actors.map(() => []);
    this.#after = from.actors.map(() => []);
    this.#firings = from.actors.map(() => 0);
    const habits = { tactic, sides: this.#weather.sides, lateness: tactic.choice("lateness").pick([0, 0, 0.3]) };
    this.#liars = new Liars(this.#scene, habits, (lie, to, timing) => this.#sendLie(lie, to, timing));
    this.#scene.lean(tactic.choice("requests"));
  }

  play(): { readonly next: Situation; readonly ending: Ending | null } {
    const scene = this.#scene;
    const random = this.#random;
    const decided = scene.decided;
    const isFifo = random.chance(0.4);
    const releases = random.chance(0.85) && this.#weather.sleepers.length <= 1;
    const surprises = this.#tactic.choice("surprise");
    // At this event, a replica restarts, or one of its timers fires although messages are still on their way.
    const surprise = surprises.chance(0.2) ? surprises.below(40) : -1;
    let hasImprovised = false;
    this.#begin();
    for (let event = 0; event < EVENTS_MAX && scene.ending === null && scene.decided === decided; event++) {
      if (event === surprise) this.#surprise(surprises);
      if (this.#queue.length > 0) {
        this.#happen(this.#nextStep(isFifo));
      } else if (!hasImprovised) {
        hasImprovised = true;
        this.#liars.improvise(this.#view);
      } else if (!this.#fireTimer() && !this.#flush() && !(releases && this.#release())) break;
    }
    // In many protocols, each decision begins a new count of views.
    const view = scene.decided === decided ? this.#nextView : this.#lowestView;
    const pending = [
      ...this.#pending,
      ...this.#queue.filter((step) => step.kind === "letter" && scene.isCorrect(step.envelope.from)),
    ];
    return { next: scene.close({ pending, view, calm: null }), ending: scene.ending };
  }

  #nextStep(isFifo: boolean): Step {
    const queue = this.#queue;
    const { favourite } = this.#weather;
    const usual = isFifo || favourite !== null ? 0 : this.#random.below(queue.length);
    const preferred = favourite === null ? -1 : queue.findIndex(({ to }) => to === favourite);
    return queue.splice(preferred === -1 ? usual : preferred, 1)[0] as Step;
  }

  /** The view goes on unless a correct replica has left it, or wants to. */
  get #nextView(): number {
    const scene = this.#scene;
    const isLater = ({ view }: { readonly view: number }) => view > this.#view;
    const hasLeft = (id: number) =>
      isLater(scene.actor(id)) || scene.actor(id).state.told.some(({ envelope }) => isLater(envelope));
    return this.#view + Number(scene.cast.correct.some(hasLeft));
  }

  get #lowestView(): number {
    return Math.min(...this.#scene.cast.correct.map((id) => this.#scene.actor(id).view));
  }

  #begin(): void {
    const scene = this.#scene;
    const { trail, pending } = this.#from;
    if (trail === null) {
      for (const kind of ["start", "requests"] as const) for (const to of scene.actors.keys()) scene.happen({ kind, to, at: 0 });
      this.#view = this.#lowestView;
    }
    for (const step of pending) if (step.kind === "letter") this.#carry(step, step.envelope.view < this.#view);
    for (const post of [...scene.log]) {
      if (trail === null) this.#post(post);
      else if (post.envelope.view === this.#view) this.#liars.overhear(post);
    }
    for (const to of this.#weather.restarting) this.#happen({ kind: "restart", to, at: 0 });
    if (this.#tactic.choice("first word").chance(0.3)) this.#liars.improvise(this.#view);
  }

  #happen(step: Step): void {
    const scene = this.#scene;
    const { correct, liars } = scene.cast;
    const executed = scene.actors[step.to]?.executed ?? 0;
    for (const post of scene.happen(step)) this.#post(post);
    const isFirst = scene.isCorrect(step.to) && scene.actor(step.to).executed > executed && scene.ahead.length === 1;
    if (isFirst && step.kind === "letter") this.#cutAfter(step.envelope.message.kind);
    for (const errand of scene.errandsOf(step.to, 0, this.#weather.isMild ? liars : correct))
      if (!this.#queue.some(({ kind, to }) => kind === errand.kind && to === errand.to)) this.#queue.push(errand);
  }

  #cutAfter(decisive: string): void {
    const lost = this.#weather.lostAfterDecision;
    this.#isCut = (kind) => lost === "everything" || (lost === "that kind" && kind === decisive);
    for (const steps of [this.#queue, ...this.#before, ...this.#after])
      for (const step of steps.splice(0)) {
        if (step.kind !== "letter" || !this.#isCut(step.envelope.message.kind)) steps.push(step);
        else if (this.#scene.isCorrect(step.envelope.from) && this.#scene.isCorrect(step.to)) this.#pending.push(step);
      }
  }

  #post(post: Post): void {
    const scene = this.#scene;
    const { envelope, to, author } = post;
    if (envelope.view > this.#view) this.#leaving.add(author);
    else this.#liars.overhear(post);
    for (const actor of scene.actors) {
      if (actor === null || actor.id === envelope.from || (to !== null && to !== actor.id)) continue;
      // `Liars` decides what correct replicas get from twins.
      if (scene.isCorrect(author) || !scene.isCorrect(actor.index))
        this.#carry({ kind: "letter", envelope, to: actor.index, at: 0 }, false);
    }
  }

  #carry(step: Step & { readonly kind: "letter" }, isOld: boolean): void {
    const { envelope, to } = step;
    const { from, view } = envelope;
    const weather = this.#weather;
    if (view < this.#view - LATE_VIEWS_MAX && isOld) return;
    if (view > this.#view) return void this.#pending.push(step);
    if (!this.#scene.isCorrect(to)) {
      if (weather.sides?.[from] === weather.sides?.[to] && this.#liars.hears(to, envelope)) this.#queue.push(step);
      return;
    }
    const fate = this.#isCut(envelope.message.kind) ? "lost" : weather.fateOf(envelope, to, isOld);
    ({ arrives: this.#queue, delayed: this.#after[to], lost: this.#pending })[fate]?.push(step);
  }

  #sendLie(envelope: Envelope, to: number, timing: Timing): void {
    const place = { now: this.#queue, before: this.#before[to], after: this.#after[to] }[timing];
    if (!this.#isCut(envelope.message.kind)) place?.push({ kind: "letter", envelope, to, at: 0 });
  }

  #mayFire(actor: Actor | null): actor is Actor {
    if (actor === null || actor.view > this.#view || this.#weather.sleepers.includes(actor.index)) return false;
    return (this.#firings[actor.index] as number) < FIRINGS_MAX && actor.nextTimer !== null;
  }

  /** Usually fires the shortest timer of all. Returns false if none runs. */
  #fireTimer(): boolean {
    const random = this.#random;
    const ready = this.#scene.actors.filter((actor) => this.#mayFire(actor));
    if (ready.length === 0) return false;
    const shortest = Math.min(...ready.map(({ nextTimer }) => nextTimer?.ms ?? 0));
    const actor = random.pick(random.chance(0.8) ? ready.filter(({ nextTimer }) => nextTimer?.ms === shortest) : ready);
    const lies = (this.#before[actor.index] as Step[]).splice(0);
    for (const lie of lies) this.#happen(lie);
    // Often, what the lies have caused is still on its way when the timer fires.
    if (this.#mayFire(actor) && (lies.length === 0 || random.chance(0.5))) this.#fire(actor);
    return true;
  }

  #fire(actor: Actor): void {
    const { index: to, state, nextTimer } = actor;
    const timer = this.#random.chance(0.1) ? this.#random.pick(state.timers) : nextTimer;
    (this.#firings[to] as number) += 1;
    this.#happen({ kind: "timer", timer: timer?.name ?? "", to, at: 0 });
    this.#queue.push(...(this.#after[to] as Step[]).splice(0));
  }

  #surprise(random: Random): void {
    const actor = random.pick(this.#scene.actors);
    if (actor !== null && random.chance(0.25)) this.#happen({ kind: "restart", to: actor.index, at: 0 });
    else if (this.#mayFire(actor)) this.#fire(actor);
  }

  /** Delivers what has waited for a timer that doesn't run. */
  #flush(): boolean {
    for (const waiting of [...this.#before, ...this.#after]) this.#queue.push(...waiting.splice(0));
    return this.#queue.length > 0;
  }

  /** If the view can't end otherwise, one lost message arrives after all. */
  #release(): boolean {
    const scene = this.#scene;
    const { correct, liars, setting } = scene.cast;
    const decided = scene.decided;
    const isStuck = (id: number) => {
      const { view, executed } = scene.actor(id);
      return view <= this.#view && executed === decided && !this.#leaving.has(id);
    };
    const stuck = correct.filter(isStuck);
    if (correct.length - stuck.length + liars.length >= setting.quorum) return false;
    const lost = this.#pending.filter(
      (step) => step.kind === "letter" && step.envelope.view <= this.#view && stuck.includes(step.to),
    );
    const near = lost.filter(({ to }) => !this.#weather.absent.includes(to));
    if (lost.length === 0) return false;
    // Later messages are more likely to end the view, and less likely to undo what their loss has caused.
    const choices = near.length > 0 ? near : lost;
    const step = choices[Math.max(this.#random.below(choices.length), this.#random.below(choices.length))] as Step;
    this.#pending.splice(this.#pending.indexOf(step), 1);
    this.#queue.push(step);
    return true;
  }
}
