import { clockTime } from "@bft/basics/format";
import { wallTimeOf } from "@bft/cluster/model/clock";
import type { ClusterModel } from "@bft/cluster/model/model";
import { type Line, lineText, span } from "../terminal/line.ts";
import { Fitting, field, type Height, Rows, Scrolled, section, Texts } from "./sections/parts.tsx";
import type { DashboardState, DrawnChart } from "./state.ts";

const REDRAW_MS = 1000;
/** The pause after each drawing limits charts to a tenth of a core. */
const PAUSE_FACTOR = 10;
/** Messages about a slot can reach the traces this long after its execution. */
const GROWS_MS = 4000;

export function chartedSlot({ cluster, cursor }: DashboardState): number | null {
  return cursor ?? (cluster.executedTo > 0 ? cluster.executedTo : null);
}

export function wantedChart(state: DashboardState, atMs: number): number | null {
  const { page, size, cursor, chart, isDrawing } = state;
  const seq = chartedSlot(state);
  if (page !== "chart" || seq === null || isDrawing) return null;
  if (chart === null || (cursor !== null && chart.seq !== seq) || chart.columns !== size.columns) return seq;
  if (atMs - chart.atMs < Math.max(REDRAW_MS, PAUSE_FACTOR * chart.tookMs)) return null;
  return chart.seq === seq && !canGrow(state.cluster, chart) ? null : seq;
}

function canGrow({ replicas, feed }: ClusterModel, { seq, atMs }: DrawnChart): boolean {
  const behind = replicas.some(({ answers, status }) => answers && (status?.machine.lastExecuted ?? seq) < seq);
  const latest = feed.entries.findLast(({ fact }) => fact.kind === "executed" && fact.to >= seq);
  return behind || atMs - (latest?.atMs ?? 0) < GROWS_MS;
}

export const ChartPage = section<Height>((state, { rows }) => {
  const { size, cursor, chart, isDrawing } = state;
  const seq = chartedSlot(state);
  if (seq === null) return <Texts of={[span(" nothing has been executed yet; press s to submit an operation", "dim")]} />;
  const which = cursor === null ? "the newest" : `sequence number ${seq}`;
  const drawnAt = chart === null ? "" : `${which} at ${clockTime(wallTimeOf(state.cluster, chart.atMs))}`;
  const when = isDrawing ? `drawing ${which} ...` : drawnAt;
  const none = [span(` sequence number ${chart?.seq ?? seq}`, "strong")];
  const result = chart?.result ?? { ok: true, lines: [] };
  const [title = none, ...lines] = result.ok ? result.lines : [none, [], ...field("", result.why, size.columns, "warn")];
  return (
    <>
      <Fitting apart of={[title, [span(`${when} `, "dim")]]} />
      <Scrolled arrows>
        <Rows of={fitting(lines, rows - 1)} />
      </Scrolled>
    </>
  );
});

function fitting(lines: readonly Line[], rows: number): readonly Line[] {
  return lines.length <= rows ? lines : lines.filter((line) => /[^\s│]/.test(lineText(line)));
}
