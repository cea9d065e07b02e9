import type { TraceEvent } from "@bft/core";
import { type Classic, promisesOf, roundsOf, timingOf } from "@bft/core/classics";
import { protocolNamed } from "@bft/core/protocols";
import { type InstanceRun, Instances, type Violation } from "@bft/observe";
import { ROUND_MS } from "../plan/classic.ts";
import type { Plan } from "../plan/plan.ts";
import { PLANNED_INSTANCE } from "../world/script/classic.ts";

/** Takes the place of `Checks` for a classic. It judges only at the end, because an assumption can break until then. */
export class InstanceChecks {
  readonly names: readonly string[];
  readonly #without: readonly string[];
  readonly #instances: Instances;

  constructor(classic: Classic, plan: Plan) {
    // This throws if the protocol cannot run with this size.
    protocolNamed(plan.protocol).quorums(plan.replicas, plan.faults);
    const { network, settings, without = [] } = plan;
    const roundsMs = timingOf(classic) === "synchronous rounds" ? roundsOf(classic, plan) * (settings.roundMs ?? ROUND_MS) : 0;
    this.names = [...promisesOf(classic.problem), "broke"];
    this.#without = without;
    this.#instances = new Instances(classic, plan, Math.max(network.delayMsMax, network.lateMsMax, roundsMs));
  }

  observe(event: TraceEvent): Violation | null {
    this.#instances.observe(event);
    if (event.kind !== "broke") return null;
    const { at, replica, error } = event;
    return {
      checker: "broke",
      at,
      what: `replica ${replica} stopped because of a bug: ${error}`,
      replicas: [replica],
      seq: null,
    };
  }

  finish(at: number): Violation | null {
    this.#instances.now = at;
    const { lastAt, verdict } = this.run();
    const breach = verdict.breaches.find(({ promise }) => !this.#without.includes(promise));
    if (breach === undefined) return null;
    return { checker: breach.promise, at: lastAt, what: `${breach.sentence}.`, replicas: breach.replicas, seq: null };
  }

  /** @throws RangeError if the instance has never begun */
  run(): InstanceRun {
    const run = this.#instances.run(PLANNED_INSTANCE);
    if (run === null) throw new RangeError("no replica runs, so the instance never begins");
    return run;
  }
}
