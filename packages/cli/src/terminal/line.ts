import { asciiOf, cut, printable, widthOf, wrappedRows } from "@bft/basics/format";
import { sum } from "@bft/core";
import chalk from "chalk";
import { piecesOf } from "./commands.ts";
import { wrapped } from "./rows.ts";

export type Tone = keyof typeof styles;

export interface Span {
  readonly text: string;
  readonly tone: Tone;
}

export type Line = readonly Span[];

export function span(text: string, tone: Tone = "plain"): Span {
  return { text, tone };
}

export function lineText(line: Line): string {
  return line.map((part) => part.text).join("");
}

export function lineWidth(line: Line): number {
  return sum(line, (part) => widthOf(part.text));
}

/** Fewer spans mean fewer colour codes for the terminal. */
export function merged(line: Line): Line {
  const spans: Span[] = [];
  for (const { text, tone } of line) {
    const last = spans.at(-1);
    // Spaces look the same in every colour, unless the tone has a background.
    const isSame = last?.tone === tone || (/^ *$/.test(text) && !/chosen|Bar/.test(`${last?.tone} ${tone}`));
    if (last && isSame) spans[spans.length - 1] = span(last.text + text, last.tone);
    else if (text !== "") spans.push(span(text, tone));
  }
  return spans;
}

export function fitLine(line: Line, columns: number): Line {
  if (lineWidth(line) <= columns) return line;
  const kept: Span[] = [];
  let left = columns - 1;
  for (const part of line) {
    const text = cut(part.text, left);
    left -= widthOf(text);
    if (text === part.text) kept.push(part);
    else return left < 0 ? [] : [...kept, { ...part, text: `${text}…` }];
  }
  return kept;
}

/** Rows after the first are indented by the label's width plus `more` columns. */
export function paragraph(text: string, columns: number, tone: Tone = "plain", label = span(""), more = 0): readonly Line[] {
  const indent = widthOf(label.text) + more;
  return wrapped(printable(text), Math.max(20, columns - indent)).map((row, index) => [
    index === 0 ? label : span(" ".repeat(indent)),
    span(row, tone),
  ]);
}

/** A label such as `  undo  `, under whose end a long line continues. */
const LABEL = /^ *\S.{0,20}? {2,}(?=\S)/;

/** Breaks a line that is too long between words, but not inside a command. `hanging` indents the later rows. */
export function folded(line: Line, columns: number, hanging?: number): readonly Line[] {
  if (lineWidth(line) <= columns) return [line];
  const text = lineText(line);
  const indent = hanging ?? widthOf(LABEL.exec(text)?.[0] ?? `${/^ */.exec(text)?.[0]}  `);
  // A piece that is too long for an indented row gets the whole width.
  const rows = wrappedRows(piecesOf(text), columns, (piece) => (indent + widthOf(piece) <= columns ? indent : 0));
  return rows.map((row) => merged([span(" ".repeat(row.indent)), ...sliced(line, row.start, row.start + row.text.length)]));
}

/** `from` and `to` are positions in the line's text. */
function sliced(line: Line, from: number, to: number): Line {
  let start = 0;
  return line.map(({ text, tone }) => {
    const part = text.slice(Math.max(0, from - start), Math.max(0, to - start));
    start += text.length;
    return span(part, tone);
  });
}

/** See no-color.org. */
export function wantsColour(stream: { readonly isTTY?: boolean | undefined }, env: NodeJS.ProcessEnv): boolean {
  if (env["NO_COLOR"]) return false;
  if (env["FORCE_COLOR"] !== undefined) return env["FORCE_COLOR"] !== "0" && env["FORCE_COLOR"] !== "false";
  return stream.isTTY === true && env["TERM"] !== "dumb";
}

/** `text` has no formatting. `plain` has formatting such as bold, but no colours. */
export function painter(kind: "text" | "plain" | "colour", ascii = false) {
  return (line: Line): string => {
    const text = line.map((part) => (kind === "text" ? asIs : styles[part.tone][kind])(printable(part.text))).join("");
    return ascii ? asciiOf(text) : text;
  };
}

// `wantsColour` decides about colours, so override chalk's own detection.
chalk.level = 1;
const asIs = (text: string) => text;

export const FOREGROUND = "#d4d4d4";
export const BACKGROUND = "#1e1e1e";

/** Yellow cannot be read on a white background. This orange can be read on both white and black. */
const orange = (text: string) => (text === "" ? "" : `\u001b[38;5;166m${text}\u001b[39m`);

/** Apart from `orange`, uses only the sixteen colours that every terminal theme defines. */
export const styles = {
  plain: { colour: asIs, plain: asIs, svg: { fill: FOREGROUND } },
  dim: { colour: chalk.dim, plain: chalk.dim, svg: { fill: FOREGROUND, opacity: 0.6 } },
  strong: { colour: chalk.bold, plain: chalk.bold, svg: { fill: "#ffffff", "font-weight": "bold" } },
  good: { colour: chalk.green, plain: asIs, svg: { fill: "#3fb950" } },
  warn: { colour: orange, plain: chalk.bold, svg: { fill: "#e3b341" } },
  bad: { colour: chalk.red, plain: chalk.bold, svg: { fill: "#f47067" } },
  primary: { colour: chalk.cyan, plain: chalk.bold, svg: { fill: "#39c5cf" } },
  lying: { colour: chalk.magenta, plain: chalk.bold, svg: { fill: "#d670d6" } },
  chosen: { colour: chalk.inverse, plain: chalk.inverse, svg: { fill: BACKGROUND, background: FOREGROUND } },
  goodBar: { colour: chalk.black.bgGreen, plain: chalk.inverse, svg: { fill: "#0d1117", background: "#3fb950" } },
  warnBar: { colour: chalk.black.bgYellow, plain: chalk.inverse, svg: { fill: "#0d1117", background: "#e3b341" } },
  badBar: { colour: chalk.white.bgRed, plain: chalk.inverse, svg: { fill: "#ffffff", background: "#c93c37" } },
} as const;
