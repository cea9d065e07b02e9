import { isObject, range } from "@bft/core";
import type { Witness } from "@bft/observe";

/** What the correct replicas remember when a view begins or a timer restarts. A replica that is down has null. */
export interface Moment {
  readonly view: number;
  readonly leader: number | null;
  readonly memories: readonly (Readonly<Record<string, unknown>> | null)[];
}

/**
 * A moment in a form that can be compared. `shape` has everything but the numbers. Two moments count as equal if the
 * correct replicas remember the same, apart from signatures, the names of batches and hashes, and numbers that have
 * risen with the view.
 */
export interface Situation {
  readonly view: number;
  readonly leader: number | null;
  readonly shape: string;
  readonly numbers: readonly Readonly<{ field: string; value: number }>[];
}

/** Lists of blocks or certificates grow with each view. Only their last items count. */
const ITEMS_MAX = 3;
/** A loop must have been seen so often in a row. */
const TURNS_MIN = 3;
const HASH_LENGTH = 64;

/** It has no signatures, and names batches and hashes by the order in which they appear. */
export function situationOf(view: number, leader: number | null, memories: unknown): Situation {
  const numbers: { field: string; value: number }[] = [];
  const names: unknown[] = [];
  function nameOf(hash: unknown): string {
    if (!names.includes(hash)) names.push(hash);
    return `#${names.indexOf(hash)}`;
  }
  const shape = JSON.stringify(memories, (field, value: unknown) => {
    if (typeof value === "number") return numbers.push({ field, value }) && 0;
    if (typeof value === "string") return value.length === HASH_LENGTH ? nameOf(value) : value;
    if (Array.isArray(value)) return field === "" ? value : field === "votes" && isSigned(value) ? [] : value.slice(-ITEMS_MAX);
    return isObject(value) && "commands" in value ? nameOf(value["digest"]) : value;
  });
  return { view, leader, shape, numbers };
}

function isSigned([vote]: readonly unknown[]): boolean {
  return isObject(vote) && "from" in vote && "message" in vote;
}

/**
 * The shortest loop in which the moments end. It covers a whole period of the leaders, if their order has one.
 * @param seqField in a chain, undecided blocks get ever higher numbers in this field
 */
export function loopIn(moments: readonly Moment[], seqField: string): Extract<Witness, { kind: "loop" }> | null {
  const situations = moments.map(({ view, leader, memories }) => situationOf(view, leader, memories));
  const lengths = range(Math.floor((situations.length - 1) / TURNS_MIN), 1);
  const leaderPeriod =
    lengths.find((length) => firstLikeLater(situations, length, (a, b) => a.leader === b.leader) !== null) ?? 1;
  for (const length of lengths.filter((each) => each % leaderPeriod === 0)) {
    const first = firstLikeLater(situations, length, (a, b) => isShifted(a, b, seqField));
    const [from, again] = first === null ? [] : [situations[first], situations[first + length]];
    if (first === null || from === undefined || again === undefined) continue;
    const turns = Math.floor((situations.length - 1 - first) / length);
    return { kind: "loop", from: from.view, views: again.view - from.view, turns };
  }
  return null;
}

/** The index from which each situation is like the one `length` later. Null unless that covers their later half. */
function firstLikeLater(
  situations: readonly Situation[],
  length: number,
  isLike: (earlier: Situation, later: Situation) => boolean,
): number | null {
  let first = situations.length - length;
  while (first > 0 && isLike(situations[first - 1] as Situation, situations[first - 1 + length] as Situation)) first -= 1;
  const covered = situations.length - 1 - first;
  return covered >= TURNS_MIN * length && 2 * covered >= situations.length - 1 ? first : null;
}

function isShifted(earlier: Situation, later: Situation, seqField: string): boolean {
  const shift = later.view - earlier.view;
  return (
    earlier.shape === later.shape &&
    later.numbers.every(({ field, value }, i) => {
      const growth = value - (earlier.numbers[i]?.value ?? 0);
      // When the first replica enters a view, another one can be a step ahead of where it was last time, or behind.
      return (
        growth === 0 || Math.abs(growth - shift) <= Math.min(1, shift) || (field === seqField && growth > 0 && growth < shift)
      );
    })
  );
}
