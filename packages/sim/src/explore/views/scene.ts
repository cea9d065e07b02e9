import { range } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import type { Random } from "../../base/random.js";
import type { Tactic } from "../tactic.js";
import { Actor } from "./actor.js";
import { type ActorState, UNBORN } from "./actor-state.js";
import { type Envelope, type Post, votesIn } from "./envelopes.js";
import type { Cast } from "./setting.js";

/** One input of the actor with the index `to`. The time `at` counts only once the network is timely. */
export type Step = Readonly<{ to: number; at: number }> &
  Readonly<
    | { kind: "letter"; envelope: Envelope; sentAt?: number }
    | { kind: "timer"; timer: string }
    | { kind: "batch"; batch: Batch; from: number }
    | { kind: "requests" | "start" | "restart" }
  >;

/** A cluster between two views. The actors of replicas come first, in the order of their ids, then the second twins. */
export interface Situation {
  readonly cast: Cast;
  readonly actors: readonly Readonly<ActorState>[];
  /** All that correct replicas and twins have said. */
  readonly log: readonly Post[];
  /** What has not arrived yet. */
  readonly pending: readonly Step[];
  readonly trail: Trail | null;
  /** The next view to play. */
  readonly view: number;
  /** Null until the network is timely. */
  readonly calm: Calm | null;
}

/** The inputs of the correct replicas in one view, and the views before it. */
export type Trail = Readonly<{ steps: readonly Step[]; depth: number; before: Trail | null }>;

export interface Calm {
  /** What happened before the network became timely. */
  readonly after: Trail | null;
  readonly now: number;
  /** The times at which views have ended since then. */
  readonly ends: readonly number[];
  /** The tactics that have worked in those of these views that a correct replica has led. */
  readonly tactics: readonly Tactic[];
  /** The correct replicas that have crashed for good. */
  readonly down: readonly number[];
}

export function beginningOf(cast: Cast): Situation {
  const actors = new Array(cast.setting.plan.replicas + cast.liars.length).fill(UNBORN);
  return { cast, actors, log: [], pending: [], trail: null, view: 0, calm: null };
}

export function leaderIn({ cast, actors }: Situation): number {
  const states = cast.correct.map((id) => actors[id] as ActorState);
  return states.reduce((a, b) => (b.view > a.view ? b : a)).leader ?? 0;
}

/** The steps of the trail, oldest first, without those of `after`. */
export function stepsOf(trail: Trail | null, after: Trail | null = null): readonly Step[] {
  return trail === null || trail === after ? [] : [...stepsOf(trail.before, after), ...trail.steps];
}

/** `spoiled`: a lie has made the rules throw. A real replica would undo the event, but an actor can't. */
export type Ending = "fork" | "broke" | "spoiled";

const NONE: readonly never[] = [];

/** A cluster while one view is played. */
export class Scene {
  readonly cast: Cast;
  /** Null for a twin that is left out, or whose rules have thrown. */
  readonly actors: (Actor | null)[];
  readonly log: Post[];
  readonly steps: Step[] = [];
  /** The leader of the latest view, as far as it is known when the scene begins. */
  readonly leader: number;
  ending: Ending | null = null;
  readonly #from: Situation;

  /** @param hasTwins false if the liars say nothing of their own in this view */
  constructor(from: Situation, hasTwins: boolean) {
    const { setting, liars, correct } = from.cast;
    const { replicas } = setting.plan;
    this.cast = from.cast;
    this.actors = from.actors.map((state, index) =>
      hasTwins || correct.includes(index) ? new Actor(setting, liars[index - replicas] ?? index, index, state) : null,
    );
    this.log = [...from.log];
    this.leader = leaderIn(from);
    this.#from = from;
  }

  /** The actor of a correct replica. */
  actor(id: number): Actor {
    return this.actors[id] as Actor;
  }

  /** Draws which request each actor gets first, if that is still open. The twins of a liar get different ones. */
  lean(random: Random): void {
    const leanings: number[] = [];
    for (const id of this.fromLeader) leanings[id] = random.below(2);
    for (const actor of this.actors)
      if (actor !== null) actor.leaning = (leanings[actor.id] as number) ^ Number(actor.index !== actor.id);
  }

  /** The replica at this distance from the leader. */
  afterLeader(distance: number): number {
    return (this.leader + distance) % this.cast.setting.plan.replicas;
  }

  /** All replicas, in the order of their distance from the leader. */
  get fromLeader(): readonly number[] {
    return range(this.cast.setting.plan.replicas).map((distance) => this.afterLeader(distance));
  }

  /** How many batches all correct replicas have executed. */
  get decided(): number {
    let least = Number.POSITIVE_INFINITY;
    for (const id of this.cast.correct) least = Math.min(least, this.actor(id).executed);
    return least;
  }

