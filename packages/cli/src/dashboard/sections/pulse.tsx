import { blocks, compact, glyphs, timeSpan } from "@bft/basics/format";
import { tallyText } from "@bft/cluster/folder/stakes";
import { type ClusterModel, throughput } from "@bft/cluster/model/model";
import { clusterCheckpoint } from "@bft/cluster/model/slots";
import { clamp, range, sum } from "@bft/core";
import { Box } from "ink";
import { type Line, merged, span, type Tone } from "../../terminal/line.ts";
import { bar, type Height, Rows, section, Texts } from "./parts.tsx";

const SECONDS = 120;
const CHECKPOINT_FROM = 140;
/**
 * The columns that the graphs leave free: `TEXTS` for their labels, and `CHECKPOINT` for the progress bar of the next
 * checkpoint.
 */
const TEXTS = 53;
const CHECKPOINT = 50;
const WIDTH_MAX = 60;
/** Each scale goes at least up to this value, so that a single operation does not look like a peak. */
const TOP_MIN = 10;

export const Pulse = section<Height>(({ cluster, size: { columns } }, { rows }) => {
  const { replicas, past, nowMs } = cluster;
  const isWide = columns >= CHECKPOINT_FROM;
  const width = clamp(Math.floor((columns - TEXTS - (isWide ? CHECKPOINT : 0)) / 2), 4, WIDTH_MAX);
  const rate = throughput(replicas);
  const recent = past.moments.filter(({ second }) => second >= nowMs / 1000 - SECONDS);
  const latest = recent.findLast(({ roundTripMs }) => roundTripMs !== null)?.roundTripMs ?? null;
  const roundTrip = latest === null ? "–" : timeSpan(latest);
  return (
    <Box height={rows} flexShrink={0} alignItems="flex-end" overflowY="hidden">
      <Texts of={[span(" op/s ", "dim"), span((rate === null ? "–" : compact(rate)).padEnd(6))]} />
      {graph(means(cluster, width, "operations"), rows, "good", compact, rate)}
      <Texts of={[span("   round trip ", "dim"), span(roundTrip.padEnd(7))]} />
      {graph(means(cluster, width, "roundTripMs"), rows, "primary", timeSpan, latest)}
      {isWide && <Texts of={checkpoint(cluster)} />}
    </Box>
  );
});

function checkpoint({ replicas, facts }: ClusterModel): Line {
  const progress = clusterCheckpoint(replicas);
  if (progress === null) return [];
  const { seq, from, executed, votes } = progress;
  const state = votes.length > 0 ? span(` ${tallyText(facts, votes)}`, "warn") : span(` ${seq - executed} to go`);
  return [span(`  checkpoint ${seq} `, "dim"), ...bar(executed - from, seq - from, 16), state];
}

/** Periods begin at fixed times, so a column's height does not change as the graph moves. */
function means({ past, nowMs }: ClusterModel, width: number, measure: "operations" | "roundTripMs"): number[] {
  const seconds = Math.max(1, Math.ceil(SECONDS / width));
  const last = Math.floor((past.moments.at(-1)?.second ?? Math.floor(nowMs / 1000)) / seconds);
  const values: number[][] = Array.from({ length: width }, () => []);
  for (const moment of past.moments) {
    const value = moment[measure];
    if (value !== null) values[width - 1 - (last - Math.floor(moment.second / seconds))]?.push(value);
  }
  return values.map((of) => (of.length === 0 ? 0 : sum(of, (value) => value) / of.length));
}

const SCALE = 7;

/** The scale also covers `latest`, which stands beside the graph, and can be higher than each mean. */
function graph(values: readonly number[], rows: number, tone: Tone, text: (value: number) => string, latest: number | null) {
  const top = topOf(Math.max(latest ?? 0, ...values));
  const lines = range(rows).map((row) => {
    const cells = values.map((value) => {
      const below = (rows - 1 - row) * 8;
      if (value <= 0) return span(below === 0 ? glyphs.off : " ", "dim");
      // Subtract one eighth of a row, so that the highest bar does not touch the row above.
      const height = Math.max(1, Math.round((value / top) * (rows * 8 - 1)));
      return span(blocks[clamp(height - below, 0, 8)] ?? "", tone);
    });
    const lowerLabel = row === rows - 1 ? "0" : "";
    const label = row === 0 ? text(top) : lowerLabel;
    return merged([...cells, span(`${glyphs.axis} ${label.padEnd(SCALE)}`, "dim")]);
  });
  return <Rows of={lines} />;
}

/** Rounds up to a number such as 10, 20, 50 or 100, so that the scale seldom changes. */
export function topOf(highest: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(highest, TOP_MIN)));
  return [1, 2, 5].map((step) => step * power).find((top) => top >= highest) ?? 10 * power;
}
