import { UNITS_MS, withOneUnit } from "@bft/basics/duration";
import { DECIMAL, UNITS_BYTES, withoutUnderscores } from "@bft/basics/numbers";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { expected } from "../scenario/parse/mistakes.ts";
import { reads } from "../scenario/parse/schemas.ts";
import type { Path, YamlFile } from "../scenario/parse/yaml-file.ts";

/** Returns the factor of a unit, or undefined if it is unknown. If "" has a factor, a number needs no unit. */
type Units = (unit: string) => number | undefined;

function inAnyCase(factors: Readonly<Record<string, number>>): Units {
  return (unit) => Object.entries(factors).find(([name]) => name.toLowerCase() === unit.toLowerCase())?.[1];
}

/** Hides the errors of binary fractions: 0.07 * 100 becomes 7, and not 7.000000000000001. */
export function plainNumber(value: number): string {
  return value.toLocaleString("en-US", { maximumSignificantDigits: 6, useGrouping: false });
}

export function percentText(share: number): string {
  return `${plainNumber(100 * share)}%`;
}

const PARTS = new RegExp(`^(${DECIMAL})\\s*(\\S*)$`);

function partsOf(value: unknown): Readonly<Record<"digits" | "unit", string>> | null {
  const [, digits, unit = ""] = PARTS.exec(typeof value === "string" ? withOneUnit(value.trim()) : "") ?? [];
  return digits === undefined ? null : { digits: withoutUnderscores(digits), unit };
}

/** `whyNot` gives the reason why an amount is impossible, as the end of a sentence about it. */
function quantity(what: string, units: Units, whyNot: (amount: number, unit: string) => string | null) {
  return reads((value): Parsed<number> => {
    if (Array.isArray(value)) return refuse("this field has one value for all runs; to compare several, write a file for each");
    if (typeof value !== "string") return expected("a number and its unit", value);
    const parts = partsOf(value);
    const factor = parts === null ? undefined : units(parts.unit);
    if (parts === null || factor === undefined) return refuse(`"${value.slice(0, 40)}" is not ${what}`);
    const amount = Number(parts.digits) * factor;
    const why = whyNot(amount, parts.unit);
    return why === null ? accept(amount) : refuse(`"${value.slice(0, 40)}" ${why}`);
  });
}

function atMost(max: number, text: string) {
  return (amount: number) => (amount > max ? `is too much; the maximum is ${text}` : null);
}

/** Keyboards have the micro sign, and papers the Greek letter. */
const MICROSECONDS = /^(?:[u\u00b5\u03bc]s(?:ecs?)?|microseconds?)$/i;

export const TIME = quantity(
  "a time, such as 0.5 ms or 10 s",
  (unit) => (MICROSECONDS.test(unit) ? 0.001 : UNITS_MS.get(unit.toLowerCase())),
  atMost(3_600_000, "60 m"),
);

const RATE = /^(?<prefix>[kmgt]i?|)(?<what>b|bits?|bytes?)(?<per>ps|\/s|\/sec|)$/i;
const MEGAS = inAnyCase({ "": 1e-6, k: 0.001, M: 1, G: 1000, T: 1e6, Ki: 2 ** 10 / 1e6, Mi: 2 ** 20 / 1e6, Gi: 2 ** 30 / 1e6 });

/** A capital B means bytes, as in `MB/s`, unless the whole unit is in capitals, as in `MBPS`. */
function countsBytes(unit: string): boolean {
  const { what = "", per = "" } = RATE.exec(unit)?.groups ?? {};
  return /^byte/i.test(what) || (what === "B" && per !== "PS");
}

/** Reads `Mbit/s`, `Mbps`, `Mb/s` and `MB/s`, and `mbit` as `tc` writes it. */
function megabitsOf(unit: string): number | undefined {
  const { prefix, what = "", per } = RATE.exec(unit)?.groups ?? {};
  const factor = prefix === undefined ? undefined : MEGAS(prefix);
  if (factor === undefined || (per === "" && !/^bit/i.test(what))) return undefined;
  return countsBytes(unit) ? 8 * factor : factor;
}

export const BANDWIDTH = quantity("a bandwidth, such as 25 Mbit/s or 1 Gbit/s", megabitsOf, (amount) =>
  amount === 0 ? "lets nothing through; for no limit, leave the field out" : atMost(1e6, "1000 Gbit/s")(amount),
);

export const SIZE = quantity(
  "a size, such as 500 or 1 KiB",
  (unit) => UNITS_BYTES.get(unit.toLowerCase()),
  atMost(60_000, "60 kB"),
);

