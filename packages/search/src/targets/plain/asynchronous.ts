import type { Random } from "@bft/basics/random";
import { stakeIn, totalStake } from "@bft/core";
import type { Freedom } from "../../driver/freedoms.js";
import { Restarts } from "../../driver/restarts.js";
import type { Strategy } from "../../driver/strategy.js";
import { Cluster, type Ending, type Snapshot, type Step } from "./cluster.js";
import type { Envelope, Post } from "./envelopes.js";
import { Liars, type Timing } from "./liars.js";
import { NetworkFaults } from "./network-faults.js";
import type { PlainNode } from "./node.js";

const EVENTS_MAX = 500;
/** The most timers that fire at one replica in one view. */
const FIRINGS_MAX = 5;
/** A message can arrive this many views late. */
const LATE_VIEWS_MAX = 3;

/** Plays one view in a network that can lose and delay everything. Messages about later views wait for those views. */
export class AsynchronousView {
  readonly #from: Snapshot;
  readonly #strategy: Strategy;
  /** For the order of events. */
  readonly #random: Random;
  readonly #cluster: Cluster;
  readonly #network: NetworkFaults;
  readonly #liars: Liars;
  readonly #restarts: Restarts;
  readonly #queue: Step[] = [];
  readonly #pending: Step[] = [];
  /** For each node, what arrives just before and just after its next timer fires. */
  readonly #before: Step[][];
  readonly #after: Step[][];
  readonly #firings: number[];
  /** The nodes that have sent a message about a later view. */
  readonly #leaving = new Set<number>();
  #view: number;
  /** The kinds of messages that are lost from now on, because one replica has executed a batch. */
  #isCut: (kind: string) => boolean = () => false;

  constructor(from: Snapshot, strategy: Strategy) {
    this.#from = from;
    this.#strategy = strategy;
    this.#random = strategy.choice("order");
    this.#cluster = new Cluster(from, true);
    this.#network = new NetworkFaults(this.#cluster, strategy, from.history === null);
    this.#view = from.view;
    this.#before = from.nodes.map(() => []);
    this.#after = from.nodes.map(() => []);
    this.#firings = from.nodes.map(() => 0);
    const { lateness } = strategy.tuning.liars;
    const options = { strategy, sides: this.#network.sides, lateness };
    this.#liars = new Liars(this.#cluster, options, (lie, to, timing) => this.#sendLie(lie, to, timing));
    const { present } = this.#network;
    this.#restarts = new Restarts(strategy, present);
    this.#cluster.drawRequestOrder(strategy.choice("requests"), strategy.tuning.network.rivalRequest);
  }

  play(): { readonly next: Snapshot; readonly ending: Ending | null } {
    const cluster = this.#cluster;
    const random = this.#random;
    const decided = cluster.decided;
    const { network, timers } = this.#strategy.tuning;
    const isFifo = random.chance(network.fifo);
    const releases = random.chance(network.release) && this.#network.withoutTimeouts.length <= 1;
    const interrupts = this.#strategy.choice("interrupt");
    // At this event, a timer fires although messages are still on their way.
    const interrupt = interrupts.chance(timers.interrupt) ? interrupts.below(timers.interruptWithin) : -1;
    let hasSentUnasked = false;
    this.#begin();
    for (let event = 0; event < EVENTS_MAX && cluster.ending === null && cluster.decided === decided; event++) {
      if (event === interrupt) this.#interrupt(interrupts);
      if (this.#queue.length > 0) {
        this.#apply(this.#nextStep(isFifo));
        this.#liars.afterEvent(this.#view);
      } else if (!hasSentUnasked) {
        hasSentUnasked = true;
        this.#liars.sendUnasked(this.#view);
      } else if (!this.#fireTimer() && !this.#flush() && !(releases && this.#release())) break;
    }
    // In many protocols, each decision begins a new count of views.
    const view = cluster.decided === decided ? this.#nextView : this.#lowestView;
    const pending = [
      ...this.#pending,
      ...this.#queue.filter((step) => step.kind === "message" && cluster.isCorrect(step.envelope.from)),
    ];
    return { next: cluster.close({ pending, view, synchrony: null }), ending: cluster.ending };
  }

  get used(): Iterable<Freedom> {
    return this.#cluster.used;
  }

  #nextStep(isFifo: boolean): Step {
    const queue = this.#queue;
    const { firstReceiver } = this.#network;
    const usual = isFifo || firstReceiver !== null ? 0 : this.#random.below(queue.length);
    const preferred = firstReceiver === null ? -1 : queue.findIndex(({ to }) => to === firstReceiver);
    return queue.splice(preferred === -1 ? usual : preferred, 1)[0] as Step;
  }

  /** The view goes on unless a correct replica has left it, or wants to. */
  get #nextView(): number {
    const cluster = this.#cluster;
    const isLater = ({ view }: { readonly view: number }) => view > this.#view;
    const hasLeft = (id: number) =>
      isLater(cluster.node(id)) || cluster.node(id).state.told.some(({ envelope }) => isLater(envelope));
    return this.#view + Number(cluster.roles.correct.some(hasLeft));
  }

