import { clockTime, glyphs, withoutFiller } from "@bft/cluster/base/text";
import { isDag } from "@bft/cluster/model/dag";
import { entryText } from "@bft/cluster/model/feed";
import { convictionsOf, type Observation } from "@bft/cluster/model/model";
import { liarsTurns } from "@bft/cluster/model/turns";
import { clamp, runsOf } from "@bft/core";
import { Box } from "ink";
import { replicaColumns, stateSpan } from "../../status/replica-cells.js";
import { PROGRAM } from "../../terminal/commands.js";
import { type Line, lineWidth, type Span, span } from "../../terminal/line.js";
import { wrapped } from "../../terminal/rows.js";
import { tableLines } from "../../terminal/table.js";
import { dagRows } from "../figure/dag.js";
import { Figure, figureRows } from "../figure/figure.js";
import type { DashboardState } from "../state.js";
import { Numbers } from "./numbers.js";
import { fieldLine, Heading, type Height, Rows, section } from "./parts.js";
import { progressLines } from "./progress.js";

/** From this width on, the list of numbers stands beside the figure. */
const SIDE_BY_SIDE_FROM = 180;
const LIST_WIDTH_MIN = 76;
/** The table of the replicas appears only if this many rows are left for the list and the events. */
const LIST_AND_EVENTS = 8;
const PLACEHOLDER_ROWS = 8;

/** The figure gets its rows first. Then come the list of numbers and the events, and then the replicas' counters. */
export const Overview = section<Height>((state, { rows }) => {
  const { cluster, size } = state;
  const hasDag = isDag(cluster.facts.protocol);
  // The list shows the votes on each number, and a DAG has none.
  const accounts = hasDag ? [] : state.accounts;
  const { length } = cluster.replicas;
  const isSideBySide = size.columns >= SIDE_BY_SIDE_FROM && !hasDag;
  const width = isSideBySide ? size.columns - Math.max(LIST_WIDTH_MIN, Math.floor(size.columns * 0.42)) - 2 : size.columns;
  const replayRows = state.replay.account === null ? PLACEHOLDER_ROWS : figureRows(length, width, accounts);
  const wanted = hasDag ? dagRows(length, width) : replayRows;
  const replicas =
    rows - wanted - length - 1 >= (accounts.length === 0 ? 3 : LIST_AND_EVENTS) ? replicaTable(state) : replicaStrip(state);
  const turns = liarsTurns(cluster)
    .slice(0, 1)
    .map((text) => fieldLine("liar's turn", span(text, "lying")));
  // The newest event always has a row, because it answers the user's keys.
  const free = Math.max(0, rows - replicas.length - turns.length - 1);
  const progress = progressLines(cluster).slice(0, clamp(free - wanted - 1, 0, 4));
  const spare = Math.max(0, free - progress.length - wanted);
  const share = accounts.length === 0 || spare < 3 ? 0 : Math.min(spare - 1, Math.ceil(spare * 0.6));
  const list = isSideBySide ? 0 : share;
  const figure = Math.min(free, wanted) + share - list;
  return (
    <>
      <Rows of={[...replicas, ...turns, ...progress]} />
      <Box flexShrink={0} columnGap={2}>
        <Figure rows={figure} columns={width} />
        {isSideBySide && <Numbers rows={figure} columns={size.columns - width - 2} />}
      </Box>
      {list > 4 && <Heading left={[span("── latest requests ", "dim")]} />}
      <Numbers rows={list > 4 ? list - 1 : list} columns={size.columns} />
      <Box flexDirection="column" flexGrow={1} flexBasis={0} overflowY="hidden">
        <Events rows={spare - share + 1} />
      </Box>
    </>
  );
});

function stateCell({ busy }: DashboardState, replica: Observation): Span {
  return replica.id in busy ? span(`${glyphs.busy} ${busy[replica.id]}`, "warn") : stateSpan(replica);
}

function replicaTable(state: DashboardState): readonly Line[] {
  const { cluster, selected, size } = state;
  const columns = replicaColumns(cluster, size.columns - 2, true).map((each) =>
    each.title === "state" ? { ...each, cell: (replica: Observation) => stateCell(state, replica) } : each,
  );
  return tableLines(columns, cluster.replicas).map(([id = span(""), ...others], row) =>
    row === selected + 1 ? [span(`${glyphs.chosen} ${id.text}`, "chosen"), ...others] : [span("  "), id, ...others],
  );
}

/** The replicas' states side by side. If their words don't fit into one row, only their signs are left. */
export function replicaStrip(state: DashboardState): readonly Line[] {
  const { cluster, selected, size } = state;
  const convictions = convictionsOf(cluster.replicas);
  const items = (hasWords: boolean) =>
    cluster.replicas.map((replica): Line => {
      const { id } = replica;
      const { text, tone } = stateCell(state, replica);
      const name = span(id === selected ? `${glyphs.chosen}${id}` : ` ${id}`, id === selected ? "chosen" : "strong");
      const proof = span(convictions.has(id) ? glyphs.convicted : "", "lying");
      return [name, proof, span(hasWords ? ` ${text}  ` : text.charAt(0), tone)];
    });
  const fits = (line: readonly Line[]) => lineWidth(line.flat()) <= size.columns + 2;
  const shown = fits(items(true)) ? items(true) : items(false);
  return runsOf(shown, (row, item) => fits([...row, item])).map((row) => row.flat());
}

export const Events = section<Height>(({ cluster: { feed, facts }, size }, { rows }) => {
  const none = [span(` none yet; try ${PROGRAM} kill 0 or ${PROGRAM} byzantine 0 in a second terminal`, "dim")];
  // The list of numbers shows the executions.
  const newest = feed.entries
    .filter(({ executed }) => executed === null || !facts.isTraced || isDag(facts.protocol))
    .slice(-rows);
  const entries = newest.map((entry) => {
    const time = ` ${clockTime(entry.atMs)}  `;
    const texts = wrapped(withoutFiller(entryText(entry)), size.columns - time.length);
    return texts.map((text, index): Line => [span(index === 0 ? time : " ".repeat(time.length), "dim"), span(text, entry.tone)]);
  });
  // Only whole entries are shown. If even the newest one is too long, its beginning is.
  const room = Math.max(1, rows - 1);
  while (entries.length > 1 && entries.flat().length > room) entries.shift();
  const all = entries.flat();
  const lines = all.slice(0, room).map((line, index) => (index === room - 1 && all.length > room ? [...line, span(" …")] : line));
  return (
    <>
      {rows > 1 && <Heading left={[span("── events ", "dim")]} />}
      <Rows of={lines.length === 0 ? [none] : lines} />
    </>
  );
});
