import type { Random } from "@bft/basics/random";
import type { Freedom } from "../../../driver/freedoms.ts";
import type { Strategy } from "../../../driver/strategy.ts";
import { ballotOf, countOf } from "../ballots.ts";
import { Cluster, type Ending, NOBODY, type Snapshot, type Step } from "../cluster.ts";
import type { Envelope, Post } from "../envelopes.ts";
import { Forger } from "../forgery/forger.ts";
import type { PlainNode } from "../node.ts";
import type { Timer } from "../node-state.ts";
import { isShort } from "../short-timers.ts";
import { Accomplices } from "./accomplices.ts";
import { Censor, type Delivery } from "./censor.ts";
import type { Goal } from "./goal.ts";
import { timeOutBefore } from "./impatience.ts";
import { impostorsOf } from "./impostors.ts";
import { Latecomers } from "./latecomers.ts";
import type { Stances } from "./stance.ts";
import { Tempter } from "./tempter.ts";

const EVENTS_MAX = 1_500;
/** The most views in one try. Four replicas have three turns each as the leader. */
const VIEWS_MAX = 12;

/** Offers lies beside those that the tempter draws. The messages of each inner list are told together. */
export type FurtherLies = (cluster: Cluster, stances: Stances) => readonly (readonly Envelope[])[];

/** How an attempt to overturn a decision has ended. */
export type Overturned = Readonly<{
  next: Snapshot;
  ending: Ending | null;
  /** Whether rivals have got their quorums, or a replica has executed one. */
  hasWon: boolean;
  views: number;
  used: Iterable<Freedom>;
}>;

/**
 * One replica has executed a batch, and this adversary wants the others to execute another one. Random faults rarely
 * get there, because a single message about the decision spoils the run. So at each moment, it does the first of these
 * things that is possible:
 *
 * 1. deliver what doesn't speak for the decision (censor.ts), with the liars' copies of it
 * 2. lie (accomplices.ts, tempter.ts)
 * 3. fire a timer
 * 4. concede one message that speaks for the decision
 *
 * It takes back each step with which a replica would execute that batch. In the same way, it can play against a batch
 * that only has votes so far (goal.ts).
 */
export class Overturn {
  readonly #cluster: Cluster;
  readonly #strategy: Strategy;
  readonly #random: Random;
  readonly #goal: Goal;
  readonly #isNewRun: boolean;
  readonly #restarts: boolean;
  readonly #isImpatient: boolean;
  readonly #dissents: boolean;
  readonly #quorumsMax: number;
  readonly #stances: Stances;
  readonly #censor: Censor;
  readonly #accomplices: Accomplices;
  readonly #tempter: Tempter;
  readonly #latecomers: Latecomers | null;
  readonly #furtherLies: FurtherLies | undefined;
  /** Of the replicas that take part: the correct ones that lack the decision, and all of them. */
  readonly #undecided: readonly number[];
  readonly #everybody: readonly number[];
  /** The kinds and views in which the liars have spoken against the decision, or at least not for it. */
  readonly #spoken = new Set<string>();
  readonly #shownToTwins = new Set<Envelope>();
  /** Each timer fires once in a view. */
  readonly #fired = new Set<string>();
  /** The keys of the ballots that have a vote of a correct replica. */
  readonly #ballots = new Set<string>();
  /** The correct replicas whose short timer might belong to the decision, and those that have restarted instead. */
  readonly #learning = new Set<number>();
  readonly #interrupted = new Set<number>();
  #view = 0;
  #views = 0;
  #viewsMax: number;
  #temptations = 0;
  #hasNews = true;
  #hasWon = false;

