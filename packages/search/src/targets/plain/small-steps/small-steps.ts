import type { Random } from "@bft/basics/random";
import { getOrCreate, mostFaulty, without } from "@bft/core";
import type { Hearing } from "../../../tuning/plain.ts";
import type { Tuning } from "../../../tuning/table.ts";
import { Cluster, executedIn, NOBODY, type Snapshot } from "../cluster.ts";
import { drawFalseMemory } from "../false-memory.ts";
import { Repertoire } from "../forgery/repertoire.ts";
import type { PlainNode } from "../node.ts";
import { isShort } from "../short-timers.ts";
import { type InputRules, Inputs } from "./inputs.ts";
import { Split, type Stage } from "./split.ts";
import { isPast, type Topic, Topics } from "./topics.ts";

/** The run is over after so many moves in a row without an effect. */
const IDLE_MOVES_MAX = 12;

/**
 * The general adversary before GST. One move gives some replicas a timer, a lie, a restart, or some messages of one
 * topic. The search can keep the state after any move, so several unlikely choices needn't come up in the same try.
 *
 * Moves that are drawn at random rarely complete a phase. So this adversary follows the protocol's own order: it deals
 * with each topic as it comes up, and fires timers when no topic waits. It departs from that order in three ways: it
 * splits a topic (split.ts), it makes a detour, such as an early timeout, and it cuts some replicas off for a while.
 *
 * One twin of each liar follows the run, so that the liars know what a leader could say. The adversary has no goal, and
 * leaves it to the archive to tell the states apart.
 */
export class SmallSteps {
  readonly cluster: Cluster;
  readonly #random: Random;
  readonly #tuning: Tuning;
  readonly #stage: Stage;
  readonly #topics: Topics;
  readonly #rules: InputRules;
  readonly #inputs: Inputs;
  /** A split also holds for the later messages of its topic. */
  readonly #splits = new Map<Topic, Split>();
  /** Each timer fires once in a view, unless nothing else can happen. Otherwise, a heartbeat would get all moves. */
  readonly #fired = new Set<string>();
  readonly #aligned = new Set<string>();
  readonly #moves: number;
  readonly #losesForwards: boolean;
  /** While this is set, all topics arrive, except at the replicas that are cut off. */
  #isCalm = false;
  #present: readonly number[];
  /** The order in which the correct replicas join the camps of a split. */
  #order: readonly number[];
  #repertoire: Repertoire | null = null;
  /** This is drawn at the first short timer. */
  #isInterrupting: boolean | undefined;

