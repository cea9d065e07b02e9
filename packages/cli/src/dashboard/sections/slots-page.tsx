import { clamp, requestText, type SlotStatus, truthy, viewName } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { Box } from "ink";
import { firstOperation } from "../../cluster/model/feed.js";
import { type ClusterModel, lastExecutedBy, type Observation } from "../../cluster/model/model.js";
import {
  checkpointOf,
  clusterCheckpoint,
  executorsOf,
  type GridRange,
  gridRows,
  phaseOf,
  rangeOf,
  type SlotPhase,
  type SlotView,
  selectableRange,
  slotView,
  stepsOf,
  tallyOf,
} from "../../cluster/model/slots.js";
import { type Line, type Span, span, type Tone } from "../../terminal/line.js";
import { counted, fit, glyphs, prefixed, replicasNamed } from "../../terminal/text.js";
import type { DashboardState } from "../state.js";
import { noSlotsText } from "./overview.js";
import { Fitting, fieldLine, firstShown, type Height, headOf, lights, Rows, section, Texts, voteTone } from "./parts.js";

/** The width of the marks and the id before each row. */
const HEAD = 8;
/** The title, the ruler, the marks and the legend take this many rows. */
const AROUND = 4;
const ROOMY = 24;
const REQUESTS_SHOWN = 5;

const looks: Readonly<Record<SlotPhase, readonly [sign: string, tone: Tone]>> = {
  nothing: [glyphs.off, "dim"],
  "pre-prepared": [glyphs.quarter, "warn"],
  prepared: [glyphs.half, "warn"],
  committed: [glyphs.most, "primary"],
  executed: [glyphs.on, "good"],
  lied: [glyphs.lying, "lying"],
  deceived: [glyphs.deceived, "warn"],
};

export function reachOf({ cluster, size }: DashboardState): GridRange | null {
  return selectableRange(cluster.replicas, cluster.facts.quorum, slotsAcross(size.columns));
}

function slotsAcross(columns: number): number {
  return Math.max(1, Math.floor((columns - HEAD - 1) / pitch(columns)));
}

function pitch(columns: number): 1 | 2 {
  return columns >= 110 ? 2 : 1;
}

export const SlotsPage = section<Height>((state, { rows }) => {
  const { cluster, cursor } = state;
  const { columns } = state.size;
  const { length } = cluster.replicas;
  const reach = reachOf(state);
  if (reach === null) return <Texts of={[span(` ${noSlotsText(cluster)}`, "dim")]} />;
  const range = rangeOf(reach, slotsAcross(columns), cursor);
  const at = clamp(cursor ?? range.last, range.first, range.last);
  const shown = clamp(rows - AROUND, 1, length);
  const title = span(` slots ${range.first} to ${range.last}`, "strong");
  const top = rows > length + ROOMY ? 1 : 0;
  return (
    <>
      <Box flexDirection="column" flexShrink={0} paddingTop={top} paddingBottom={1}>
        <Fitting apart of={[[title], [span(`${windowText(cluster)} `, "dim")]]} />
        <Rows of={[rulerLine(range, columns), ...replicaRows(state, range, at, shown), marksLine(cluster, range, at, columns)]} />
        <Fitting of={legend(cluster.facts.protocol)} />
      </Box>
      <Rows of={slotDetail(cluster, at, rows - shown - AROUND - top - 1)} />
    </>
  );
});

function windowText({ replicas, facts }: ClusterModel): string {
  const machine = furthestOf(replicas)?.status?.machine;
  const next = clusterCheckpoint(replicas);
  const votes = next === null || next.votes.length === 0 ? "" : ` (${next.votes.length} of ${facts.quorum} votes)`;
  const window = machine && `window: h ${machine.lowWaterMark}, H ${machine.highWaterMark}`;
  return truthy([window, next && `next checkpoint ${next.seq}${votes}`]).join(", ");
}

