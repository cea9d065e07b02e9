import { counted, glyphs, printable, shorten } from "@bft/basics/format";
import { distinct, range, replicaList, sum, truthy } from "@bft/core";
import { type Account, type AccountStep, batchName, liesIn } from "@bft/observe/account";
import { fitLine, type Line, lineWidth, span } from "../../terminal/line.ts";
import {
  answerCell,
  batchTone,
  type Density,
  letterOf,
  type Mark,
  phaseCell,
  replyCell,
  roleCell,
  type Scene,
  SIGNS,
  spread,
} from "./cells.ts";

/** One column of the figure. `cells` has one entry for each replica, and then one for the client. */
interface Column {
  readonly title: string;
  /** The ids of the senders, above their votes. */
  readonly ruler: Line;
  readonly cells: readonly (readonly Mark[])[];
  readonly state: "past" | "now" | "future";
}

/** What each replica has stored now, or null if it does not say. */
export type DataColumn = readonly (Line | null)[];

export interface GridOptions {
  readonly columns: number;
  /** The rows for the table and its legend. */
  readonly rows: number;
  readonly data: DataColumn | null;
}

const DENSITIES: readonly Density[] = ["spaced", "tight", "counts"];
const NAME_WIDTH = 44;

/** The lecture's figure at one step: a row for each replica and the client, and a column for each phase. */
export function gridLines(account: Account, step: AccountStep, { columns, rows, data }: GridOptions): readonly Line[] {
  const lies = liesIn(account);
  const act = account.acts[step.act] ?? null;
  const scenes = DENSITIES.flatMap((density) =>
    [true, false].map((isWordy): Scene => ({ account, act, lies, density, isWordy })),
  );
  let all: readonly Column[] = [];
  let scene = scenes[0] as Scene;
  for (scene of scenes) {
    all = columnsOf(scene, step);
    if (widthOf(all, 2) <= columns) break;
  }
  if (data !== null) {
    const cells = [...data.map((cell) => cell ?? []), []];
    const withData = [...all, { title: "data now", ruler: [], cells, state: "past" } as const];
    if (widthOf(withData, 2) <= columns) all = withData;
  }
  const legend = legendLines(account, all, columns).slice(0, rows > account.rules.replicas + 4 ? 2 : 1);
  const hasRuler = rows - legend.length > account.rules.replicas + 2 && scene.density !== "counts";
  const ids = rowsThatFit(scene, rows - legend.length - (hasRuler ? 3 : 2));
  const hidden = range(account.rules.replicas).filter((id) => !ids.includes(id));
  const gap = widthOf(all, 4) <= columns ? 4 : 2;
  const line = (cellOf: (column: Column) => Line): Line =>
    all.flatMap((column) => [
      ...cellOf(column),
      span(" ".repeat(Math.max(0, cellWidth(column) - lineWidth(cellOf(column))) + gap)),
    ]);
  const row = (index: number) => line(({ cells, state }) => (state === "future" ? [] : (cells[index] ?? [])));
  const lines = truthy<Line>([
    line(({ title, state }) => [span(title, state === "now" ? "chosen" : state === "past" ? "plain" : "dim")]),
    hasRuler && line(({ ruler }) => ruler),
    ...ids.map(row),
    hidden.length > 0 && [span(`    no room for ${replicaList(hidden)}`, "dim")],
    row(account.rules.replicas),
    ...legend,
  ]);
  return lines.map((each) => fitLine(trimmed(each), columns));
}

function trimmed(line: Line): Line {
  return line.slice(0, line.findLastIndex(({ text }) => text.trim() !== "") + 1);
}

/** The width is that of the finished column, so that nothing moves during the replay. */
function cellWidth({ title, ruler, cells }: Column): number {
  return Math.max(title.length, lineWidth(ruler), ...cells.map(lineWidth));
}

function widthOf(columns: readonly Column[], gap: number): number {
  return sum(columns, (column) => cellWidth(column) + gap) - gap;
}

function columnsOf(scene: Scene, { reached }: AccountStep): readonly Column[] {
  const { account, act, density } = scene;
  const ids = range(account.rules.replicas);
  const stateAt = (index: number) => (index + 1 === reached ? "now" : index < reached ? "past" : "future");
  const digits = ids.map((id) => span(String(id % 10), "dim"));
  const ruler = spread(digits, density);
  const heads = ids.map((id) => [span(`${String(id).padStart(3)} `, "strong"), roleCell(scene, id)]);
  const head: Column = {
    title: "",
    ruler: [span(density === "counts" ? "" : "  votes from:", "dim")],
    cells: [...heads, [span("  client", "strong")]],
    state: "past",
  };
  const none = [...ids.map(() => []), []];
  // An act that has not begun has empty columns, so that the figure has its usual shape.
  const phases =
    act === null
      ? account.rules.words.phases.map(
          ({ name }, index): Column => ({ title: name, ruler: index > 0 ? ruler : [], cells: none, state: "future" }),
        )
      : act.phases.map(
          (phase, index): Column => ({
            title: phase.name,
            ruler: phase.isVote ? ruler : [],
            cells: [...ids.map((id) => phaseCell(scene, act, phase, id)), []],
            state: stateAt(index),
          }),
        );
  if (act?.kind === "change") return [head, ...phases];
  const cells = [...ids.map((id) => replyCell(scene, id)), answerCell(scene)];
  return [head, ...phases, { title: "reply", ruler: [], cells, state: stateAt(phases.length) }];
}

/** If not all replicas fit, those with a role come first. One row then names the others. */
function rowsThatFit(scene: Scene, rows: number): readonly number[] {
  const ids = range(scene.account.rules.replicas);
  if (ids.length <= rows) return ids;
  const roles = ids.map((id) => roleCell(scene, id).text);
  // Take the first replica of each role, then the second of each, and so on.
  const rank = (id: number) => roles.slice(0, id).filter((role) => role === roles[id]).length;
  return ids
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, Math.max(1, rows - 1))
    .sort((a, b) => a - b);
}

function legendLines(account: Account, columns: readonly Column[], width: number): readonly Line[] {
  const marks = columns.flatMap(({ cells, state }) => (state === "future" ? [] : cells.flat()));
  const batches = account.batches.map(({ digest }): Line => {
    const name = shorten(printable(batchName(account, digest)), NAME_WIDTH);
    return [span(`${letterOf(account, digest)} = ${name}`, batchTone(account, digest))];
  });
  const signs = Object.entries(SIGNS).flatMap(([means, words]): Line[] => {
    const texts = distinct(marks.flatMap((each) => (each.means === means ? each.text : [])));
    return texts.length === 0 ? [] : [[span(`${texts.join(" ")} ${words}`, "dim")]];
  });
  const hasEnough = marks.some(({ means }) => means === "enough");
  const { needed, answers } = account.rules;
  const quorum = needed.first === needed.last ? needed.last : `${needed.first}, then ${needed.last}`;
  const hasReplies = columns.some(({ title, state }) => title === "reply" && state !== "future");
  const enough = account.rules.stakes
    ? `enough: stake ${quorum}${hasReplies ? `, in replies ${answers}` : ""}`
    : `enough: ${quorum} votes${hasReplies ? `, ${counted(answers, "reply", "replies")}` : ""}`;
  const lines: Line[] = [[]];
  for (const item of [...batches, ...signs, ...(hasEnough ? [[span(`${glyphs.enough} ${enough}`, "dim")]] : [])]) {
    const longer = [...(lines.at(-1) ?? []), span(lines.at(-1)?.length ? "   " : "  "), ...item];
    if (lineWidth(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push([span("  "), ...item]);
  }
  return lines;
}
