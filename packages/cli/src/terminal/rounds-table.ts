import { fit, glyphs, widthOf } from "@bft/basics/format";
import { range, runsOf, truthy } from "@bft/core";
import { type Cell, type Picture, type Row, SIGNS, type Word } from "@bft/observe/picture";
import { type Line, lineWidth, merged, type Span, span, type Tone } from "./line.ts";

/** `tight` has no spaces where it can do without. `bare` also drops the words "round" and "replica". */
export const DENSITIES = ["loose", "tight", "bare"] as const;
type Density = (typeof DENSITIES)[number];

const VALUE_TONES: readonly Tone[] = ["warn", "primary", "good"];
/** With the room for tips, a column of this width has the sender in its middle, and the word "lie" beside it. */
const ARROW_WIDTH = 7;

/** Which parts of a picture a table shows. */
export interface TableParts {
  readonly ids?: readonly number[];
  /** The column that gets a frame. */
  readonly boxed?: number;
  readonly hasLabels?: boolean;
}

/** One line of the table, before its cells have their widths. */
interface Strip {
  readonly label: string;
  readonly cells: readonly Line[];
  readonly arrow?: Arrow;
}

type Arrow = Readonly<{ from: number; to: number; isLie: boolean }>;

/** Sets the picture of a classic in columns of text. */
export class RoundsTable {
  readonly labelWidth: number;
  readonly #picture: Picture;
  readonly #density: Density;
  readonly #ids: readonly number[];
  readonly #boxed: number | undefined;
  /** For each sender: the width of its place in the cells of a grid. */
  readonly #places: readonly number[];
  readonly #head: readonly Strip[];
  readonly #rounds: readonly (readonly Strip[])[];
  readonly #foot: readonly Strip[];
  readonly #cellWidth: number;

