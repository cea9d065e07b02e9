import { counted } from "@bft/basics/format";
import { groupBy, range, replicaList } from "@bft/core";
import type { Classic, ClassicRun } from "@bft/core/classics";
import { type Cell, layoutsFor, type Names, pictureOfRun, REPLICAS, type Row, SIGNS } from "@bft/observe/picture";
import { type DiagramRow, diagramLayout } from "../sim/grid.ts";
import { type Line, paragraph, type Span, span } from "../terminal/line.ts";
import { runLines } from "../terminal/rounds.ts";
import { DENSITIES, RoundsTable } from "../terminal/rounds-table.ts";
import { replicaTitle } from "./diagram/diagram.ts";
import { fitsColumns, listedLines } from "./diagram/listed.ts";

// The picture of `bft test` suits any classic, and so needs signs and a legend. The classics of the lessons have only
// the values 0 and 1, so their pictures can say in words what each replica sends and hears.

const NAMES: Names = {
  ...REPLICAS,
  signers: (ids) => `(signed by ${ids.join(", ")})`,
  value: (value) => String(value ?? "blank"),
};

/** What a replica does when it sends each kind of message. */
const VERBS: Readonly<Record<string, string>> = {
  vote: "votes",
  propose: "proposes",
  king: "king says",
  initial: "sender says",
  echo: "echoes",
  ready: "is ready for",
};

/** Only one replica should send these, so a cell has no counts. */
const SOLO_KINDS = ["king", "initial"];

/** How a count names each value. */
const NOUNS = { "0": "zero", "1": "one", blank: "blank" };

/** The places of one round: for each receiver, what each sender has told it. */
type Places = readonly (readonly Cell[])[];

/** The attack of a lesson. Only a run with too many messages for arrows gets a legend. */
export function roundsLines(classic: Classic, run: ClassicRun, width: number): readonly Line[] {
  const [layout] = layoutsFor(classic, run);
  const picture = pictureOfRun(classic, run, { layout, names: NAMES });
  if (layout === "grid") return [...countLines(run, withoutAftermath(run, picture.rows), width), ...loopLines(run, width)];
  const table = DENSITIES.map((density) => new RoundsTable(picture, density)).find((each) => each.width() <= width);
  return layout === "arrow" && table !== undefined ? table.lines() : runLines(classic, run, width);
}

/** Null unless the row is the first of a round. */
function roundOf({ label }: Row): number | null {
  const number = /^round (\d+)$/.exec(label)?.[1];
  return number === undefined ? null : Number(number);
}

/** With asynchronous rounds, a run can go on after the output that breaks a promise. */
function withoutAftermath({ outputs, loop, timing }: ClassicRun, rows: readonly Row[]): readonly Row[] {
  if (timing !== "asynchronous rounds" || loop !== null || outputs.length === 0) return rows;
  const lastRound = Math.max(...outputs.map(({ round }) => round));
  const last = rows.findIndex((row) => roundOf(row) === lastRound);
  return rows.filter((row, index) => index <= last || row.kind === "output");
}

function loopLines({ loop }: ClassicRun, width: number): readonly Line[] {
  if (loop === null) return [];
  return paragraph(`After round ${loop.last}, each replica is in the same state as before round ${loop.first}.`, width);
}

function countLines(run: ClassicRun, rows: readonly Row[], width: number): readonly Line[] {
  const heading: DiagramRow = {
    label: run.timing === "no rounds" ? [] : [span("round", "dim")],
    cells: range(run.replicas).map((id) => [replicaTitle(id, run.liars)]),
  };
  function layoutWith(isStacked: boolean) {
    const all = [heading, ...rows.map((row) => rowOf(run, row, isStacked))];
    return { all, ...diagramLayout(all, width) };
  }
  const inline = layoutWith(false);
  const layout = inline.isNarrowed ? layoutWith(true) : inline;
  if (layout.width <= width && fitsColumns(layout.all, layout.widths)) return layout.all.flatMap(layout.draw);
  return inline.all.slice(1).flatMap((row) => listedLines(selfContained(row, run.liars), run.liars, width));
}

/** In a list, the second line of a cell doesn't stand beside the label `hears`, so it needs that word itself. */
function selfContained({ label, cells }: DiagramRow, liars: readonly number[]): DiagramRow {
  const hasHearing = label.length > 1;
  const worded = cells.map(([first, ...rest], id) => {
    if (first === undefined) return [];
    const below = rest.map(({ text }) => text).join(" ");
    if (below === "") return [first];
    // Each of a liar's values has a line, unless the first line is unfinished.
    if (liars.includes(id) && !first.text.endsWith(" to")) return [first, ...rest];
    if (liars.includes(id) || !hasHearing) return [span(`${first.text} ${below}`, first.tone)];
    return [first, span(`hears ${below}`)].filter(({ text }) => text !== "");
  });
  return { label: label.slice(0, 1), cells: worded };
}

