// The other adversaries choose lies for their goals, and can overlook a field for a whole search. This one goes through
// the protocol's table of messages instead. A *sweep* lies once about each field that a state's messages have, and
// keeps the rest of each message valid, so that only the check of that field can refuse it. Small steps then show what
// follows from the accepted lies. ../false-fields makes the lies.
import type { Finding } from "../../../driver/finding.ts";
import type { Snapshot } from "../cluster.ts";
import { declaredFields } from "../false-fields/paths.ts";
import { afterSweep, falseProposals } from "../false-fields/sweep.ts";
import { UntriedFields } from "../false-fields/untried.ts";
import { countViews } from "../judge.ts";
import type { Roles } from "../setting.ts";
import { type AdversaryFactory, type Arena, isOrdinary, isTimely, type PlainTry } from "./adversary.ts";
import { playAgainstDecision } from "./overturn.ts";
import { takeSmallSteps } from "./small-steps.ts";

export const falseFields: AdversaryFactory = (arena) => {
  const { clusters, tuning, judge, fields } = arena;
  const setting = [...clusters.values()].flat().find(canFalsify)?.setting;
  if (setting === undefined) return null;
  const declared = declaredFields(setting.table, setting.forgeable);
  fields.declare(declared);
  const untried = new UntriedFields(declared, fields, tuning.falseFields.extraSweeps);
  return {
    name: "falseFields",
    shares: tuning.adversaries.falseFields,
    applies: (state) => !isTimely(state) && canFalsify(state.roles),
    // A state with a field that no lie has reached yet deserves an extra sweep. The sweep ends with small steps, so the
    // scheduled try isn't lost.
    claims: (state, scheduled) =>
      scheduled === "smallSteps" && isOrdinary(state) && canFalsify(state.roles) && untried.claim(state),
    play(state, attempt) {
      if (isOrdinary(state)) return sweep(state, attempt, arena);
      // After a decision, a false proposal can complete the fork.
      const furtherLies = falseProposals(attempt.random, attempt.tuning(), fields);
      return playAgainstDecision(state, { attempt, judge, furtherLies });
    },
  };
};

function sweep(from: Snapshot, attempt: PlainTry, { judge, fields }: Arena): Finding | null {
  const cluster = afterSweep(from, attempt.random, attempt.tuning(), fields);
  if (cluster === null) return takeSmallSteps(from, attempt, judge);
  const deceived = cluster.snapshot();
  if (cluster.ending === null) return takeSmallSteps(deceived, attempt, judge);
  countViews(attempt, deceived, cluster.used);
  return judge.ending(attempt, cluster.ending, deceived);
}

/** If the protocol has no table, the search infers one as it goes. That table can't say which fields exist. */
function canFalsify({ liars, setting }: Roles): boolean {
  return liars.length > 0 && setting.observed === null;
}