function furthestOf(replicas: readonly Observation[]): Observation | undefined {
  const lowOf = ({ status }: Observation) => status?.machine.lowWaterMark ?? 0;
  return replicas.filter(({ answers }) => answers).sort((a, b) => lowOf(b) - lowOf(a))[0];
}

function rulerLine({ first, last }: GridRange, columns: number): Line {
  let text = `${" ".repeat(HEAD)}${first}`;
  for (let seq = Math.ceil((first + 1) / 10) * 10; seq <= last; seq += 10) {
    const column = HEAD + (seq - first) * pitch(columns);
    if (column > text.length && column + String(seq).length <= columns) text = text.padEnd(column) + String(seq);
  }
  return [span(text, "dim")];
}

function replicaRows(state: DashboardState, range: GridRange, at: number, shown: number): Line[] {
  const { replicas } = state.cluster;
  const phases = gridRows(replicas, range);
  const gap = " ".repeat(pitch(state.size.columns) - 1);
  const first = firstShown(replicas.length, shown, state.selected);
  return replicas.slice(first, first + shown).map((replica) => {
    const cells = (phases[replica.id] ?? []).flatMap((phase, index): Span[] => {
      const [sign, tone] = looks[phase];
      if (range.first + index === at) return [span(sign, "chosen"), span(gap)];
      return [span(sign + gap, replica.answers || phase === "lied" || phase === "deceived" ? tone : "dim")];
    });
    return [...headOf(replica, state), ...cells];
  });
}

function marksLine({ replicas }: ClusterModel, { first, last }: GridRange, at: number, columns: number): Line {
  const furthest = furthestOf(replicas);
  const machine = furthest?.status?.machine;
  // If two marks are in the same place, the later one in this list wins.
  const marks = new Map<number | undefined, Span>([
    [machine?.highWaterMark, span("H", "strong")],
    [furthest && checkpointOf(furthest)?.seq, span("c", "primary")],
    [machine?.lowWaterMark, span("h", "strong")],
    [at, span(glyphs.pointer, "strong")],
  ]);
  const gap = " ".repeat(pitch(columns) - 1);
  const cells = Array.from({ length: last - first + 1 }, (_, index) => [marks.get(first + index) ?? span(" "), span(gap)]);
  return [span(" ".repeat(HEAD)), ...cells.flat()];
}

export function legend(protocol: string): readonly Line[] {
  const shownAs = { prePrepared: "pre-prepared", prepares: "prepared", commits: "committed" } as const;
  const phases = wordsOf(protocol).phases.map(({ name, shows }) => [shownAs[shows], name] as const);
  const others = (["executed", "nothing", "lied", "deceived"] as const).map((name) => [name, name] as const);
  return [...phases, ...others].map(([phase, name]) => [span(...looks[phase]), span(` ${name}`, "dim")]);
}

function slotDetail(cluster: ClusterModel, seq: number, rows: number): Line[] {
  const { replicas, facts } = cluster;
  const view = slotView(replicas, seq);
  if (view === null) {
    const ids = executorsOf(replicas, seq);
    const text = ids.length === 0 ? "not executed yet" : `executed by ${replicasNamed(ids)}`;
    return [fieldLine(`slot ${seq}`, span(text), span("; its votes are not known", "dim"))];
  }
  const { slot, primary, split } = view;
  const by = prefixed(", proposed by replica ", primary);
  const held = split.map(({ digest, replicas }) => `${digest.slice(0, 8)} at ${replicasNamed(replicas)}`);
  const phases = gridRows(replicas, { first: seq, last: seq }).map(([phase]) => phase);
  const partLine = (part: "lied" | "deceived", what: string) => {
    const some = replicas.filter(({ id }) => phases[id] === part);
    const [sign, tone] = looks[part];
    return some.length > 0 && fieldLine(part, span(`${sign} ${replicasNamed(some)}`, tone), span(`: ${what}`, "dim"));
  };
  const where = span(` in ${wordsOf(facts.protocol).view} ${viewName(slot.view)}${by}`);
  const summary = truthy([
    fieldLine(`slot ${seq}`, progressSpan(slot, facts.protocol), where),
    ...batchLines(view, cluster),
    ...voteLines(view, cluster),
    split.length > 0 && fieldLine("split!", span(`different batches: ${held.join("; ")}`, "lying")),
    partLine("lied", "signed different batches"),
    partLine("deceived", "honest, but got another batch than most"),
  ]);
  const each = [[], ...replicas.map((replica) => replicaLine(replica, view, cluster))];
  return summary.length + each.length <= rows ? [...summary, ...each] : summary;
}

