import type { Random } from "@bft/basics/random";
import { range, without } from "@bft/core";
import { at, clog, cut, HEAL_LINKS } from "../../plan/actions.ts";
import { EVERY_TYPE } from "../../plan/holds.ts";
import type { Action, Ids, UntimedAction } from "../../plan/plan.ts";
import type { Habits } from "./habits.ts";

/** The processes of a run. */
export interface Cast {
  readonly correct: Ids;
  /** The processes of each liar: one, or two for a twin. */
  readonly liars: readonly Ids[];
  readonly quorum: number;
}

const processesIn = ({ correct, liars }: Cast): Ids => [...correct, ...liars.flat()];

/** How many rounds of a height have faults. A lock is tested by two, and the choice between two locks by three. */
const ATTEMPTS = [1, 2, 2, 3, 3, 3, 4];
/** A message that is held back is usually lost. Otherwise, it comes after this many timeouts. */
const LATE_BY = [0.1, 0.5, 1.2, 3];
/** The share of heights at which nothing goes wrong, except that the liars are late. */
const LATE_LIARS = 0.25;

/**
 * A bare quorum with one copy of each twin. It can decide without the others, and need not know what they know.
 * If possible, it leaves out the processes in `avoided`.
 */
function bareQuorum({ correct, liars, quorum }: Cast, random: Random, avoided: Ids): Ids {
  const some = (ids: Ids, count: number) => {
    const shuffled = random.sample(ids, ids.length);
    return [...without(shuffled, ...avoided), ...shuffled.filter((id) => avoided.includes(id))].slice(0, count);
  };
  return [...liars.flatMap((copies) => some(copies, 1)), ...some(correct, Math.max(1, quorum - liars.length))];
}

/** What all rounds of a run have in common. */
interface Stage extends Cast, Habits {
  readonly all: Ids;
  readonly random: Random;
  /** A run has much of some faults and little of others, which finds more than an even mixture. */
  readonly shares: Readonly<Record<"secrets" | "split" | "late" | "noise", number>>;
}

/** One round with faults. `witnesses` are the processes that got furthest in the previous one. */
interface Round {
  readonly witnesses: Ids;
  readonly isLast: boolean;
  readonly hold: (types: readonly string[], from: Ids, to: Ids, lateShare?: number) => void;
}

/**
 * Chooses who hears whom in each round and phase of some heights. At a share of `deserted` of them, the liars then fall
 * silent. Twins (Bano et al., OPODIS '21) split the processes anew in each round. Unlike the paper, a round can also
 * end early for some of them, because a fork needs a replica that has locked or decided a value without the others.
 */
export function faultsByRound(cast: Cast, habits: Habits, heights: number, deserted: number, random: Random): readonly Action[] {
  const all = processesIn(cast);
  const shares = {
    secrets: random.pick([0, 0.3, 0.7]),
    split: random.pick([0.3, 0.6, 0.9]),
    late: random.pick([0, 0.2, 0.5]),
    noise: random.pick([0, 0, 0.3]),
  };
  const stage = { ...cast, ...habits, all, random, shares };
  const holds: Action[] = [];
  for (const height of range(heights, habits.firstHeight)) {
    const attempts = random.pick(ATTEMPTS);
    const play = random.chance(shares.secrets) ? secretRound : random.chance(LATE_LIARS) ? lateRound : mixedRound;
    let witnesses: Ids = [];
    for (const attempt of range(attempts, 1)) {
      const hold: Round["hold"] = (types, from, to, lateShare = shares.late) => {
        const late = random.chance(lateShare) && { ms: Math.ceil(random.pick(LATE_BY) * habits.timeoutMs) };
        if (from.length === 0 || to.length === 0) return;
        for (const message of types) holds.push({ at: 0, kind: "hold", height, attempt, message, from, to, ...late });
      };
      witnesses = play(stage, { witnesses, isLast: attempt === attempts, hold });
    }
    // The correct replicas must get out of every situation without the help of the liars.
    const desertion = { attempt: attempts + 1, onward: true, message: EVERY_TYPE, from: cast.liars.flat(), to: all } as const;
    if (cast.liars.length > 0 && random.chance(deserted)) holds.push({ at: 0, kind: "hold", height, ...desertion });
  }
  return holds;
}

