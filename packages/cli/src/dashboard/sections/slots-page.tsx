import { glyphs, plural, printable, replicasNamed } from "@bft/basics/format";
import { tallyText } from "@bft/cluster/folder/stakes";
import { isDag } from "@bft/cluster/model/dag";
import type { ClusterModel, Observation } from "@bft/cluster/model/model";
import {
  checkpointOf,
  clusterCheckpoint,
  executorsOf,
  type GridRange,
  gridRows,
  rangeOf,
  type SlotPhase,
  selectableRange,
} from "@bft/cluster/model/slots";
import { clamp, mostVoters, truthy } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { stepsOf } from "@bft/observe/account";
import { Box } from "ink";
import { type Line, type Span, span, type Tone } from "../../terminal/line.ts";
import { subjectOf } from "../figure/figure.tsx";
import { gridLines } from "../figure/grid.ts";
import type { DashboardState } from "../state.ts";
import { Fitting, firstShown, type Height, headOf, Rows, remarks, section, Texts } from "./parts.tsx";

/** The width of the marks and the id before each row. */
const HEAD = 8;
/** The title, the ruler, the marks and the legend take this many rows. */
const AROUND = 4;
const ROOMY = 24;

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
  return selectableRange(cluster.replicas, mostVoters(cluster.facts, cluster.facts.quorum), slotsAcross(size.columns));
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
  const title = span(` ${plural(wordsOf(cluster.facts.protocol).seq)} ${range.first} to ${range.last}`, "strong");
  const top = rows > length + ROOMY ? 1 : 0;
  return (
    <>
      <Box flexDirection="column" flexShrink={0} paddingTop={top} paddingBottom={1}>
        <Fitting apart of={[[title], [span(`${windowText(cluster)} `, "dim")]]} />
        <Rows of={[rulerLine(range, columns), ...replicaRows(state, range, at, shown), marksLine(cluster, range, at, columns)]} />
        <Fitting of={legend(cluster.facts.protocol)} />
      </Box>
      <Rows of={slotDetail(state, at, rows - shown - AROUND - top - 1)} />
    </>
  );
});

function windowText({ replicas, facts }: ClusterModel): string {
  const machine = furthestOf(replicas)?.status?.machine;
  const next = clusterCheckpoint(replicas);
  const votes = next === null || next.votes.length === 0 ? "" : ` (${tallyText(facts, next.votes)})`;
  const window = machine && `h ${machine.lowWaterMark}, H ${machine.highWaterMark}`;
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
  const phases = gridRows(replicas, range, state.accounts);
  // Green would claim that nobody lied about a number.
  const isDoubtful = (seq: number) => replicas.some(({ hasLied }) => hasLied) && !state.accounts.some((each) => each.seq === seq);
  const gap = " ".repeat(pitch(state.size.columns) - 1);
  const first = firstShown(replicas.length, shown, state.selected);
  return replicas.slice(first, first + shown).map((replica) => {
    const cells = (phases[replica.id] ?? []).flatMap((phase, index): Span[] => {
      const [sign, tone] = looks[phase];
      if (range.first + index === at) return [span(sign, "chosen"), span(gap)];
      const isKnown = (replica.answers && !isDoubtful(range.first + index)) || phase === "lied" || phase === "deceived";
      return [span(sign + gap, isKnown ? tone : "dim")];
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
  return (isDag(protocol) ? others.slice(0, 2) : [...phases, ...others]).map(([phase, name]) => [
    span(...looks[phase]),
    span(` ${name}`, "dim"),
  ]);
}

/** The end of the replay of one number. */
function slotDetail({ accounts, cluster, size }: DashboardState, seq: number, rows: number): readonly Line[] {
  const account = accounts.find((each) => each.seq === seq);
  const step = account && stepsOf(account).at(-1);
  const name = span(` ${wordsOf(cluster.facts.protocol).seq} ${seq}  `, "dim");
  if (account === undefined || step === undefined || isDag(cluster.facts.protocol)) {
    const ids = executorsOf(cluster.replicas, seq);
    const text = ids.length === 0 ? "not executed yet" : `executed by ${replicasNamed(ids)}`;
    return [[name, span(text), span(cluster.facts.isTraced ? "; c shows its messages" : "", "dim")]];
  }
  const sentence = remarks([printable(step.text)], size.columns);
  const title = [name, span(subjectOf(account))];
  const room = rows - 1 - sentence.length;
  return [title, ...(room < 5 ? [] : gridLines(account, step, { columns: size.columns, rows: room, data: null })), ...sentence];
}

function noSlotsText({ replicas }: ClusterModel): string {
  return replicas.some(({ answers }) => answers)
    ? "no sequence number has been used yet"
    : "no replica answers, so the sequence numbers are not known";
}
