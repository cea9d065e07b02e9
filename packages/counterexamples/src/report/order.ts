import { groupBy } from "@bft/core";
import type { SliceMessage, TraceSlice } from "../recording/trace-slice.ts";
import type { GridMark } from "./drafts.ts";

/**
 * A row of the grid has all messages of one kind, but a replica can send its own much later than the others, such as
 * after a restart. This splits rows, so that the column of each correct replica is in the order of its steps, and no
 * step stands above the messages that have caused it. Both relations follow time, so they have no cycle.
 */
export function inTrueOrder<Row extends { readonly marks: readonly GridMark[] | null }>(
  rows: readonly Row[],
  slice: TraceSlice,
): readonly Row[] {
  const cells = rows.flatMap((row) => (row.marks ?? []).map((mark) => ({ row, mark })));
  type Cell = (typeof cells)[number];
  const before = predecessorsAmong(cells, slice);
  const waiting = new Set(cells);
  const ordered: Row[] = [];

  /** These cells, and all undrawn ones that must come before them. */
  function withPredecessors(some: readonly Cell[]): readonly Cell[] {
    const all = new Set(some);
    for (const cell of all) for (const other of before.get(cell) ?? []) if (waiting.has(other)) all.add(other);
    return [...all];
  }

  function draw(some: readonly Cell[]): void {
    for (const [row, part] of groupBy(some, (cell) => cell.row)) ordered.push({ ...row, marks: part.map(({ mark }) => mark) });
    for (const cell of some) waiting.delete(cell);
  }

  const isReady = (cell: Cell) => withPredecessors([cell]).every(({ row }) => row === cell.row);
  for (const row of rows) {
    const own = () => [...waiting].filter((cell) => cell.row === row);
    while (!own().every(isReady)) {
      const needed = withPredecessors(own());
      const blockers = needed.filter((cell) => cell.row !== row);
      // The votes of the other replicas, too, stay below a proposal that they follow.
      const proposed = Math.min(...blockers.flatMap(({ mark }) => (mark.phase === 0 ? (mark.tick ?? []) : [])));
      // What a replica hears has no tick. It stays with the last messages of its row.
      draw(own().filter((cell) => cell.mark.tick !== undefined && cell.mark.tick <= proposed && isReady(cell)));
      draw([...waiting].filter((cell) => blockers.includes(cell) && isReady(cell)));
    }
    if (row.marks === null) ordered.push(row);
    else draw(own());
  }
  return ordered;
}

/** Moves each step to its side of the end of the faults. What a replica hears stays with the last step of its row. */
export function aroundEndOfFaults<Row extends { readonly marks: readonly GridMark[] | null; readonly endsFaults?: boolean }>(
  rows: readonly Row[],
  { healed }: TraceSlice,
): readonly Row[] {
  const end = rows.findIndex(({ endsFaults }) => endsFaults);
  if (end < 0 || healed === undefined) return rows;
  const side = (wantsLate: boolean) =>
    rows.flatMap((row, index) => {
      const ticks = (row.marks ?? []).flatMap(({ tick }) => tick ?? []);
      if (ticks.length === 0) return index >= end === wantsLate ? [row] : [];
      const isLate = ({ tick = Math.max(...ticks) }: GridMark) => Math.floor(tick) > healed.tick;
      return [{ ...row, marks: row.marks?.filter((mark) => isLate(mark) === wantsLate) }];
    });
  const late = side(true);
  return [...side(false), ...late.filter(({ endsFaults }) => endsFaults), ...late.filter(({ endsFaults }) => !endsFaults)];
}

/** For each cell of a correct replica: that replica's earlier cells, and those of the messages on which it acts. */
function predecessorsAmong<Cell extends { readonly mark: GridMark }>(cells: readonly Cell[], slice: TraceSlice) {
  const steps = [...slice.reactions, ...slice.executions.flatMap(({ reaction }) => reaction ?? [])];
  const byTick = new Map(steps.map((step) => [step.tick, step]));
  const predecessorsOf = ({ mark }: Cell): readonly Cell[] => {
    const { replica, tick, sent: [own] = [] } = mark;
    if (slice.lies(replica) || tick === undefined) return [];
    const step = byTick.get(tick);
    const cause = step?.replica === replica ? slice.causeOf(step) : undefined;
    const grounds = cause === undefined ? [] : slice.had(cause, replica, tick);
    const isHeld = (message: SliceMessage) => slice.index.holds(message, replica, tick);
    const isBasis = (message: SliceMessage) => own !== undefined && leadsTo(message, own) && isHeld(message);
    const isGround = (other: GridMark) => other.sent?.some((message) => grounds.includes(message) || isBasis(message));
    return cells.filter(({ mark: other }) => (other.replica === replica ? isEarlier(other, mark) : isGround(other)));
  };
  return new Map(cells.map((cell) => [cell, predecessorsOf(cell)]));
}

/** A vote follows the previous phase for its batch, and an echo follows the proposal. */
function leadsTo(basis: SliceMessage, { phase, view, seq, digest }: SliceMessage): boolean {
  const isAboutSame = basis.view === view && basis.seq === seq && basis.digest === digest;
  return isAboutSame && phase !== null && basis.phase === Math.max(0, phase - 1);
}

function isEarlier(a: GridMark, b: GridMark): boolean {
  const [first, second] = a.tick === b.tick ? [a.index, b.index] : [a.tick, b.tick];
  return first !== undefined && second !== undefined && first < second;
}
