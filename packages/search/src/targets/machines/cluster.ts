import type { Random } from "@bft/basics/random";
import { type Effect, type Machine, type ReplicaId, type Signed, sum, type TraceEvent } from "@bft/core";
import { asReceived, type Behaviour, behaviourOf, EXCESS, isFrom, type LiarContext } from "@bft/lies";
import { Checks } from "@bft/observe";
import {
  type Action,
  type Flight,
  factsOf,
  type Plan,
  recover,
  type Step,
  simProtocolNamed,
  type UntimedAction,
  World,
} from "@bft/sim";
import type { Freedom } from "../../driver/freedoms.ts";
import { actionsOfCause, STEP_MS } from "../../driver/plan.ts";
import { type Cause, type Live, noteTimers, type Processes, run, START } from "../../replicas/processes.ts";

/** A correct replica, or one of the two twins that a liar runs with the same key. */
export interface MachineNode {
  readonly id: number;
  /** Null for a correct replica. */
  readonly twin: Readonly<{ isSecond: boolean; live: Live; lie: Behaviour | null }> | null;
  /** Null while the replica is down, or asks whether it is new. */
  machine: Machine | null;
  readonly timers: Set<string>;
  /** The requests that the node has got since its latest start, and keeps. */
  readonly requests: Set<Cause>;
}

/** Gets each message that a node has signed and sent, once for each receiver. */
export type OnSent = (signed: Signed, by: MachineNode, receiver: number) => void;

/**
 * A cluster in which nothing happens unless the search says so. The correct replicas run in the ordinary simulator,
 * with its disks and checkers, and all that they get is written down as a script. The twins run beside it.
 */
export class MachineCluster {
  /** The faults that have happened, as far as the script does not show them. */
  readonly used = new Set<Freedom>();
  readonly processes: Processes;
  readonly correct: readonly MachineNode[];
  readonly twins: readonly MachineNode[];
  onSent: OnSent = () => {};
  onEvent: (event: TraceEvent) => void = () => {};
  /** The longest timer that a correct replica has started. */
  longestMs = 0;
  readonly #world: World;
  readonly #actions: Action[];
  #hasViolation = false;
  #gstMs: number | null = null;
  /** What the correct replicas have done since the latest action began. */
  #effects: Effect[] = [];

  /** @param behaviourRate the probability that a second twin also shows one of the protocol's behaviours */
  constructor(processes: Processes, random: Random, behaviourRate: number) {
    const { plan } = processes;
    const checks = new Checks(factsOf(plan), [], plan.without);
    const observe = (event: TraceEvent) => {
      this.#hasViolation ||= checks.observe(event) !== null;
      this.onEvent(event);
    };
    const needsDetail = simProtocolNamed(plan.protocol).program !== undefined;
    this.processes = processes;
    this.#actions = [...plan.actions];
    this.#world = new World(plan, observe, needsDetail, (flight) => this.#onFlight(flight));
    const programRun = this.#world.programRun as LiarContext["run"];
    this.#world.onStep = (step) => this.#onStep(step);
    this.correct = plan.heal.core.map((id) => ({ id, twin: null, machine: null, timers: new Set(), requests: new Set() }));
    this.twins = plan.liars.flatMap(({ replica: id }) =>
      [false, true].map((isSecond) => {
        const lie = isSecond && random.chance(behaviourRate) ? anyBehaviour(processes, id, random, programRun) : null;
        const live = processes.start(id, [], programRun?.core);
        return { id, twin: { isSecond, live, lie }, machine: live.machine, timers: live.timers, requests: new Set<Cause>() };
      }),
    );
  }

