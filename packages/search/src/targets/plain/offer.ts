import { countWork } from "@bft/sim";
import type { Try } from "../../driver/contract.ts";
import { favouring } from "../../driver/invariants.ts";
import { countOf } from "./ballots.ts";
import { executedIn, type Snapshot } from "./cluster.ts";
import { cellOf, featuresOf } from "./features.ts";
import { scoreOf } from "./score.ts";

/** Offers a state from before GST to the archive. Every adversary can then go on from there. */
export function offer(attempt: Try<Snapshot>, state: Snapshot, isLast: boolean): void {
  const tuning = attempt.tuning();
  const heightsTooFar = Math.max(0, executedIn(state).least - state.roles.setting.decidedBefore);
  const depth = (state.history?.depth ?? 0) + heightsTooFar * tuning.tries.viewsPerHeight;
  const isTooLong = depth > tuning.tries.depthMax || (state.history?.tries ?? 0) > tuning.tries.triesMax;
  if (isTooLong || isDone(state)) return;
  countWork("state for the archive");
  const count = countOf(state);
  const { name, weight } = scoreOf(state, count, tuning.score);
  const features = featuresOf(state, count, name);
  const cell = cellOf(state, features);
  attempt.reached(state, favouring(state.brokenInvariants, { name, weight, depth, cell, traits: { features, isLast } }));
}

/** Whether each correct replica has executed all requests, or more batches than that should take. */
function isDone({ roles: { setting, correct }, nodes }: Snapshot): boolean {
  return correct.every((id) => {
    const { executed = [] } = nodes[id] ?? {};
    return executed.length > setting.requests.length || setting.hasAllRequests(executed);
  });
}
