// Whether a trace shows that its replica was set to lie. The latest header tells of earlier lies, and each later lie
// has a `behaves` event, even with `--trace off`. So one segment is enough.
import { orNull } from "@bft/basics/errors";
import { ringSegments } from "../disk/ring.ts";
import { headerIn } from "./format.ts";
import { textOf } from "./packing.ts";
import { traceSegments } from "./segments.ts";

/** Text inside a client's operation can't match this pattern, because JSON escapes its quotes. */
const LIE = /"kind":"behaves",[^{}\n]*"behaviour":"/;

/** For the replica that continues the trace. `clusters` are those that have had this replica as a member. */
export function everLied(folder: string, clusters: readonly string[]): boolean {
  for (const { path } of ringSegments(folder).toReversed()) {
    // Skip a damaged segment, because an error would stop the writer.
    const text = orNull(() => textOf(path)) ?? "";
    const header = headerIn(text);
    if (header !== null && !clusters.includes(header.clusterId)) return false;
    if (LIE.test(text)) return true;
    if (header !== null) return header.standing.lied;
  }
  return false;
}

/** For the trace of one cluster, which can have ended. */
export function showsLie(folder: string, clusterId: string): boolean {
  const last = traceSegments(folder, true).findLast(({ header }) => header?.clusterId === clusterId);
  if (last === undefined) return false;
  return last.header?.standing.lied === true || LIE.test(orNull(() => textOf(last.path)) ?? "");
}

const REACHED = /"kind":"(?:executed|state-installed)",[^{}\n]*?"seq":(\d+)/g;

/**
 * True only if the trace proves that its replica was set to lie before it reached `seq`. A trace that lacks that
 * moment, such as one with `--trace off`, proves nothing. This can read the whole trace.
 */
export function showsLieBefore(folder: string, clusterId: string, seq: number): boolean {
  if (!showsLie(folder, clusterId)) return false;
  for (const { path, header } of traceSegments(folder, true)) {
    if (header?.clusterId !== clusterId) continue;
    if (header.standing.lastExecuted >= seq) return false;
    if (header.standing.lied) return true;
    const text = orNull(() => textOf(path)) ?? "";
    const reached = text.matchAll(REACHED).find(([, number]) => Number(number) >= seq);
    if (reached !== undefined) return LIE.test(text.slice(0, reached.index));
  }
  return false;
}
