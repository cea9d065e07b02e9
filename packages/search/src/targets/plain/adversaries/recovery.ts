// A *dead end* is a state from which the replicas never decide again, although nothing hinders them any more. The other
// adversaries leave many odd states in the archive. This one takes such a state, and ends the faults: the network
// becomes timely (GST), the liars fall silent, and the running replicas must execute a further request. ../timely runs
// that.
import { stakeOf } from "@bft/core";
import { sampleWithin } from "@bft/sim";
import type { Finding } from "../../../driver/finding.ts";
import { beginningOf, Cluster, executedIn, type Snapshot } from "../cluster.ts";
import { confirmStall } from "../confirm.ts";
import { cellOf } from "../features.ts";
import type { Roles } from "../setting.ts";
import { isUnfinished, lookOf, recoveryFrom } from "../timely/recovery.ts";
import { afterGst } from "../timely/synchrony.ts";
import { type AdversaryFactory, type Arena, isOrdinary, isTimely, type PlainTry } from "./adversary.ts";

export const recovery: AdversaryFactory = (arena) => {
  if (!arena.allowed.checksLiveness) return null;
  // With uneven stakes, the silence of one set of liars can be enough for a stall. Chance would take long to draw each.
  const neverSilent = [...(arena.clusters.get("unevenStakes") ?? [])];
  return {
    name: "recovery",
    shares: arena.tuning.adversaries.recovery,
    applies: isOrdinary,
    play(state, attempt) {
      if (state.history === null) return checkSilence(state.roles, attempt, arena);
      // A try that is repeated from a route has `views` 0, and must do nothing else.
      const silent = attempt.views > 0 ? neverSilent.pop() : undefined;
      return checkRecovery(state, attempt, arena) ?? (silent === undefined ? null : checkSilence(silent, attempt, arena));
    },
  };
};

/** @param stopped the correct replicas that are down. If it is given, the others must execute all requests. */
export function checkRecovery(from: Snapshot, attempt: PlainTry, arena: Arena, stopped?: readonly number[]): Finding | null {
  if (!isUnfinished(from)) return null;
  const down = stopped ?? drawCrashed(from.roles, attempt, arena);
  const isWhole = stopped !== undefined || attempt.random.chance(attempt.tuning().tries.wholeRecovery);
  const { stalled, views, isSlow } = recoveryFrom(from, down, isWhole);
  attempt.played(views, { depth: 0, replicas: from.roles.setting.plan.replicas });
  // If a view fails even with silent liars, active ones might spoil the next one too. So game.ts gets the state.
  if (stalled === null && isSlow && !isTimely(from) && awaitsDecision(from))
    attempt.stalled(afterGst(from, down), 0, cellOf(from));
  if (stalled === null) return null;
  const look = attempt.goesOn ? lookOf(stalled) : undefined;
  return arena.judge.suspect(attempt, "stall", from, () => confirmStall(from, down, look), { look, down });
}

/** A new run in which the liars say nothing. */
function checkSilence(roles: Roles, attempt: PlainTry, arena: Arena): Finding | null {
  const start = withRequests(beginningOf(roles), attempt);
  return start && checkRecovery(start, attempt, arena, []);
}

/** The correct replicas that stop for good. Together with the liars, they are at most f+c. */
export function drawCrashed({ setting, liars, correct }: Roles, attempt: PlainTry, { allowed }: Arena): readonly number[] {
  const { plan, crashes } = setting;
  if (!attempt.random.chance(attempt.tuning().tries.stopForGood)) return [];
  const down = sampleWithin(attempt.random, plan, correct, plan.faults + crashes - stakeOf(plan, liars), allowed.crashes);
  attempt.used([down.length > 0 && "stops-for-good"]);
  return down;
}

/** A new cluster once it has its requests. Null if that has already ended the run. */
export function withRequests(from: Snapshot, { random }: PlainTry): Snapshot | null {
  const cluster = new Cluster(from, true);
  cluster.begin(random);
  return cluster.ending === null ? cluster.snapshot() : null;
}

/** Whether a request waits, and all correct replicas have executed the same. */
export function awaitsDecision(state: Snapshot): boolean {
  const { least, most } = executedIn(state);
  return least === most && isUnfinished(state);
}
