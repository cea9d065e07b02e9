import { range, runsOf } from "@bft/core";
import type { Classic, ClassicRun } from "@bft/core/classics";
import { type DrawnRun, layoutsFor, type Picture, pictureOfPair, pictureOfRun, type SecondRun } from "@bft/observe/picture";
import { type Line, lineWidth, paragraph, span } from "./line.ts";
import { DENSITIES, padded, RoundsTable } from "./rounds-table.ts";

const BETWEEN_RUNS = 3;

/** What a picture must know besides its run. With `rows`, it leaves out the earliest rounds if it must. */
export interface RunLinesOptions {
  readonly down?: readonly number[];
  readonly rows?: number;
}

/** The picture of one instance of a classic, in the most readable form that fits. */
export function runLines(classic: Classic, run: DrawnRun, columns: number, options: RunLinesOptions = {}): Line[] {
  const { down = run.down ?? [], rows = Number.POSITIVE_INFINITY } = options;
  const pictures = layoutsFor(classic, run).map((layout) => pictureOfRun(classic, { ...run, down }, { layout }));
  const forms = pictures.flatMap((picture) => {
    const table = DENSITIES.map((density) => new RoundsTable(picture, density)).find((each) => each.width() <= columns);
    return table === undefined ? [] : { table, legend: legendLines(picture.legend, columns) };
  });
  const heightOf = ({ table, legend }: (typeof forms)[number]) => table.lines().length + legend.length;
  const best = forms.find((form) => heightOf(form) <= rows) ?? forms.toSorted((a, b) => heightOf(a) - heightOf(b))[0];
  if (best !== undefined) return [...best.table.lines(rows - best.legend.length), ...best.legend];
  // An arrow can't lead from one band into another.
  return bandLines(pictures.find(({ layout }) => layout !== "arrow") as Picture, columns);
}

/** Columns that don't fit side by side continue below. */
function bandLines(picture: Picture, columns: number): Line[] {
  const tableOf = (ids: readonly number[]) => new RoundsTable(picture, "tight", { ids });
  const bands = runsOf(range(picture.columns.length), (ids, id) => tableOf([...ids, id]).width() <= columns);
  return [...bands.flatMap((ids) => [[], ...tableOf(ids).lines()]).slice(1), ...legendLines(picture.legend, columns)];
}

function legendLines(legend: readonly string[], columns: number): Line[] {
  const rows = runsOf(legend, (row, item) => [...row, item].join("   ").length <= columns);
  return rows.map((row) => [span(row.join("   "), "dim")]);
}

/** Two runs that one replica can't tell apart, side by side if they fit, and what follows from that. */
export function pairLines(classic: Classic, run: ClassicRun, second: SecondRun, columns: number): Line[] {
  const { runs, witness, premise, choices } = pictureOfPair(classic, run, second);
  const drawn = (hasLabels: (index: number) => boolean) =>
    runs.map(({ title, picture }, index): readonly Line[] => {
      const table = new RoundsTable(picture, "tight", { boxed: witness, hasLabels: hasLabels(index) });
      return [[span(" ".repeat(table.labelWidth)), span(title, "strong")], ...table.lines()];
    });
  const [left = [], right = []] = drawn((index) => index === 0);
  const leftWidth = Math.max(...left.map(lineWidth)) + BETWEEN_RUNS;
  const beside = left.map((line, row) => [...padded(line, leftWidth), ...(right[row] ?? [])]);
  const fits = left.length === right.length && beside.every((line) => lineWidth(line) <= columns);
  return [
    ...(fits ? beside : drawn(() => true).flat()),
    [],
    ...paragraph(premise, columns),
    ...choices.flatMap((choice) => paragraph(choice, columns, "strong", span("  "))),
  ];
}
