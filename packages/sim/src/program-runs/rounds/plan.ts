import { Random } from "@bft/basics/random";
import { clamp, mostFaulty, mostVoters, quorumSize, range, totalStake, without } from "@bft/core";
import { at, cutClient, kill, lie, restart } from "../../plan/actions.ts";
import type { Pins } from "../../plan/option-list.ts";
import type { Action, Plan } from "../../plan/plan.ts";
import { type Declaration, liesOffered } from "../../program/declaration.ts";
import { TWIN, VERSATILE } from "../../program/lie-effects.ts";
import { ANY, CALM } from "../../random-plans/options.ts";
import { randomPlan } from "../../random-plans/random-plan.ts";
import { type Cast, faultsByRound, faultsByTime } from "./faults.ts";
import type { Habits } from "./habits.ts";

/** The faults last for this many timeouts. Few heights with faults take less than one. */
const TROUBLE_TIMEOUTS = 40;
const HEIGHTS = 48;
/**
 * The time to recover, as a multiple of the time with faults.
 * A timeout that doubles can have grown to that time, and a few more rounds can fail, each twice as long as the last.
 * Replicas that go from round to round alone meet again only when a round lasts longer than one of them is ahead.
 */
const RECOVERY = { together: 16, alone: 64 } as const;

/** What is known about the program. `pins` are the options of all its plans. */
export interface Subject {
  readonly habits: Habits;
  readonly declared: Declaration | null;
  readonly pins: Pins;
}

/**
 * A plan in which the faults follow the program's own rounds. With `hasTwins`, the liars run twice with one key.
 * The user's options in `given` come first.
 */
export function roundsPlan(seed: number, { habits, declared, pins }: Subject, hasTwins: boolean, given: Pins): Plan {
  const random = new Random(seed, "rounds");
  const { timeoutMs } = habits;
  const offered = liesOffered(declared);
  const asked = given.behaviour ?? ANY;
  const isHonest = hasTwins && (asked === TWIN || (asked === ANY && (offered.length === 0 || random.chance(0.75))));
  const usual = offered.length > 0 && (hasTwins || random.chance(0.85)) ? random.pick([VERSATILE, random.pick(offered)]) : ANY;
  const canRestart = declared?.restarts !== false && random.chance(0.4);
  const drawn = randomPlan(seed, {
    ...CALM,
    ...pins,
    ...{ liars: pins.f ?? 1, clients: 3, requests: 24, bursts: 0, gets: 0.25, healed: "few" },
    ...{ trouble: TROUBLE_TIMEOUTS * timeoutMs, "retry-ms": 2 * timeoutMs },
    ...{ "delay-ms": clamp(Math.round(timeoutMs / random.pick([10, 40])), 2, 20), steady: false },
    ...{ duplicate: random.pick([0, 0, 0.3, 0.8]) },
    ...(canRestart && { crashes: random.pick([2, 8]), ambushes: random.pick([0, 6]), "power-cuts": random.pick([0, 0, 2]) }),
    ...given,
    behaviour: asked === ANY ? usual : asked,
  });

  const { replicas, faults, heal } = drawn;
  const liars = drawn.liars.map(({ replica }) => replica);
  const cast: Cast = {
    correct: without(range(replicas), ...liars),
    liars: liars.map((id, index) => (hasTwins ? [id, replicas + index] : [id])),
    quorum: drawn.stakes ? mostVoters(drawn, totalStake(drawn) - faults) : quorumSize(replicas, faults),
  };
  // Each copy of a twin misses another client, so that the two have different things to propose.
  const apart =
    hasTwins && drawn.clients > 1 ? [0, 1].map((copy) => cutClient(copy, ...cast.liars.map((ids) => ids[copy] ?? 0))) : [];
  // Liars that follow the protocol help the others to recover. So they often stop helping.
  const deserts = asked === ANY && random.chance(0.5);
  const links = random.chance(0.85)
    ? [...at(0, apart), ...faultsByRound(cast, habits, HEIGHTS, deserts ? 0.7 : 0, random)]
    : faultsByTime(cast, habits, heal.at, apart, random);
  const silence = deserts ? cast.liars.flat().map((id) => lie(id, "silent")) : [];
  const restarts = [ANY, TWIN, "amnesia"].includes(asked) ? amnesia(cast, heal.at, random) : [];
  const actions = [...links, ...drawn.actions, ...restarts, ...at(heal.at, silence)];
  return {
    ...drawn,
    settings: { ...drawn.settings, statusIntervalMs: timeoutMs },
    liars: isHonest ? [] : drawn.liars,
    twins: hasTwins ? liars : [],
    actions: actions.sort((a, b) => a.at - b.at),
    heal: { ...heal, withinMs: recoveryMs(habits, drawn, heal.at) },
  };
}

/** How long a cluster may take to recover from faults that have lasted for `troubleMs`. */
export function recoveryMs({ goesAlone, timeoutMs }: Habits, cluster: Plan, troubleMs: number): number {
  return (
    RECOVERY[goesAlone ? "alone" : "together"] *
    2 ** (mostFaulty(cluster) - 1) *
    Math.max(troubleMs, TROUBLE_TIMEOUTS * timeoutMs)
  );
}

/** A liar may forget its votes, even if correct replicas must not. */
function amnesia({ liars }: Cast, endMs: number, random: Random): readonly Action[] {
  const count = liars.length === 0 || endMs === 0 ? 0 : random.pick([0, 0, 0, 2]);
  return range(count).flatMap(() => {
    const process = random.pick(liars.flat());
    return at(random.below(endMs), kill(process), restart(process));
  });
}
