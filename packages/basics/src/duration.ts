import { quoted, sum } from "@bft/core";
import { DECIMAL, withoutUnderscores } from "./numbers.ts";
import { accept, type Parsed, refuse } from "./parsed.ts";

const SPELLINGS: readonly (readonly [ms: number, names: string])[] = [
  [1, "ms msec msecs millis millisecond milliseconds"],
  [1000, "s sec secs second seconds"],
  [60_000, "m min mins minute minutes"],
  [3_600_000, "h hr hrs hour hours"],
];

/** The milliseconds of each unit of time, by its name in lower case. */
export const UNITS_MS: ReadonlyMap<string, number> = new Map(
  SPELLINGS.flatMap(([ms, names]) => names.split(" ").map((name) => [name, ms] as const)),
);

const PART = new RegExp(`(${DECIMAL})\\s*([a-z]+)\\s*`, "gi");
const ONE_PART = new RegExp(`^(${DECIMAL})\\s*([a-z]*)$`, "i");
const LENGTH_MAX = 80;

/** Reads `1m30s` as `90000ms`, and leaves any other text as it is. */
export function withOneUnit(text: string): string {
  if (text.length > LENGTH_MAX || text.replace(PART, "") !== "") return text;
  const parts = Array.from(text.matchAll(PART), ([, digits = "", unit = ""]) => ({
    amount: Number(withoutUnderscores(digits)),
    unitMs: UNITS_MS.get(unit.toLowerCase()) ?? Number.NaN,
  }));
  const isDescending = parts.every(({ unitMs }, index) => unitMs < (parts[index - 1]?.unitMs ?? Number.POSITIVE_INFINITY));
  return parts.length > 1 && isDescending ? `${Math.round(sum(parts, ({ amount, unitMs }) => amount * unitMs))}ms` : text;
}

export function parseDuration(text: string): Parsed<number> {
  const shown = quoted(text.slice(0, 40));
  const example = "use a value such as 500ms, 10s or 1m";
  const [, typed = "", unit = ""] = ONE_PART.exec(withOneUnit(text.trim())) ?? [];
  const digits = withoutUnderscores(typed);
  if (digits === "") return refuse(`${shown} is not a duration; ${example}`);
  if (unit === "") return refuse(`${shown} has no unit; write ${digits}s for seconds or ${digits}ms for milliseconds`);
  const unitMs = UNITS_MS.get(unit.toLowerCase());
  if (unitMs === undefined) return refuse(`${shown} has an unknown unit; ${example}`);
  // Many countries write 1.500 for 1500, and a duration has no fractions of a millisecond.
  if (unitMs === 1 && /^[1-9]\d{0,2}\.\d{3}$/.test(digits))
    return refuse(`${shown} is ambiguous; write ${digits.replace(".", "")}ms or ${Math.round(Number(digits))}ms`);
  const value = Math.round(Number(digits) * unitMs);
  if (value < 1) return refuse(`${shown} is too short; ${example}`);
  return value <= 24 * 3_600_000 ? accept(value) : refuse(`${shown} is too long; the maximum is 24h`);
}
