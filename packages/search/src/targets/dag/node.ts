import {
  type AnyBlock,
  areAlike,
  Certified,
  Dag,
  type Effect,
  enoughOf,
  type Filter,
  Interpreter,
  inOrder,
  leaderAt,
  type ReplicaState,
  stakeOf,
  type Tally,
  Timers,
  totalStake,
} from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import { countWork } from "@bft/sim";
import { areEqual, type Fields, type Message, type Replica } from "../plain/envelopes.ts";
import type { Round, Timer } from "../plain/node-state.ts";
import type { DagSetting } from "./setting.ts";

/** A message without bytes or a signature. `to` is null for all replicas, and `block` if it has no links. */
export type Sent = Readonly<{
  from: number;
  to: number | null;
  message: Message;
  block: AnyBlock | null;
  round: number;
  at: number;
}>;

/** Everything that a replica has besides its DAG. No part is changed in place. */
interface State {
  memory: readonly Fields[];
  heard: readonly Sent[];
  /** The latest message of each kind to each receiver. */
  told: readonly Sent[];
  timers: readonly Timer[];
  requests: readonly Batch[];
  executed: readonly Batch[];
  /** The leaders that it has committed. */
  leaders: readonly AnyBlock[];
  /** The round of its last block. */
  round: number;
  /** What the rules have last given `replica.view`. */
  view: number;
  /** The blocks that wait for their parents, each with the replica from which it has come. */
  waiting: readonly Readonly<{ block: AnyBlock; sender: number }>[];
  /** The messages that are on their way to it. */
  due: readonly Sent[];
}

/** A replica between two rounds. */
export type NodeSnapshot = Readonly<{ id: number; state: Readonly<State>; dag: Dag }>;

/** What a restart loses. */
const VOLATILE = { heard: [], timers: [], requests: [], waiting: [] };
export const UNSIGNED = { payload: new Uint8Array(), signature: new Uint8Array() };

export function newNode(id: number, replicas: number): NodeSnapshot {
  const state = { ...VOLATILE, memory: [], told: [], executed: [], leaders: [], round: 0, view: 0, due: [] };
  return { id, state, dag: new Dag(replicas, ({ commands }) => commands.length > 0) };
}

/**
 * Runs the rules of a protocol with links, with the runtime's own `Interpreter` and `Dag`, but without bytes or a disk.
 */