  /** Starts all nodes. The clients send their requests, but none arrives. */
  begin(): void {
    this.#world.begin();
    for (const action of this.#actions) this.#world.carryOut(action);
    for (const twin of this.twins) this.apply(twin, START);
  }

  /** Call this after the run. It ends the processes of a program. */
  close(): void {
    this.#world.programRun?.end();
  }

  /** Whether a checker has complained. */
  get isSuspicious(): boolean {
    return this.#hasViolation || this.#world.breach !== null;
  }

  /** Whether the replicas have exchanged far more messages than any healthy run needs. */
  get isOverloaded(): boolean {
    return this.#world.delivered >= this.#world.messagesMax;
  }

  get nowMs(): number {
    return this.#world.scheduler.now;
  }

  /** The highest sequence number that a correct replica has executed. */
  get executed(): number {
    return this.#world.executed;
  }

  get unanswered(): number {
    return sum(this.#world.clients, ({ unanswered }) => unanswered.length);
  }

  /** The run so far. Unless GST has come, the faults end just after it. */
  get script(): Plan {
    const { plan } = this.processes;
    return { ...plan, actions: [...this.#actions], heal: { ...plan.heal, at: this.#gstMs ?? this.#nextMs } };
  }

  isUp({ id }: MachineNode): boolean {
    return this.#world.replicas[id]?.up === true;
  }

  /** Whether the node would look at this message. Others would only make the script longer. */
  reads({ machine }: MachineNode, { signer, message }: Signed): boolean {
    return machine?.reasonToDrop(signer, message) === null;
  }

  /** Gives the node a message, or fires one of its timers. Returns what its machine does. */
  apply(node: MachineNode, cause: Cause): readonly Effect[] {
    const { id, twin } = node;
    if (twin === null) return actionsOfCause(this.processes.plan, id, cause).flatMap((action) => this.carryOut(action));
    const honest = run(twin.live, cause).filter((effect): effect is Effect => effect.kind !== "broke");
    for (const effect of twin.lie?.(cause, honest) ?? honest) this.#sendFor(node, effect);
    return honest;
  }

  /** Adds the action to the script. Returns what the correct replicas do because of it. */
  carryOut(action: UntimedAction): readonly Effect[] {
    const at = this.#nextMs;
    this.#world.scheduler.runBefore(at);
    this.#actions.push({ at, ...action });
    this.#effects = [];
    this.#world.carryOut(action);
    for (const node of this.correct) if (!this.isUp(node)) node.machine = null;
    return this.#effects;
  }

  /** GST: from now on, the simulator also delivers each message itself. */
  heal(): void {
    this.#gstMs = this.#nextMs;
    this.#world.scheduler.runBefore(this.#gstMs);
    recover(this.#world);
  }

  /** After GST: lets the next message arrive, or the next timer fire. Returns false if there is none. */
  wait(): boolean {
    return this.#world.scheduler.step();
  }

  get #nextMs(): number {
    return Math.floor(this.nowMs) + STEP_MS;
  }

  #onStep({ replica, machine, input, honest }: Step): void {
    const node = this.correct.find(({ id }) => id === replica);
    if (node === undefined) return;
    node.machine = machine;
    if (input.kind === "start") node.requests.clear();
    noteTimers(node.timers, input, honest);
    for (const effect of honest) {
      this.#effects.push(effect);
      if (effect.kind === "start-timer") this.longestMs = Math.max(this.longestMs, effect.delayMs);
    }
  }

  #onFlight({ from, to, signed }: Flight): void {
    if (from.role !== "replica" || to.role !== "replica" || !isFrom(from.id, signed)) return;
    const node = this.correct.find(({ id }) => id === from.id);
    if (node !== undefined) this.onSent(signed, node, to.id);
  }

  #sendFor(node: MachineNode, effect: Effect): void {
    if ((effect.kind !== "send" && effect.kind !== "broadcast") || !isFrom(node.id, effect.signed)) return;
    const { plan, protocol } = this.processes;
    const signed = node.twin?.lie ? asReceived(effect.signed, effect.signed.signer, protocol.codec) : effect.signed;
    if (typeof signed === "string") return;
    for (let receiver = 0; receiver < plan.replicas; receiver++)
      if (effect.kind === "send" ? receiver === effect.to : receiver !== node.id) this.onSent(signed, node, receiver);
  }
}

function anyBehaviour({ plan, partsOf }: Processes, replica: number, random: Random, programRun: LiarContext["run"]): Behaviour {
  // Such lies need many requests or much time, and would only make these runs endless.
  const { name } = random.pick(simProtocolNamed(plan.protocol).lies.filter(({ group }) => group !== EXCESS));
  const accomplices = plan.liars.map((liar) => liar.replica as ReplicaId);
  return behaviourOf(plan.protocol, name).create({ ...partsOf(replica), state: null, random, accomplices, run: programRun });
}