  get #lowestView(): number {
    return Math.min(...this.#cluster.roles.correct.map((id) => this.#cluster.node(id).view));
  }

  #begin(): void {
    const cluster = this.#cluster;
    const { history, pending } = this.#from;
    if (history === null) {
      for (const kind of ["start", "requests"] as const)
        for (const to of cluster.nodes.keys()) cluster.apply({ kind, to, at: 0 });
      this.#view = this.#lowestView;
    }
    for (const step of pending) if (step.kind === "message") this.#carry(step, step.envelope.view < this.#view);
    for (const post of [...cluster.log]) {
      if (history === null) this.#post(post);
      else if (post.envelope.view === this.#view) this.#liars.overhear(post);
    }
    for (const to of this.#network.restarting) {
      this.#apply({ kind: "restart", to, at: 0 });
      // Its timers run only while a request waits.
      if (this.#restarts.awaitsTimeout(to)) this.#apply({ kind: "requests", to, at: 0 });
    }
    const { unaskedFirst } = this.#strategy.tuning.forgeries;
    if (this.#strategy.choice("first word").chance(unaskedFirst)) this.#liars.sendUnasked(this.#view);
  }

  #apply(step: Step): void {
    const cluster = this.#cluster;
    const { correct, liars } = cluster.roles;
    const executed = cluster.nodes[step.to]?.executed ?? 0;
    if (step.kind === "message" && this.#awaitsTimeout(step.to)) return void this.#after[step.to]?.push(step);
    const posts = cluster.apply(step);
    for (const post of posts) this.#post(post);
    const isFirst = cluster.isCorrect(step.to) && cluster.node(step.to).executed > executed && cluster.ahead.length === 1;
    if (isFirst && step.kind === "message") this.#cutAfter(step.envelope.message.kind);
    for (const input of cluster.localInputsOf(step.to, 0, this.#network.isMild ? liars : correct))
      if (!this.#queue.some(({ kind, to }) => kind === input.kind && to === input.to)) this.#queue.push(input);
    const said = posts.map(({ envelope }) => envelope.message.kind);
    if (cluster.ending !== null || !this.#restarts.isDue(step.to, step.kind === "timer", said)) return;
    if (said.length > 0) cluster.used.add("restarts-after-promises");
    this.#restart(step.to);
  }

  #awaitsTimeout(index: number): boolean {
    if (!this.#restarts.awaitsTimeout(index)) return false;
    const node = this.#cluster.node(index);
    return node.view === this.#view && this.#mayFire(node);
  }

  /** The others resend what the replica has lost. Before that, it can get the messages that it had not got. */
  #restart(to: number): void {
    const cluster = this.#cluster;
    const isMessage = (step: Step) => step.kind === "message" && step.to === to && step.envelope.view <= this.#view;
    const heard = cluster.steps.filter(isMessage);
    this.#apply({ kind: "restart", to, at: 0 });
    if (this.#restarts.tempts) {
      const lies = cluster.log.filter(({ author, envelope }) => !cluster.isCorrect(author) && envelope.view === this.#view);
      for (const { envelope } of lies)
        if (!heard.some((step) => step.kind === "message" && step.envelope === envelope)) this.#sendLie(envelope, to, "now");
      this.#queue.push(...this.#pending.filter(isMessage));
    }
    this.#queue.push(...(this.#after[to] as Step[]).splice(0), ...heard);
  }

  #cutAfter(decisive: string): void {
    const lost = this.#network.lostAfterDecision;
    this.#isCut = (kind) => lost === "everything" || (lost === "that kind" && kind === decisive);
    for (const steps of [this.#queue, ...this.#before, ...this.#after])
      for (const step of steps.splice(0)) {
        if (step.kind !== "message" || !this.#isCut(step.envelope.message.kind)) steps.push(step);
        else if (this.#cluster.isCorrect(step.envelope.from) && this.#cluster.isCorrect(step.to)) this.#pending.push(step);
      }
  }

  #post(post: Post): void {
    const cluster = this.#cluster;
    const { envelope, to, author } = post;
    if (envelope.view > this.#view) this.#leaving.add(author);
    else this.#liars.overhear(post);
    for (const node of cluster.nodes) {
      if (node === null || node.id === envelope.from || (to !== null && to !== node.id)) continue;
      // `Liars` decides what correct replicas get from twins.
      if (cluster.isCorrect(author) || !cluster.isCorrect(node.index))
        this.#carry({ kind: "message", envelope, to: node.index, at: 0 }, false);
    }
  }

  #carry(step: Step & { readonly kind: "message" }, isOld: boolean): void {
    const { envelope, to } = step;
    const { from, view } = envelope;
    const network = this.#network;
    if (view < this.#view - LATE_VIEWS_MAX && isOld) return;
    if (view > this.#view) return void this.#pending.push(step);
    if (!this.#cluster.isCorrect(to)) {
      // The second twin stays behind the barrier, so the liars can show a lock or hide it.
      if (to >= this.#from.roles.setting.plan.replicas && network.isBlocked(envelope, to)) return;
      if (network.sides?.[from] === network.sides?.[to] && this.#liars.hears(to, envelope)) this.#queue.push(step);
      return;
    }
    const delivery = this.#isCut(envelope.message.kind) ? "lost" : network.deliveryOf(envelope, to, isOld);
    ({ arrives: this.#queue, delayed: this.#after[to], lost: this.#pending })[delivery]?.push(step);
  }

  #sendLie(lie: Envelope, to: number, timing: Timing): void {
    const envelope = this.#network.isBlocked(lie, to) ? this.#liars.abstention(lie) : lie;
    if (envelope === null) return;
    const place = { now: this.#queue, before: this.#before[to], after: this.#after[to] }[timing];
    if (!this.#isCut(envelope.message.kind)) place?.push({ kind: "message", envelope, to, at: 0 });
  }

  #mayFire(node: PlainNode | null): node is PlainNode {
    if (node === null || node.view > this.#view || this.#network.withoutTimeouts.includes(node.index)) return false;
    return (this.#firings[node.index] as number) < FIRINGS_MAX && node.nextTimer !== null;
  }

  /** Usually fires the shortest timer of all. Returns false if none runs. */
  #fireTimer(): boolean {
    const random = this.#random;
    const { shortestFirst, despiteLie } = this.#strategy.tuning.timers;
    const ready = this.#cluster.nodes.filter((node) => this.#mayFire(node));
    if (ready.length === 0) return false;
    const shortest = Math.min(...ready.map(({ nextTimer }) => nextTimer?.ms ?? 0));
    const victim = ready.find(({ index }) => this.#awaitsTimeout(index));
    const node =
      victim ?? random.pick(random.chance(shortestFirst) ? ready.filter(({ nextTimer }) => nextTimer?.ms === shortest) : ready);
    const lies = (this.#before[node.index] as Step[]).splice(0);
    for (const lie of lies) this.#apply(lie);
    if (this.#mayFire(node) && (lies.length === 0 || random.chance(despiteLie))) this.#fire(node);
    return true;
  }

  #fire(node: PlainNode): void {
    const { index: to, state, nextTimer } = node;
    const timer = this.#random.chance(this.#strategy.tuning.timers.outOfOrder) ? this.#random.pick(state.timers) : nextTimer;
    (this.#firings[to] as number) += 1;
    this.#apply({ kind: "timer", timer: timer?.name ?? "", to, at: 0 });
    this.#queue.push(...(this.#after[to] as Step[]).splice(0));
  }

  #interrupt(random: Random): void {
    const node = random.pick(this.#cluster.nodes);
    if (this.#mayFire(node)) this.#fire(node);
  }

  /** Delivers what has waited for a timer that doesn't run. */
  #flush(): boolean {
    for (const waiting of [...this.#before, ...this.#after]) this.#queue.push(...waiting.splice(0));
    return this.#queue.length > 0;
  }

  /** If the view can't end otherwise, one lost message arrives after all. */
  #release(): boolean {
    const cluster = this.#cluster;
    const { correct, setting } = cluster.roles;
    const decided = cluster.decided;
    const isStuck = (id: number) => {
      const { view, executed } = cluster.node(id);
      return view <= this.#view && executed === decided && !this.#leaving.has(id);
    };
    const stuck = correct.filter(isStuck);
    if (totalStake(setting.plan) - stakeIn(setting.plan, stuck, Number) >= setting.quorum) return false;
    const lost = this.#pending.filter(
      (step) => step.kind === "message" && step.envelope.view <= this.#view && stuck.includes(step.to),
    );
    const near = lost.filter(({ to }) => !this.#network.isolated.includes(to));
    if (lost.length === 0) return false;
    // Later messages are more likely to end the view, and less likely to undo what their loss has caused.
    const choices = near.length > 0 ? near : lost;
    const step = choices[Math.max(this.#random.below(choices.length), this.#random.below(choices.length))] as Step;
    this.#pending.splice(this.#pending.indexOf(step), 1);
    this.#queue.push(step);
    return true;
  }
}
