import { plural, replicaList, replicasDo } from "@bft/core";
import stringWidth from "fast-string-width";

/**
 * Matches control characters, invisible characters, direction marks and non-characters.
 * Malicious clients and replicas can send them.
 * They would also break SVG files, because XML allows hardly any control characters.
 */
const unprintable =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: this must match control characters
  /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufff9-\ufffb\p{Surrogate}\p{Noncharacter_Code_Point}]/gu;

export function printable(text: string): string {
  return text.replace(unprintable, escaped);
}

/** For a text that can quote a program's log, and that keeps its lines and their indentation. */
export function printableLines(text: string): string {
  return text.replace(/[^\n\t]+/g, printable);
}

/** The lines of what a program has printed. Go and Java indent with tabs, which `printable` would show as escapes. */
export function outputLinesOf(text: string): readonly string[] {
  return text.replaceAll("\t", "  ").split("\n");
}

function escaped(character: string): string {
  if (character === "\n") return "\\n";
  if (character === "\t") return "\\t";
  const code = (character.codePointAt(0) ?? 0).toString(16);
  return code.length > 4 ? `\\u{${code}}` : `\\u${code.padStart(4, "0")}`;
}

export function widthOf(text: string): number {
  return singleWidth.test(text) ? text.length : stringWidth(text);
}

/** A part of a text that must stay in one row, and the spaces before it. */
type Unbroken = Readonly<{ gap: string; piece: string }>;

/** Fills rows of `columns` columns. `start` is a row's position in the text, and `indentFor` gets its first piece. */
export function wrappedRows(pieces: readonly Unbroken[], columns: number, indentFor = (_piece: string) => 0) {
  const rows: { indent: number; start: number; text: string }[] = [];
  let [at, width] = [0, 0];
  for (const { gap, piece } of pieces) {
    const row = rows.at(-1);
    width += gap.length + widthOf(piece);
    if (row === undefined) rows.push({ indent: 0, start: 0, text: gap + piece });
    else if (width <= columns) row.text += gap + piece;
    else {
      rows.push({ indent: indentFor(piece), start: at + gap.length, text: piece });
      width = indentFor(piece) + widthOf(piece);
    }
    at += gap.length + piece.length;
  }
  return rows;
}

/** Created on first use, because creating it takes 10 ms. */
let graphemes: Intl.Segmenter | undefined;

/** Splits text into what people see as characters. Letters keep their accents, and emojis stay whole. */
export function charactersOf(text: string): string[] {
  if (singleWidth.test(text)) return [...text];
  graphemes ??= new Intl.Segmenter();
  return Array.from(graphemes.segment(text), ({ segment }) => segment);
}

export function cut(text: string, columns: number): string {
  if (columns <= 0) return "";
  if (singleWidth.test(text)) return text.slice(0, columns);
  let width = 0;
  let kept = "";
  for (const character of charactersOf(text)) {
    width += stringWidth(character);
    if (width > columns) break;
    kept += character;
  }
  return kept;
}

export function shorten(text: string, columns: number): string {
  if (widthOf(text) <= columns) return text;
  return columns <= 1 ? cut(text, columns) : `${cut(text, columns - 1)}…`;
}

export function fit(text: string, columns: number, align: "left" | "right" = "left"): string {
  const short = shorten(text, columns);
  const fill = " ".repeat(Math.max(0, columns - widthOf(short)));
  return align === "left" ? short + fill : fill + short;
}

export function counted(count: number, thing: string, things = `${thing}s`): string {
  return `${count} ${count === 1 ? thing : things}`;
}

type Replicas = readonly (number | { readonly id: number } | { readonly replica: number })[];

export function idsOf(replicas: Replicas): number[] {
  return replicas.map((each) => {
    if (typeof each === "number") return each;
    return "id" in each ? each.id : each.replica;
  });
}

export function replicasNamed(replicas: Replicas): string {
  return replicaList(idsOf(replicas));
}

export function replicasThat(replicas: Replicas, one: string, many: string): string {
  return replicasDo(idsOf(replicas), many, one);
}

export function prefixed(prefix: string, text: string | number | null): string {
  return text === null ? "" : prefix + text;
}

export { plural };

export function missingText({ missing }: { readonly missing: number | null }): string {
  return missing === null ? "" : `, ${missing} missing`;
}

/** Each symbol is one column wide. */
export const glyphs = {
  primary: "◆",
  backup: "●",
  lying: "▲",
  deceived: "△",
  paused: "‖",
  down: "○",
  busy: "◌",
  on: "●",
  unfilled: "○",
  off: "·",
  chosen: "▸",
  separator: "·",
  rule: "─",
  convicted: "✗",
  cut: "×",
  quarter: "◔",
  half: "◑",
  most: "◕",
  done: "━",
  pointer: "▴",
  axis: "│",
  enough: "✓",
  unequal: "≠",
} as const;

export const blocks = " ▁▂▃▄▅▆▇█";

/** On an ASCII terminal, each symbol becomes the character at the same position in `inAscii`. */
const unicode = "◆●▲‖○◌·▸─…–→↑↓←✗×◔◑◕━▴▁▂▃▄▅▆▇█│┼▶◀▷◁■□◇△✓≠┌├└┬┴┐┘┤⊥╭╮╰╯§µ—";
const inAscii = "*#!=o~.>-~->^v<X/-+%=^_.:-=+*#|+><)(#=v'+#++++++++_++++Su-";
/** One character would change the meaning of these symbols. */
const spelled: Readonly<Record<string, string>> = { "≤": "<=", "≥": ">=", "±": "+/-" };
const symbols = new RegExp(`[${unicode}${Object.keys(spelled).join("")}]`, "g");

/** Matches text in which every character is one column wide. */
const singleWidth = new RegExp(`^[\\x20-\\x7e${unicode}]*$`);

export function asciiOf(text: string): string {
  return text.replace(symbols, (symbol) => inAscii[unicode.indexOf(symbol)] ?? spelled[symbol] ?? symbol);
}

/** Returns at most five characters, such as 0, 950, 12.3k or 4.6M. */
export function compact(value: number): string {
  if (value < 1000) return String(Math.round(value));
  const [unit, of] = value < 1e6 ? ["k", 1000] : value < 1e9 ? ["M", 1e6] : ["G", 1e9];
  const scaled = value / of;
  return `${scaled >= 100 ? Math.floor(scaled) : Math.floor(scaled * 10) / 10}${unit}`;
}

export function exact(value: number, decimals = 0): string {
  return value.toLocaleString("en-US", { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

/** Returns text such as 4.2 ms, 350 ms, 1.5 s or 2 min 5 s. */
export function timeSpan(ms: number): string {
  if (ms < 10) return `${Math.round(ms * 10) / 10} ms`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${Math.round(ms / 100) / 10} s`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

export function clockTime(atMs: number): string {
  // biome-ignore lint/style/noRestrictedGlobals: this converts a given time, and reads no clock
  return new Date(atMs).toTimeString().slice(0, 8);
}

export function countsText(counts: Readonly<Record<string, number>>, max?: number): string {
  const reasons = Object.entries(counts).filter(([, count]) => count > 0);
  const most = reasons.sort(([, a], [, b]) => b - a).slice(0, max);
  return most.map(([reason, count]) => `${reason} ${count}`).join(", ");
}

/** Shortens values such as `vvvvvvvvvv`, which benchmarks write. */
export function withoutFiller(text: string): string {
  return text.replace(/([a-z])\1{8,}…?/gu, "$1$1$1…");
}
