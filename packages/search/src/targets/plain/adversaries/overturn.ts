// A fork needs one replica that decides a batch, and others that go on to decide a rival. Chance often gets as far as
// the first decision, but seldom completes the fork, because that takes a dozen right choices.
//
// So this adversary begins after a decision. The run is *rewound*: it is cut down to the causes of that decision, so
// that the other replicas know as little as possible. Then the adversary plays with a *goal*, which is any batch but
// the decided one. It delivers the messages that help the goal, lies, and fires timers. ../overturn has those moves.
import type { Finding } from "../../../driver/finding.ts";
import { Strategy } from "../../../driver/strategy.ts";
import type { Changes } from "../../../tuning/table.ts";
import type { Snapshot } from "../cluster.ts";
import { countViews, type Judge } from "../judge.ts";
import { offer } from "../offer.ts";
import { againstDecision, type Goal } from "../overturn/goal.ts";
import { type FurtherLies, Overturn } from "../overturn/overturn.ts";
import { rewound } from "../overturn/rewind.ts";
import { weaknessOf } from "../overturn/weakness.ts";
import type { AdversaryFactory, PlainTry } from "./adversary.ts";

export const overturn: AdversaryFactory = ({ tuning, judge }) => ({
  name: "overturn",
  shares: tuning.adversaries.overturn,
  applies: (state) => state.isRewound === true,
  play: (state, attempt) => playAgainstDecision(state, { attempt, judge }),
});

/** What stays the same while one try plays for several goals in a row. */
export interface Duel {
  readonly attempt: PlainTry;
  readonly judge: Judge;
  /** Changes the rates of the moves. */
  readonly style?: Changes | undefined;
  /** Lies to try besides the usual ones. */
  readonly furtherLies?: FurtherLies;
}

/** Rewinds the run to its latest decision, and offers that state to the archive. Null if all replicas have decided. */
export function keepDecision(end: Snapshot, attempt: PlainTry): Snapshot | null {
  const decided = rewound(end);
  if (decided !== null) attempt.decided(decided, weaknessOf(decided, attempt.tuning()));
  return decided;
}

export function playAgainstDecision(from: Snapshot, duel: Duel): Finding | null {
  const { attempt } = duel;
  return playFor(againstDecision(from, attempt.random, attempt.tuning()), from, duel, () => null);
}

/** @param afterWin goes on if the goal is reached without a violation */
export function playFor(goal: Goal, from: Snapshot, duel: Duel, afterWin: (next: Snapshot) => Finding | null): Finding | null {
  const { attempt, judge, style, furtherLies } = duel;
  const strategy = new Strategy(attempt.random, undefined, attempt.tuning(style));
  const onState = from.isRewound === true ? undefined : (state: Snapshot) => offer(attempt, state, false);
  const { next, ending, hasWon, views, used } = new Overturn(from, strategy, goal, furtherLies).play(onState);
  countViews(attempt, next, used, views);
  if (ending !== null) return judge.ending(attempt, ending, next);
  offer(attempt, next, true);
  return judge.invariants(attempt, next) ?? (hasWon ? afterWin(next) : null);
}