  /** The correct replicas that have executed more than another one. */
  get ahead(): readonly number[] {
    const { decided } = this;
    return this.cast.correct.filter((id) => this.actor(id).executed > decided);
  }

  isCorrect(index: number): boolean {
    return this.cast.correct.includes(index);
  }

  isAccepted(envelope: Envelope): boolean {
    const { setting, correct } = this.cast;
    const judge = this.actor(correct[0] as number);
    envelope.isAccepted ??= this.isCorrect(envelope.from)
      ? judge.accepts(envelope)
      : setting.isAsDeclared(envelope.message) &&
        votesIn(envelope).every((vote) => this.isAccepted(vote)) &&
        judge.accepts(envelope);
    return envelope.isAccepted;
  }

  /** Returns what the actor sends. */
  happen(step: Step): readonly Post[] {
    const actor = this.actors[step.to];
    if (!actor || !this.#concerns(actor, step)) return NONE;
    const isCorrect = this.isCorrect(step.to);
    const executed = actor.executed;
    if (isCorrect) this.steps.push(step);
    try {
      const posts = this.#react(actor, step);
      for (const post of posts) this.#note(post, isCorrect);
      if (actor.executed > executed) this.#onExecuted(actor, isCorrect);
      return posts;
    } catch {
      if (!isCorrect) this.actors[step.to] = null;
      else this.ending = step.kind === "letter" && !this.isCorrect(step.envelope.from) ? "spoiled" : "broke";
      return NONE;
    }
  }

  #concerns(actor: Actor, step: Step): boolean {
    if (step.kind === "letter") return !actor.drops(step.envelope) && this.isAccepted(step.envelope);
    if (step.kind === "timer") return actor.fire(step.timer);
    if (step.kind === "batch") return actor.state.wanted.includes(step.batch.digest);
    return step.kind !== "requests" || actor.lacksRequests;
  }

  #react(actor: Actor, step: Step): readonly Post[] {
    const { state } = actor;
    switch (step.kind) {
      case "letter":
        return actor.react(step.envelope, step.at);
      case "restart": {
        const next = actor.restarted();
        this.actors[step.to] = next;
        return next.react(null, step.at);
      }
      case "requests":
        return this.cast.setting.requests.flatMap(() => {
          if (actor.lacksRequests) state.arrived += 1;
          return actor.react(null, step.at);
        });
      case "batch":
        state.fetched = [...state.fetched, step.batch];
        state.wanted = state.wanted.filter((digest) => digest !== step.batch.digest);
        return actor.react(null, step.at);
      default:
        return actor.react(null, step.at);
    }
  }

  #note(post: Post, isCorrect: boolean): void {
    this.log.push(post);
    if (isCorrect) this.cast.setting.observed?.observe(post.envelope.message);
  }

  #onExecuted(actor: Actor, isCorrect: boolean): void {
    const { setting, correct } = this.cast;
    // Any replica can ask for the proof of a decision, so liars know it. It goes to no other replica.
    for (const proof of actor.proofs.splice(0))
      this.#note({ envelope: setting.envelope(actor.id, proof, actor.view), to: NOBODY, author: actor.index }, isCorrect);
    const { executed } = actor.state;
    const differs = (id: number) => this.actor(id).state.executed.some((batch, i) => (executed[i] ?? batch) !== batch);
    if (isCorrect && correct.some(differs)) this.ending = "fork";
  }

  /** The inputs that need no message: the clients' requests, and the batches that the actor has asked for. */
  errandsOf(index: number, at: number, holders: readonly number[]): readonly Step[] {
    const actor = this.actors[index];
    if (!actor) return NONE;
    if (actor.lacksRequests) return [{ kind: "requests", to: index, at }];
    if (actor.state.wanted.length === 0) return NONE;
    return this.cast.setting.batches.flatMap((batch) => {
      if (!actor.state.wanted.includes(batch.digest)) return [];
      const from = holders.find((id) => id !== index && (!this.isCorrect(id) || this.actor(id).held(batch.digest) !== null));
      return from === undefined ? [] : { kind: "batch", batch, from, to: index, at };
    });
  }

  /** Ends the scene. */
  close(next: Pick<Situation, "pending" | "view" | "calm">): Situation {
    const { cast, actors, trail: before } = this.#from;
    const trail = { steps: this.steps, depth: (before?.depth ?? 0) + 1, before };
    const states = actors.map((state, index) => this.actors[index]?.snapshot() ?? state);
    return { cast, actors: states, log: this.log, trail, pending: next.pending, view: next.view, calm: next.calm };
  }
}

/** The receiver of the proof of a decision. */
export const NOBODY = -1;

/** Whether liars can know this message. They hear all that leaves a replica. */
export function isPublic({ envelope, to }: Post): boolean {
  return to !== envelope.from;
}
