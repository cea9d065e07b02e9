import { type OperationResult, refused, succeeded } from "../../service.ts";
import type { Store } from "../../store/store.ts";
import type { Entry } from "../../store/trie.ts";
import { type Operation, operation, wrongUse } from "./operation.ts";

/**
 * The state has no clock, so an expired key stays until `purge <now>` removes it.
 * For a key x, the entry " x" holds the deadline, and the entry "  <deadline>x" sorts the keys by deadline.
 * No operation can name these entries, because keys have no spaces.
 */
const MARK = " ";
const LIST = "  ";
/** Enough base-36 digits for all integers up to 2^53. */
const DIGITS = 11;

/** `KEY_LENGTH_MAX`, minus the 13 characters that `listed` puts before the key. */
export const EXPIRING_KEY_LENGTH_MAX = 237;
const PURGED_MAX = 500;
/** `sweep` stops once only this many steps are left. One call of `purge` costs less than half as many. */
const SWEEP_STEPS_LEFT = 500_000;

/**
 * A deadline is `never` or a number of milliseconds since 1970; 0 deletes the key at once. `put` also accepts `keep`.
 * `<when>` is `always`, or Redis's nx or xx.
 * For `expire`, it can also be gt, lt, or several of these, separated by commas.
 */
export const DEADLINES: readonly Operation[] = [
  operation("put <key> <deadline> <when> <value>", (store, key, until, when, value) => {
    const isThere = store.get(key) !== undefined;
    if (!isDeadline(until) && until !== "keep") return wrongUse("a deadline in milliseconds, keep or never", until);
    if (!["always", "nx", "xx"].includes(when)) return wrongUse("always, nx or xx", when);
    if ((when === "nx" && isThere) || (when === "xx" && !isThere)) return succeeded(null);
    if (key.length > EXPIRING_KEY_LENGTH_MAX) return keyTooLong(key);
    store.put(key, value);
    if (until !== "keep") expireAt(store, key, until);
    return succeeded("ok");
  }),
  operation("expire <key> <deadline> <when>", (store, key, until, when) => {
    if (!isDeadline(until)) return wrongUse("a deadline in milliseconds or never", until);
    const conditions = when.split(",");
    if (!conditions.every((each) => ["always", "nx", "xx", "gt", "lt"].includes(each)))
      return wrongUse("always, nx, xx, gt or lt", when);
    if (store.get(key) === undefined) return succeeded(null);
    const before = deadlineOf(store, key);
    if (until === "never" && before === null) return succeeded(null);
    if (conditions.includes("nx") && before !== null) return succeeded(null);
    if (conditions.includes("xx") && before === null) return succeeded(null);
    // A key without a deadline counts as having the latest possible one.
    if (conditions.includes("gt") && (before === null || Number(until) <= before)) return succeeded(null);
    if (conditions.includes("lt") && before !== null && Number(until) >= before) return succeeded(null);
    if (key.length > EXPIRING_KEY_LENGTH_MAX) return keyTooLong(key);
    expireAt(store, key, until);
    return succeeded("ok");
  }),
  operation("deadline <key>", (store, key) => {
    if (store.get(key) === undefined) return succeeded(null);
    return succeeded(String(deadlineOf(store, key) ?? "never"));
  }),
  operation("prolong <key> <milliseconds>", (store, key, by) => {
    if (!/^-?\d{1,15}$/.test(by)) return wrongUse("a whole number of milliseconds", by);
    const before = deadlineOf(store, key);
    if (before === null) return succeeded(null);
    const deadline = Math.max(0, before + Number(by));
    if (!isDeadline(String(deadline))) return wrongUse("a deadline before the year 287396", by);
    expireAt(store, key, String(deadline));
    return succeeded(String(deadline));
  }),
  // Removes up to `PURGED_MAX` expired keys, earliest first. Returns the next deadline, which can have passed already.
  operation("purge <now>", (store, now) => {
    if (!isTime(now)) return wrongUse("milliseconds since 1970", now);
    purge(store, Number(now));
    const next = nextDeadline(store);
    return succeeded(next === null ? null : String(next));
  }),
  {
    // Returns how many expired keys it has removed, and the next deadline or `never`.
    // If expired keys are left, it uses up the request's steps.
    // The request's later operations are then refused, so none of them can see an expired key.
    usage: "sweep <now>",
    run(store, now, { steps }) {
      if (!isTime(now)) return wrongUse("sweep <milliseconds since 1970>", now);
      let removed = 0;
      while (steps.left > SWEEP_STEPS_LEFT) {
        const purged = purge(store, Number(now));
        removed += purged;
        if (purged < PURGED_MAX) break;
      }
      const next = nextDeadline(store);
      if (next !== null && next <= Number(now)) steps.use(steps.left);
      return succeeded(`${removed} ${next ?? "never"}`);
    },
  },
];

function purge(store: Store, now: number): number {
  const expired = store.scan(listed(0, ""), listed(now + 1, ""), PURGED_MAX);
  for (const [entry] of expired) {
    store.delete(entry);
    const key = entry.slice(LIST.length + DIGITS);
    store.delete(MARK + key);
    store.delete(key);
  }
  return expired.length;
}

function nextDeadline(store: Store): number | null {
  const [next] = store.scan(LIST, `${LIST}~`, 1);
  return next === undefined ? null : Number.parseInt(next[0].slice(LIST.length, LIST.length + DIGITS), 36);
}

function isTime(text: string): boolean {
  return /^\d{1,16}$/.test(text) && Number(text) < Number.MAX_SAFE_INTEGER;
}

export function isDeadline(text: string): boolean {
  return text === "never" || isTime(text);
}

function keyTooLong(key: string): OperationResult {
  return refused(`a key with a deadline has at most ${EXPIRING_KEY_LENGTH_MAX} characters, this one has ${key.length}`);
}

function deadlineOf(store: Store, key: string): number | null {
  const deadline = store.get(MARK + key);
  return deadline === undefined ? null : Number(deadline);
}

/** The deadline "0" deletes the key. */
export function expireAt(store: Store, key: string, until: string): void {
  if (until === "0") store.delete(key);
  const before = deadlineOf(store, key);
  if (before !== null) store.delete(listed(before, key));
  if (until !== "never" && until !== "0") {
    store.put(MARK + key, String(Number(until)));
    store.put(listed(Number(until), key), "");
  } else if (before !== null) store.delete(MARK + key);
}

function listed(deadline: number, key: string): string {
  return LIST + deadline.toString(36).padStart(DIGITS, "0") + key;
}

/** Skips the entries that hold deadlines. */
export function visibleFrom(store: Store, from: string, limit: number): readonly Entry[] {
  if (from > MARK) return store.scan(from, null, limit);
  const before = store.scan(from, MARK, limit);
  return before.length === limit ? before : [...before, ...store.scan("!", null, limit - before.length)];
}
