// The adversary without a goal. It makes *moves*, such as firing a timer, telling a lie, or delivering the votes of one
// phase to some replicas, and offers the state after each move to the archive. So a bug that needs several unlikely
// choices doesn't need them all in one try. ../small-steps has the moves.
import type { Finding } from "../../../driver/finding.ts";
import type { Snapshot } from "../cluster.ts";
import { hasHiddenState } from "../confirm.ts";
import { countViews, type Judge } from "../judge.ts";
import { offer } from "../offer.ts";
import { SmallSteps } from "../small-steps/small-steps.ts";
import { type AdversaryFactory, isOrdinary, type PlainTry } from "./adversary.ts";
import { keepDecision } from "./overturn.ts";

export const smallSteps: AdversaryFactory = ({ tuning, judge }) => ({
  name: "smallSteps",
  shares: tuning.adversaries.smallSteps,
  applies: isOrdinary,
  play: (state, attempt) => takeSmallSteps(state, attempt, judge),
});

export function takeSmallSteps(from: Snapshot, attempt: PlainTry, judge: Judge): Finding | null {
  const { random } = attempt;
  const tuning = attempt.tuning();
  const steps = new SmallSteps(from, random, tuning);
  const { cluster } = steps;
  const states = [...steps.play()];
  for (const state of states) offer(attempt, state, state === states.at(-1));
  const end = cluster.snapshot();
  countViews(attempt, end, cluster.used, cluster.views);
  if (cluster.ending !== null) return judge.ending(attempt, cluster.ending, end);

  // Rewinding repeats the whole run, so a long run is rewound less often.
  const keepsDecision = random.chance(tuning.overturn.rewoundViews / (end.history?.depth ?? 1));
  if (keepsDecision && end.decision !== from.decision) keepDecision(end, attempt);

  const sampled = cluster.node(random.pick(from.roles.correct));
  const replays = random.chance(tuning.tries.probe);
  judge.hasHiddenState ||= sampled.reliesOnVariables() || (replays && hasHiddenState(end));
  return judge.afterSmallSteps(attempt, end, cluster.used.has("restarts"));
}
