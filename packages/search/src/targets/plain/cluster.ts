import type { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import { throwIfCut } from "@bft/sim";
import type { Freedom } from "../../driver/freedoms.js";
import { type Broken, brokenAfter } from "../../driver/invariants.js";
import { type Envelope, type Post, votesIn } from "./envelopes.js";
import { PlainNode } from "./node.js";
import { INITIAL_STATE, type NodeState } from "./node-state.js";
import { Overheard } from "./overheard.js";
import type { Roles } from "./setting.js";
import type { SynchronyOf } from "./timely/plays.js";

/** One input of the node with the index `to`. The time `at` counts only once the network is timely. */
export type Step = Readonly<{ to: number; at: number }> &
  Readonly<
    | { kind: "message"; envelope: Envelope; sentAt?: number }
    | { kind: "timer"; timer: string }
    | { kind: "batch"; batch: Batch; from: number }
    | { kind: "requests" | "start" | "restart" }
  >;

/** A cluster between two views. The nodes of replicas come first, in the order of their ids, then the second twins. */
export interface Snapshot {
  readonly roles: Roles;
  readonly nodes: readonly Readonly<NodeState>[];
  /** All that correct replicas and twins have said. */
  readonly log: readonly Post[];
  /** What has not arrived yet. */
  readonly pending: readonly Step[];
  readonly history: History | null;
  /** The step in which a correct replica has last executed more than any other. */
  readonly decision: Step | null;
  /** If true, it has no twins and no pending messages, and only `Overturn` goes on from it. */
  readonly isRewound?: true;
  /** The next view to play. */
  readonly view: number;
  /** Null until the network is timely. */
  readonly synchrony: SynchronyOf<Snapshot, History> | null;
  /** The messages that a correct replica has sent only because it has forgotten something in a restart. */
  readonly brokenPromises: readonly Envelope[];
  readonly brokenInvariants: Broken;
}

/** The inputs of the correct replicas in one view, and the views before it. */
export type History = Readonly<{ steps: readonly Step[]; depth: number; before: History | null }>;

export function beginningOf(roles: Roles): Snapshot {
  const nodes = new Array(roles.setting.plan.replicas + roles.liars.length).fill(INITIAL_STATE);
  return {
    roles,
    nodes,
    log: [],
    pending: [],
    history: null,
    decision: null,
    view: 0,
    synchrony: null,
    brokenPromises: [],
    brokenInvariants: [],
  };
}

export function leaderIn({ roles, nodes }: Snapshot): number {
  const states = roles.correct.map((id) => nodes[id] as NodeState);
  return states.reduce((a, b) => (b.view > a.view ? b : a)).leader ?? 0;
}

/** The fewest and the most batches that a correct replica has executed. */
export function executedIn({ roles, nodes }: Snapshot): Readonly<{ least: number; most: number }> {
  const counts = roles.correct.map((id) => nodes[id]?.executed.length ?? 0);
  return { least: Math.min(...counts), most: Math.max(...counts) };
}

/** The steps of the history, oldest first, without those of `after`. */
export function stepsOf(history: History | null, after: History | null = null): readonly Step[] {
  return history === null || history === after ? [] : [...stepsOf(history.before, after), ...history.steps];
}

/** `undone`: a lie has made the rules throw. A real replica would undo the event, but a node can't. */
export type Ending = "fork" | "broke" | "undone";

const NONE: readonly never[] = [];

/** A cluster while one view is played. */
export class Cluster {
  readonly roles: Roles;
  /** Null for a twin that is left out, or whose rules have thrown. */
  readonly nodes: (PlainNode | null)[];
  readonly log: Post[];
  readonly overheard: Overheard;
  readonly steps: Step[] = [];
  /** The leader of the latest view, as far as it is known when the cluster begins. */
  readonly leader: number;
  ending: Ending | null = null;
  /** The faults that have happened in this view. */
  readonly used = new Set<Freedom>();
  readonly #from: Snapshot;
  /** For each replica that has restarted in this view: the same replica, had its code kept all its variables. */
  readonly #unforgetting = new Map<number, PlainNode>();
  #decision: Step | null;
  #brokenPromises: readonly Envelope[];
  #brokenInvariants: Broken;
  /** As in the simulator, invariants see a replica only once it has started. */
  readonly #states = () =>
    this.roles.correct
      .filter((id) => this.#from.history !== null || this.steps.some(({ to }) => to === id))
      .map((id) => this.node(id).forInvariants());

  /** @param hasTwins false if the liars say nothing of their own in this view */
  constructor(from: Snapshot, hasTwins: boolean) {
    const { setting, liars, correct } = from.roles;
    const { replicas } = setting.plan;
    this.roles = from.roles;
    this.nodes = from.nodes.map((state, index) =>
      hasTwins || correct.includes(index) ? new PlainNode(setting, liars[index - replicas] ?? index, index, state) : null,
    );
    this.log = [...from.log];
    this.overheard = new Overheard(this.log, correct);
    this.leader = leaderIn(from);
    this.#from = from;
    this.#decision = from.decision;
    this.#brokenPromises = from.brokenPromises;
    this.#brokenInvariants = from.brokenInvariants;
  }

  /** The node of a correct replica. */
  node(id: number): PlainNode {
    return this.nodes[id] as PlainNode;
  }

  /** Draws which request each node gets first, if that is still open. The twins of a liar get different ones. */
  drawRequestOrder(random: Random, rivalRate = 0): void {
    const { phases, batches } = this.roles.setting;
    const vote = this.log.findLast(({ envelope }) => envelope.message.kind === phases[1] && envelope.message["digest"]);
    const isRival = vote !== undefined && random.chance(rivalRate);
    const rival = Number(vote?.envelope.message["digest"] === batches[0]?.digest);
    const preferred: number[] = [];
    for (const id of this.fromLeader) preferred[id] = isRival ? rival : random.below(2);
    for (const node of this.nodes)
      if (node !== null) node.preferredRequest = (preferred[node.id] as number) ^ Number(node.index !== node.id);
  }

  /** Begins a run: all nodes start, and get the requests. */
  begin(random: Random): void {
    this.drawRequestOrder(random);
    for (const kind of ["start", "requests"] as const) for (const to of this.nodes.keys()) this.apply({ kind, to, at: 0 });
  }

  /** The replica at this distance from the leader. */
  afterLeader(distance: number): number {
    return (this.leader + distance) % this.roles.setting.plan.replicas;
  }

  /** All replicas, in the order of their distance from the leader. */
  get fromLeader(): readonly number[] {
    return range(this.roles.setting.plan.replicas).map((distance) => this.afterLeader(distance));
  }

  /** How many batches all correct replicas have executed. */
  get decided(): number {
    let least = Number.POSITIVE_INFINITY;
    for (const id of this.roles.correct) least = Math.min(least, this.node(id).executed);
    return least;
  }

  /** The correct replicas that have executed more than another one. */
  get ahead(): readonly number[] {
    const { decided } = this;
    return this.roles.correct.filter((id) => this.node(id).executed > decided);
  }

  isCorrect(index: number): boolean {
    return this.roles.correct.includes(index);
  }

  isAccepted(envelope: Envelope): boolean {
    const { setting, correct } = this.roles;
    const judge = this.node(correct[0] as number);
    envelope.isAccepted ??= this.isCorrect(envelope.from)
      ? judge.accepts(envelope)
      : setting.isAsDeclared(envelope.message) &&
        votesIn(envelope).every((vote) => this.isAccepted(vote)) &&
        judge.accepts(envelope);
    return envelope.isAccepted;
  }

  /** Returns what the node sends. */
  apply(step: Step): readonly Post[] {
    const node = this.nodes[step.to];
    if (!node || !this.#concerns(node, step)) return NONE;
    const isCorrect = this.isCorrect(step.to);
    const executed = node.executed;
    if (isCorrect) this.steps.push(step);
    try {
      const posts = isCorrect
        ? this.#react(step.kind === "restart" ? this.#restart(node) : node, step)
        : this.#reactAsLiar(node, step);
      this.#compare(step, posts);
      for (const post of posts) this.#note(post, isCorrect);
      for (const { envelope } of posts) envelope.cause = step;
      if (node.executed > executed) this.#onExecuted(node, step);
      if (isCorrect) this.#brokenInvariants = brokenAfter(this.#brokenInvariants, this.roles.setting.invariants, this.#states);
      return posts;
    } catch {
      throwIfCut();
      if (!isCorrect) this.nodes[step.to] = null;
      else this.ending = step.kind === "message" && !this.isCorrect(step.envelope.from) ? "undone" : "broke";
      return NONE;
    }
  }

  /** Like `apply`, but takes the step back and returns null, unless its result `isWanted`. That test must not forge. */
  attempt(step: Step, isWanted: (node: PlainNode, said: readonly Post[]) => boolean): readonly Post[] | null {
    const node = this.nodes[step.to];
    if (!node) return null;
    const state = node.savedState();
    const before = {
      log: this.log.length,
      steps: this.steps.length,
      decision: this.#decision,
      invariants: this.#brokenInvariants,
    };
    this.#unforgetting.delete(step.to);
    const said = this.apply(step);
    if (this.ending === "fork" || this.ending === "broke") return said;
    if (this.ending === null && this.nodes[step.to] !== null && isWanted(node, said)) return said;
    node.load(state);
    this.nodes[step.to] = node;
    this.ending = null;
    this.log.length = before.log;
    this.steps.length = before.steps;
    this.#decision = before.decision;
    this.#brokenInvariants = before.invariants;
    return null;
  }

  #restart(node: PlainNode): PlainNode {
    const next = node.restarted();
    this.nodes[node.index] = next;
    this.used.add("restarts");
    const hasRun = this.steps.some(({ to, kind }) => to === node.index && kind !== "restart");
    if (hasRun) this.#unforgetting.set(node.index, node);
    return next;
  }

  /** Notes what a restarted replica says although it would not have said it with its old variables. */
  #compare(step: Step, posts: readonly Post[]): void {
    const other = this.#unforgetting.get(step.to);
    if (other === undefined) return;
    try {
      const usual = this.#concerns(other, step) ? this.#react(other, step) : NONE;
      const odd = posts.filter(({ envelope }) =>
        [...usual, ...this.log].every((post) => post.envelope.content !== envelope.content),
      );
      if (odd.length > 0) this.#brokenPromises = [...this.#brokenPromises, ...odd.map(({ envelope }) => envelope)];
    } catch {
      throwIfCut();
      // No real replica has these variables without its messages, so the rules may fail.
      this.#unforgetting.delete(step.to);
    }
  }

  #concerns(node: PlainNode, step: Step): boolean {
    if (step.kind === "message") {
      const { envelope } = step;
      return (
        !node.drops(envelope) && this.isAccepted(envelope) && (this.isCorrect(envelope.from) || this.overheard.allows(envelope))
      );
    }
    if (step.kind === "timer") return node.fire(step.timer);
    if (step.kind === "batch") return node.state.wanted.includes(step.batch.digest);
    return step.kind !== "requests" || node.lacksRequests;
  }

  #reactAsLiar(twin: PlainNode, step: Step): readonly Post[] {
    const { asLiar } = this.roles.setting.module;
    return asLiar === undefined ? this.#react(twin, step) : asLiar(() => this.#react(twin, step));
  }

  #react(node: PlainNode, step: Step): readonly Post[] {
    const { state } = node;
    switch (step.kind) {
      case "message":
        return node.react(step.envelope, step.at);
      case "requests":
        return this.roles.setting.requests.flatMap(() => {
          if (node.lacksRequests) state.arrived += 1;
          return node.react(null, step.at);
        });
      case "batch":
        state.fetched = [...state.fetched, step.batch];
        state.wanted = state.wanted.filter((digest) => digest !== step.batch.digest);
        return node.react(null, step.at);
      default:
        return node.react(null, step.at);
    }
  }

  #note(post: Post, isCorrect: boolean): void {
    this.log.push(post);
    if (isCorrect) this.roles.setting.observed?.observe(post.envelope.message);
  }

  #onExecuted(node: PlainNode, step: Step): void {
    const isCorrect = this.isCorrect(step.to);
    const { setting, correct } = this.roles;
    // Any replica can ask for the proof of a decision, so liars know it. It goes to no other replica.
    for (const proof of node.proofs.splice(0))
      this.#note({ envelope: setting.envelope(node.id, proof, node.view), to: NOBODY, author: node.index }, isCorrect);
    const { executed } = node.state;
    const differs = (id: number) => this.node(id).state.executed.some((batch, i) => (executed[i] ?? batch) !== batch);
    if (isCorrect && correct.some(differs)) this.ending = "fork";
    if (isCorrect && correct.every((id) => id === step.to || this.node(id).executed < executed.length)) this.#decision = step;
  }

  /** The inputs that need no message: the clients' requests, and the batches that the node has asked for. */
  localInputsOf(index: number, at: number, holders: readonly number[]): readonly Step[] {
    const node = this.nodes[index];
    if (!node) return NONE;
    if (node.lacksRequests) return [{ kind: "requests", to: index, at }];
    if (node.state.wanted.length === 0) return NONE;
    return this.roles.setting.batches.flatMap((batch) => {
      if (!node.state.wanted.includes(batch.digest)) return [];
      const from = holders.find((id) => id !== index && (!this.isCorrect(id) || this.node(id).held(batch.digest) !== null));
      return from === undefined ? [] : { kind: "batch", batch, from, to: index, at };
    });
  }

  /** Ends the cluster. */
  close(next: Pick<Snapshot, "pending" | "view" | "synchrony">): Snapshot {
    const { roles, nodes, history: before } = this.#from;
    const history = { steps: this.steps, depth: (before?.depth ?? 0) + 1, before };
    const states = nodes.map((state, index) => this.nodes[index]?.snapshot() ?? state);
    const { pending, view, synchrony } = next;
    return {
      roles,
      nodes: states,
      log: this.log,
      history,
      decision: this.#decision,
      pending,
      view,
      synchrony,
      brokenPromises: this.#brokenPromises,
      brokenInvariants: this.#brokenInvariants,
    };
  }
}

/** The receiver of the proof of a decision. */
export const NOBODY = -1;
