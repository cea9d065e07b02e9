import type { Random } from "@bft/basics/random";
import type { Batch } from "@bft/core/pbft";
import { throwIfCut } from "@bft/sim";
import type { Freedom } from "../../driver/freedoms.ts";
import { type Broken, brokenAfter } from "../../driver/invariants.ts";
import { type Envelope, type Post, votesIn } from "./envelopes.ts";
import { PlainNode } from "./node.ts";
import { INITIAL_STATE, type NodeState } from "./node-state.ts";
import { Overheard } from "./overheard.ts";
import type { Roles } from "./setting.ts";
import type { SynchronyOf } from "./timely/plays.ts";

/** One input of the node with the index `to`. The time `at` counts only once the network is timely. */
export type Step = Readonly<{ to: number; at: number }> &
  Readonly<
    | { kind: "message"; envelope: Envelope; sentAt?: number }
    | { kind: "timer"; timer: string }
    | { kind: "batch"; batch: Batch; from: number }
    | { kind: "requests" | "start" | "restart" }
  >;

/** A cluster between two steps. The nodes are in the order of their ids, and a liar's node is its twin. */
export interface Snapshot {
  readonly roles: Roles;
  readonly nodes: readonly Readonly<NodeState>[];
  /** All that correct replicas and twins have said. */
  readonly log: readonly Post[];
  /** What is on its way in a timely network. */
  readonly pending: readonly Step[];
  readonly history: History | null;
  /** The step in which a correct replica has last executed more than any other. */
  readonly decision: Step | null;
  /** If true, the run has only the causes of its latest decision. */
  readonly isRewound?: true;
  /** The latest view of a correct replica. */
  readonly view: number;
  /** Null until the network is timely. */
  readonly synchrony: SynchronyOf<Snapshot, History> | null;
  readonly brokenInvariants: Broken;
}

/** The inputs of the correct replicas in one try, and the tries before it. `depth` counts all their views. */
export type History = Readonly<{ steps: readonly Step[]; depth: number; tries: number; before: History | null }>;