export class DagNode extends Interpreter<Pick<Sent, "from" | "message">> {
  readonly id: number;
  readonly replicas: number;
  readonly faults: number;
  readonly crashes: number;
  readonly quorum: number;
  readonly totalStake: number;
  readonly timeout: number;
  readonly nothing: Batch;
  readonly origin = 0;
  readonly backlog = null;
  readonly dag: Dag;
  readonly state: State;
  readonly timers = new Timers({ emit: (effect) => this.#onTimer(effect) });
  /** For a liar: the blocks that it sends instead of one that its rules have made. */
  falsify: ((truth: Message) => readonly Message[]) | null = null;
  readonly #setting: DagSetting;
  readonly #memory: Record<string, unknown>[] = [];
  readonly #outbox: Sent[] = [];
  #changes = 0;
  #now = 0;

  constructor(setting: DagSetting, { id, state, dag }: NodeSnapshot) {
    super(setting.kinds);
    countWork("new node");
    const { plan } = setting;
    this.id = id;
    this.replicas = plan.replicas;
    this.faults = plan.faults;
    this.crashes = setting.crashes;
    this.quorum = setting.quorum;
    this.totalStake = totalStake(plan);
    this.timeout = plan.settings.viewChangeTimeoutMs;
    this.nothing = setting.batches.at(-1) as Batch;
    this.dag = dag.copy();
    this.state = { ...state };
    this.#setting = setting;
    for (const { name, round, fired } of state.timers) this.timers.running.set(name, { round, isHurried: false, fired });
    this.startRules(setting.module, this as unknown as Replica);
  }

  snapshot(): NodeSnapshot {
    return { id: this.id, state: { ...this.state }, dag: this.dag.copy() };
  }

  forInvariants(): ReplicaState & { readonly dag: Dag } {
    const { id, state, executed, dag } = this;
    return { id, view: state.view, executed, memory: Object.assign({}, ...this.#memory), slots: new Map(), dag };
  }

  /** Keeps only what is on the disk. The others resend their latest messages. */
  restart(): void {
    const { id, state } = this;
    const own = state.told.filter(({ to, block }) => block === null && (to ?? id) === id);
    const resent = new Map(
      state.heard.filter(({ from }) => from !== id).map((sent) => [`${sent.from} ${sent.message.kind}`, sent]),
    );
    Object.assign(state, VOLATILE, { heard: own, due: [...state.due, ...resent.values()] });
    this.timers.running.clear();
    this.#memory.length = 0;
    // The rules can have written to their replica, and a real restart gives them a new one.
    const { quorum, crashes, plan } = this.#setting;
    Object.assign(this, {
      quorum,
      crashes,
      faults: plan.faults,
      timeout: plan.settings.viewChangeTimeoutMs,
      view: 0,
      leader: null,
    });
    this.startRules(this.#setting.module, this as unknown as Replica);
  }

  accepts(message: Message, from: number): boolean {
    try {
      return this.rulesAccept(message, from);
    } catch {
      return false;
    }
  }

  /**
   * Runs the rules for one event. Its blocks must be in the DAG. Returns what they have sent. @throws what they throw
   */
  react(news: readonly Pick<Sent, "from" | "message">[], now: number): readonly Sent[] {
    countWork("step of a DAG");
    this.#now = now;
    this.inbox = [...news];
    this.runRules(null);
    this.timers.set();
    this.state.view = this.view;
    return this.#outbox.splice(0);
  }

  fire(name: string): void {
    this.state.timers = this.state.timers.map((timer) => (timer.name === name ? { ...timer, fired: true } : timer));
    this.timers.fire(name);
  }

  get runningTimers(): readonly Timer[] {
    return this.state.timers.filter(({ fired }) => !fired);
  }

  #onTimer(effect: Effect): void {
    if (!("timer" in effect)) return;
    const { timer: name } = effect;
    const others = this.state.timers.filter((timer) => timer.name !== name);
    const round = this.timers.running.get(name)?.round;
    this.state.timers =
      "delayMs" in effect
        ? [...others, { name, round, ms: effect.delayMs, due: this.#now + effect.delayMs, fired: false }]
        : others;
  }

  protected hear(sent: Sent): Sent {
    if (sent.block === null) this.state.heard = [...this.state.heard, sent];
    return sent;
  }

  protected countChanges(): number {
    if (this.#memory.every((now, index) => areEqual(now, this.state.memory[index]))) return this.#changes;
    this.state.memory = this.#memory.map((now) => ({ ...now }));
    return ++this.#changes;
  }

  /** Nobody reads the error, because the simulator repeats it with a real replica. */
  protected changedNames(): readonly string[] {
    return [];
  }

  /** Late votes reach the rules. A protocol that lets the runtime skip them ignores them. */
  protected hasFormed(): boolean {
    return false;
  }

  protected form(tally: Tally, fields: Fields, isUsable?: Filter): Certified | null {
    const equal = this.state.heard.filter(({ message }) => message.kind === tally.of && areAlike(tally.same, message, fields));
    const votes = enoughOf(equal, tally, isUsable)?.map(({ from, message }) => ({ from, message, ...UNSIGNED }));
    return votes === undefined ? null : new Certified(tally.name, tally.same, fields, votes);
  }

  // The rest is what a protocol's code calls (`ReplicaOf` in core/src/runtime/one-file/declared.ts).

  get executed(): number {
    return this.state.executed.length;
  }

  get waiting(): number {
    return this.state.requests.length;
  }

  get isBusy(): boolean {
    return this.waiting > 0;
  }

  get oldest(): string | null {
    return this.state.requests[0]?.digest ?? null;
  }

  leaderAt(turn: number): number {
    return leaderAt(this.#setting.plan, turn);
  }

  stakeOf(ids: Iterable<number>): number {
    return stakeOf(this.#setting.plan, ids);
  }

  take({ except = [], orEmpty = false }: Parameters<Replica["take"]>[0] = {}): Batch | null {
    return this.state.requests.find((batch) => !except.includes(batch)) ?? (orEmpty ? this.nothing : null);
  }

  commit(leader: AnyBlock): void {
    const batches = this.dag.commit(leader).map(({ batch }) => batch ?? this.nothing);
    this.state.leaders = [...this.state.leaders, leader];
    this.state.executed = [...this.state.executed, ...batches];
    this.state.requests = this.state.requests.filter((batch) => !batches.includes(batch));
    this.#changes += 1;
  }

  remember<T extends object>(initial: T): T {
    const now = { ...initial, ...this.state.memory[this.#memory.length] };
    this.#memory.push(now);
    return now;
  }

  tell(truth: Message, to: number | null = null): void {
    const { state, id: from } = this;
    const last = state.told.find((each) => each.to === to && each.message.kind === truth.kind);
    if (last !== undefined && areEqual(last.message, truth)) return;
    const ordered = inOrder(this.#setting.table.get(truth.kind), truth);
    const all = (this.falsify?.(ordered) ?? [ordered]).map((message): Sent => {
      const block = this.#setting.blockOf(from, message);
      if (block !== null) this.dag.add(block);
      state.round = Math.max(state.round, block?.round ?? 0);
      return { from, to, message, block, round: message["round"] ?? state.round, at: this.#now };
    });
    state.told = [...state.told.filter((each) => each !== last), { ...(all[0] as Sent), message: ordered }];
    this.#outbox.push(...all);
    if ((to ?? from) === from) this.inbox.push(...all);
    this.#changes += 1;
  }

  heard(fields: Fields): ReadonlyMap<number, Message> {
    const found = this.state.heard.filter(({ message }) => areAlike(Object.keys(fields), message, fields));
    return new Map(found.map(({ from, message }) => [from, message]));
  }

  waited(name: string, ms: number, round?: Round): boolean {
    return this.timers.waited(name, ms, round, false);
  }

  hash(value: unknown): string {
    return this.#setting.hash(value);
  }

  /** The search fetches only blocks. */
  fetch(): null {
    return null;
  }
}
