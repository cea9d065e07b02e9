import type { MachineStatus, TraceEvent } from "@bft/core";
import type { Violation } from "../checkers/checker.js";
import { Checks } from "../checkers/checks.js";
import type { Fault } from "../faults.js";
import { ask, deedsOf, kill, restart } from "../plan/deeds.js";
import { factsOf } from "../plan/facts.js";
import type { Action, Change, Deed, Plan } from "../plan/plan.js";
import { historyCheck } from "../run/simulate.js";
import { type Flight, World } from "../world/world.js";

/** What a person can do to a cluster: submit a request, cause a fault, or repair one. */
export type Order = { readonly kind: "submit"; readonly client: number; readonly operations: readonly string[] } | Fault;

export interface Watcher {
  happened?(event: TraceEvent): void;
  sent?(flight: Flight): void;
  /** If true, `happened` also receives events about faults, timers, and what happens to each message. */
  readonly detail?: boolean;
  violated?(violation: Violation): void;
}

export type Findings = Readonly<ReturnType<SimulatedCluster["judge"]>>;

/** A simulated cluster that accepts orders at any time. `simulate` can repeat the run from the `recorded` plan. */
export class SimulatedCluster {
  readonly events: TraceEvent[] = [];
  readonly world: World;
  readonly #actions: Action[] = [];
  /** The changes that "link" orders have made to links since the last "heal". */
  readonly #impaired: Deed[] = [];

  /** @throws RangeError if the plan names an unknown protocol, service or behaviour */
  constructor(plan: Plan, watcher: Watcher = {}) {
    const checks = watcher.violated === undefined ? null : checksOf(plan);
    const onEvent = (event: TraceEvent) => {
      this.events.push(event);
      watcher.happened?.(event);
      const violation = checks?.observe(event) ?? null;
      if (violation !== null) watcher.violated?.(violation);
    };
    this.world = new World(plan, onEvent, watcher.detail === true, (flight) => watcher.sent?.(flight));
    this.world.begin();
  }

  get now(): number {
    return this.world.scheduler.now;
  }

  /** The time of the next scheduled event. A new order can schedule an event before that time. */
  get nextDue(): number {
    return this.world.scheduler.nextDue;
  }

  runTo(time: number): void {
    this.world.scheduler.runTo(time);
  }

  /** Carries out the orders at `time`, before anything else that is due at `time`. @throws RangeError as `obey` does */
  at(time: number, orders: readonly Order[]): void {
    this.world.scheduler.runBefore(time);
    for (const order of orders) this.obey(order);
  }

  /** A `Change` of the members takes effect only after some time. @throws RangeError if the order names a lie that the protocol lacks */
  obey(order: Order | Change): void {
    for (const deed of this.#deedsOf(order)) {
      this.world.carryOut(deed);
      this.#actions.push({ at: this.now, ...deed });
    }
  }

  status(replica: number): MachineStatus | null {
    return this.world.replicas[replica]?.status() ?? null;
  }

  dueAt(replica: number, timer: string): number | null {
    return this.world.replicas[replica]?.dueAt(timer) ?? null;
  }

  /** Returns a plan that repeats the run so far. The plan ends at the current time, even if some requests have no answer yet. */
  recorded(): Plan {
    return { ...this.world.plan, actions: [...this.#actions], heal: { at: this.now, core: [], withinMs: 0 } };
  }

  /** Checks what has happened up to the time `until`. */
  judge(until = this.now) {
    const checks = checksOf(this.world.plan);
    const history = historyCheck(this.recorded());
    const events = this.events.filter(({ at }) => at <= until);
    const found = events.map((event) => {
      history.observe(event);
      return checks.observe(event);
    });
    const nonlinear = history.finish(until);
    const violations = [...found, checks.finish(until), nonlinear].filter((each) => each !== null);
    // `linearizable` is null if the budget was too small to decide.
    return { violations, linearizable: history.undecided ? null : nonlinear === null };
  }

  #deedsOf(order: Order | Change): readonly Deed[] {
    if (order.kind === "submit") return [ask(order.client, ...order.operations)];
    if ("replica" in order || "faults" in order) return [order];
    // A restart makes a lying replica honest, as it does with a real process.
    const honest = (replica: number): Deed[] =>
      this.world.replicas[replica]?.isLying ? [{ kind: "behave", replica, behaviour: null, accomplices: [] }] : [];
    if (order.kind === "restart") return order.replicas.flatMap((id) => [kill(id), ...honest(id), restart(id)]);
    const deeds = deedsOf(order, this.world.plan.replicas);
    if (order.kind === "heal") this.#impaired.length = 0;
    if (order.kind === "link") this.#impaired.push(...deeds);
    // A partition first repairs all links, which also removes the faults from "link" orders. So apply those faults again.
    return order.kind === "partition" ? [...deeds, ...this.#impaired] : deeds;
  }
}

function checksOf(plan: Plan): Checks {
  return new Checks({ ...factsOf(plan), calm: false });
}
