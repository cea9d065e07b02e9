import { accept, type Parsed, refuse } from "../faults.js";

/** Round trips in milliseconds between places, in the order of `names`. */
export interface Latencies {
  readonly names: readonly string[];
  readonly roundTripMs: readonly (readonly number[])[];
}

/**
 * Round trips between the regions of AWS in milliseconds, from each region to those below it. cloudping.co measured them (90th
 * percentile); commonware's estimator published this copy (github.com/commonwarexyz/monorepo, commit 4622dfb1).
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
export const LOCAL_ROUND_TRIP_MS = 0.5;

export const AWS_LATENCIES: Latencies = {
  names: AWS.map(([name]) => name),
  roundTripMs: AWS.map((_, from) =>
    AWS.map((_, to) => {
      const [first, later] = [Math.min(from, to), Math.max(from, to)];
      return first === later ? LOCAL_ROUND_TRIP_MS : Number(AWS[first]?.[later - first]);
    }),
  ),
};

const REGIONS_MAX = 256;
const ROUND_TRIP_MS_MAX = 10_000;

/**
 * Reads a table of round trips: the first row and the first column name the places. Spreadsheets also write semicolons or tabs
 * between the values, decimal commas, quotes and empty lines.
 */
export function parseLatencies(csv: string): Parsed<Latencies> {
  const lines = csv
    .replace(/^\ufeff/, "")
    .split(/\r\n|\r|\n/)
    .filter((line) => line.replaceAll(/[,;\t\s"]/g, "") !== "");
  const separator = [";", "\t", ","].find((each) => lines[0]?.includes(each)) ?? ",";
  const [[, ...names] = [], ...rows] = lines.map((line) =>
    line.split(separator).map((cell) => cell.trim().replaceAll(/^"|"$/g, "").trim()),
  );
  while (names.at(-1) === "") names.pop();
  const form = "the first row and the first column must name the same places, such as: ,paris,tokyo";
  if (names.length === 0 || names.length > REGIONS_MAX) return refuse(`there is no table of latencies; ${form}`);
  if (new Set(names).size < names.length) return refuse("two places have the same name");
  const roundTripMs: number[][] = [];
  for (const from of names) {
    const row = rows.find(([name]) => name === from);
    if (row === undefined || rows.length !== names.length) return refuse(`there is not exactly one row for each place; ${form}`);
    const values = names.map((_, index) => milliseconds(row[index + 1] ?? "", separator));
    const wrong = values.findIndex((value) => !(value >= 0 && value <= ROUND_TRIP_MS_MAX));
    if (wrong !== -1) {
      const cell = row[wrong + 1] ?? "";
      const problem = cell === "" ? "the round trip is missing" : `"${cell.slice(0, 40)}" is not a round trip in milliseconds`;
      return refuse(`from ${from} to ${names[wrong]}: ${problem}`);
    }
    roundTripMs.push(values);
  }
  return accept({ names, roundTripMs });
}

function milliseconds(text: string, separator: string): number {
  const plain = separator === "," ? text : text.replace(",", ".");
  return /^\d+(\.\d+)?$/.test(plain) ? Number(plain) : Number.NaN;
}

/** If the file sets no timeout, the timeout is this many of the longest round trips. */
const PATIENCE_ROUND_TRIPS = 8;
const TIMEOUT_MS_MIN = 1_500;
/** By default, a run lasts this many of the longest round trips, which is long enough for latencies to settle. */
const SETTLED_ROUND_TRIPS = 15;
const DURATION_MS_MIN = 3_000;

export function defaultTimeoutMs({ roundTripMs }: Latencies): number {
  return Math.max(TIMEOUT_MS_MIN, PATIENCE_ROUND_TRIPS * Math.max(...roundTripMs.flat()));
}

export function defaultDurationMs({ roundTripMs }: Latencies): number {
  return Math.max(DURATION_MS_MIN, SETTLED_ROUND_TRIPS * Math.max(...roundTripMs.flat()));
}

/** Shares of the timeout: how long a replica waits before it fetches what it lacks, and how long a client waits before it asks again. */
const STATUS_SHARE = 1 / 4;
const RETRY_SHARE = 1 / 2;

/** The timeouts of a cluster. By default, they depend on the regions in which its replicas live. */
export function timeoutsFor(latencies: Latencies, timeoutMs = defaultTimeoutMs(latencies)) {
  return {
    viewChangeMs: Math.ceil(timeoutMs),
    statusMs: Math.ceil(timeoutMs * STATUS_SHARE),
    clientRetryMs: Math.ceil(timeoutMs * RETRY_SHARE),
  };
}
