import { stakeOf } from "@bft/core";
import { type Pins, sampleWithin } from "@bft/sim";
import type { Target, Try, Variant } from "../../driver/contract.js";
import type { Finding } from "../../driver/finding.js";
import type { Freedom } from "../../driver/freedoms.js";
import { type Freedoms, NO_DISKS, ONLY_IN_WHOLE_RUNS } from "../../driver/freedoms.js";
import { favouring, InvariantFindings } from "../../driver/invariants.js";
import type { Allowed } from "../../driver/options.js";
import { Strategy } from "../../driver/strategy.js";
import { FOCUSED, RESTARTING, UNDISTURBED } from "../../tuning/styles.js";
import type { Changes, Tuning } from "../../tuning/table.js";
import { AsynchronousView } from "./asynchronous.js";
import { ballotOf, countOf } from "./ballots.js";
import { beginningOf, leaderIn, type Snapshot } from "./cluster.js";
import {
  confirmEnding,
  confirmInvariant,
  confirmLivelock,
  confirmStall,
  hasHiddenState,
  inspect,
  isOpen,
  lookOf,
  runWithoutFaults,
  stallViews,
} from "./confirm.js";
import { cellOf, fingerprintOf } from "./fingerprint.js";
import { scoreOf } from "./score.js";
import type { Roles } from "./setting.js";
import { afterGst, awaitsTimer, SynchronousView, type TimerAttack } from "./synchronous.js";
import { variantsOf } from "./variants.js";

const FREEDOMS: Freedoms = {
  liars: "drawn",
  "stops-for-good": "drawn",
  "timely-order": "drawn",
  "liars-together": "drawn",
  "uneven-stakes": "drawn",
  "postponed-timers": "drawn",
  "hurried-views": "drawn",
  "reused-values": "drawn",
  restarts: "drawn",
  "restarts-after-promises": "drawn",
  "crashes-within-steps": NO_DISKS,
  "power-failures": NO_DISKS,
  "lost-disks": NO_DISKS,
  "more-requests": "drawn",
  checkpoints: NO_DISKS,
  "lying-clients": ONLY_IN_WHOLE_RUNS,
  "new-members": ONLY_IN_WHOLE_RUNS,
};

const FREEDOM_OF: Readonly<Record<TimerAttack, Freedom>> = { postpone: "postponed-timers", hurry: "hurried-views" };

/** Plays protocols of one file on plain nodes. It knows nothing about the protocol. */
export class PlainTarget implements Target<Snapshot> {
  readonly freedoms = FREEDOMS;
  readonly variants: readonly Variant<Snapshot>[];
  readonly pauseViews: number;
  readonly burst: number;
  readonly #allowed: Allowed;
  readonly #invariants = new InvariantFindings();
  readonly #attacks: Record<TimerAttack, number> = { postpone: 0, hurry: 0 };
  #nextInspection: number;
  #views = 0;
  /** Whether the protocol has been seen to keep something outside of `remember()`. */
  #hasHiddenState = false;
  /** The checkers see the first such run at once, because the way from there to a fork can be long. */
  #hasShownDoubleVote = false;
  /** The latest strategies with which a restarted replica has voted against its promise. */
  #breaking: readonly Strategy[] = [];

  /** @throws RangeError if the protocol is not of one file */
  constructor(pins: Pins, allowed: Allowed, { tries, variants }: Tuning) {
    this.pauseViews = tries.pauseViews;
    this.burst = tries.burst;
    this.#allowed = allowed;
    this.#nextInspection = tries.inspect.after;
    const livelocksIn = (name: string) => (name === "livelocks" ? tries.livelocks : tries.synchronous);
    this.variants = [...variantsOf(pins, allowed)]
      .filter(([, allRoles]) => allRoles.length > 0)
      .map(([name, allRoles]) => ({
        name,
        share: () => variants[name] * this.#readinessOf(name, tries),
        newRun: tries.newRun,
        livelocks: allowed.checksLiveness ? livelocksIn(name) : 0,
        begin: (random) => beginningOf(random.pick(allRoles)),
      }));
  }

