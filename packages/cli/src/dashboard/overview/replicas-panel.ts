import { glyphs, plural, replicasNamed } from "@bft/basics/format";
import { currentView, isLying, lastExecutedBy, type Observation } from "@bft/cluster/model/model";
import { groupBy, idRanges, range, sum, truthy, viewName, without } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { stateSpan } from "../../status/replica-cells.ts";
import { fitLine, type Line, lineText, lineWidth, type Span, span } from "../../terminal/line.ts";
import { dataOf } from "../figure/figure.tsx";
import { classicOf, type DashboardState } from "../state.ts";
import type { Panel } from "./panel.ts";

// What the replicas are now. The request above them can be long past.

/** The state of `bft status`, without its symbol. Only what needs attention has a colour. */
function stateWords({ busy, cluster }: DashboardState, replica: Observation): Span {
  if (replica.id in busy) return span(busy[replica.id] ?? "", "warn");
  const { text, tone } = stateSpan(replica);
  const { primary } = wordsOf(cluster.facts.protocol);
  const machine = replica.status?.machine;
  const hasRole = replica.answers && machine?.viewChange === null && machine.dag === undefined && machine.instance === undefined;
  // A primary that is cut off doesn't learn that the others have replaced it.
  const isReplaced = hasRole && machine?.isPrimary === true && machine.view < (currentView(cluster.replicas) ?? 0);
  if (isReplaced) return isLying(replica) ? span(`lying former ${primary}`, "lying") : span(`former ${primary}`, "warn");
  return span(text.slice(2), tone === "good" || tone === "primary" ? "plain" : tone);
}

function nameSpan({ selected, hasChosen }: DashboardState, ids: readonly number[], name: string): Span {
  return span(name, hasChosen && ids.includes(selected) ? "chosen" : "strong");
}

/** Such as `primary: replica 0 · backups: replicas 1, 2 and 3`. The rarest state comes first, because it says most. */
export function replicaStrip(state: DashboardState, columns: number): Line {
  const { replicas, facts } = state.cluster;
  const { backup } = wordsOf(facts.protocol);
  const groups = [...groupBy(replicas, (replica) => stateWords(state, replica).text).values()].sort(
    (a, b) => a.length - b.length,
  );
  const parts = groups.map((group, index): Line => {
    const { text, tone } = stateWords(state, group[0]);
    const name = group.length > 1 && text.endsWith(backup) ? plural(text) : text;
    const between = span(index > 0 ? ` ${glyphs.separator} ` : " ", "dim");
    return [between, span(`${name}: `, tone === "plain" ? "dim" : tone), span(replicasNamed(group), tone)];
  });
  // The largest group is simply all the others.
  const shown = lineWidth(parts.flat()) > columns && parts.length > 1 ? parts.slice(0, -1) : parts;
  return fitLine(shown.flat(), columns);
}

const UNGROUPED_MAX = 10;
const NAME_WIDTH = 24;
const GAP = 2;
const VIEW_COLUMN = 2;

export function replicasPanel(state: DashboardState, columns: number, rowsMax: number): Panel {
  const { replicas, facts } = state.cluster;
  const data = state.replay.account && dataOf(state, state.replay.account);
  const hasLog = classicOf(facts) === null;
  const rows = replicas.map((replica) => {
    const view = replica.status?.machine.view;
    const isKnown = hasLog && replica.answers && view !== undefined;
    const cells = truthy([
      [stateWords(state, replica)],
      isKnown && [span(`${wordsOf(facts.protocol).view} ${viewName(view)}`)],
      isKnown && [span(`executed ${lastExecutedBy(replica)}`)],
      data?.[replica.id],
    ]);
    return { id: replica.id, cells };
  });
  const isGrouped = rows.length > Math.min(rowsMax, UNGROUPED_MAX);
  const groups = [...groupBy(rows, ({ id, cells }) => (isGrouped ? cells.map(lineText).join() : id)).values()];
  const table = groups.map((group): readonly Line[] => {
    const ids = group.map(({ id }) => id);
    const name = ids.length === 1 ? `replica ${ids[0]}` : `replicas ${idRanges(ids)}`;
    const shown = name.length > NAME_WIDTH ? `${ids.length} replicas` : name;
    return [[nameSpan(state, ids, shown)], ...group[0].cells];
  });
  const widthAt = (column: number) => Math.max(...table.map((cells) => lineWidth(cells[column] ?? []))) + GAP;
  const all = range(Math.max(...table.map(({ length }) => length)));
  // The title of the screen has the view, too.
  const kept = sum(all, widthAt) - GAP > columns ? without(all, VIEW_COLUMN) : all;
  const padded = (each: Line, column: number) => [...each, span(" ".repeat(widthAt(column) - lineWidth(each)))];
  const lines = table.map((cells) => kept.flatMap((column) => padded(cells[column] ?? [], column)).slice(0, -1));
  // A replica that is behind, or has other data, must not be the one without room.
  const progressOf = ({ cells }: (typeof rows)[number]) => cells.slice(VIEW_COLUMN).map(lineText).join();
  const alikeCount = (group: (typeof groups)[number]) => rows.filter((row) => progressOf(row) === progressOf(group[0])).length;
  const omitted = groups.toSorted((a, b) => alikeCount(a) - alikeCount(b)).slice(rowsMax);
  const hidden = groups.filter((group) => omitted.includes(group)).flat();
  const remarks = hidden.length === 0 ? [] : [[span(`no room for ${replicasNamed(hidden)}`, "dim")]];
  return {
    title: [span("replicas now", "strong")],
    remarks,
    lines: lines.filter((_, index) => !omitted.some((group) => group === groups[index])),
  };
}
