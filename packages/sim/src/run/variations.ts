import type { Plan } from "../plan/plan.js";
import { type SimulationReport, simulate, type Watcher } from "./simulate.js";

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
