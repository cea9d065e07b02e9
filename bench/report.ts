import { ascending, sum, truthy } from "@bft/core";

/** One measured figure. */
export interface Row {
  readonly what: string;
  readonly value: number;
  readonly unit: string;
  /** How it compares with the section's baseline. Null for the baseline itself, and in sections without one. */
  readonly ratio: number | null;
  /** The baseline of the ratio, or a remark. */
  readonly note: string;
}

export interface Section {
  readonly title: string;
  /** Explains what the section shows, and how it is measured. */
  readonly about: string;
  readonly rows: readonly Row[];
  /** The heading of the rows' notes, if they all say the same kind of thing. */
  readonly noteHeading?: string;
  /** Sentences that follow the table. */
  readonly remarks?: readonly string[];
  /** The ratios to another clone. A page leaves them out. */
  readonly changes?: readonly string[];
}

export function row(what: string, value: number, unit: string, baseline: number | null = null, note = ""): Row {
  return { what, value, unit, ratio: baseline === null ? null : value / baseline, note };
}

export function sectionText({ title, rows, noteHeading, remarks = [], changes = [] }: Section): string {
  const cells = rows.map((each) => [
    each.what,
    figure(each.value),
    each.unit,
    each.ratio === null ? "" : `x ${figure(each.ratio)}`,
    each.note,
  ]);
  if (noteHeading !== undefined) cells.unshift(["", "", "", "", noteHeading]);
  const widths = [0, 1, 2, 3, 4].map((column) => Math.max(...cells.map((cell) => (cell[column] ?? "").length)));
  const lines = cells.map((cell) =>
    cell
      .map((text, column) =>
        column === 1 || column === 3 ? text.padStart(widths[column] ?? 0) : text.padEnd(widths[column] ?? 0),
      )
      .join("  ")
      .trimEnd(),
  );
  const compared = changes.length === 0 ? [] : ["Ratios to the other clone, round by round:", ...changes];
  return `${title}\n${[...lines, ...remarks, ...compared].map((line) => `  ${line}`).join("\n")}\n`;
}

export function sectionMarkdown({ title, about, rows, noteHeading = "note", remarks = [] }: Section): string {
  const columns = [
    { heading: "what", rule: "---", cells: rows.map(({ what }) => what) },
    { heading: "figure", rule: "---:", cells: rows.map(({ value, unit }) => `${figure(value)} ${unit}`) },
    { heading: "ratio", rule: "---:", cells: rows.map(({ ratio }) => (ratio === null ? "" : `× ${figure(ratio)}`)) },
    { heading: noteHeading, rule: "---", cells: rows.map(({ note }) => note) },
  ].filter(({ cells }) => cells.some((cell) => cell !== ""));
  const table = [
    columns.map(({ heading }) => heading),
    columns.map(({ rule }) => rule),
    ...rows.map((_, index) => columns.map(({ cells }) => cells[index])),
  ].map((cells) => `| ${cells.join(" | ")} |`);
  return `${truthy([`### ${title}`, about, table.join("\n"), remarks.join("\n")]).join("\n\n")}\n`;
}

/** Rounds a value to three significant digits, or to a whole number if it is 100 or more. */
export function figure(value: number): string {
  if (value >= 100) return Math.round(value).toLocaleString("en-US");
  return String(Number(value.toPrecision(3)));
}

/** Such as `0.92 to 1.08`. */
export function rangeText(ratios: readonly number[]): string {
  return `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
}

export function median(values: readonly number[]): number {
  const sorted = ascending(values);
  const middle = (sorted.length - 1) / 2;
  return sum([Math.floor(middle), Math.ceil(middle)], (index) => sorted[index] ?? Number.NaN) / 2;
}

export function percentile(values: readonly number[], percent: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))] ?? Number.NaN;
}
