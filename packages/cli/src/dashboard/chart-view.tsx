import { type Line, lineText, span } from "../terminal/line.js";
import { clockTime } from "../terminal/text.js";
import { Fitting, field, type Height, Rows, Scrolled, section, Texts } from "./sections/parts.js";
import type { DashboardState } from "./state.js";

const REDRAW_MS = 1000;
/** The pause between two drawings is this many times as long as a drawing takes. So drawing uses at most a tenth of a core. */
const PAUSE_FACTOR = 10;
/** Messages about a slot can reach the traces this long after its execution. */
const GROWS_MS = 4000;

export function chartedSlot({ cluster, cursor }: Pick<DashboardState, "cluster" | "cursor">): number | null {
  return cursor ?? (cluster.executedTo > 0 ? cluster.executedTo : null);
}

export function wantedChart(state: DashboardState, atMs: number): number | null {
  const { page, size } = state;
  const { drawn, drawing } = state.chart;
  const seq = chartedSlot(state);
  if (page !== "chart" || seq === null || drawing !== null) return null;
  if (drawn === null || (state.cursor !== null && drawn.seq !== seq) || drawn.columns !== size.columns) return seq;
  if (atMs - drawn.atMs < Math.max(REDRAW_MS, PAUSE_FACTOR * drawn.tookMs)) return null;
  return drawn.seq === seq && !canGrow(state, seq) ? null : seq;
}

function canGrow({ cluster, chart }: DashboardState, seq: number): boolean {
  const behind = cluster.replicas.some(({ answers, status }) => answers && (status?.machine.lastExecuted ?? seq) < seq);
  const latest = cluster.feed.entries.findLast(({ executed }) => executed !== null && executed.to >= seq);
  const executedAtMs = latest?.executed?.untilMs ?? 0;
  return behind || (chart.drawn?.atMs ?? 0) - executedAtMs < GROWS_MS;
}

export const ChartPage = section<Height>((state, { rows }) => {
  const { size, cursor, chart } = state;
  const seq = chartedSlot(state);
  if (seq === null) return <Texts of={[span(" no slot has been executed yet; press s to submit an operation", "dim")]} />;
  const { drawn, drawing } = chart;
  const which = cursor === null ? "the newest slot" : `slot ${seq}`;
  const drawnAt = drawn === null ? "" : `${which} at ${clockTime(drawn.atMs)}`;
  const when = drawing === null ? drawnAt : `drawing ${which} ...`;
  const none = [span(` slot ${drawn?.seq ?? seq}`, "strong")];
  const result = drawn?.result ?? { ok: true, lines: [] };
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

/** If the chart is too long, leaves out its empty rows. */
function fitting(lines: readonly Line[], rows: number): readonly Line[] {
  return lines.length <= rows ? lines : lines.filter((line) => /[^\s│]/.test(lineText(line)));
}
