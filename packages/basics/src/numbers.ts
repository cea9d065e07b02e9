/** The pattern of a number such as `10`, `1.5`, `.5` or `1_000`. */
export const DECIMAL = String.raw`(?:\d+(?:_\d+)*(?:\.\d+)?|\.\d+)`;

export function withoutUnderscores(digits: string): string {
  return digits.replaceAll("_", "");
}

/** Reads `1000`, `1_000` or `1k`. Returns NaN for anything else. */
export function wholeNumberIn(text: string): number {
  const [, digits, thousand] = /^(\d+(?:_\d+)*)([kK])?$/.exec(text) ?? [];
  return digits === undefined ? Number.NaN : Number(withoutUnderscores(digits)) * (thousand === undefined ? 1 : 1000);
}

/** Reads `0.1` or `10%`. Returns null unless the text is a share from 0 to 1. */
export function shareIn(text: string): number | null {
  const [, digits, percent] = /^((?:\d+|\d*\.\d+)(?:e-\d+)?)( ?%)?$/.exec(text) ?? [];
  const share = Number(digits) / (percent === undefined ? 1 : 100);
  return share <= 1 ? share : null;
}

/** The bytes of each unit of size, by its name in lower case. A number of bytes needs no unit. */
export const UNITS_BYTES: ReadonlyMap<string, number> = new Map(
  Object.entries({ "": 1, b: 1, byte: 1, bytes: 1, k: 1000, kb: 1000, kib: 1024, mb: 1e6, mib: 2 ** 20 }),
);

/** Reads `1024`, `1 KiB` or `1kB`. Returns NaN for anything else. */
export function bytesIn(text: string): number {
  const [, digits = "", unit = ""] = /^([\d_]+) ?([a-z]*)$/i.exec(text) ?? [];
  return wholeNumberIn(digits) * (UNITS_BYTES.get(unit.toLowerCase()) ?? Number.NaN);
}
