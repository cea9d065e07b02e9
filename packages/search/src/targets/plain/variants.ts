import { mostFaulty, range, without } from "@bft/core";
import { areLiarsToTry, type Pins, unevenStakes } from "@bft/sim";
import type { Allowed } from "../../driver/options.ts";
import type { Tuning } from "../../tuning/table.ts";
import { type Roles, Setting } from "./setting.ts";

type VariantName = keyof Tuning["variants"];

/** For each variant, all choices of its size and its liars. */
export type Clusters = ReadonlyMap<VariantName, readonly Roles[]>;

/** The clusters that the search tries, each with all choices of its liars. tuning/plain.ts says why. */
export function variantsOf(pins: Pins, { liars, mayGrow }: Allowed): Clusters {
  const usual = new Setting(pins);
  const { replicas, faults } = usual.plan;
  const spare = pins.replicas === undefined && pins.stakes === undefined ? [1, 2] : [];
  // With one liar fewer, a correct replica can stop for good.
  const counts = mayGrow && liars > 0 ? [liars + 1, liars] : [];
  const larger = counts.length > 0 ? possible({ ...pins, f: faults + 1 }) : null;
  const uneven = mayGrow && usual.protocol.acceptsStakes === true ? unevenStakes(replicas).flatMap(withNeighboursSwapped) : [];
  const rolesFor = (setting: Setting | null) => rolesWith(setting, setting === null ? 0 : mostFaulty(setting.plan));
  return new Map<VariantName, readonly Roles[]>([
    ["smallest", rolesWith(usual, liars)],
    ["withoutLiars", liars > 0 ? rolesWith(usual, 0) : []],
    ["spareReplicas", spare.flatMap((more) => rolesWith(possible({ ...pins, replicas: replicas + more }), liars))],
    ["pipelined", usual.module.window === true ? rolesWith(possible({ ...pins, pipeline: 2 }), liars) : []],
    ["secondHeight", rolesWith(possible(pins, 1), liars)],
    ["unevenStakes", uneven.flatMap((stakes) => rolesFor(possible({ ...pins, stakes })))],
    ["twoLiars", counts.flatMap((count) => rolesWith(larger, count))],
    // What the search forgets between two tries, a real replica forgets in a restart. So such runs can be repeated.
    ["restarting", rolesWith(usual, liars).map((roles) => ({ ...roles, restarts: true }))],
  ]);
}

/** If leaders take turns, it matters whether the faulty replicas follow each other, or alternate with correct ones. */
function withNeighboursSwapped(stakes: readonly number[]): readonly (readonly number[])[] {
  return stakes.length < 3 ? [stakes] : [stakes, stakes.with(1, stakes[2] as number).with(2, stakes[1] as number)];
}

/** Null if the protocol refuses these options. */
function possible(pins: Pins, decidedBefore = 0): Setting | null {
  try {
    return new Setting(pins, decidedBefore);
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function rolesWith(setting: Setting | null, count: number): readonly Roles[] {
  if (setting === null) return [];
  const ids = range(setting.plan.replicas);
  const choices = range(2 ** ids.length).map((bits) => ids.filter((id) => (bits >> id) & 1));
  return choices
    .filter((liars) => areLiarsToTry(setting.plan, liars, count))
    .map((liars) => ({ setting, liars, correct: without(ids, ...liars) }));
}
