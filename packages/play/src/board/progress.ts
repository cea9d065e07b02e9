import { isObject, jsonIn } from "@bft/core";
import { type BoardMove, movesIn } from "@bft/counterexamples/board-moves";

/** The moves on a board. If they come from "Show me", then `isSolution` is true, and a fork is no win. */
export type Attempt = Readonly<{ moves: readonly BoardMove[]; isSolution: boolean }>;

const PREFIX = "bft-play";
/** So many steps of Undo survive a reload. */
const EARLIER_MAX = 50;

/** What the browser has refused to store. It lasts until the page is closed. */
const unstored = new Map<string, string>();

function read(key: string): string | null {
  try {
    return unstored.get(key) ?? localStorage.getItem(`${PREFIX} ${key}`);
  } catch {
    return null;
  }
}

function write(key: string, text: string): void {
  try {
    localStorage.setItem(`${PREFIX} ${key}`, text);
    unstored.delete(key);
  } catch {
    unstored.set(key, text);
  }
}

function attemptIn(stored: unknown): Attempt | null {
  if (!isObject(stored)) return null;
  const moves = movesIn(stored["moves"]);
  return moves && { moves, isSolution: stored["isSolution"] === true };
}

/** The moves and the wins of the levels, which stay in the browser. */
export const progress = {
  /** Null if the level has no moves, or if another page has damaged them. */
  attemptAt(level: string): Attempt | null {
    return attemptIn(jsonIn(read(`moves ${level}`) ?? "null"));
  },
  /** What Undo leads back to, with the latest attempt last. */
  earlierAt(level: string): Attempt[] {
    const stored = jsonIn(read(`earlier ${level}`) ?? "[]");
    return Array.isArray(stored) ? stored.flatMap((each) => attemptIn(each) ?? []) : [];
  },
  keep(level: string, attempt: Attempt, earlier: readonly Attempt[]): void {
    write(`moves ${level}`, JSON.stringify(attempt));
    write(`earlier ${level}`, JSON.stringify(earlier.slice(-EARLIER_MAX)));
  },
  isWon(level: string): boolean {
    return read(`won ${level}`) !== null;
  },
  win(level: string): void {
    write(`won ${level}`, "true");
  },
};
