import type { Try } from "../../../driver/contract.js";
import type { Finding } from "../../../driver/finding.js";
import { Strategy } from "../../../driver/strategy.js";
import { SUPPORTING, WITH_LATECOMERS } from "../../../tuning/styles.js";
import type { Changes } from "../../../tuning/table.js";
import { countOf } from "../ballots.js";
import { executedIn, type Snapshot } from "../cluster.js";
import { countViews, type Judge } from "../judge.js";
import { offer } from "../offer.js";
import { againstBallot, againstDecision, againstFavourite, type Goal } from "./goal.js";
import { type FurtherLies, Overturn } from "./overturn.js";
import { rewound, rewoundToVotes } from "./rewind.js";
import { weaknessOf } from "./weakness.js";

/** The adversary of swings with latecomers. It has its own name, so that the saved routes of `swings` stay valid. */
export const LATE_SWINGS = "lateSwings";

/** The tries that aim at a fork: swing the votes until one replica decides, rewind, and overturn that decision. */
export class ForkTries {
  readonly #judge: Judge;

  constructor(judge: Judge) {
    this.#judge = judge;
  }

  /** Offers the run's latest decision to the archive, and returns it. */
  keepDecision(attempt: Try<Snapshot>, end: Snapshot): Snapshot | null {
    const decided = rewound(end);
    if (decided !== null) attempt.decided(decided, weaknessOf(decided, attempt.tuning()));
    return decided;
  }

  overturn(attempt: Try<Snapshot>, from: Snapshot, furtherLies?: FurtherLies): Finding | null {
    const goal = againstDecision(from, attempt.random, attempt.tuning().overturn);
    return this.#playAgainst(attempt, from, goal, () => null, furtherLies);
  }

  /** Begins the swings, in a new run or in a state from the archive. */
  begin(attempt: Try<Snapshot>, from: Snapshot, isNew: boolean): Finding | null {
    const { random } = attempt;
    const { asItIs, swings } = attempt.tuning().overturn;
    const { least, most } = executedIn(from);
    if (most > least && random.chance(asItIs)) return this.overturn(attempt, from);
    if (isNew && random.chance(swings.secretDecision)) return this.#againstCertificate(attempt, from);
    if (!isNew && random.chance(swings.finish)) return this.#swing(attempt, from, 1, SUPPORTING);
    const possible = countOf(from).decidable.find(({ seq }) => seq === least + 1);
    if (possible === undefined || !random.chance(swings.possibleDecision)) return this.#swing(attempt, from);
    const executed = from.nodes[from.roles.correct[0] as number]?.executed.slice(0, least) ?? [];
    const goal = againstBallot(from.roles, possible, executed);
    const start = rewoundToVotes(from, possible);
    if (goal === null || start === null || executedIn(start).most > least) return this.#swing(attempt, from);
    offer(attempt, start, false);
    return this.#playAgainst(attempt, start, goal, (next) => this.#overturnLatest(attempt, next));
  }

  /** @param swings the most that are still to be played, with this one */
  #swing(
    attempt: Try<Snapshot>,
    from: Snapshot,
    swings = attempt.tuning().overturn.swings.most,
    style?: Changes,
  ): Finding | null {
    const { random } = attempt;
    const tuning = attempt.tuning(style);
    const quorums = swings === 1 ? Number.POSITIVE_INFINITY : random.pick(tuning.overturn.swings.quorums);
    const goal = againstFavourite(from, random, tuning.overturn, quorums);
    if (goal === null) return this.#overturnLatest(attempt, from);
    return this.#playAgainst(attempt, from, goal, (next) =>
      next.decision === from.decision ? this.#swing(attempt, next, swings - 1) : this.#overturnLatest(attempt, next),
    );
  }

  #overturnLatest(attempt: Try<Snapshot>, end: Snapshot): Finding | null {
    const decided = this.keepDecision(attempt, end);
    return decided && this.overturn(attempt, decided);
  }

  /**
   * Lets a batch get the votes of all phases, without showing the last ones to anybody, and then plays against it. If a
   * protocol executes only after a further step, a broken lock ends in a stall, and never in a fork.
   */
  #againstCertificate(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    const { random } = attempt;
    const { overturn } = attempt.tuning();
    const first = againstFavourite(from, random, overturn, Math.max(1, from.roles.setting.phases.length - 1));
    return first && this.#playAgainst(attempt, from, first, (next) => this.#swing(attempt, next, 1));
  }

  #playAgainst(
    attempt: Try<Snapshot>,
    from: Snapshot,
    goal: Goal,
    afterWin: (next: Snapshot) => Finding | null,
    furtherLies?: FurtherLies,
  ): Finding | null {
    const style = attempt.adversary === LATE_SWINGS ? WITH_LATECOMERS : undefined;
    const strategy = new Strategy(attempt.random, undefined, attempt.tuning(style));
    const onState = from.isRewound === true ? undefined : (state: Snapshot) => offer(attempt, state, false);
    const { next, ending, hasWon, views, used } = new Overturn(from, strategy, goal, furtherLies).play(onState);
    countViews(attempt, next, used, views);
    if (ending !== null) return this.#judge.ending(attempt, ending, next);
    offer(attempt, next, true);
    return this.#judge.invariants(attempt, next) ?? (hasWon ? afterWin(next) : null);
  }
}
