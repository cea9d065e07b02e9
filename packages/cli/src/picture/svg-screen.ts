import { widthOf } from "@bft/basics/format";
import { distinct, range } from "@bft/core";
import { BACKGROUND, FOREGROUND, type Line, lineWidth, styles } from "../terminal/line.ts";
import { type Attributes, round, svgImage, tag, title, xmlText } from "./markup.ts";

/** In pixels. */
const CELL = { width: 8.4, height: 17, baseline: 13 } as const;
const MARGIN = 12;
const TITLE_BAR = 28;
const FONTS = "ui-monospace, 'DejaVu Sans Mono', 'Cascadia Mono', Menlo, Consolas, monospace";

/** What a terminal shows from `atMs` on. */
export interface Frame {
  readonly atMs: number;
  readonly lines: readonly Line[];
}

/** Positions each word separately, so the columns line up in every font. */
export function svgScreen(name: string, columns: number, lines: readonly Line[]): string {
  const rows = lines.flatMap((line, row) => rowParts(line, row));
  return windowWith(name, columns, lines.length, rows);
}

/** A picture that plays `frames` again and again. A viewer that cannot play it shows the last frame. */
export function svgFilm(name: string, columns: number, frames: readonly Frame[], lengthMs: number): string {
  const keyTimes = frames.map(({ atMs }, index) => (index === 0 ? 0 : (atMs / lengthMs).toFixed(4)));
  const rows = Math.max(...frames.map(({ lines }) => lines.length));
  // Most rows stay the same for many frames, so each version of a row is written only once.
  const parts = range(rows).flatMap((row) => {
    const versions = frames.map(({ lines }) => rowParts(lines[row] ?? [], row).join(""));
    return distinct(versions).map((version) => {
      const values = versions.map((each) => (each === version ? "visible" : "hidden"));
      const changes = range(values.length).filter((index) => values[index] !== values[index - 1]);
      const timing = {
        values: changes.map((index) => values[index]).join(";"),
        keyTimes: changes.map((index) => keyTimes[index]).join(";"),
      };
      const loop = { attributeName: "visibility", calcMode: "discrete", dur: `${lengthMs}ms`, repeatCount: "indefinite" };
      return changes.length === 1
        ? version
        : tag("g", { visibility: values.at(-1) ?? null }, tag("animate", { ...loop, ...timing }), version);
    });
  });
  return windowWith(name, columns, rows, parts);
}

function windowWith(name: string, columns: number, rows: number, parts: readonly string[]): string {
  const width = round(columns * CELL.width + 2 * MARGIN);
  const height = rows * CELL.height + TITLE_BAR + 2 * MARGIN;
  const heading = tag("text", { x: width / 2, y: 19, "text-anchor": "middle", fill: FOREGROUND, "font-size": 13 }, xmlText(name));
  return svgImage({ width, height, viewBox: `0 0 ${width} ${height}` }, [
    title(name),
    tag("rect", { width, height, rx: 8, fill: BACKGROUND }),
    tag("path", { d: `M0 ${TITLE_BAR}V8a8 8 0 0 1 8-8h${round(width - 16)}a8 8 0 0 1 8 8v${TITLE_BAR - 8}z`, fill: "#333333" }),
    tag("g", { "font-family": FONTS, "font-size": 14, style: "white-space:pre" }, [heading, ...parts].join("\n")),
  ]);
}

function rowParts(line: Line, row: number): string[] {
  const y = TITLE_BAR + MARGIN + row * CELL.height;
  const xOf = (column: number) => MARGIN + column * CELL.width;
  return line.flatMap(({ text, tone }, place) => {
    const { background, ...style }: Attributes = styles[tone].svg;
    const [start, width] = [lineWidth(line.slice(0, place)), widthOf(text)];
    const box = tag("rect", { x: xOf(start), y, width: width * CELL.width, height: CELL.height, fill: background ?? null });
    const words = Array.from(text.matchAll(/\S+/g), ({ 0: word, index }) => {
      const at = { x: xOf(start + widthOf(text.slice(0, index))), y: y + CELL.baseline };
      const stretch = { textLength: widthOf(word) * CELL.width, lengthAdjust: "spacingAndGlyphs" };
      return tag("text", { ...at, ...stretch, ...style }, xmlText(word));
    });
    return background === undefined || width === 0 ? words : [box, ...words];
  });
}