export function beginningOf(roles: Roles): Snapshot {
  const nodes = new Array(roles.setting.plan.replicas).fill(INITIAL_STATE);
  return {
    roles,
    nodes,
    log: [],
    pending: [],
    history: null,
    decision: null,
    view: 0,
    synchrony: null,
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

/** The most ticks of a counting timer in one move. */
const TICKS_MAX = 32;

/** A moment to which one node can return. */
interface Mark {
  readonly node: PlainNode;
  readonly state: Readonly<NodeState>;
  readonly log: number;
  readonly steps: number;
  readonly newViews: number;
  readonly decision: Step | null;
  readonly invariants: Broken;
}

/** In many protocols, each decision begins a new count of views. */
function isAhead(one: PlainNode, other: PlainNode): boolean {
  return one.executed === other.executed ? one.view > other.view : one.executed > other.executed;
}

/** A cluster while one try is played. */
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
  /** The faults that have happened in this try. */
  readonly used = new Set<Freedom>();
  readonly #from: Snapshot;
  #decision: Step | null;
  /** The views that a correct replica has been the first to enter. */
  #newViews = 0;
  #brokenInvariants: Broken;
  /** As in the simulator, invariants see a replica only once it has started. */
  readonly #states = () =>
    this.roles.correct
      .filter((id) => this.#from.history !== null || this.steps.some(({ to }) => to === id))
      .map((id) => this.node(id).forInvariants());

  /** @param hasTwins false if the liars say nothing of their own in this try */
  constructor(from: Snapshot, hasTwins: boolean) {
    const { setting, correct } = from.roles;
    this.roles = from.roles;
    this.nodes = from.nodes.map((state, id) => (hasTwins || correct.includes(id) ? new PlainNode(setting, id, state) : null));
    this.log = [...from.log];
    this.overheard = new Overheard(this.log, correct);
    this.leader = leaderIn(from);
    this.#from = from;
    this.#decision = from.decision;
    this.#brokenInvariants = from.brokenInvariants;
  }

  /** The node of a correct replica. */
  node(id: number): PlainNode {
    return this.nodes[id] as PlainNode;
  }

  /** Draws which request each node gets first, if that is still open. */
  drawRequestOrder(random: Random, rivalRate = 0): void {
    const { phases, batches } = this.roles.setting;
    const vote = this.log.findLast(({ envelope }) => envelope.message.kind === phases[1] && envelope.message["digest"]);
    const isRival = vote !== undefined && random.chance(rivalRate);
    const rival = Number(vote?.envelope.message["digest"] === batches[0]?.digest);
    for (const node of this.nodes) if (node !== null) node.preferredRequest = isRival ? rival : random.below(2);
  }

  /** Begins a run: all nodes start, and get the requests. */
  begin(random: Random): void {
    this.drawRequestOrder(random);
    for (const kind of ["start", "requests"] as const)
      for (const to of this.nodes.keys()) if (this.ending === null) this.attempt({ kind, to, at: 0 }, () => true);
  }

  /** The correct replica that has executed the most, and among those the one in the latest view. */
  get foremost(): PlainNode {
    const id = this.roles.correct.reduce((a, b) => (isAhead(this.node(b), this.node(a)) ? b : a));
    return this.node(id);
  }

  /** In how many views this cluster has played. */
  get views(): number {
    return 1 + this.#newViews;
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
    const { executed, view } = node;
    if (isCorrect) this.steps.push(step);
    try {
      const posts = isCorrect
        ? this.#react(step.kind === "restart" ? this.#restart(node) : node, step)
        : this.#reactAsLiar(node, step);
      for (const post of posts) this.#note(post, isCorrect);
      for (const { envelope } of posts) envelope.cause = step;
      if (isCorrect && (node.view > view || node.executed > executed) && this.#isAloneAhead(node)) this.#newViews += 1;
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
    const mark = this.mark(node);
    const said = this.apply(step);
    if (this.ending === "fork" || this.ending === "broke") return said;
    if (this.ending === null && this.nodes[step.to] !== null && isWanted(node, said)) return said;
    this.takeBack(mark);
    return null;
  }

  mark(node: PlainNode): Mark {
    return {
      node,
      state: node.savedState(),
      log: this.log.length,
      steps: this.steps.length,
      newViews: this.#newViews,
      decision: this.#decision,
      invariants: this.#brokenInvariants,
    };
  }

  /** Only the marked node may have run since, and the liars must not have looked at what it has said. */
  takeBack({ node, state, log, steps, newViews, decision, invariants }: Mark): void {
    node.load(state);
    this.nodes[node.id] = node;
    this.ending = null;
    this.log.length = log;
    this.steps.length = steps;
    this.#newViews = newViews;
    this.#decision = decision;
    this.#brokenInvariants = invariants;
  }

  /**
   * The steps that let a timer run out. Some protocols have a single timer, and count its ticks. So this goes on while
   * the replica does nothing but start its only timer again. Apply each step before asking for the next one.
   */
  *firingsOf(node: PlainNode, timer: string): Iterable<Step> {
    const { told, view } = node.state;
    for (let ticks = 0; ticks < TICKS_MAX; ticks++) {
      const { timers } = node.state;
      yield { kind: "timer", timer, to: node.id, at: 0 };
      const runsAgain = node.state.timers !== timers && node.state.timers.length === 1 && node.nextTimer?.name === timer;
      if (!runsAgain || node.state.told !== told || node.view !== view) return;
    }
  }

  #isAloneAhead(node: PlainNode): boolean {
    return this.roles.correct.every((id) => id === node.id || isAhead(node, this.node(id)));
  }

  #restart(node: PlainNode): PlainNode {
    const next = node.restarted();
    this.nodes[node.id] = next;
    this.used.add("restarts");
    return next;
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
      this.#note({ envelope: setting.envelope(node.id, proof, node.view), to: NOBODY, author: node.id }, isCorrect);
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

  /** The cluster can go on afterwards. @param timely the state of the network, after GST */
  snapshot(timely?: Pick<Snapshot, "pending" | "view" | "synchrony">): Snapshot {
    const { roles, nodes, history: before } = this.#from;
    return {
      roles,
      nodes: nodes.map((state, id) => this.nodes[id]?.savedState() ?? state),
      log: [...this.log],
      history: { steps: [...this.steps], depth: (before?.depth ?? 1) + this.#newViews, tries: (before?.tries ?? 0) + 1, before },
      decision: this.#decision,
      pending: timely?.pending ?? NONE,
      view: timely?.view ?? this.foremost.view,
      synchrony: timely?.synchrony ?? null,
      brokenInvariants: this.#brokenInvariants,
    };
  }
}

/** The receiver of the proof of a decision. */
export const NOBODY = -1;
