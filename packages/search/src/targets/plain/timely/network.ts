import { moreThanFaulty, stakeOf } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import { HORIZON_MS } from "@bft/sim";
import { DELAY_MS_MAX } from "../../../driver/plan.ts";
import { Cluster, type Ending, NOBODY, type Snapshot, type Step } from "../cluster.ts";
import type { Envelope, Post } from "../envelopes.ts";
import { IdleTimers } from "./idle-timers.ts";
import type { Cue, Slowed, Told } from "./plays.ts";
import { type Play, runningIn, type Synchrony } from "./synchrony.ts";

/** For each pair of nodes. A view that needs more counts as stuck. */
const EVENTS_MAX = 48;
/** So many cues of each replica are remembered from one view to the next. */
const SEEN_MAX = 12;
/** Two lies that undo each other are enough to put a timer off for ever. */
const POSTPONING_MAX = 2;

/** `stuck`: nothing is left to happen. `failed`: a view has ended without a decision, or a lie has prolonged it. */
export type TimelyEnding = Ending | "executed" | "finished" | "stuck" | "failed";

/** An adversary that can only delay messages a little, and lie. */
export interface TimelyAdversary {
  isSlow(message: Slowed): boolean;
  /** Gets the cues of one moment, and calls `tell` for its lies. */
  onCues(cues: readonly Cue[], tell: (told: Told) => void): void;
}

const keyOf = ({ kind, name, replica, view }: Cue) => `${kind} ${replica} ${view} ${name}`;

/**
 * Plays one view in which messages take 1 ms, or `DELAY_MS_MAX` if they are slow, and timers fire when they are due.
 * Its events have the order that they have in the simulator (sim/src/world/adversary.ts).
 */
export class TimelyNetwork {
  readonly cluster: Cluster;
  readonly running: readonly number[];
  /** The latest view of a running replica at the beginning. */
  readonly view: number;
  now: number;
  readonly #from: Snapshot;
  readonly #synchrony: Synchrony;
  /** Sorted by time. */
  readonly #queue: Step[];
  readonly #idle: IdleTimers;
  readonly #seen: Set<string>;
  /** The timers that a lie has put off in this view. */
  readonly #putOff = new Set<string>();
  readonly #told: Play["told"][number][] = [];
  readonly #slowed: Slowed[] = [];
  /** Like a TCP connection, a link keeps its order. So messages wait behind a slow one. */
  readonly #busyUntil = new Map<string, number>();
  #postponing: readonly Envelope[];
  #adversary: TimelyAdversary | null = null;
  #cues: Cue[];
  #events = 0;
  #hasExecuted = false;

  /** @param hasTwins whether one twin of each liar follows the run, so that the liars know what it would say */
  constructor(from: Snapshot, hasTwins: boolean) {
    this.#from = from;
    this.#synchrony = from.synchrony as Synchrony;
    this.cluster = new Cluster(from, hasTwins);
    this.running = runningIn(from);
    this.view = this.#latestView;
    this.now = this.#synchrony.now;
    this.#queue = [...from.pending];
    for (const step of from.pending)
      if (step.kind === "message" && step.at - (step.sentAt ?? step.at) > 1)
        this.#busyUntil.set(`${step.envelope.from} ${step.to}`, step.at);
    this.#cues = [...this.#synchrony.cues];
    this.#seen = new Set(this.#synchrony.seen);
    this.#postponing = this.#synchrony.postponing;
    this.#idle = new IdleTimers(this.cluster);
  }

