import { isObject } from "@bft/core";
import { type BoardMove, movesIn } from "@bft/counterexamples/board-moves";
import { store, stored, storedList } from "../storage.ts";

/** The moves on a board. If they come from "Show me" or from a link, `isSolution` is true, and a fork is no win. */
export type Attempt = Readonly<{ moves: readonly BoardMove[]; isSolution: boolean }>;

/** So many steps of Undo survive a reload. */
const EARLIER_MAX = 50;

function attemptIn(value: unknown): Attempt | null {
  if (!isObject(value)) return null;
  const moves = movesIn(value["moves"]);
  return moves && { moves, isSolution: value["isSolution"] === true };
}

/** The moves and the wins of the levels, which stay in the browser. */
export const progress = {
  /** Null if the level has no moves, or if another page has damaged them. */
  attemptAt(level: string): Attempt | null {
    return attemptIn(stored(`moves ${level}`));
  },
  /** What Undo leads back to, with the latest attempt last. */
  earlierAt(level: string): Attempt[] {
    return storedList(`earlier ${level}`).flatMap((each) => attemptIn(each) ?? []);
  },
  keep(level: string, attempt: Attempt, earlier: readonly Attempt[]): void {
    store(`moves ${level}`, attempt);
    store(`earlier ${level}`, earlier.slice(-EARLIER_MAX));
  },
  isWon(level: string): boolean {
    return stored(`won ${level}`) === true;
  },
  win(level: string): void {
    store(`won ${level}`, true);
  },
};