/** @param isStacked true if each count in a cell needs a line of its own */
function rowOf(run: ClassicRun, row: Row, isStacked: boolean): DiagramRow {
  const round = roundOf(row);
  const indent = run.timing === "no rounds" ? "" : "   ";
  const title = (text: string) => span(`${round === null ? indent : `${round}. `}${text}`, "strong");
  const perReplica = (cellOf: (id: number) => readonly Span[]) => range(run.replicas).map(cellOf);
  switch (row.kind) {
    case "grid": {
      const label = [title(VERBS[row.topic] ?? row.topic), span(`${indent || "  "}hears`, "dim")];
      return { label, cells: perReplica((id) => exchangeOf(run, row, id, isStacked)) };
    }
    case "input":
    case "coin": {
      const cellOf = (id: number) => (run.liars.includes(id) ? [] : (row.cells[id] ?? []).map(({ text }) => span(text)));
      const cells = perReplica(cellOf);
      return { label: cells.flat().length === 0 ? [] : [title(row.kind)], cells };
    }
    case "output":
      return { label: [title("outputs")], cells: row.cells.map(outputOf) };
    default:
      // In this layout, any other row is a round in which nobody speaks.
      return { label: [title("sends")], cells: perReplica((id) => (run.liars.includes(id) ? [] : [span("nothing", "dim")])) };
  }
}

/** What a replica sends in one round, and below that what it hears. */
function exchangeOf(run: ClassicRun, row: Extract<Row, { kind: "grid" }>, id: number, isStacked: boolean): readonly Span[] {
  if (run.liars.includes(id)) return liesOf(run, row.places, id);
  const fromEach = row.places[id] ?? [];
  // A replica's own place has what it has told all others.
  const [own] = valuesIn(fromEach[id]);
  const heard = fromEach.flatMap(valuesIn);
  const hasOneSpeaker = SOLO_KINDS.includes(row.topic);
  const sent = own === undefined ? span(hasOneSpeaker ? "" : "nothing", "dim") : span(own, "strong");
  if (hasDecidedBefore(run, id, roundOf(row))) return [sent];
  if (heard.length === 0) return [sent, span("nothing", "dim")];
  const counts = hasOneSpeaker ? heard : countsOf(heard);
  return [sent, ...(isStacked ? counts : [counts.join(", ")]).map((text) => span(text))];
}

function hasDecidedBefore({ outputs }: ClassicRun, id: number, round: number | null): boolean {
  return round !== null && outputs.some((each) => each.replica === id && each.round < round);
}

/** The values that have arrived in time. */
function valuesIn(cell: Cell | undefined): readonly string[] {
  return (cell ?? []).flatMap(({ text, isLate }) => (isLate || text === SIGNS.nothing ? [] : text));
}

function countsOf(values: readonly string[]): readonly string[] {
  return Object.entries(NOUNS).flatMap(([value, noun]) => {
    const { length } = values.filter((each) => each === value);
    return length === 0 ? [] : counted(length, noun);
  });
}

function liesOf({ replicas, liars }: ClassicRun, places: Places, liar: number): readonly Span[] {
  const correct = range(replicas).filter((id) => !liars.includes(id));
  const told = correct.flatMap((to) => valuesIn(places[to]?.[liar]).map((value) => ({ to, value })));
  const hasWithheld = correct.some((to) => places[to]?.[liar]?.some(({ isLie }) => isLie));
  if (told.length === 0) return hasWithheld ? [span("stays silent", "lying")] : [];
  const texts = [...groupBy(told, ({ value }) => value)].flatMap(([value, all]) => {
    const receivers = replicaList(all.map(({ to }) => to));
    const leavesOthersOut = told.length === all.length && all.length < correct.length;
    return leavesOthersOut ? [`${value}, but only to`, receivers] : `${value} to ${receivers}`;
  });
  return texts.map((text) => span(text, "lying"));
}

function outputOf(cell: Cell): readonly Span[] {
  return cell.flatMap(({ text, detail, isWrong }) => {
    const output = span(text === "none" ? "never" : text, isWrong ? "bad" : "plain");
    return detail === undefined ? output : [output, span(`in ${detail}`, "dim")];
  });
}