/**
 * One correct replica alone learns how the round went, and is away in the next one. In the last such round, it usually
 * decides. So replicas remember different rounds, and the following one has to choose. Returns that replica.
 */
function secretRound({ all, correct, phases, random }: Stage, { witnesses, isLast, hold }: Round): Ids {
  const witness = random.sample(without(correct, ...witnesses), 1);
  const phase = phases.at(phases.length === 1 || (isLast && random.chance(0.8)) ? -1 : -2) ?? EVERY_TYPE;
  hold([EVERY_TYPE], witnesses, all, 0);
  hold(phases, all, witnesses, 0);
  hold([phase], all, without(all, ...witness), 0);
  return witness;
}

/** The liars speak last to one replica, which has heard all the others by then: votes come before their proposal. */
function lateRound({ correct, liars, random }: Stage, { hold }: Round): Ids {
  hold([EVERY_TYPE], liars.flat(), random.sample(correct, 1), 1);
  return [];
}

/** Any mixture of a partition, an early end, and single messages that are lost or late. Returns who got furthest. */
function mixedRound(stage: Stage, { witnesses, hold }: Round): Ids {
  const { all, quorum, phases, complaints, shares, random } = stage;
  let group = all;
  if (random.chance(witnesses.length > 0 ? 0.8 : shares.split)) {
    group = bareQuorum(stage, random, random.chance(0.8) ? witnesses : []);
    const rest = without(all, ...group);
    const types = () => (random.chance(0.7) ? [EVERY_TYPE] : random.pick([phases, complaints]));
    // Nobody knows who leads. If the group can't hear an outsider's proposal, the round is often wasted.
    const isOpen = random.chance(0.3);
    hold(isOpen ? [...phases.slice(1), ...complaints] : types(), rest, group);
    if (!isOpen) hold(types(), group, rest);
  }

  // From one phase on, fewer and fewer processes hear enough.
  let [lucky, furthest] = [group, witnesses];
  const first = random.chance(0.85) ? Math.max(random.below(phases.length), random.below(phases.length)) : phases.length;
  for (const phase of phases.slice(first)) {
    lucky = random.sample(lucky, random.pick([0, 1, 1, 1, 2, quorum]));
    // A process that misses a single vote shows whether it counts correctly.
    hold([phase], random.chance(0.3) ? random.sample(group, group.length - quorum + 1) : all, without(all, ...lucky));
    if (lucky.length > 0) furthest = lucky;
    if (lucky.length < quorum) break;
  }

  // A process that misses the complaints stays in an earlier round.
  if (random.chance(0.15)) hold(complaints, all, [random.pick(all)]);
  if (random.chance(shares.noise))
    for (const type of [...phases, ...complaints]) hold([type], random.sample(all, 2), random.sample(all, 2));
  return furthest;
}

/**
 * Splits the processes anew at random times. Unlike faults by round, these can last for many rounds and heights, and
 * need no numbers in the messages. `always` is repeated after each repair of the links.
 */
export function faultsByTime(cast: Cast, { timeoutMs }: Habits, endMs: number, always: readonly UntimedAction[], random: Random) {
  const all = processesIn(cast);
  const paceMs = random.pick([0.3, 1, 4]) * timeoutMs;
  const actions: Action[] = [];
  for (let time = 0; time < endMs; time += 1 + random.below(2 * paceMs)) {
    actions.push(...at(time, HEAL_LINKS, always));
    // Calm times let everybody catch up, and reset the timeouts.
    if (random.chance(0.3)) continue;
    const group = random.chance(0.8) ? bareQuorum(cast, random, []) : random.sample(all, all.length >> 1);
    const rest = without(all, ...group);
    const fail = random.pick([cut, cut, clog]);
    const share = random.pick([0, 0.15, 0.3]);
    const links = all.map((from) => [from, without(all, from).filter(() => random.chance(share))] as const);
    const failed = links.flatMap(([from, to]) => (to.length === 0 ? [] : [fail([from], to)]));
    actions.push(...at(time, fail(group, rest), fail(rest, group), failed));
  }
  return actions;
}
