// A wrong rule for choosing among locks shows only if there are rival locks. So this adversary lets one batch get its
// votes, and then a rival, a few times over. Each such turn is a *swing*, and is played against the *favourite*, the
// batch that is closest to a decision. Once a replica decides, the try goes on as in overturn.ts.
import type { Finding } from "../../../driver/finding.ts";
import { SUPPORTING, WITH_LATECOMERS } from "../../../tuning/styles.ts";
import type { Changes } from "../../../tuning/table.ts";
import { countOf } from "../ballots.ts";
import { executedIn, type Snapshot } from "../cluster.ts";
import { offer } from "../offer.ts";
import { againstBallot, againstFavourite } from "../overturn/goal.ts";
import { rewoundToVotes } from "../overturn/rewind.ts";
import { type AdversaryFactory, isTimely } from "./adversary.ts";
import { type Duel, keepDecision, playAgainstDecision, playFor } from "./overturn.ts";

export const swings: AdversaryFactory = ({ tuning, judge }) => ({
  name: "swings",
  shares: tuning.adversaries.swings,
  applies: (state) => !isTimely(state),
  play: (state, attempt) => begin(state, { attempt, judge }),
});

/**
 * Where replicas restart, every second try of `swings` has *latecomers*: replicas that get a quorum's votes only after
 * their own timeout (../overturn/latecomers.ts). That tests whether a restart makes them forget the timeout.
 */
export const lateSwings: AdversaryFactory = ({ judge }) => {
  let triesWithRestarts = 0;
  return {
    name: "lateSwings",
    shares: {},
    applies: (state) => !isTimely(state),
    claims(state, scheduled) {
      if (scheduled !== "swings" || state.roles.restarts !== true) return false;
      triesWithRestarts += 1;
      return triesWithRestarts % 2 === 0;
    },
    play: (state, attempt) => begin(state, { attempt, judge, style: WITH_LATECOMERS }),
  };
};

/** Chooses how many swings the state still needs. */
function begin(from: Snapshot, duel: Duel): Finding | null {
  if (from.isRewound === true) return playAgainstDecision(from, duel);
  const { attempt } = duel;
  const { random, isNew } = attempt;
  const { asItIs, swings: rates } = attempt.tuning().overturn;
  const { least, most } = executedIn(from);
  if (most > least && random.chance(asItIs)) return playAgainstDecision(from, duel);
  if (isNew && random.chance(rates.secretDecision)) return againstSecretCertificate(from, duel);
  if (!isNew && random.chance(rates.finish)) return swing(from, duel, 1, SUPPORTING);

  // The votes might allow a decision that no replica has seen. The run can then be cut down to those votes.
  const possible = countOf(from).decidable.find(({ seq }) => seq === least + 1);
  if (possible === undefined || !random.chance(rates.possibleDecision)) return swing(from, duel);
  const executed = from.nodes[from.roles.correct[0] as number]?.executed.slice(0, least) ?? [];
  const goal = againstBallot(from.roles, possible, executed);
  const start = rewoundToVotes(from, possible);
  if (goal === null || start === null || executedIn(start).most > least) return swing(from, duel);
  offer(attempt, start, false);
  return playFor(goal, start, duel, (next) => overturnLatest(next, duel));
}

/** @param left the most swings that are still to be played, with this one. The last one goes on until a decision. */
function swing(from: Snapshot, duel: Duel, left = duel.attempt.tuning().overturn.swings.most, style?: Changes): Finding | null {
  const { random } = duel.attempt;
  const { overturn } = duel.attempt.tuning(style);
  const quorums = left === 1 ? Number.POSITIVE_INFINITY : random.pick(overturn.swings.quorums);
  const goal = againstFavourite(from, random, overturn, quorums);
  if (goal === null) return overturnLatest(from, duel);
  return playFor(goal, from, duel, (next) =>
    next.decision === from.decision ? swing(next, duel, left - 1) : overturnLatest(next, duel),
  );
}

function overturnLatest(end: Snapshot, duel: Duel): Finding | null {
  const decided = keepDecision(end, duel.attempt);
  return decided && playAgainstDecision(decided, duel);
}

/**
 * Lets a batch get the votes of all phases, without showing the last ones to anybody, and then plays against it. If a
 * protocol executes only after a further step, a broken lock ends in a stall, and never in a fork.
 */
function againstSecretCertificate(from: Snapshot, duel: Duel): Finding | null {
  const { random, tuning } = duel.attempt;
  const first = againstFavourite(from, random, tuning().overturn, Math.max(1, from.roles.setting.phases.length - 1));
  return first && playFor(first, from, duel, (next) => swing(next, duel, 1));
}
