import { groupBy } from "@bft/core";
import type { GridMark } from "./drafts.js";

/**
 * A row of the grid has all messages of one kind, but a replica can send its own much later than the others, such as
 * after a restart. This splits rows, so that the column of each of the `replicas` is in the order of its steps.
 */
export function inTrueOrder<Row extends { readonly marks: readonly GridMark[] | null }>(
  rows: readonly Row[],
  replicas: readonly number[],
): readonly Row[] {
  let waiting = rows.flatMap((row) => (row.marks ?? []).map((mark) => ({ row, mark })));
  type Cell = (typeof waiting)[number];
  const precedes = ({ mark: a }: Cell, { mark: b }: Cell) =>
    a.replica === b.replica && replicas.includes(a.replica) && isEarlier(a, b);
  const blockersOf = (cell: Cell) => waiting.filter((other) => other.row !== cell.row && precedes(other, cell));
  const isReady = (cell: Cell) => blockersOf(cell).length === 0;
  const ordered: Row[] = [];
  const draw = (cells: readonly Cell[]) => {
    for (const [row, some] of groupBy(cells, (cell) => cell.row)) ordered.push({ ...row, marks: some.map(({ mark }) => mark) });
    waiting = waiting.filter((cell) => !cells.includes(cell));
  };
  for (const row of rows) {
    const own = () => waiting.filter((cell) => cell.row === row);
    while (!own().every(isReady)) {
      const blockers = new Set(own().flatMap(blockersOf));
      // The votes of the other replicas, too, stay below a proposal that they follow.
      const proposed = Math.min(...[...blockers].flatMap(({ mark }) => (mark.phase === 0 ? (mark.tick ?? []) : [])));
      // What a replica hears has no tick. It stays with the last messages of its row.
      draw(own().filter((cell) => cell.mark.tick !== undefined && cell.mark.tick <= proposed && isReady(cell)));
      draw(waiting.filter((cell) => blockers.has(cell) && isReady(cell)));
    }
    if (row.marks === null) ordered.push(row);
    else draw(own());
  }
  return ordered;
}

function isEarlier(a: GridMark, b: GridMark): boolean {
  const [first, second] = a.tick === b.tick ? [a.index, b.index] : [a.tick, b.tick];
  return first !== undefined && second !== undefined && first < second;
}
