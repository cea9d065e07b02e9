import { quoted } from "@bft/core";
import { accept, type Parsed, refuse } from "./parsed.js";

const UNITS_MS = new Map(Object.entries({ ms: 1, s: 1000, m: 60_000, h: 3_600_000 }));

export function parseDuration(text: string): Parsed<number> {
  const shown = quoted(text.slice(0, 40));
  const example = "use a value such as 500ms, 10s or 1m";
  const [, digits = "", unit = ""] = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/i.exec(text.trim()) ?? [];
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