function progressSpan(slot: SlotStatus, protocol: string): Span {
  const phase = phaseOf(slot);
  const [proposal] = wordsOf(protocol).phases;
  const texts: Partial<Record<SlotPhase, string>> = { nothing: "no proposal", "pre-prepared": `${proposal?.name} accepted` };
  return span(texts[phase] ?? phase, looks[phase][1]);
}

function batchLines({ seq, slot }: SlotView, { feed, facts }: ClusterModel): Line[] {
  const digest = slot.digest === null ? "" : `, digest ${slot.digest.slice(0, 8)}`;
  if (slot.requests === 0)
    return slot.prePrepared ? [fieldLine("batch", span(`${wordsOf(facts.protocol).noOp}${digest}`, "dim"))] : [];
  const operation = firstOperation(feed, seq);
  const more = slot.operations > 1 ? ` and ${slot.operations - 1} more` : "";
  const names = slot.contains.slice(0, REQUESTS_SHOWN).map(requestText);
  const rest = slot.requests > names.length ? `, and ${slot.requests - names.length} more` : "";
  const size = span(`${counted(slot.requests, "request")}, ${counted(slot.operations, "operation")}`);
  return truthy([
    fieldLine("batch", size, span(digest, "dim"), span(operation === null ? "" : `: ${operation}${more}`)),
    names.length > 0 && fieldLine("requests", span(names.join(", ") + rest, "dim")),
  ]);
}

function voteLines(view: SlotView, cluster: ClusterModel): Line[] {
  return stepsOf(cluster.facts.protocol).flatMap(({ name, shows }) => {
    if (shows === "prePrepared") return [];
    const { ids, of, areEnough, areKnown } = tallyOf(view, shows, cluster);
    const tone = voteTone(ids, areEnough);
    const count = areKnown ? `${ids.length} of ${of}` : "enough; not all are known";
    return [fieldLine(name, lights(ids, cluster.replicas.length, view.primary, tone), span(` ${count}`, tone))];
  });
}

function replicaLine(replica: Observation, { seq, primary }: SlotView, { facts, replicas }: ClusterModel): Line {
  const slot = replica.slots.find((each) => each.seq === seq);
  const label = `replica ${replica.id}`;
  const hasExecuted = lastExecutedBy(replica) >= seq;
  if (slot === undefined) return fieldLine(label, replica.answers && hasExecuted ? span("executed", "good") : span("–", "dim"));
  // `slot` can come from an old status, from before the replica executed it. `hasExecuted` is up to date.
  const { text, tone } = progressSpan({ ...slot, executed: slot.executed || hasExecuted }, facts.protocol);
  const votes = wordsOf(facts.protocol).phases.flatMap(({ name, shows }): Line => {
    if (shows === "prePrepared") return [];
    const ids = slot[shows];
    return [span(`  ${name} `, "dim"), lights(ids, replicas.length, primary, ids.length >= facts.quorum ? "good" : "warn")];
  });
  const digest = slot.digest === null ? "" : `  ${slot.digest.slice(0, 8)}`;
  return fieldLine(label, span(fit(text, 20), tone), ...votes, span(digest, "dim"));
}