const SHARE_UNITS = inAnyCase({ "%": 0.01, "": 1 });

function whyNoShare(share: number, unit: string): string | null {
  const why = atMost(1, "100%")(share);
  return why === null || unit === "%" ? why : `is read as ${percentText(share)}; for ${plainNumber(share)} percent, add %`;
}

export const SHARE = quantity("a share, such as 1%", SHARE_UNITS, whyNoShare);

export const LOSS = quantity("a share, such as 1%", SHARE_UNITS, (share, unit) => {
  if (share !== 1) return whyNoShare(share, unit);
  return unit === "%" ? "lets no packet through" : "is read as 100%, which lets no packet through; for 1 percent, write 1%";
});

/** Returns how a text is read, or null if nobody could read it in another way. */
type Reading = (digits: string, unit: string) => string | null;

const asShare: Reading = (digits, unit) =>
  unit === "" && Number(digits) > 0 ? `${percentText(Number(digits))}; for ${digits} percent, write ${digits}%` : null;

const asMinutes: Reading = (digits, unit) =>
  unit.toLowerCase() === "m" ? `minutes; for milliseconds, write ${digits} ms` : null;

const asBytes: Reading = (digits, unit) => {
  const bytes = `${plainNumber(1000 * Number(digits))} bytes`;
  if (["KB", "K", "k"].includes(unit)) return `${bytes}; for units of 1024 bytes, write ${digits} KiB`;
  if (unit === "kb" || unit === "Kb") return `${bytes}, not as kilobits`;
  if (unit === "b") return "bytes, not as bits";
  return /^(B|bytes?)?$/.test(unit) && !Number.isInteger(Number(digits))
    ? `${Math.floor(Number(digits))} B, because bytes are whole`
    : null;
};

const asBits: Reading = (digits, unit) => {
  const megabits = plainNumber(Number(digits) * (megabitsOf(unit) ?? 0));
  return countsBytes(unit) ? `bytes, which is ${megabits} Mbit/s` : null;
};

const asCores: Reading = (digits, unit) =>
  unit === "" ? `${digits} each; if all replicas share the cores, write ${digits} shared` : null;

export const UNAMBIGUOUS = "leave out the separator, or write more or fewer than three decimals";

/** Many countries write 1.500 for 1500. */
export const asDecimal = (digits: string): string | null =>
  /^[1-9]\d{0,2}[.,]\d{3}$/.test(digits) ? `${Number(digits.replace(",", "."))}, not as ${digits.replace(/\D/, "")}` : null;

const READINGS: readonly (readonly [Path, ...Reading[]])[] = [
  [["jitter"], asShare],
  [["loss"], asShare],
  [["load", "reads"], asShare],
  [["load", "payload"], asBytes],
  [["bandwidth"], asBits],
  [["delay"], asMinutes],
  [["disk"], asMinutes],
  [["timeout"], asMinutes],
  [["cores"], asCores],
];

/** Says how each number of a valid experiment is read, if its unit could also mean something else. */
export function readingsIn(file: YamlFile): readonly string[] {
  return READINGS.flatMap(([path, ...readings]) => {
    const value = file.valueAt(path);
    const parts = partsOf(value);
    const [read] = parts === null ? [] : readings.flatMap((reading) => reading(parts.digits, parts.unit) ?? []);
    return read === undefined ? [] : `"${path.at(-1)}: ${value}" is read as ${read}`;
  });
}

const WITH_DECIMALS: readonly Path[] = [["load", "payload"], ["bandwidth"], ["duration"], ["delay"], ["disk"], ["timeout"]];

/** Refuses each number that might have a separator of thousands. */
export function refuseAmbiguousNumbers(file: YamlFile, source: string): void {
  for (const path of WITH_DECIMALS) {
    const value = file.valueAt(path);
    const read = asDecimal(partsOf(value)?.digits ?? "");
    if (read !== null) file.report(path, `"${value}" would be read as ${read}; ${UNAMBIGUOUS}`);
  }
  // YAML splits `[1,500]` at the comma.
  for (const field of ["rate", "clients"]) {
    const numbers = [file.valueAt(["load", field])].flat();
    for (const pair of numbers.slice(1).map((number, index) => `${numbers[index]},${number}`))
      if (/^\d{1,2},\d{3}$/.test(pair) && source.includes(pair))
        file.report(["load", field], `"${pair}" would be read as two numbers; leave out the comma, or add a space after it`);
  }
}
