import { viewName } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { Box } from "ink";
import { entryText, firstOperation } from "../../cluster/model/feed.js";
import type { ClusterModel, Observation } from "../../cluster/model/model.js";
import { type SlotView, slotViews, stepsOf, tallyOf } from "../../cluster/model/slots.js";
import { replicaColumns, stateSpan } from "../../status/replica-cells.js";
import { type Line, lineWidth, span } from "../../terminal/line.js";
import { type ColumnOf, column, columnsThatFit, headLine, tableLines } from "../../terminal/table.js";
import { clockTime, counted, glyphs, wrapped } from "../../terminal/text.js";
import { firstShown, Heading, type Height, lights, Newest, Rows, section, voteTone } from "./parts.js";
import { progressLines } from "./progress.js";

const SLOTS_MAX = 16;
const OPERATION_MIN = 10;
const OPERATION = 18;

export const Overview = section<Height>(({ cluster }, { rows }) => {
  const spare = rows - cluster.replicas.length;
  const gap = spare > 24 ? 1 : 0;
  const below = spare > 11 ? 1 : 0;
  const progress = progressLines(cluster);
  const left = Math.max(0, spare - 1 - gap - progress.length - below);
  // If Ink divided an odd number of rows between slots and events, each would get half a row, and the newest event
  // would be hidden.
  const slots = Math.min(SLOTS_MAX + 1, spare > 5 ? Math.ceil(left / 2) : left);
  return (
    <>
      <Box flexDirection="column" flexShrink={0} paddingTop={gap} paddingBottom={below}>
        <ReplicaTable rows={rows} />
        <Rows of={progress} />
      </Box>
      <Box flexDirection="column" height={slots} flexShrink={0} overflowY="hidden">
        <SlotTable spare={spare} />
      </Box>
      <Box flexDirection="column" flexGrow={spare > 5 ? 1 : 0} flexBasis={0} paddingTop={gap} overflowY="hidden">
        <Events rows={rows} />
      </Box>
    </>
  );
});

const ReplicaTable = section<Height>(({ cluster, selected, busy, size }, { rows }) => {
  const stateCell = (replica: Observation) =>
    replica.id in busy ? span(`${glyphs.busy} ${busy[replica.id]}`, "warn") : stateSpan(replica);
  const columns = replicaColumns(cluster, size.columns - 2, true).map((each) =>
    each.title === "state" ? { ...each, cell: stateCell } : each,
  );
  const shown = Math.max(1, rows - 1);
  const first = firstShown(cluster.replicas.length, shown, selected);
  const table = tableLines(columns, cluster.replicas.slice(first, first + shown));
  const selectedRow = 1 + selected - first;
  const lines = table.map(([id = span(""), ...others], row) =>
    row === selectedRow ? [span(`${glyphs.chosen} ${id.text}`, "chosen"), ...others] : [span("  "), id, ...others],
  );
  return <Rows of={rows > 1 ? lines : lines.slice(1)} />;
});

function firstSteps(service: string): readonly Line[] {
  const steps = {
    s: `submit an operation${service === "kv" ? ", such as set x 1" : ""}`,
    K: "kill the selected replica, and see how the others manage",
    L: "make it lie, and see what the others do about it",
    X: "cut it off from the others; X reconnects it",
  };
  return Object.entries(steps).map(([key, does]) => [span(`   ${key}`, "strong"), span(`  ${does}`, "dim")]);
}

/** Shortens values such as `vvvvvvvvvv`, which benchmarks write. */
function brief(text: string): string {
  return text.replace(/([a-z])\1{8,}/gu, "$1$1$1…");
}

const Events = section<Height>(({ cluster: { feed }, size }, { rows }) => {
  const none = [span(" none yet; try bft submit or bft kill in a second terminal", "dim")];
  const newest = feed.entries.slice(-rows / 2);
  const lines = newest.flatMap((entry) => {
    const time = ` ${clockTime(entry.atMs)}  `;
    const texts = wrapped(brief(entryText(entry)), size.columns - time.length);
    return texts.map((text, index) => [span(index === 0 ? time : " ".repeat(time.length), "dim"), span(text, entry.tone)]);
  });
  return (
    <>
      <Heading left={[span("── events ", "dim")]} />
      <Newest of={lines.length === 0 ? [none] : lines} />
    </>
  );
});

