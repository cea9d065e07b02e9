/**
 * If a long remembered list has only grown, the log gets only its new items. If each record had the whole list, the
 * writes of a replica that appends in each step would grow with the square of the list's length.
 */
import { RecoveryError } from "../../replication/replica-base.ts";
import type { Change, Entries } from "./memory.ts";

/** Shorter lists cost little, and are written whole. */
const LONG_LIST = 16;

/** The fields of which a step has only the new items, each with the number of items before them. */
export type Appended = readonly (readonly [name: string, after: number])[];

export function withoutSavedItems(changes: readonly Change[]): Readonly<{ memory: Entries; appended: Appended }> {
  const appended: [string, number][] = [];
  const memory = changes.map(([name, value, before]) => {
    if (!Array.isArray(value) || !Array.isArray(before) || !continuesLongList(value, before)) return [name, value] as const;
    appended.push([name, before.length]);
    return [name, value.slice(before.length)] as const;
  });
  return { memory, appended };
}

/** Rules must not change a remembered value in place, so an identical item is unchanged. */
function continuesLongList(list: readonly unknown[], before: readonly unknown[]): boolean {
  if (before.length < LONG_LIST || list.length < before.length) return false;
  return before.findIndex((item, index) => item !== list[index]) < 0;
}

/**
 * The whole values of the fields that a step has changed.
 * @throws RecoveryError if `saved` lacks the items that the step has left out
 */
export function withSavedItems(
  written: Readonly<Record<string, unknown>>,
  appended: Appended,
  saved: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const whole = appended.map(([name, after]) => {
    const before = saved[name];
    if (!Array.isArray(before) || before.length !== after)
      throw new RecoveryError(`the log has a gap: it lacks the first ${after} items of the list "${name}"`);
    return [name, Object.freeze(before.concat(written[name]))];
  });
  return { ...written, ...Object.fromEntries(whole) };
}
