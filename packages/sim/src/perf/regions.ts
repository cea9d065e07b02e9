import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { notOneOf } from "../scenario/parse/mistakes.ts";
import { asDecimal } from "./quantities.ts";

export interface Latencies {
  readonly names: readonly string[];
  readonly roundTripMs: readonly (readonly number[])[];
}

/**
 * Each row has the round trips in milliseconds from one region of AWS to the regions in the following rows.
 * Measured by cloudping.co (90th percentile), and copied from github.com/commonwarexyz/monorepo, commit 4622dfb1.
 */
const AWS: readonly (readonly [name: string, ...toLater: number[]])[] = [
  ["us-east-1", 19, 74, 69, 21, 119, 75, 83, 99, 118, 234, 204, 230, 205, 157],
  ["us-east-2", 67, 58, 34, 132, 87, 96, 111, 130, 246, 212, 213, 196, 145],
  ["us-west-1", 24, 83, 178, 134, 151, 157, 176, 294, 239, 174, 142, 111],
  ["us-west-2", 64, 178, 121, 132, 146, 159, 282, 234, 164, 143, 101],
  ["ca-central-1", 129, 73, 83, 97, 110, 232, 197, 223, 202, 159],
  ["sa-east-1", 181, 190, 208, 227, 346, 306, 333, 315, 264],
  ["eu-west-1", 17, 31, 44, 166, 134, 186, 259, 208],
  ["eu-west-2", 20, 34, 157, 121, 177, 269, 219],
  ["eu-central-1", 26, 162, 133, 164, 255, 231],
  ["eu-north-1", 181, 153, 185, 275, 251],
  ["af-south-1", 302, 344, 413, 391],
  ["ap-south-1", 67, 157, 145],
  ["ap-southeast-1", 98, 74],
  ["ap-southeast-2", 116],
  ["ap-northeast-1"],
];

/** Within a region, AWS promises only "single-digit milliseconds"; half a millisecond is usual. */
const LOCAL_ROUND_TRIP_MS = 0.5;

export const AWS_LATENCIES: Latencies = {
  names: AWS.map(([name]) => name),
  roundTripMs: AWS.map((_, from) =>
    AWS.map((_, to) => (from === to ? LOCAL_ROUND_TRIP_MS : Number(AWS[Math.min(from, to)]?.[Math.abs(from - to)]))),
  ),
};

/** Gets a note about a number that could also be read in another way. */
type Say = (note: string, isAmbiguous: boolean) => void;

const REGIONS_MAX = 256;
const ROUND_TRIP_MS_MAX = 10_000;

/**
 * Reads a table of round trips. The first row and the first column name the places.
 * Also accepts what spreadsheets write: semicolons or tabs as separators, decimal commas, quotes and empty lines.
 */