  /** How much of its share a variant gets by now, from 0 to 1. */
  #readinessOf(variant: keyof Tuning["variants"], { slowStart }: Tuning["tries"]): number {
    if (variant === "restarting") return Number(this.#hasHiddenState);
    return variant === "twoLiars" || variant === "unevenStakes" ? Math.min(1, this.#views / slowStart) : 1;
  }

  play(from: Snapshot, attempt: Try<Snapshot>): Finding | null {
    this.#views = Math.max(this.#views, attempt.views);
    const { tries } = attempt.tuning();
    if (from.synchrony !== null) return this.#playSynchronous(attempt, from);
    if (from.history === null) return this.#playAsynchronous(attempt, from);
    if (attempt.views >= this.#nextInspection) {
      this.#nextInspection = attempt.views + tries.inspect.every;
      return inspect(from);
    }
    if (attempt.random.chance(tries.probe)) this.#hasHiddenState ||= hasHiddenState(from);
    if (!attempt.seeksLivelock) return this.#playAsynchronous(attempt, from);
    return isOpen(from) ? this.#playSynchronous(attempt, afterGst(from, this.#crashed(attempt, from.roles))) : null;
  }

  /** @param rollout how many undisturbed views are still to be played, with this one */
  #playAsynchronous(attempt: Try<Snapshot>, from: Snapshot, rollout = 0): Finding | null {
    const { random } = attempt;
    const { depthMax, rollouts } = attempt.tuning().tries;
    const tuning = attempt.tuning(rollout > 0 ? UNDISTURBED : drawStyle(attempt, from));
    const isReused = from.roles.restarts === true && rollout === 0 && random.chance(tuning.tries.reuse);
    const like = isReused ? random.pick(this.#breaking) : undefined;
    const strategy = new Strategy(random, like, like?.tuning ?? tuning);
    const view = new AsynchronousView(from, strategy);
    const { next, ending } = view.play();
    count(attempt, next, view.used);
    this.#noteBrokenPromises(from, next, strategy);
    if (ending === "undone") return null;
    if (ending !== null) return this.#suspect(attempt, ending, next, () => confirmEnding(next, ending));
    if (!this.#hasShownDoubleVote && next.brokenPromises.length > from.brokenPromises.length && countOf(next).hasDoubleVote) {
      this.#hasShownDoubleVote = true;
      return inspect(next);
    }
    const depth = next.history?.depth ?? 0;
    if (depth > depthMax || next.roles.correct.every((id) => isDone(next, id))) return this.#checkInvariants(attempt, next);
    const score = scoreOf(next, attempt.tuning().score);
    const isNew = attempt.reached(next, favouring(next.brokenInvariants, { ...score, depth, cell: cellOf(fingerprintOf(next)) }));
    const broken = this.#checkInvariants(attempt, next);
    if (broken !== null) return broken;
    if (rollout > 1) return this.#playAsynchronous(attempt, next, rollout - 1);
    if (rollout === 0 && isNew && (view.hasCollision || score.isRipe) && random.chance(rollouts.rate))
      return this.#playAsynchronous(attempt, next, rollouts.views);
    return this.#lookForStall(attempt, next, isNew);
  }

  #checkInvariants(attempt: Try<Snapshot>, end: Snapshot): Finding | null {
    return this.#invariants.first(end.brokenInvariants, attempt, (checker) => confirmInvariant(end, checker));
  }

