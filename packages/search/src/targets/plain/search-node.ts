import { type Effect, Interpreter, leaderAt, stakeOf, Timers, totalStake } from "@bft/core";
import type { Batch } from "@bft/core/pbft";
import { countWork } from "@bft/sim";
import { areEqual, type Message } from "./envelopes.ts";
import { NodeMemory } from "./node-memory.ts";
import type { NodeState, Round } from "./node-state.ts";
import type { Setting } from "./setting.ts";

type SharedState = Pick<NodeState, "memory" | "timers" | "view" | "leader" | "executed">;

/**
 * What the search's replicas share, with links or without: the cluster's sizes, the timers and the memory. They run a
 * protocol's rules with the runtime's `Interpreter`, but have no bytes, signatures or disk. Tests compare each kind of
 * node with real replicas.
 */
export abstract class SearchNode<Vote extends Readonly<{ from: number; message: Message }>> extends Interpreter<Vote> {
  abstract readonly state: SharedState;
  readonly id: number;
  readonly replicas: number;
  readonly faults: number;
  readonly crashes: number;
  readonly quorum: number;
  readonly timeout: number;
  readonly origin = 0;
  readonly low = 0;
  readonly stable = null;
  /** Too few requests wait in these runs. */
  readonly backlog = null;
  readonly timers = new Timers({ emit: (effect) => this.#onTimer(effect) });
  /** The time of the current event. */
  protected eventTime = 0;
  protected remembered: NodeMemory;
  readonly #setting: Setting;
  #calls = 0;

  constructor(setting: Setting, id: number, memory: NodeState["memory"]) {
    super(setting.kinds);
    countWork("new node");
    this.id = id;
    this.replicas = setting.plan.replicas;
    this.faults = setting.plan.faults;
    this.crashes = setting.crashes;
    this.quorum = setting.quorum;
    this.timeout = setting.plan.settings.viewChangeTimeoutMs;
    this.remembered = new NodeMemory(memory);
    this.#setting = setting;
  }

  /** Call this when `state` has been set. */
  protected followState(): void {
    const { view, leader, timers } = this.state;
    this.view = view;
    this.leader = leader;
    this.timers.running.clear();
    for (const { name, round, fired } of timers) this.timers.running.set(name, { round, isHurried: false, fired });
  }

  /** Prepares a restart. The rules can have written to their replica, and a real restart gives them a new one. */
  protected forgetRules(): void {
    const { quorum, crashes, plan } = this.#setting;
    Object.assign(this, { quorum, crashes, faults: plan.faults, timeout: plan.settings.viewChangeTimeoutMs });
    this.remembered = new NodeMemory(this.remembered.saved);
    this.#calls = 0;
    this.followState();
  }

  #onTimer(effect: Effect): void {
    if (effect.kind !== "start-timer" && effect.kind !== "cancel-timer") return;
    const name = effect.timer;
    const timers = this.state.timers.filter((timer) => timer.name !== name);
    if (effect.kind === "start-timer") {
      const { delayMs: ms } = effect;
      timers.push({ name, round: this.timers.running.get(name)?.round, ms, due: this.eventTime + ms, fired: false });
    }
    this.state.timers = timers;
  }

  /** Returns false if no such timer runs. */
  fire(name: string): boolean {
    const { timers } = this.state;
    if (!timers.some((timer) => timer.name === name && !timer.fired)) return false;
    this.state.timers = timers.map((timer) => (timer.name === name ? { ...timer, fired: true } : timer));
    this.timers.fire(name);
    return true;
  }

  /** Nobody reads the error. If it is no lie's fault, the simulator repeats it with a real replica. */
  protected changedNames(): readonly string[] {
    return [];
  }

  /**
   * The earlier message that `message` replaces, as in `toldKey`.
   * @throws RangeError if there is no such receiver
   */
  protected replacedAmong<T extends { readonly to: number | null }>(
    told: readonly T[],
    messageOf: (each: T) => Message,
    message: Message,
    to: number | null,
  ): T | undefined {
    if (to !== null && !(to >= 0 && to < this.replicas)) throw new RangeError(`tell() cannot reach replica ${to}`);
    const { ofSlots, seqField, resent } = this.kinds;
    const { kind } = message;
    const [isSlot, isEachResent] = [ofSlots.includes(kind), resent.includes(kind)];
    const isReplaced = (earlier: Message) =>
      earlier.kind === kind && (isEachResent ? areEqual(earlier, message) : !isSlot || earlier[seqField] === message[seqField]);
    return told.find((each) => each.to === to && isReplaced(messageOf(each)));
  }

  // The rest is what a protocol's code calls (`Replica` in core/src/runtime/one-file/interface.ts).

  get executed(): number {
    return this.state.executed.length;
  }

  get nothing(): Batch {
    return this.#setting.batches.at(-1) as Batch;
  }

  get totalStake(): number {
    return totalStake(this.#setting.plan);
  }

  leaderAt(turn: number): number {
    return leaderAt(this.#setting.plan, turn);
  }

  stakeOf(ids: Iterable<number>): number {
    return stakeOf(this.#setting.plan, ids);
  }

  remember<T extends object>(initial: T): T {
    return this.remembered.remember(`${this.#calls++}`, initial);
  }

  rememberEach<T extends object>(initial: T): (seq: number) => T {
    const call = this.#calls++;
    const slots: T[] = [];
    return (seq) => {
      slots[seq] ??= this.remembered.remember(`${call} ${seq}`, initial);
      return slots[seq];
    };
  }

  waited(name: string, ms: number, round?: Round): boolean {
    return this.timers.waited(name, ms, round, false);
  }

  hash(value: unknown): string {
    return this.#setting.hash(value);
  }
}