  constructor(from: Snapshot, random: Random, tuning: Tuning) {
    const { setting, correct, liars, restarts } = from.roles;
    const { moves, executions, sparing, fetches, lostForwards } = tuning.smallSteps;
    const cluster = new Cluster(from, true);
    if (from.history === null) cluster.begin(random);
    else cluster.drawRequestOrder(random, tuning.smallSteps.rivalRequest);
    this.cluster = cluster;
    this.#random = random;
    this.#tuning = tuning;
    this.#stage = { cluster, random, tuning: tuning.smallSteps, forger: () => this.#lies.forger };
    this.#topics = new Topics(cluster);
    this.#rules = {
      executedMax: Math.max(setting.decidedBefore, executedIn(from).least) + random.pick(executions),
      // Taking a message back doesn't restore the variables outside of `remember()`.
      isSparing: random.chance(sparing) && !setting.hasHiddenState,
      holders: random.chance(fetches) ? [...correct, ...liars] : [],
    };
    this.#inputs = new Inputs(cluster, this.#topics, this.#rules);
    this.#order = random.sample(correct, correct.length);
    this.#moves = random.pick(from.history === null ? moves.ofNewRun : moves.later);
    this.#losesForwards = random.chance(lostForwards);
    this.#present = this.#drawPresent();
    // A snapshot lacks those variables, too. A real replica repeats this run only if it restarts here.
    if (restarts === true && from.history !== null) for (const id of correct) this.#restart(id);
    for (const to of correct) this.#inputs.apply({ kind: "requests", to, at: 0 });
    for (const id of liars) if (random.chance(tuning.liars.falseMemory)) this.#delude(cluster.node(id));
  }

  get #lies(): Repertoire {
    this.#repertoire ??= new Repertoire(this.cluster, this.#random, this.#tuning);
    return this.#repertoire;
  }

  /** Makes the moves of one try, and yields the cluster after each of them. */
  *play(): Iterable<Snapshot> {
    const { setting, correct } = this.cluster.roles;
    const leastExecuted = () => Math.min(...correct.map((id) => this.cluster.node(id).executed));
    const height = Math.max(setting.decidedBefore, leastExecuted());
    // Once all replicas have executed the next batch, little is left of what the moves have done.
    for (let left = this.#moves; left > 0 && leastExecuted() <= height; left--) {
      if (!this.#move()) return;
      yield this.cluster.snapshot();
    }
    for (let left = this.#random.pick(this.#tuning.smallSteps.outage); left > 0 && leastExecuted() <= height; left--) {
      if (!this.#fireAny(correct) || this.cluster.ending !== null) return;
      yield this.cluster.snapshot();
    }
  }

  /**
   * Plays the heights before the one that the variant is about: first with faults and without executions, so that
   * failed views leave their messages behind, and then calmly.
   */
  reachHeight(): void {
    const { cluster } = this;
    const { decidedBefore } = cluster.roles.setting;
    const { disturbed, calmMax } = this.#tuning.smallSteps.beforeHeight;
    this.#rules.executedMax = 0;
    for (let left = this.#random.pick(disturbed); left > 0; left--) if (!this.#move()) break;
    this.#rules.executedMax = Number.POSITIVE_INFINITY;
    this.#isCalm = true;
    this.#present = cluster.roles.correct;
    this.#splits.clear();
    const hasArrived = () => this.#present.every((id) => cluster.node(id).executed >= decidedBefore);
    for (let left = calmMax; left > 0 && !hasArrived(); left--) if (!this.#move()) break;
  }

  /** Goes on until a move has changed a correct replica. Returns false if no move does, or if the run has ended. */
  #move(): boolean {
    const { cluster } = this;
    const { detour, regroup } = this.#tuning.smallSteps;
    if (this.#random.chance(regroup)) this.#present = this.#drawPresent();
    for (let idle = 0; idle < IDLE_MOVES_MAX && cluster.ending === null; idle++) {
      if (idle === IDLE_MOVES_MAX / 2) this.#present = cluster.roles.correct;
      this.#alignTwins();
      const logged = cluster.log.length;
      const hasEffect = !this.#isCalm && this.#random.chance(detour) ? this.#detour() : this.#goOn();
      if (!hasEffect) continue;
      if (cluster.ending === null) this.#restartSpeakers(logged);
      return cluster.ending === null;
    }
    return false;
  }

  /** Up to f replicas are cut off. Those that are already behind come first in half of the cases. */
  #drawPresent(): readonly number[] {
    const { cluster } = this;
    const { correct, setting } = cluster.roles;
    const random = this.#random;
    if (!random.chance(this.#tuning.smallSteps.cutOff)) return correct;
    const order = random.sample(correct, correct.length);
    if (random.pick([true, false])) order.sort((a, b) => cluster.node(a).view - cluster.node(b).view);
    const count = Math.min(correct.length - 1, 1 + random.below(mostFaulty(setting.plan)));
    return without(correct, ...order.slice(0, count));
  }

  #goOn(): boolean {
    const { passing } = this.cluster.roles.setting.kinds;
    let topic = this.#topics.next();
    // A forwarded certificate would make up for each lost vote.
    while (topic !== undefined && this.#losesForwards && passing.includes(topic.kind)) topic = this.#topics.next();
    if (topic !== undefined) return this.#deal(topic, this.#present);
    return this.#fireShortest() || this.#release(this.#present);
  }

  #detour(): boolean {
    const random = this.#random;
    const { correct } = this.cluster.roles;
    const some = this.#someOf(correct);
    switch (random.pick(this.#tuning.smallSteps.detours)) {
      case "timer":
        return this.#fireAny(some);
      case "missed topic":
        return this.#release(some);
      case "lie":
        return this.#lie(some);
    }
  }

  #someOf(ids: readonly number[]): readonly number[] {
    const random = this.#random;
    return random.sample(ids, random.pick([1, 1 + random.below(ids.length), ids.length]));
  }

  #isDisturbed(): boolean {
    return !this.#isCalm && this.#random.chance(this.#tuning.smallSteps.disturb);
  }

  #deal(topic: Topic, receivers: readonly number[]): boolean {
    const { cluster } = this;
    const split = getOrCreate(this.#splits, topic, () => this.#drawSplit(topic, receivers));
    const serve = (id: number) => {
      const portion = split.portionFor(cluster.node(id));
      return portion !== null && this.#inputs.serve(cluster.node(id), portion);
    };
    const changed = receivers.filter(serve);
    for (const liar of cluster.roles.liars) serve(liar);
    return changed.length > 0;
  }

  #drawSplit(topic: Topic, receivers: readonly number[]): Split {
    const random = this.#random;
    const hearings = this.#isCalm ? [] : this.#drawHearings(topic);
    if (hearings.length > 1 && !random.chance(this.#tuning.smallSteps.sameCamps))
      this.#order = random.sample(this.#order, this.#order.length);
    const replicas = this.#order.filter((id) => receivers.includes(id));
    return new Split(this.#stage, topic, hearings, replicas);
  }

  #drawHearings({ kind, statements }: Topic): readonly Hearing[] {
    const random = this.#random;
    const { splits, equivocations, equivocate, deepen } = this.#tuning.smallSteps;
    const { setting, correct } = this.cluster.roles;
    const isVote = setting.phases.indexOf(kind) > 0;
    const truths = statements.filter(({ envelope }) => correct.includes(envelope.from));
    const opinions = new Set(truths.map(({ envelope }) => envelope.gist));
    if (opinions.size === 0 && !isVote && random.chance(equivocate)) return random.pick(equivocations);
    if (opinions.size > 1 && isVote && random.chance(deepen)) return ["own opinion"];
    return this.#isDisturbed() ? random.pick(splits) : [];
  }

  /** Deals with a topic again that one of these replicas has missed. Later topics are more likely to matter. */
  #release(receivers: readonly number[]): boolean {
    const random = this.#random;
    const node = this.cluster.node(random.pick(receivers));
    const allowsPast = random.chance(this.#tuning.smallSteps.pastTopic);
    const missed = this.#topics.missedBy(node).filter((topic) => allowsPast || !isPast(topic, node));
    const topic = missed.findLast(() => random.pick([true, false])) ?? random.pick(missed);
    if (topic === undefined) {
      this.#fired.clear();
      return false;
    }
    this.#splits.delete(topic);
    return this.#deal(topic, receivers);
  }

  /** Fires the shortest timer at the replicas that run it, because a leader often waits a little before it proposes. */
  #fireShortest(): boolean {
    const { cluster } = this;
    const latestView = cluster.foremost.view;
    const running = [...cluster.roles.liars, ...this.#present].flatMap((id) => {
      const { view, executed, state } = cluster.node(id);
      const timers = view > latestView && !cluster.isCorrect(id) ? [] : state.timers.filter(({ fired }) => !fired);
      return timers.map(({ name, ms }) => ({ id, name, ms, key: `${id} ${executed} ${view} ${name}` }));
    });
    const fresh = running.filter(({ key }) => !this.#fired.has(key));
    const shortestMs = Math.min(...fresh.map(({ ms }) => ms));
    const due = fresh.filter(({ ms }) => ms === shortestMs);
    const ids = due.map(({ id }) => id);
    const chosen = this.#isDisturbed() ? this.#someOf(ids) : ids;
    for (const { id, name, key } of due) {
      this.#fired.add(key);
      if (!chosen.includes(id)) continue;
      if (this.#interrupts(id, shortestMs)) this.#restart(id);
      else this.#inputs.fire(cluster.node(id), name);
    }
    return due.length > 0;
  }

  /** Whether the replica restarts just before a timer of this length would fire. */
  #interrupts(id: number, ms: number): boolean {
    const { cluster } = this;
    if (this.#isCalm || !cluster.isCorrect(id) || !isShort(cluster.roles.setting, { ms })) return false;
    const { tries, timers } = this.#tuning.restarts.interrupt;
    this.#isInterrupting ??= this.#random.chance(tries);
    return this.#isInterrupting && this.#random.chance(timers);
  }

  #fireAny(ids: readonly number[]): boolean {
    const ready = ids.map((id) => this.cluster.node(id)).filter(({ nextTimer }) => nextTimer !== null);
    for (const node of ready) this.#inputs.fire(node, this.#random.pick(node.state.timers.filter(({ fired }) => !fired)).name);
    return ready.length > 0;
  }

  /** Looks for a lie that changes the first of these replicas, and then tells it to the others, too. */
  #lie(ids: readonly number[]): boolean {
    const [first, ...others] = ids.map((id) => this.cluster.node(id));
    if (first === undefined || this.cluster.roles.liars.length === 0) return false;
    for (let attempt = 0; attempt < this.#tuning.smallSteps.lies; attempt++) {
      const lie = this.#lies.draw(first, 0);
      const lies = lie === null ? [] : this.#lies.forger.fromAll(lie);
      if (!this.#inputs.tell(first, lies)) continue;
      for (const node of others) this.#inputs.tell(node, lies);
      return true;
    }
    return false;
  }

  /** A promise that is not on the disk is lost in a restart, while the other replicas rely on it. */
  #restartSpeakers(logged: number): void {
    const { cluster } = this;
    const { setting, correct, restarts } = cluster.roles;
    const { usually, withHiddenState } = this.#tuning.smallSteps.restart;
    if (this.#isCalm || !this.#random.chance(restarts === true ? withHiddenState : usually)) return;
    const said = cluster.log.slice(logged).filter(({ to, envelope }) => to !== NOBODY && !setting.isRelay(envelope.message.kind));
    const speakers = correct.filter((id) => said.some(({ author }) => author === id));
    if (speakers.length > 0) cluster.used.add("restarts-after-promises");
    for (const id of this.#someOf(speakers.length > 0 ? speakers : correct)) this.#restart(id);
  }

  #restart(to: number): void {
    if (this.cluster.ending === null) this.cluster.apply({ kind: "restart", to, at: 0 });
    this.#inputs.apply({ kind: "requests", to, at: 0 });
  }

  /** A twin that is behind takes the state of the foremost correct replica, and what was sent only to its liar. */
  #alignTwins(): void {
    const { cluster } = this;
    const { foremost } = cluster;
    for (const to of cluster.roles.liars) {
      const twin = cluster.node(to);
      const hasStarted = twin.state.arrived > 0;
      if (hasStarted && twin.executed === foremost.executed && twin.view >= foremost.view) continue;
      // With false memory, a twin can fall behind again at once.
      const key = `${to} ${foremost.executed} ${foremost.view}`;
      if (this.#aligned.has(key)) continue;
      this.#aligned.add(key);
      twin.load({ ...foremost.snapshot(), told: [], first: null });
      this.#inputs.apply({ kind: "start", to, at: 0 });
      const letters = cluster.log.filter((post) => post.to === to && cluster.isCorrect(post.author));
      for (const { envelope } of letters)
        if (envelope.view >= foremost.view - 1) this.#inputs.apply({ kind: "message", envelope, to, at: 0 });
    }
  }

  #delude(twin: PlainNode): void {
    const { certificates } = this.#lies.forger;
    // Locks and their certificates are objects. A wrong number often only makes the others ignore the twin.
    const isUnwelcome = (value: unknown) => typeof value === "object";
    twin.falseMemory = drawFalseMemory(this.#random, { rates: this.#tuning.liars.misreads, certificates, isUnwelcome });
  }
}
