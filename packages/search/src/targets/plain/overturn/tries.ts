import type { Try } from "../../../driver/contract.js";
import type { Finding } from "../../../driver/finding.js";
import { Strategy } from "../../../driver/strategy.js";
import type { Snapshot } from "../cluster.js";
import { countViews, type Judge } from "../judge.js";
import type { StallTries } from "../timely/tries.js";
import { againstDecision, againstFavourite, type Goal } from "./goal.js";
import { Overturn } from "./overturn.js";
import { rewound } from "./rewind.js";
import { weaknessOf } from "./weakness.js";

/** The tries that aim at a fork: swing the votes until one replica decides, rewind, and overturn that decision. */
export class ForkTries {
  readonly #judge: Judge;
  readonly #stalls: StallTries;

  constructor(judge: Judge, stalls: StallTries) {
    this.#judge = judge;
    this.#stalls = stalls;
  }

  /** Offers the run's latest decision to the archive, and returns it. */
  keepDecision(attempt: Try<Snapshot>, end: Snapshot): Snapshot | null {
    const decided = rewound(end);
    if (decided !== null) attempt.decided(decided, weaknessOf(decided, attempt.tuning()));
    return decided;
  }

  overturn(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    const goal = againstDecision(from, attempt.random, attempt.tuning().overturn);
    return this.#playAgainst(attempt, from, goal, () => null);
  }

  /** @param swings the most that are still to be played, with this one */
  swing(attempt: Try<Snapshot>, from: Snapshot, swings = attempt.tuning().overturn.swings.most): Finding | null {
    const { random } = attempt;
    const tuning = attempt.tuning();
    const quorums = swings === 1 ? Number.POSITIVE_INFINITY : random.pick(tuning.overturn.swings.quorums);
    const goal = againstFavourite(from, random, tuning.overturn, quorums);
    if (goal === null) return null;
    return this.#playAgainst(attempt, from, goal, (next) => {
      if (next.decision === from.decision)
        return this.#stalls.sample(attempt, from, next, false) ?? this.swing(attempt, next, swings - 1);
      const stall = this.#stalls.splitContested(attempt, from, next);
      const decided = stall === null ? this.keepDecision(attempt, next) : null;
      return stall ?? (decided && this.overturn(attempt, decided));
    });
  }

  /**
   * Lets a batch get the votes of all phases, without showing the last ones to anybody, and then plays against it. If a
   * protocol executes only after a further step, a broken lock ends in a stall, and never in a fork.
   */
  againstCertificate(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    const { random } = attempt;
    const { overturn } = attempt.tuning();
    const first = againstFavourite(from, random, overturn, Math.max(1, from.roles.setting.phases.length - 1));
    return first && this.#playAgainst(attempt, from, first, (next) => this.swing(attempt, next, 1));
  }

  #playAgainst(attempt: Try<Snapshot>, from: Snapshot, goal: Goal, afterWin: (next: Snapshot) => Finding | null): Finding | null {
    const strategy = new Strategy(attempt.random, undefined, attempt.tuning());
    const { next, ending, hasWon, views, used } = new Overturn(from, strategy, goal).play();
    countViews(attempt, next, used, views);
    if (ending !== null) return this.#judge.ending(attempt, ending, next);
    return this.#judge.invariants(attempt, next) ?? (hasWon ? afterWin(next) : this.#stalls.sample(attempt, from, next, false));
  }
}