  constructor(picture: Picture, density: Density, { ids, boxed, hasLabels = true }: TableParts = {}) {
    const { columns, rows, layout } = picture;
    this.#picture = picture;
    this.#density = density;
    this.#ids = ids ?? range(columns.length);
    this.#boxed = boxed;
    const grid = rows.flatMap((row) => (row.kind === "grid" ? row.places : []));
    this.#places = columns.map((_, from) =>
      Math.max(`${from}`.length, ...grid.map((cell) => lineWidth(placeOf(cell[from] ?? [])))),
    );
    const stripsOf = (some: readonly Row[]) => some.flatMap((row) => this.#stripsOf(row));
    this.#head = [...this.#titles(), ...stripsOf(rows.slice(0, 1)), ...(layout === "grid" ? [this.#senders()] : [])];
    this.#rounds = runsOf(rows.slice(1, -1), (_, row) => row.label === "").map(stripsOf);
    this.#foot = stripsOf(rows.slice(-1));
    const all = [...this.#head, ...this.#rounds.flat(), ...this.#foot];
    this.labelWidth = hasLabels ? Math.max(...all.map(({ label }) => widthOf(label))) + (density === "bare" ? 1 : 2) : 0;
    // A tip can stand between two columns, but not on the frame of a box.
    const tips = boxed === undefined ? 2 : 4;
    const needed = all.map(({ cells, arrow }) => Math.max(...cells.map(lineWidth)) + (arrow === undefined ? 0 : tips));
    this.#cellWidth = Math.max(layout === "arrow" ? ARROW_WIDTH + tips : 0, ...needed) + (density === "loose" ? 4 : 0);
  }

  width(): number {
    return this.labelWidth + this.#ids.length * (this.#cellWidth + 1) - 1;
  }

  /** Leaves out the earliest rounds, but never the last one, until `rows` are enough. */
  lines(rows = Number.POSITIVE_INFINITY): readonly Line[] {
    const heightWithout = (count: number) =>
      [this.#head, ...this.#rounds.slice(count), this.#foot].flat().length + Math.sign(count);
    const hidden = range(this.#rounds.length).find((count) => heightWithout(count) <= rows) ?? this.#rounds.length - 1;
    const linesOf = (strips: readonly Strip[]) => strips.map((strip) => this.#lineOf(strip));
    return [
      ...this.#edge("┌", "┐", "all it sees"),
      ...linesOf(this.#head),
      ...(hidden > 0 ? [[span("… no room for the earlier rounds", "dim")]] : []),
      ...linesOf([...this.#rounds.slice(hidden).flat(), ...this.#foot]),
      ...this.#edge("└", "┘"),
    ];
  }

  #edge(left: string, right: string, label = ""): readonly Line[] {
    if (this.#boxed === undefined) return [];
    const before = this.labelWidth + this.#boxed * (this.#cellWidth + 1);
    const corner = this.#boxed === 0 ? " ".repeat(before) : left.padStart(before);
    return [[span(corner + label.padEnd(this.#cellWidth, glyphs.rule) + right, "strong")]];
  }

  #titles(): readonly Strip[] {
    const { columns } = this.#picture;
    const isBare = this.#density === "bare";
    const titles = columns.map(({ title }, id) => [span(isBare ? `${id}` : title, "strong")]);
    const faults = columns.map(({ fault }) =>
      fault === null ? [] : [span(fault.toUpperCase(), fault === "down" ? "bad" : "lying")],
    );
    return truthy([{ label: isBare ? "replica" : "", cells: titles }, faults.flat().length > 0 && { label: "", cells: faults }]);
  }

  #senders(): Strip {
    const ids = this.#inPlaces(this.#places.map((_, from) => [span(`${from}`, "dim")]));
    return { label: "hears from", cells: this.#places.map(() => ids) };
  }

  #inPlaces(places: readonly Line[]): Line {
    return places.flatMap((place, from) => {
      const width = this.#places[from] ?? 1;
      const isSign = (id: number) => (this.#places[id] ?? 1) <= (this.#picture.columns[id]?.fault ? 2 : 1);
      const touches = from === 0 || (this.#density !== "loose" && isSign(from) && isSign(from - 1));
      return [span(" ".repeat(width - lineWidth(place) + (touches ? 0 : 1))), ...place];
    });
  }

  #labelOf({ label, topic }: Row): string {
    const short = (text: string) => (this.#density === "bare" ? text.replace("round ", "") : text);
    const last = this.#picture.rows.slice(1, -1).findLast((row) => row.label !== "");
    return truthy([short(label).padEnd(short(last?.label ?? "").length), topic]).join(" ");
  }

  /** The words of one cell stand below each other. */
  #stripsOf(row: Row): readonly Strip[] {
    const label = this.#labelOf(row);
    if (row.kind === "grid") return [{ label, cells: row.places.map((cell) => this.#inPlaces(cell.map(placeOf))) }];
    if (row.kind === "arrow") {
      if (row.cell.length === 0) return [{ label, cells: [] }];
      return row.cell.map((word, index) => ({
        label: index === 0 ? label : "",
        cells: this.#places.map((_, id) => (id === row.passage.to ? wordLine({ ...word, isLie: false }) : [])),
        arrow: { ...row.passage, isLie: word.isLie === true },
      }));
    }
    const stacks = row.cells.map((cell) => (row.kind === "output" ? cell.flatMap(outputLines) : cell.map(wordLine)));
    const height = Math.max(1, ...stacks.map(({ length }) => length));
    return range(height).map((index) => ({ label: index === 0 ? label : "", cells: stacks.map((stack) => stack[index] ?? []) }));
  }

  #lineOf({ label, cells, arrow }: Strip): Line {
    // An arrow between two other replicas passes behind the box.
    const hiding = arrow?.from === this.#boxed || arrow?.to === this.#boxed ? undefined : this.#boxed;
    const columns = this.#ids.flatMap((id) => {
      const [cell, width] = [cells[id] ?? [], this.#cellWidth];
      const part = arrow === undefined || id === hiding ? centred(cell, width) : arrowPart(arrow, id, cell, width);
      if (id === hiding || id + 1 === hiding) return [...part, this.#borderAfter(id)];
      return [...part, (arrow && crossing(arrow, id, cells, width)) ?? this.#borderAfter(id)];
    });
    const line = merged([span(fit(label, this.labelWidth)), ...columns]);
    return line.map((part, index) => (index === line.length - 1 ? span(part.text.trimEnd(), part.tone) : part));
  }

  #borderAfter(id: number): Span {
    if (this.#boxed === id || this.#boxed === id + 1) return span(glyphs.axis, "strong");
    return this.#picture.layout === "arrow" || id === this.#ids.at(-1) ? span(" ") : span(glyphs.axis, "dim");
  }
}

function toneOf({ colour, isLie, isLate }: Word): Tone {
  if (isLie) return "lying";
  return isLate ? "dim" : (VALUE_TONES[colour ?? -1] ?? "plain");
}

function wordLine(word: Word): Line {
  const { text, detail, isLie, isLate, isWrong } = word;
  const marked = truthy([isLie && SIGNS.lie, isLate && SIGNS.late, text]).join("");
  return truthy([span(marked, toneOf(word)), detail && span(` ${detail}`, "dim"), isWrong && span(` ${SIGNS.wrong}`, "bad")]);
}

function outputLines({ detail, ...word }: Word): readonly Line[] {
  return truthy([wordLine(word), detail && [span(detail, "dim")]]);
}

/** What one sender has told one receiver, in as few signs as possible. */
function placeOf(cell: Cell): Line {
  const [first] = cell;
  if (first === undefined || first.isLate) return [span(first === undefined ? SIGNS.nothing : SIGNS.late, "dim")];
  return wordLine({ ...first, text: cell.map(({ text }) => text).join("+"), isLie: cell.some(({ isLie }) => isLie) });
}

export function padded(line: Line, width: number): Line {
  return [...line, span(" ".repeat(Math.max(0, width - lineWidth(line))))];
}

/** The room to the left and to the right of a text in the middle of a column. */
function marginsOf(line: Line, width: number): readonly [number, number] {
  const room = width - lineWidth(line);
  return [Math.floor(room / 2), Math.ceil(room / 2)];
}

function centred(line: Line, width: number): Line {
  return padded([span(" ".repeat(marginsOf(line, width)[0])), ...line], width);
}

function shaft({ isLie }: Arrow, text: string): Span {
  return span(text, isLie ? "lying" : "plain");
}

/** The part of an arrow such as `lie ▲─────▶ 1` that lies in one column. */
function arrowPart(arrow: Arrow, id: number, cell: Line, width: number): Line {
  const { from, to, isLie } = arrow;
  const { rule } = glyphs;
  if (id === from) {
    const [left, right] = marginsOf([span(SIGNS.lie)], width);
    const rightwards = (isLie ? `lie ${SIGNS.lie}` : glyphs.on).padStart(left + 1) + rule.repeat(right);
    const leftwards = rule.repeat(left) + (isLie ? `${SIGNS.lie} lie` : glyphs.on).padEnd(right + 1);
    return [shaft(arrow, from < to ? rightwards : leftwards)];
  }
  if (id !== to) return [shaft(arrow, (Math.min(from, to) < id && id < Math.max(from, to) ? rule : " ").repeat(width))];
  const [left, right] = marginsOf(cell, width);
  if (from < to) return padded([shaft(arrow, "▶ ".padStart(left, rule).slice(-left)), ...cell], width);
  return [span(" ".repeat(left)), ...cell, shaft(arrow, " ◀".padEnd(right, rule).slice(0, right))];
}

/** The sign after a column, if the arrow passes there. That is its tip if the receiver's column has no room for it. */
function crossing(arrow: Arrow, id: number, cells: readonly Line[], width: number): Span | undefined {
  const { from, to } = arrow;
  if (id < Math.min(from, to) || id >= Math.max(from, to)) return undefined;
  const [left, right] = marginsOf(cells[to] ?? [], width);
  if (id === to - 1 && left === 1) return shaft(arrow, "▶");
  return shaft(arrow, id === to && right === 1 ? "◀" : glyphs.rule);
}