  constructor(from: Snapshot, strategy: Strategy, goal: Goal, furtherLies?: FurtherLies) {
    const { setting, correct, liars } = from.roles;
    const { stances, present, hidesOnlyBatch } = goal;
    const cluster = new Cluster(from, false);
    const forger = new Forger(cluster, strategy.choice("forgeries"), strategy.tuning);
    this.#cluster = cluster;
    this.#strategy = strategy;
    this.#random = strategy.choice("overturn");
    this.#goal = goal;
    this.#isNewRun = from.history === null;
    this.#restarts = from.roles.restarts ?? this.#random.chance(strategy.tuning.restarts.between);
    this.#isImpatient = from.isRewound !== true && this.#random.chance(strategy.tuning.overturn.impatient);
    this.#dissents = strategy.choice("dissent").chance(strategy.tuning.overturn.liarsDissent);
    this.#stances = stances;
    this.#censor = new Censor(strategy, goal, setting.phases);
    this.#accomplices = new Accomplices(cluster, strategy, stances, forger);
    this.#tempter = new Tempter(cluster, strategy, stances, forger);
    this.#latecomers = this.#isImpatient && strategy.tuning.overturn.hasLatecomers ? new Latecomers(cluster, stances) : null;
    this.#furtherLies = furtherLies;
    this.#undecided = present.filter((id) => cluster.node(id).executed < stances.seq);
    this.#everybody = [...liars, ...present];
    this.#viewsMax = hidesOnlyBatch ? 2 : 1 + this.#random.pick(strategy.tuning.overturn.turns) * setting.plan.replicas;
    this.#quorumsMax = Number.isFinite(goal.quorums) ? countOf(from).full.length + goal.quorums : goal.quorums;
    for (const id of correct) cluster.node(id).preferredRequest = stances.rivalOrder;
  }

