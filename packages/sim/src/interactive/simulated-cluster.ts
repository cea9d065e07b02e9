import { COLLUDE, type Fault, teamOf } from "@bft/basics/faults";
import type { MachineStatus, TraceEvent } from "@bft/core";
import { Checks, type Violation } from "@bft/observe";
import { actionsOfFault, kill, restart } from "../plan/actions.ts";
import type { Action, Change, Plan, UntimedAction } from "../plan/plan.ts";
import { factsOf } from "../run/facts.ts";
import { historyCheck } from "../run/simulate.ts";
import { type Flight, World } from "../world/world.ts";

export type Order = Readonly<{ kind: "submit"; client: number; operations: readonly string[]; readOnly?: boolean }> | Fault;

interface Watcher {
  happened?(event: TraceEvent): void;
  sent?(flight: Flight): void;
  /** If true, `happened` also gets events about faults, timers, and the fate of each message. */
  readonly detail?: boolean;
}

/** What the checkers say about a run so far. */
export interface Findings {
  readonly violations: readonly Violation[];
  /** Null if the search for an order of the requests gave up. */
  readonly linearizable: boolean | null;
}

/** A simulated cluster that accepts orders at any time. `simulate` can repeat the run from the `recorded` plan. */
export class SimulatedCluster {
  readonly events: TraceEvent[] = [];
  readonly world: World;
  readonly #actions: Action[] = [];
  readonly #impaired: UntimedAction[] = [];

  /** @throws RangeError if the plan names an unknown protocol, service or behaviour */
  constructor(plan: Plan, watcher: Watcher = {}) {
    const onEvent = (event: TraceEvent) => {
      this.events.push(event);
      watcher.happened?.(event);
    };
    this.world = new World(plan, onEvent, watcher.detail === true, watcher.sent);
    this.world.begin();
  }

  get now(): number {
    return this.world.scheduler.now;
  }

  get nextDue(): number {
    return this.world.scheduler.nextDue;
  }

  runTo(time: number): void {
    this.world.scheduler.runTo(time);
  }

  /** Carries out the order before anything else that is due at `time`. */
  at(time: number, order: Order): void {
    this.world.scheduler.runBefore(time);
    this.obey(order);
  }

  /**
   * A `Change` of the members takes effect only when the cluster has agreed on it.
   * @throws RangeError if the protocol lacks the order's lie
   */
  obey(order: Order | Change): void {
    for (const action of this.#actionsOfOrder(order)) {
      this.world.carryOut(action);
      this.#actions.push({ at: this.now, ...action });
    }
  }

  status(replica: number): MachineStatus | null {
    return this.world.replicas[replica]?.status() ?? null;
  }

  /** Returns a plan that repeats the run so far, even if requests are still open. */
  recorded(): Plan {
    return { ...this.world.plan, actions: [...this.#actions], heal: { at: this.now, core: [], withinMs: 0 } };
  }

  judge(until = this.now): Findings {
    const checks = new Checks({ ...factsOf(this.world.plan), calm: false });
    const history = historyCheck(this.recorded());
    const events = this.events.filter(({ at }) => at <= until);
    const found = events.map((event) => {
      history.observe(event);
      return checks.observe(event);
    });
    const nonlinear = history.finish(until);
    const violations = [...found, checks.finish(until), nonlinear].filter((each) => each !== null);
    return { violations, linearizable: history.undecided ? null : nonlinear === null };
  }

  #actionsOfOrder(order: Order | Change): readonly UntimedAction[] {
    if (order.kind === "submit")
      return [{ kind: "submit", client: order.client, operations: order.operations, readOnly: order.readOnly ?? false }];
    if ("replica" in order || "faults" in order) return [order];
    // A restart makes a lying replica honest, as it does with a real process.
    const honest = (replica: number): UntimedAction[] =>
      this.world.replicas[replica]?.isLying ? [{ kind: "behave", replica, behaviour: null, accomplices: [] }] : [];
    if (order.kind === "restart") {
      const stop = (replica: number): UntimedAction => (order.wipe ? { kind: "wipe", replica } : kill(replica));
      return order.replicas.flatMap((id) => [stop(id), ...honest(id), restart(id)]);
    }
    if (order.kind === "byzantine") {
      const colluding = this.world.replicas.flatMap(({ id, lieName }) =>
        lieName === COLLUDE && this.status(id) !== null ? id : [],
      );
      return actionsOfFault({ ...order, replicas: teamOf(order.replicas, order.behaviour, colluding) }, this.world.plan.replicas);
    }
    const untimedActions = actionsOfFault(order, this.world.plan.replicas);
    if (order.kind === "heal") this.#impaired.length = 0;
    if (order.kind === "link") this.#impaired.push(...untimedActions);
    // A partition first repairs all links, so apply the faults of `link` orders again.
    return order.kind === "partition" ? [...untimedActions, ...this.#impaired] : untimedActions;
  }
}