export function parseLatencies(csv: string, say: Say = () => {}): Parsed<Latencies> {
  const lines = csv
    .replace(/^\ufeff/, "")
    .split(/\r\n|\r|\n/)
    .filter((line) => line.replaceAll(/[,;\t\s"]/g, "") !== "");
  const separator = [";", "\t", ","].find((each) => lines[0]?.includes(each)) ?? ",";
  const [[, ...names] = [], ...rows] = lines.map((line) => cellsOf(line, separator));
  while (names.at(-1) === "") names.pop();
  const form = "the first row and the first column must name the same places, such as: ,paris,tokyo";
  if (names.length === 0 || names.length > REGIONS_MAX) return refuse(`there is no table of latencies; ${form}`);
  if (new Set(names).size < names.length) return refuse("two places have the same name");
  const roundTripMs: number[][] = [];
  let doubt: string | null = null;
  for (const from of names) {
    const row = rows.find(([name]) => name === from);
    if (row === undefined || rows.length !== names.length) return refuse(`there is not exactly one row for each place; ${form}`);
    if (row.slice(names.length + 1).some((cell) => /^\d/.test(cell)))
      return refuse(`the row of ${from} has more numbers than there are places; write 12.5 instead of 12,5`);
    const values: number[] = [];
    for (const [index, to] of names.entries()) {
      const cell = row[index + 1] ?? "";
      if (cell === "") return refuse(`from ${from} to ${to}: the round trip is missing`);
      const ms = /^\d+([.,]\d+)?$/.test(cell) ? Number(cell.replace(",", ".")) : Number.POSITIVE_INFINITY;
      if (ms > ROUND_TRIP_MS_MAX)
        return refuse(`from ${from} to ${to}: "${cell.slice(0, 40)}" is not a round trip in milliseconds`);
      if (ms <= ROUND_TRIP_MS_MAX / 1000 && asDecimal(cell) !== null) doubt ??= `"${cell}" is read as ${asDecimal(cell)}`;
      values.push(ms);
    }
    roundTripMs.push(values);
  }
  // A cell such as 0,125 or 12,5 shows that the separator is a decimal one.
  const hasDecimals = rows.some((row) =>
    row.slice(1).some((cell) => /^\d+[.,]\d+$/.test(cell) && /^0|^\d{4}|[.,](\d{1,2}|\d{4,})$/.test(cell)),
  );
  if (doubt !== null) say(doubt, !hasDecimals);
  return accept({ names, roundTripMs });
}

/** A separator between quotes is a part of its cell. */
function cellsOf(line: string, separator: string): string[] {
  const cells = [""];
  for (const [index, part] of line.split('"').entries()) {
    const [first = "", ...others] = index % 2 === 1 ? [part] : part.split(separator);
    cells[cells.length - 1] += first;
    for (const other of others) cells.push(other);
  }
  return cells.map((cell) => cell.trim());
}

export type ReadFile = (path: string) => Parsed<string>;

interface Places {
  readonly regions?: readonly string[] | undefined;
  readonly latencies?: string | undefined;
  readonly delay?: number | undefined;
}

export function latenciesFor({ regions, latencies: path, delay }: Places, readFile: ReadFile, say?: Say): Parsed<Latencies> {
  const content = path === undefined ? null : readFile(path);
  if (content?.ok === false) return content;
  const table =
    content === null
      ? accept(AWS_LATENCIES)
      : parseLatencies(content.value, (note, isAmbiguous) => say?.(`${path}: ${note}`, isAmbiguous));
  if (!table.ok) return refuse(`${path}: ${table.error}`);
  const { names, roundTripMs } = table.value;
  const localMs = delay === undefined ? null : 2 * delay;
  if (regions === undefined && path === undefined)
    return accept({ names: ["one place"], roundTripMs: [[localMs ?? LOCAL_ROUND_TRIP_MS]] });
  const chosen = regions ?? names;
  const unknown = chosen.find((region) => !names.includes(region));
  if (unknown !== undefined) return refuse(notOneOf(unknown, "a region", names));
  const indexes = chosen.map((region) => names.indexOf(region));
  const between = (from: number, to: number) => (from === to && localMs !== null ? localMs : Number(roundTripMs[from]?.[to]));
  return accept({ names: chosen, roundTripMs: indexes.map((from) => indexes.map((to) => between(from, to))) });
}

/** The default duration of a run is long enough for latencies to settle. */
const DEFAULTS = { timeout: { roundTrips: 8, minMs: 1_500 }, duration: { roundTrips: 15, minMs: 3_000 } };

export function defaultMs(of: keyof typeof DEFAULTS, { roundTripMs }: Latencies): number {
  const { roundTrips, minMs } = DEFAULTS[of];
  return Math.max(minMs, roundTrips * Math.max(...roundTripMs.flat()));
}

export function timeoutsFor(latencies: Latencies, timeoutMs = defaultMs("timeout", latencies)) {
  return { viewChangeMs: Math.ceil(timeoutMs), statusMs: Math.ceil(timeoutMs / 4), clientRetryMs: Math.ceil(timeoutMs / 2) };
}