  /** @param onState gets the cluster whenever a replica is the first to vote for something */
  play(onState?: (state: Snapshot) => void): Overturned {
    const cluster = this.#cluster;
    const impostors = this.#goal.hidesOnlyBatch ? impostorsOf(cluster, this.#stances.batch) : null;
    const isHopeless = impostors?.length === 0;
    for (const envelope of impostors ?? []) this.#censor.add(envelope, this.#undecided, "twin");
    if (!isHopeless) this.#begin();
    for (let event = 0; !isHopeless && event < EVENTS_MAX && cluster.ending === null && !this.#hasWon; event++) {
      const ballots = this.#ballots.size;
      if (!this.#deliver(this.#censor.next() ?? this.#latecomers?.release()) && !this.#push()) break;
      if (this.#ballots.size > ballots && cluster.ending === null) onState?.(cluster.snapshot());
    }
    const next = cluster.snapshot();
    return { next, ending: cluster.ending, hasWon: this.#hasWon, views: this.#views, used: cluster.used };
  }

  #begin(): void {
    const cluster = this.#cluster;
    const { liars, correct } = cluster.roles;
    if (this.#isNewRun) for (const to of correct) cluster.apply({ kind: "start", to, at: 0 });
    const earlier = [...cluster.log];
    this.#views = 1;
    this.#view = Math.max(...this.#undecided.map((id) => cluster.node(id).view));
    for (const to of this.#undecided) {
      if (this.#restarts) this.#restart(to);
      this.#apply({ kind: "requests", to, at: 0 });
      this.#learning.add(to);
    }
    for (const liar of liars) this.#accomplices.imitate(liar, cluster.node(this.#random.pick(this.#undecided)));
    for (const id of this.#goal.hidesOnlyBatch ? [] : [...liars, ...this.#undecided])
      this.#censor.proofsMax.set(id, this.#stances.proofAt(cluster.node(id).snapshot()));
    if (!this.#random.chance(this.#strategy.tuning.overturn.keepIgnorant)) this.#censor.levelUp();
    const oldest = Math.min(...this.#undecided.map((id) => cluster.node(id).view)) - 1;
    for (const post of earlier)
      if (post.to !== NOBODY && (cluster.isCorrect(post.author) || this.#stances.of(post.envelope) === "against"))
        this.#post(post, post.envelope.view < oldest);
  }

  /** Nothing is on its way. Returns false if the adversary gives up. */
  #push(): boolean {
    const nodes = this.#undecided.map((id) => this.#cluster.node(id));
    const foremost = nodes.reduce((a, b) => (b.view > a.view ? b : a));
    if (foremost.view !== this.#view) {
      if (this.#views >= this.#viewsMax) return false;
      this.#view = foremost.view;
      this.#views += 1;
      this.#temptations = 0;
      this.#hasNews = true;
    }
    if (this.#lie(nodes, foremost) || this.#beginWork() || this.#concede("before timeouts", this.#everybody)) return true;
    // A timeout would waste the view, unless the slower replicas have had their chance to reach it.
    const slower = nodes.filter(({ view }) => view < foremost.view).map(({ id }) => id);
    return [slower, this.#everybody].some((ids) => this.#fireTimer(ids) || this.#concede("last resort", ids)) || this.#disclose();
  }

  /** Concedes a message that would set a replica to work for a short time, so that a restart can interrupt it. */
  #beginWork(): boolean {
    if (this.#goal.interrupts !== true) return false;
    const { setting } = this.#cluster.roles;
    const delivery = this.#censor.concedeIf(({ envelope, to }) => {
      if (!this.#undecided.includes(to) || this.#interrupted.has(to) || envelope.view < this.#view) return false;
      const node = this.#cluster.node(to);
      const isNew = (timer: Timer) => isShort(setting, timer) && !node.state.timers.some(({ name }) => name === timer.name);
      return node.tryOut([envelope], 0)?.node.state.timers.some(isNew) === true;
    });
    if (delivery !== undefined) this.#learning.add(delivery.to);
    return this.#deliver(delivery);
  }

  /** Lets one more replica learn of the decision, so that as many as possible stay ignorant. */
  #disclose(): boolean {
    const { proofsMax } = this.#censor;
    const highest = Math.max(...proofsMax.values());
    const ignorant = [...proofsMax.keys()].filter((id) => proofsMax.get(id) !== highest);
    const isLevel = ignorant.length === 0;
    if (isLevel && !(Number.isFinite(highest) && this.#random.chance(this.#strategy.tuning.overturn.disclose))) return false;
    const id = this.#random.pick(isLevel ? [...proofsMax.keys()] : ignorant);
    proofsMax.set(id, isLevel ? Number.POSITIVE_INFINITY : highest);
    return true;
  }

  #lie(nodes: readonly PlainNode[], foremost: PlainNode): boolean {
    const { liars } = this.#cluster.roles;
    if (liars.length === 0 || !this.#hasNews || this.#temptations >= this.#strategy.tuning.overturn.temptationsMax) return false;
    this.#hasNews = false;
    this.#temptations += 1;
    for (const liar of liars) {
      const isBehind = this.#cluster.node(liar).view < foremost.view;
      if (isBehind) this.#accomplices.imitate(liar, foremost);
      if (isBehind || (liar === foremost.leader && this.#temptations === 1)) this.#apply({ kind: "start", to: liar, at: 0 });
    }
    for (const envelope of this.#tempter.liesFor(nodes, this.#furtherLies?.(this.#cluster, this.#stances))) {
      this.#noteLie(envelope);
      this.#cluster.log.push({ envelope, to: null, author: envelope.from });
      for (const to of this.#undecided) this.#deliver({ envelope, to });
    }
    return true;
  }

  #noteLie(lie: Envelope): void {
    if (ballotOf(this.#cluster.roles.setting, lie) !== null) return;
    this.#spoken.add(`${lie.message.kind} ${lie.view}`);
    this.#censor.withdrawRivalsOf(lie);
  }

  #concede(urgency: "before timeouts" | "last resort", receivers: readonly number[]): boolean {
    return this.#deliver(this.#censor.concede(urgency, receivers));
  }

  /** Fires the shortest timer, because a leader often waits a little before it proposes. Twins come first. */
  #fireTimer(ids: readonly number[]): boolean {
    let next: Readonly<{ to: number; timer: string; ms: number; key: string }> | null = null;
    for (const to of ids) {
      const { view, executed, state } = this.#cluster.node(to);
      for (const { name: timer, ms, fired } of view > this.#view ? [] : state.timers) {
        const key = `${to} ${executed} ${view} ${timer}`;
        if (!fired && !this.#fired.has(key) && (next === null || ms < next.ms)) next = { to, timer, ms, key };
      }
    }
    if (next === null) return false;
    this.#fired.add(next.key);
    if (this.#interrupts(next)) {
      this.#interrupted.add(next.to);
      this.#extend();
      this.#restart(next.to);
      this.#apply({ kind: "requests", to: next.to, at: 0 });
    } else for (const step of this.#cluster.firingsOf(this.#cluster.node(next.to), next.timer)) this.#apply(step);
    return true;
  }

  /** A replica that restarts while it learns of the decision might keep the claim to know it, but not the batch. */
  #interrupts({ to, ms }: Readonly<{ to: number; ms: number }>): boolean {
    if (this.#goal.interrupts !== true || !isShort(this.#cluster.roles.setting, { ms })) return false;
    return this.#learning.delete(to) && this.#random.chance(this.#strategy.tuning.restarts.interrupt.timers);
  }

  /** The twins hear whatever a correct replica hears, and so stay in step. */
  #deliver(delivery: Pick<Delivery, "envelope" | "to"> | undefined): boolean {
    if (delivery === undefined) return false;
    const { envelope, to } = delivery;
    if (!this.#shownToTwins.has(envelope)) {
      this.#shownToTwins.add(envelope);
      for (const liar of this.#cluster.roles.liars)
        if (!this.#cluster.node(liar).hasHeard(envelope)) this.#apply({ kind: "message", envelope, to: liar, at: 0 });
    }
    // The same message again would let the replica finish its work after all.
    if (this.#interrupted.has(to) && this.#stances.of(envelope) === "for") return true;
    if (!this.#cluster.isCorrect(to) || this.#latecomers?.holdsBack(delivery)) return true;
    if (this.#isImpatient) this.#timeOutBefore(envelope, to);
    this.#apply({ kind: "message", envelope, to, at: 0 });
    return true;
  }

  /** The censor treats the timeout as old, and so keeps it for a later play. */
  #timeOutBefore(envelope: Envelope, to: number): void {
    const isUseful =
      this.#stances.of(envelope) === "against" || this.#cluster.roles.setting.phases.includes(envelope.message.kind);
    const said = isUseful ? timeOutBefore(this.#cluster, envelope, to, this.#restarts) : null;
    for (const post of said ?? []) this.#post(post, true);
    if (said !== null && this.#restarts) this.#restart(to);
  }

  /** After a success, each replica gets another turn as the leader. */
  #extend(): void {
    const { replicas } = this.#cluster.roles.setting.plan;
    this.#viewsMax = Math.min(VIEWS_MAX, Math.max(this.#viewsMax, this.#views + replicas));
  }

  #restart(to: number): void {
    for (const post of this.#cluster.apply({ kind: "restart", to, at: 0 })) this.#post(post);
  }

  #apply(step: Step): void {
    const cluster = this.#cluster;
    if (cluster.ending !== null || this.#hasWon) return;
    const { seq, batch } = this.#stances;
    const isProvingVote = step.kind === "message" && this.#stances.of(step.envelope) === "for";
    const isWanted = ({ id, state }: PlainNode) =>
      !this.#undecided.includes(id) ||
      (state.executed[seq - 1] !== batch && (!isProvingVote || this.#censor.allows(id, this.#stances.proofIn(state.formed))));
    const said = cluster.isCorrect(step.to) ? cluster.attempt(step, isWanted) : this.#accomplices.apply(step);
    for (const post of said ?? []) this.#post(post);
    this.#hasWon ||= this.#undecided.includes(step.to) && cluster.node(step.to).executed >= seq;
    if (step.kind === "batch" || step.kind === "requests") return;
    for (const input of cluster.localInputsOf(step.to, 0, this.#everybody)) this.#apply(input);
  }

  #post({ envelope, to, author }: Post, isOld = false): void {
    const cluster = this.#cluster;
    const { liars, setting } = cluster.roles;
    const { message, from, view } = envelope;
    const isCorrect = cluster.isCorrect(author);
    const stance = this.#stances.of(envelope);
    // A replica that has decided would learn that the others have moved on, and would then refuse the restarted one.
    const isKeptBehind = (id: number) =>
      this.#goal.interrupts === true && stance === "for" && cluster.isCorrect(id) && !this.#undecided.includes(id);
    const addressed = this.#everybody.filter((id) => (to === null || to === id) && !isKeptBehind(id));
    if (!cluster.isAccepted(envelope)) return;
    if (isCorrect) this.#hasNews = true;
    const ballot = isCorrect ? ballotOf(setting, envelope) : null;
    if (ballot !== null) this.#ballots.add(ballot.key);
    if (ballot !== null && stance === "against") {
      this.#extend();
      this.#hasWon ||= Number.isFinite(this.#quorumsMax) && countOf(cluster).full.length >= this.#quorumsMax;
    }
    if (!isCorrect && stance !== "for") this.#noteLie(envelope);
    if (isCorrect && (!isOld || stance === "against"))
      for (const copy of liars.map((liar) => setting.envelope(liar, message, view)))
        if (cluster.isAccepted(copy))
          this.#censor.add(copy, addressed, this.#spoken.has(`${message.kind} ${view}`) ? "second copy" : "copy");
    if (isCorrect && !isOld && stance === "for" && this.#dissents)
      for (const dissent of this.#tempter.dissentFrom(envelope)) this.#censor.add(dissent, addressed, "twin");
    const receivers = addressed.filter((id) => id !== from && !cluster.nodes[id]?.hasHeard(envelope));
    const origin = isCorrect ? "correct" : "twin";
    this.#censor.add(envelope, receivers, isOld ? "old" : origin);
  }
}
