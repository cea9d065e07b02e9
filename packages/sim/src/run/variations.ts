import { harmOf, isLead, type Violation } from "@bft/observe";
import type { Plan } from "../plan/plan.ts";
import { type SimulationReport, simulate, type Watcher } from "./simulate.ts";

/** A variation may deliver this many times the messages of its original, and always `least`. */
const MESSAGES = { factor: 10, least: 20_000 };

/**
 * Runs a changed copy of a finding's plan. A small change can turn a fork into a cluster that is busy with nothing for
 * a million messages. So this gives up, and returns null, once the copy is far longer than the original.
 * @param original how many messages the original has delivered
 */
export function simulateVariation(
  plan: Plan,
  original: number,
  onEvent: Parameters<typeof simulate>[1] = null,
  watcher: Watcher = {},
): SimulationReport | null {
  const most = Math.max(MESSAGES.least, MESSAGES.factor * original);
  const report = simulate(plan, onEvent, [], {
    ...watcher,
    onWorld(world) {
      world.messagesMax = Math.min(world.messagesMax, most);
      watcher.onWorld?.(world);
    },
  });
  return report.stats.delivered < most ? report : null;
}

/** A variation gets this many times the original's time after the faults, and a few retries of a client more. */
const RECOVERY = { factor: 2, retries: 2 };

/**
 * Without one of its faults, a fork or crash often turns into a stall, which takes a hundred views or lasts until the
 * deadline. So the returned function lets a changed plan end soon after the violation was due.
 */
export function endingSoonAfter(original: Plan, { checker, at }: Violation): (changed: Plan) => Plan {
  // The other rules include those that judge the end of a run.
  const showsAtOnce = ["fork", "crash"].includes(harmOf(checker) ?? "") || isLead(checker) || checker === "delivered-once";
  if (!showsAtOnce) return (changed) => changed;
  // A script that delivers each message up to the violation needs no recovery, which would take most of each run.
  const isScripted =
    at <= original.heal.at && original.network.drop === 1 && original.actions.some(({ kind }) => kind === "deliver");
  const recoveryMs = RECOVERY.factor * Math.max(0, at - original.heal.at) + RECOVERY.retries * original.settings.clientRetryMs;
  const cutAfterMs = isScripted ? 0 : recoveryMs;
  return (changed) => ({ ...changed, heal: { ...changed.heal, cutAfterMs } });
}