  #noteBrokenPromises(from: Snapshot, { brokenPromises, roles }: Snapshot, strategy: Strategy): void {
    const broken = brokenPromises.slice(from.brokenPromises.length);
    this.#hasHiddenState ||= broken.length > 0;
    if (broken.some((each) => ballotOf(roles.setting, each) !== null))
      this.#breaking = [strategy, ...this.#breaking].slice(0, strategy.tuning.archive.bucketMax);
  }

  /** Sometimes declares GST, with liars that attack the timers or are silent. */
  #lookForStall(attempt: Try<Snapshot>, from: Snapshot, isNew: boolean): Finding | null {
    if (!this.#allowed.checksLiveness || !isOpen(from)) return null;
    const { tries } = attempt.tuning();
    const { liars } = from.roles;
    const attack = liars.includes(leaderIn(from)) ? "postpone" : "hurry";
    const rate = attack === "hurry" && liars.length > 1 ? tries.hurryTogether : tries[attack];
    const isDue = this.#attacks[attack] < tries.firstAttacks;
    if (isNew && liars.length > 0 && (attempt.random.chance(rate) || attempt.forces(isDue))) {
      this.#attacks[attack] += 1;
      return this.#playSynchronous(attempt, afterGst(from, []), attack);
    }
    const isChecked = attempt.random.chance(isNew ? tries.recovery.ofNew : tries.recovery.ofKnown);
    return isChecked ? this.#checkRecovery(attempt, from, this.#crashed(attempt, from.roles)) : null;
  }

  #playSynchronous(attempt: Try<Snapshot>, from: Snapshot, attack?: TimerAttack): Finding | null {
    const { random } = attempt;
    const like = random.chance(attempt.tuning().tries.reuse) ? random.pick(from.synchrony?.strategies ?? []) : undefined;
    const view = new SynchronousView(from, { strategy: new Strategy(random, like, attempt.tuning()), random, attack });
    const { next, ending } = view.play();
    const { ends = [], strategies = [], down = [], hurry = null } = next.synchrony ?? {};
    count(attempt, next, view.used);
    attempt.used([attack === undefined ? "timely-order" : FREEDOM_OF[attack]]);
    if (ending === "fork" || ending === "broke") return this.#suspect(attempt, ending, next, () => confirmEnding(next, ending));
    const broken = this.#checkInvariants(attempt, next);
    if (broken !== null) return broken;
    if (ending === "stuck") return this.#checkRecovery(attempt, next, down);
    // Hurried views are so short that two fit into one that is played.
    const failedViews =
      hurry === null ? ends.length : Math.max(ends.length, Math.min(2 * ends.length, next.view - hurry.ended - 1));
    const isLivelock = ending === "stalled" && failedViews >= stallViews(next.roles);
    if (ending !== "postponed" && (ending !== "stalled" || awaitsTimer(next))) return null;
    if (ending === "postponed" || isLivelock)
      return this.#checkRecovery(attempt, next, down) ?? this.#suspect(attempt, "livelock", next, () => confirmLivelock(next));
    if (attack !== undefined) return hurry && this.#playSynchronous(attempt, next, attack);
    attempt.stalled(next, strategies.length, cellOf(fingerprintOf(next)));
    return null;
  }

  #checkRecovery(attempt: Try<Snapshot>, from: Snapshot, down: readonly number[]): Finding | null {
    if (!this.#allowed.checksLiveness || !isOpen(from)) return null;
    const { stalled, views } = runWithoutFaults(from, down);
    attempt.played(views, { depth: 0, replicas: from.roles.setting.plan.replicas });
    if (stalled === null) return null;
    const look = attempt.goesOn ? lookOf(stalled) : undefined;
    return this.#suspect(attempt, "stall", from, () => confirmStall(from, down, look), look);
  }

  /** Liars and crashed replicas together are at most f. */
  #crashed({ random, tuning, used }: Try<Snapshot>, { setting: { plan }, liars, correct }: Roles): readonly number[] {
    if (!random.chance(tuning().tries.stopForGood)) return [];
    const down = sampleWithin(random, plan, correct, plan.faults - stakeOf(plan, liars), this.#allowed.crashes);
    used([down.length > 0 && "stops-for-good"]);
    return down;
  }

  #suspect(
    attempt: Try<Snapshot>,
    kind: string,
    snapshot: Snapshot,
    confirm: () => Finding | null,
    look?: string,
  ): Finding | null {
    const confirmOrProbe = () => {
      const found = confirm();
      if (found === null) this.#hasHiddenState ||= hasHiddenState(snapshot);
      return found;
    };
    return attempt.suspect(`${kind} ${snapshot.roles.restarts}`, confirmOrProbe, look);
  }
}

function drawStyle({ random, tuning, variant }: Try<Snapshot>, { roles, nodes }: Snapshot): Changes | undefined {
  const { undisturbed, focus } = tuning().tries;
  const isEarly = roles.correct.some((id) => (nodes[id]?.executed.length ?? 0) < roles.setting.decidedBefore);
  if (isEarly && random.chance(undisturbed)) return UNDISTURBED;
  if (roles.restarts === true) return RESTARTING;
  return variant !== "livelocks" && random.chance(focus) ? FOCUSED : undefined;
}

function count(attempt: Try<Snapshot>, { history, roles: { liars, setting } }: Snapshot, used: Iterable<Freedom>): void {
  attempt.played(1, { depth: history?.depth ?? 0, replicas: setting.plan.replicas });
  attempt.used([
    ...used,
    liars.length > 0 && "liars",
    liars.length > 1 && "liars-together",
    new Set(setting.plan.stakes).size > 1 && "uneven-stakes",
    setting.requests.length > 2 && "more-requests",
  ]);
}

/** Whether the replica has executed all requests, or more batches than that should take. */
function isDone({ roles: { setting }, nodes }: Snapshot, id: number): boolean {
  const { executed = [] } = nodes[id] ?? {};
  const { requests, batches } = setting;
  return executed.length > requests.length || requests.every((_, i) => executed.some((batch) => batch === batches[i]));
}
