import type { Random } from "@bft/basics/random";
import { distinct, without } from "@bft/core";
import type { Roles } from "../setting.ts";
import type { Slowed, Told } from "./plays.ts";
import type { Play } from "./synchrony.ts";

/** What an adversary has done in an earlier view, and wants to do again. */
export interface Tactic {
  /** The view in which it has been played. */
  readonly view: number;
  readonly told: readonly Told[];
  readonly slowed: readonly Slowed[];
  /** If true, a lie waits for the same event at any replica. */
  readonly isLoose: boolean;
}

export function sameAs({ view, told, slowed }: Play): Tactic {
  return { view, told, slowed, isLoose: false };
}

/** The same moves around another leader. If they would hit a faulty replica, they hit the one before it. */
export function turned(play: Play, leader: number, running: readonly number[], { setting }: Roles): Tactic {
  const { replicas } = setting.plan;
  function moved(id: number): number {
    let to = (id + leader - play.leader + replicas) % replicas;
    while (!running.includes(to)) to = (to + replicas - 1) % replicas;
    return to;
  }
  const group = (ids: readonly number[]) =>
    2 * ids.length > running.length ? without(running, ...without(running, ...ids).map(moved)) : distinct(ids.map(moved));
  const told = play.told.map(({ cue, receivers, ...rest }) => ({
    ...rest,
    cue: { ...cue, replica: moved(cue.replica) },
    receivers: group(receivers),
  }));
  const slowed = play.slowed.map((each) => ({ ...each, from: moved(each.from), to: moved(each.to) }));
  return { view: play.view, told, slowed, isLoose: true };
}

/** Leaves out one lie, or the delays of one kind, or gives a lie to other replicas. */
export function varied(tactic: Tactic, random: Random, running: readonly number[]): Tactic {
  const { told, slowed } = tactic;
  const index = random.below(told.length + distinct(slowed.map(({ kind }) => kind)).length);
  const lie = told[index];
  if (lie === undefined) {
    const kind = random.pick(slowed)?.kind;
    return { ...tactic, slowed: slowed.filter((each) => each.kind !== kind) };
  }
  if (random.pick([true, false])) return { ...tactic, told: told.toSpliced(index, 1) };
  return { ...tactic, told: told.with(index, { ...lie, receivers: random.sample(running, 1 + random.below(running.length)) }) };
}
