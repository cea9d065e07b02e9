import type { Signed } from "@bft/core";
import { kindOf, viewIn } from "@bft/sim";
import { LinkFaults } from "../../driver/link-faults.ts";
import type { Strategy } from "../../driver/strategy.ts";
import { arrivalOf } from "../../replicas/processes.ts";
import type { InTransit, MachineRun } from "./asynchronous.ts";
import { MachineLiars } from "./liars.ts";

/** `stuck`: the views have stopped changing. `livelock`: they change, but decide nothing. */
export type RecoveryEnding = "answered" | "violated" | "stuck" | "livelock";

/** The cluster counts as stuck if nothing has changed during this many of its longest timers. */
const QUIET_TIMERS = 4;

/**
 * Plays a run on from GST until the clients have their answers. The simulator delivers each message after the longest
 * timely delay. An adversary can only deliver some of them earlier, and speak for the liars, whose twins have stopped.
 */
export function playAfterGst({ cluster, forger }: MachineRun, strategy: Strategy): RecoveryEnding {
  const { correct, processes } = cluster;
  const { machines, timely } = strategy.tuning;
  const ids = correct.map(({ id }) => id);
  const hasAdversary = strategy.choice("adversary").chance(machines.adversaryAfterGst);
  const slow = new LinkFaults(strategy, ids, machines.slowKinds);
  const liars = new MachineLiars(cluster, strategy, forger);
  const queue: InTransit[] = [];
  /** The views since the last decision. */
  const views = new Set<number>();
  let changedMs = cluster.nowMs;
  let latestSent: Signed | null = null;

  cluster.onEvent = (event) => {
    if (!("replica" in event) || !ids.includes(event.replica)) return;
    const view = event.kind === "sent" ? undefined : viewIn(event);
    if (event.kind === "executed") views.clear();
    else if (view === undefined || views.has(view)) return;
    changedMs = event.at;
    if (view === undefined) return;
    views.add(view);
    if (hasAdversary) for (const [to, signed] of liars.unasked(view)) queue.unshift({ signed, to });
  };
  cluster.onSent = (signed, by, receiver) => {
    if (!hasAdversary || signed.kind === "status") return;
    const to = correct.find(({ id }) => id === receiver);
    if (to !== undefined && slow.deliveryOf(kindOf(signed), by.id, receiver) === "arrives") queue.push({ signed, to });
    if (signed === latestSent) return;
    latestSent = signed;
    forger?.overhear(signed);
    for (const copy of liars.copiesOf(signed))
      for (const node of correct) queue.push({ signed: liars.versionFor(node, copy), to: node });
  };

  cluster.heal();
  while (!cluster.isSuspicious) {
    if (cluster.unanswered === 0) return "answered";
    if (views.size > timely.turnsMax * processes.plan.replicas) return "livelock";
    const quietMs = QUIET_TIMERS * Math.max(cluster.longestMs, processes.plan.settings.clientRetryMs);
    if (cluster.nowMs > changedMs + quietMs || cluster.isOverloaded) return "stuck";
    const next = queue.shift();
    if (next === undefined && !cluster.wait()) return "stuck";
    if (next !== undefined && cluster.reads(next.to, next.signed)) cluster.apply(next.to, arrivalOf(next.signed));
  }
  return "violated";
}
