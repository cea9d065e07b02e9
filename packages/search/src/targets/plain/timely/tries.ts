import { stakeOf } from "@bft/core";
import { type Move, sampleWithin, viewsMaxOf } from "@bft/sim";
import type { Try } from "../../../driver/contract.js";
import type { Finding } from "../../../driver/finding.js";
import type { Allowed } from "../../../driver/options.js";
import { executedIn, type Snapshot } from "../cluster.js";
import { confirmLoop, confirmStall, loopScriptOf } from "../confirm.js";
import { cellOf, fingerprintOf } from "../fingerprint.js";
import type { Judge } from "../judge.js";
import type { Roles } from "../setting.js";
import { Game, type Played } from "./game.js";
import { folded, movesOf } from "./loop.js";
import { isUnfinished, lookOf, recoveryFrom } from "./recovery.js";
import { afterGst, failedLeadersIn, type Synchrony } from "./synchrony.js";

/** The tries that look for dead ends and loops, in a timely network. */
export class StallTries {
  readonly #allowed: Allowed;
  readonly #judge: Judge;

  constructor(allowed: Allowed, judge: Judge) {
    this.#allowed = allowed;
    this.#judge = judge;
  }

  /** Plays against the next decision, from a timely run or from GST on. */
  spoil(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    if (from.synchrony === null && !isOpen(from)) return null;
    const start = from.synchrony === null ? afterGst(from, this.#crashed(attempt, from.roles)) : from;
    const game = new Game(attempt, start);
    for (let played = game.explore(start); played !== null; played = game.repeat(played.next)) {
      const { next } = played;
      if (played.ending !== "failed") return this.#afterEnding(attempt, played);
      const broken = this.#judge.invariants(attempt, next);
      if (broken !== null) return broken;
      const moves = folded(next, game.period) ?? (isLong(next) ? movesOf(next).flat() : null);
      if (moves !== null) return this.#suspectLoop(attempt, next, moves);
      if (isShort(next, game.period)) attempt.stalled(next, failedLeadersIn(next), cellOf(fingerprintOf(next)));
    }
    return null;
  }

  #afterEnding(attempt: Try<Snapshot>, { next, ending }: Played): Finding | null {
    if (ending === "fork" || ending === "broke") return this.#judge.ending(attempt, ending, next);
    return this.#judge.invariants(attempt, next) ?? this.checkRecovery(attempt, next, next.synchrony?.down);
  }

  #suspectLoop(attempt: Try<Snapshot>, end: Snapshot, moves: readonly Move[]): Finding | null {
    const { down } = end.synchrony as Synchrony;
    const details = { script: () => loopScriptOf(end, moves) };
    return this.checkRecovery(attempt, end, down) ?? this.#judge.suspect(attempt, "livelock", end, () => confirmLoop(end, moves), details);
  }

  /** Sometimes declares GST, with silent liars. */
  sample(attempt: Try<Snapshot>, from: Snapshot, isNew: boolean): Finding | null {
    const { recovery } = attempt.tuning().tries;
    return attempt.random.chance(isNew ? recovery.ofNew : recovery.ofKnown) ? this.checkRecovery(attempt, from) : null;
  }

  checkRecovery(attempt: Try<Snapshot>, from: Snapshot, stopped?: readonly number[]): Finding | null {
    if (!this.#allowed.checksLiveness || !isUnfinished(from)) return null;
    const down = stopped ?? this.#crashed(attempt, from.roles);
    const { stalled, views, failedLeaders } = recoveryFrom(from, down);
    attempt.played(views, { depth: 0, replicas: from.roles.setting.plan.replicas });
    // If even silent liars cost a correct leader its view, active ones might cost the next one, too.
    if (stalled === null && failedLeaders > 0 && from.synchrony === null && isOpen(from))
      attempt.stalled(afterGst(from, down), 0, cellOf(fingerprintOf(from)));
    if (stalled === null) return null;
    const look = attempt.goesOn ? lookOf(stalled) : undefined;
    return this.#judge.suspect(attempt, "stall", from, () => confirmStall(from, down, look), { look, down });
  }

  /** Liars and crashed replicas together are at most f. */
  #crashed({ random, tuning, used }: Try<Snapshot>, { setting: { plan }, liars, correct }: Roles): readonly number[] {
    if (!random.chance(tuning().tries.stopForGood)) return [];
    const down = sampleWithin(random, plan, correct, plan.faults - stakeOf(plan, liars), this.#allowed.crashes);
    used([down.length > 0 && "stops-for-good"]);
    return down;
  }
}

/** Whether a request waits, and all correct replicas have executed the same. */
function isOpen(snapshot: Snapshot): boolean {
  const { least, most } = executedIn(snapshot);
  return least === most && isUnfinished(snapshot);
}

/** A run in which the simulator would give up even without a loop. */
function isLong({ synchrony, roles: { setting } }: Snapshot): boolean {
  return (synchrony?.plays.length ?? 0) > viewsMaxOf(setting.plan.protocol, setting.plan.replicas) + setting.plan.replicas;
}

/** A longer run has had its chance to repeat itself, and takes much time. */
function isShort({ synchrony }: Snapshot, period: number): boolean {
  return (synchrony?.plays.length ?? 0) <= 4 * period;
}