type SlotColumn = ColumnOf<SlotView>;

function slotColumns(cluster: ClusterModel, room: number): readonly SlotColumn[] {
  const { replicas, executedTo, facts } = cluster;
  const n = replicas.length;
  const countWidth = 2 * String(n).length + 1;
  const hasLights = 3 * (n + countWidth + 3) + 2 * OPERATION_MIN <= room;
  const left = (title: string, width: number, priority: number, cell: SlotColumn["cell"]) =>
    column(title, width, priority, cell, "left");
  const light = (isOn: boolean, title: string) =>
    span(" ".repeat((title.length - 1) / 2) + (isOn ? glyphs.on : glyphs.off), isOn ? "good" : "dim");
  const steps = stepsOf(facts.protocol).map(({ name, shows }) => {
    if (shows === "prePrepared")
      return left(name, 6, 60, ({ slot, split }) => (split.length > 0 ? span("split!", "lying") : light(slot.prePrepared, name)));
    return left(name, countWidth + (hasLights ? n + 1 : 0), 90, (view) => {
      const { ids, of, areEnough, areKnown } = tallyOf(view, shows, cluster);
      const count = areKnown ? `${ids.length}/${of}` : "yes";
      return span(hasLights ? `${lights(ids, n, view.primary, "plain").text} ${count}` : count, voteTone(ids, areEnough));
    });
  });
  const all: readonly SlotColumn[] = [
    column("slot", Math.max(5, String(executedTo + 1000).length), 100, ({ seq }) => span(`${seq}`, "strong")),
    column(wordsOf(facts.protocol).view, 4, 50, ({ slot }) => span(viewName(slot.view), "dim")),
    left("request", 0, 40, ({ slot }) => light(slot.requests > 0 || slot.prePrepared, "request")),
    ...steps,
    left("operation", OPERATION_MIN, 95, (view) => span(operationOf(view, cluster), view.split.length > 0 ? "lying" : "plain")),
  ];
  const spareOf = (columns: readonly SlotColumn[]) => room - lineWidth(headLine(columns));
  const kept = columnsThatFit(all, room);
  const isTight = OPERATION_MIN + spareOf(kept) < OPERATION;
  const columns = isTight ? kept.filter(({ title }) => title !== "request") : kept;
  const spare = spareOf(columns);
  return columns.map((each) => (each.title === "operation" ? { ...each, width: each.width + spare } : each));
}

const SlotTable = section<{ readonly spare: number }>(({ cluster, size }, { spare }) => {
  const [head, ...lines] = tableLines(slotColumns(cluster, size.columns), slotViews(cluster.replicas, SLOTS_MAX));
  const hasRoom = spare > 13 + 2 * lines.length;
  const steps = [...(lines.length === 0 ? [] : [[]]), ...firstSteps(cluster.facts.service)];
  return (
    <>
      <Rows of={[head]} />
      <Newest of={lines.length === 0 ? [[span(`   ${noSlotsText(cluster)}`, "dim")]] : lines} />
      {hasRoom && cluster.replicas.some(({ answers }) => answers) && <Rows of={steps} />}
    </>
  );
});

function operationOf({ seq, slot, split }: SlotView, { feed, facts }: ClusterModel): string {
  if (split.length > 0) return split.map(({ digest, replicas }) => `${digest.slice(0, 4)} at ${replicas.join(",")}`).join("; ");
  const operation = firstOperation(feed, seq);
  if (operation !== null) return `${brief(operation)}${slot.operations > 1 ? ` and ${slot.operations - 1} more` : ""}`;
  if (slot.prePrepared && slot.requests === 0) return wordsOf(facts.protocol).noOp;
  return slot.operations > 0 ? counted(slot.operations, "operation") : "";
}

export function noSlotsText({ replicas, executedTo }: ClusterModel): string {
  if (!replicas.some(({ answers }) => answers)) return "no replica answers, so the slots are not known";
  if (executedTo > 0) return `the slots up to ${executedTo} were discarded at a checkpoint`;
  return "no slot has been used yet";
}