  /**
   * Without an adversary, it goes on after an execution, and the replicas that are behind catch up.
   * @param requests the run is finished once each running replica has executed so many
   */
  play(
    adversary: TimelyAdversary | null,
    requests = this.#from.roles.setting.requests.length,
  ): Readonly<{ next: Snapshot; ending: TimelyEnding }> {
    this.#adversary = adversary;
    this.#alignTwins();
    if (this.#synchrony.plays.length === 0) this.#resend();
    const ending = this.#run(requests);
    const play = { view: this.view, leader: this.cluster.leader, told: this.#told, slowed: this.#slowed, from: this.#from };
    const seen = [...this.#seen].slice(-SEEN_MAX * this.running.length);
    const synchrony = {
      ...this.#synchrony,
      now: this.now,
      plays: [...this.#synchrony.plays, play],
      cues: this.#cues,
      seen,
      postponing: this.#postponing,
    };
    const pending = [...this.#idle.wake(this.now), ...this.#queue].filter((step) => this.#isDue(step));
    return { next: this.cluster.snapshot({ pending, view: this.#latestView, synchrony }), ending };
  }

  /** The latest lies that have put a timer off. */
  get postponing(): readonly Envelope[] {
    return this.#postponing;
  }

  get #latestView(): number {
    let latest = Number.NEGATIVE_INFINITY;
    for (const id of this.running) latest = Math.max(latest, this.cluster.node(id).view);
    return latest;
  }

  #run(requests: number): TimelyEnding {
    const { cluster } = this;
    const eventsMax = EVENTS_MAX * Math.max(5, cluster.roles.setting.plan.replicas) ** 2;
    let hasResent = false;
    while (this.#events < eventsMax) {
      while (this.#cues.length > 0 && cluster.ending === null) this.#offer(this.#cues.splice(0));
      const isHeldAgain = this.#playMoment();
      if (cluster.ending !== null) return cluster.ending;
      if (this.#hasExecuted && this.#adversary !== null) return "executed";
      if (this.#hasExecuted && this.#haveExecuted(requests)) return "finished";
      if (isHeldAgain || (this.#latestView > this.view && !this.#hasExecuted)) return "failed";
      if (this.#adversary === null && this.#isQuiet) this.#helpLaggards();
      if (this.#isQuiet && this.#hasExecuted) return "executed";
      if (this.#queue.some((step) => this.running.includes(step.to) && this.#isDue(step))) continue;
      if (hasResent) break;
      hasResent = true;
      this.#resend();
    }
    return this.#hasExecuted ? "executed" : "stuck";
  }

  /** Whether no message is on its way. */
  get #isQuiet(): boolean {
    return this.#queue.every(({ kind }) => kind === "timer");
  }

  #haveExecuted(requests: number): boolean {
    const { setting } = this.cluster.roles;
    return this.running.every((id) => setting.requestsIn(this.cluster.node(id).state.executed) >= requests);
  }

  /** False for a timer that has been restarted or cancelled, or that would take too long. */
  #isDue(step: Step): boolean {
    if (step.kind !== "timer") return true;
    const { timers = [] } = this.cluster.nodes[step.to]?.state ?? {};
    const isRunning = timers.some(({ name, due, fired }) => name === step.timer && due <= step.at && !fired);
    return isRunning && step.at < HORIZON_MS && !this.#synchrony.down.includes(step.to);
  }

  /** Plays all events of the next millisecond that has one. Returns true at a timer that a lie has put off before. */
  #playMoment(): boolean {
    const queue = this.#queue;
    while (queue[0] !== undefined && !this.#isDue(queue[0])) queue.shift();
    this.now = Math.max(this.now, queue[0]?.at ?? 0);
    for (let [step] = queue; step !== undefined && step.at <= this.now && this.cluster.ending === null; [step] = queue) {
      if (step.kind === "timer" && this.#putOff.has(`${step.to} ${step.timer}`) && this.#isDue(step)) return true;
      queue.shift();
      if (step.kind === "timer") this.#onDue(step);
      else if (!this.#isDelayed(step)) this.#apply(step);
    }
    return false;
  }

  /** The adversary decides this only now, because the message can have been sent in the view before. */
  #isDelayed(step: Step): boolean {
    if (this.#adversary === null || step.kind !== "message" || step.sentAt !== step.at - 1) return false;
    const { message, view, from } = step.envelope;
    const slowed = { kind: message.kind, view, from, to: step.to };
    const link = `${from} ${step.to}`;
    if (this.#adversary.isSlow(slowed)) {
      this.#slowed.push(slowed);
      this.#busyUntil.set(link, step.sentAt + DELAY_MS_MAX);
    }
    const at = this.#busyUntil.get(link) ?? 0;
    if (at <= step.at) return false;
    this.#enqueue({ ...step, at });
    return true;
  }

  #onDue(step: Step & { readonly kind: "timer" }): void {
    if (!this.#isDue(step) || this.#idle.putsToSleep(step)) return;
    if (this.#adversary === null || !this.cluster.isCorrect(step.to)) return this.#apply(step);
    const cue = { name: step.timer, replica: step.to, view: this.cluster.node(step.to).view };
    const before = { ...cue, kind: "before-timer" } as const;
    if (!this.#seen.has(keyOf(before))) this.#offer([before], () => this.#isDue(step));
    if (!this.#isDue(step)) return this.cluster.node(step.to).view === cue.view ? this.#onPutOff(step) : undefined;
    this.#seen.add(keyOf(before));
    this.#apply(step);
    this.#note({ ...cue, kind: "after-timer" });
  }

  #onPutOff({ to, timer }: Step & { readonly kind: "timer" }): void {
    this.#putOff.add(`${to} ${timer}`);
    const lie = this.#told.at(-1)?.lies[0] as Envelope;
    this.#postponing = [...this.#postponing.filter(({ content }) => content !== lie.content), lie].slice(-POSTPONING_MAX);
  }

  #offer(cues: readonly Cue[], isInTime = () => true): void {
    this.#adversary?.onCues(cues, (told) => {
      if (!isInTime()) return;
      this.#told.push({ ...told, known: this.cluster.log.length });
      for (const to of told.receivers)
        for (const envelope of told.lies) this.#apply({ kind: "message", envelope, to, at: this.now });
    });
  }

  /** A line of a transcript waits for the first such event in a view. */
  #note(cue: Cue): void {
    const { size } = this.#seen;
    if (this.#seen.add(keyOf(cue)).size > size) this.#cues.push(cue);
  }

  #apply(step: Step): void {
    const { cluster, now } = this;
    const node = cluster.nodes[step.to];
    if (!node || cluster.ending !== null) return;
    const { view, executed, state } = node;
    const { timers } = state;
    const said = cluster.apply(step.at === now ? step : { ...step, at: now });
    const isCorrect = cluster.isCorrect(step.to);
    this.#events += 1;
    if (state.timers !== timers) this.#startTimers(step.to, timers);
    if (isCorrect && this.#adversary !== null) {
      const about = { replica: step.to, view: node.view };
      if (node.view !== view) this.#note({ ...about, kind: "enters", name: "" });
      for (const { envelope } of said) this.#note({ ...about, kind: "sends", name: envelope.message.kind });
    }
    if (isCorrect) {
      this.#hasExecuted ||= node.executed > executed;
      if (this.#idle.isNews(step, said) || node.view !== view || node.executed > executed)
        for (const timer of this.#idle.wake(now)) this.#enqueue(timer);
    }
    for (const post of said) this.#carry(post);
    for (const input of cluster.localInputsOf(step.to, now + 2, this.running))
      if (!this.#queue.some(({ kind, to }) => kind === input.kind && to === input.to)) this.#enqueue(input);
  }

  #startTimers(to: number, known: Snapshot["nodes"][number]["timers"]): void {
    for (const timer of this.cluster.nodes[to]?.state.timers ?? [])
      if (!timer.fired && !known.includes(timer)) this.#enqueue({ kind: "timer", timer: timer.name, to, at: timer.due });
  }

  /** A twin that has fallen behind takes the state of the slowest correct replica. */
  #alignTwins(): void {
    const { cluster } = this;
    const slowest = this.running.map((id) => cluster.node(id)).reduce((a, b) => (b.view < a.view ? b : a));
    for (const id of cluster.roles.liars) {
      const twin = cluster.nodes[id];
      if (!twin || (twin.view >= slowest.view && twin.executed === slowest.executed)) continue;
      twin.load({ ...slowest.snapshot(), told: [] });
      this.#startTimers(id, []);
      this.#enqueue({ kind: "start", to: id, at: this.now });
    }
  }

  #resend(): void {
    for (const id of this.running) {
      for (const post of this.cluster.node(id).state.told) this.#carry(post);
      for (const input of this.cluster.localInputsOf(id, this.now + 1, this.running)) this.#enqueue(input);
    }
  }

  /** The runtime gives a replica the proofs of the decisions that it has missed, or else the word of f+1 replicas. */
  #helpLaggards(): void {
    const { cluster, running } = this;
    const foremost = cluster.node(running.reduce((a, b) => (cluster.node(b).executed > cluster.node(a).executed ? b : a)));
    for (const node of running.map((id) => cluster.node(id))) {
      const key = `help ${node.id} ${node.executed} ${foremost.executed}`;
      if (node.executed === foremost.executed || this.#seen.has(key)) continue;
      this.#seen.add(key);
      const proofs = cluster.log.filter(({ to, author }) => to === NOBODY && author === foremost.id);
      const witnesses = running.filter((id) => cluster.node(id).executed > node.executed);
      const { plan, protocol } = cluster.roles.setting;
      if (proofs.length === foremost.executed) {
        for (const { envelope } of proofs.slice(node.executed)) this.#send(envelope, node.id);
      } else if (!protocol.toleratesLies || stakeOf(plan, witnesses) >= moreThanFaulty(plan)) {
        node.state.executed = [...node.state.executed, foremost.state.executed[node.executed] as Batch];
        this.#hasExecuted = true;
        this.#enqueue({ kind: "start", to: node.id, at: this.now + 1 });
      }
    }
  }

  #carry({ envelope, to, author }: Post): void {
    const { cluster } = this;
    for (const node of cluster.nodes) {
      if (node === null || node.id === envelope.from || (to !== null && to !== node.id)) continue;
      if (!cluster.isCorrect(node.id)) this.#enqueue({ kind: "message", envelope, to: node.id, at: this.now + 1 });
      else if (cluster.isCorrect(author) && this.running.includes(node.id)) this.#send(envelope, node.id);
    }
  }

  #send(envelope: Envelope, to: number): void {
    this.#enqueue({ kind: "message", envelope, to, sentAt: this.now, at: this.now + 1 });
  }

  #enqueue(step: Step): void {
    const queue = this.#queue;
    let place = queue.length;
    while (place > 0 && (queue[place - 1] as Step).at > step.at) place -= 1;
    queue.splice(place, 0, step);
  }
}
