import { stakeOf } from "@bft/core";
import { sampleWithin, viewsMaxOf } from "@bft/sim";
import type { Try } from "../../../driver/contract.js";
import type { Finding } from "../../../driver/finding.js";
import type { Allowed } from "../../../driver/options.js";
import { beginningOf, Cluster, executedIn, type Snapshot } from "../cluster.js";
import { confirmLoop, confirmOnSmallest, confirmStall, loopScriptOf } from "../confirm.js";
import { cellOf } from "../features.js";
import type { Judge } from "../judge.js";
import type { Roles } from "../setting.js";
import { Game, type Played } from "./game.js";
import { type Loop, loopIn, movesOf } from "./loop.js";
import { isUnfinished, lookOf, recoveryFrom } from "./recovery.js";
import { afterGst, failedLeadersIn } from "./synchrony.js";
import { afterFirstWithholding, votesBlindly } from "./withholder.js";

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
      const loop = loopIn(next, game.period);
      if (loop !== null || isLong(next)) return this.#suspectLoop(attempt, next, loop, game.period);
      if (isShort(next, game.period)) attempt.stalled(next, failedLeadersIn(next), cellOf(next));
    }
    return null;
  }

  /** Many loops need no way in. */
  spoilFromStart(attempt: Try<Snapshot>, from: Snapshot): Finding | null {
    const start = begun(attempt, from);
    if (start === null) return null;
    const withholds = votesBlindly(from.roles.setting) && attempt.random.chance(attempt.tuning().timely.withholdsAtOnce);
    const deceived = withholds ? afterFirstWithholding(start) : null;
    return deceived === null ? this.spoil(attempt, start) : this.checkRecovery(attempt, deceived, []);
  }

  /** Some need no adversary at all, but only the right replicas to be silent. */
  checkSilence(attempt: Try<Snapshot>, roles: Roles): Finding | null {
    const start = begun(attempt, beginningOf(roles));
    return start && this.checkRecovery(attempt, start, []);
  }

  #afterEnding(attempt: Try<Snapshot>, { next, ending }: Played): Finding | null {
    if (ending === "fork" || ending === "broke") return this.#judge.ending(attempt, ending, next);
    return this.#judge.invariants(attempt, next) ?? this.checkRecovery(attempt, next, next.synchrony?.down);
  }

  /** Without a loop, the script has each move of each view. */
  #suspectLoop(attempt: Try<Snapshot>, end: Snapshot, loop: Loop | null, period: number): Finding | null {
    const details = { script: () => loopScriptOf(end, loop?.moves ?? movesOf(end).flat()) };
    const confirm = () => (loop === null ? confirmOnSmallest(details.script()) : confirmLoop(end, loop, period));
    return (
      this.checkRecovery(attempt, end, end.synchrony?.down) ?? this.#judge.suspect(attempt, "livelock", end, confirm, details)
    );
  }

  /** Declares GST. The liars fall silent, and the cluster must execute a further request, or all of them. */
  checkRecovery(attempt: Try<Snapshot>, from: Snapshot, stopped?: readonly number[]): Finding | null {
    if (!this.#allowed.checksLiveness || !isUnfinished(from)) return null;
    const down = stopped ?? this.#crashed(attempt, from.roles);
    const isWhole = stopped !== undefined || attempt.random.chance(attempt.tuning().tries.wholeRecovery);
    const { stalled, views, isSlow } = recoveryFrom(from, down, isWhole);
    attempt.played(views, { depth: 0, replicas: from.roles.setting.plan.replicas });
    // If a view fails even with silent liars, active ones might spoil the next one, too.
    if (stalled === null && isSlow && from.synchrony === null && isOpen(from))
      attempt.stalled(afterGst(from, down), 0, cellOf(from));
    if (stalled === null) return null;
    const look = attempt.goesOn ? lookOf(stalled) : undefined;
    return this.#judge.suspect(attempt, "stall", from, () => confirmStall(from, down, look), { look, down });
  }

  /** Liars and crashed replicas together are at most f+c. */
  #crashed({ random, tuning, used }: Try<Snapshot>, { setting: { plan, crashes }, liars, correct }: Roles): readonly number[] {
    if (!random.chance(tuning().tries.stopForGood)) return [];
    const down = sampleWithin(random, plan, correct, plan.faults + crashes - stakeOf(plan, liars), this.#allowed.crashes);
    used([down.length > 0 && "stops-for-good"]);
    return down;
  }
}

/** The cluster once it has its requests. Null if that has already ended the run. */
function begun({ random }: Try<Snapshot>, from: Snapshot): Snapshot | null {
  const cluster = new Cluster(from, true);
  cluster.begin(random);
  return cluster.ending === null ? cluster.snapshot() : null;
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
