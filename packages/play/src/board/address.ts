import { jsonIn } from "@bft/core";
import { type BoardMove, movesIn } from "@bft/counterexamples/board-moves";

// The address of a board names a level, and can have moves. It never has code.

/** In place of a level: the board that `bft play` has written into this page. */
export const OWN_BOARD = "own";

export function addressOfBoard(name: string, moves: readonly BoardMove[] = [], liar?: number): string {
  const rest = [
    liar === undefined ? "" : `&liar=${liar}`,
    moves.length === 0 ? "" : `&moves=${encodeURIComponent(JSON.stringify(moves))}`,
  ];
  return `#board=${name}${rest.join("")}`;
}

export function fieldIn(address: string, name: "board" | "liar" | "moves"): string | null {
  return new URLSearchParams(address.slice(1)).get(name);
}

/** Null if the address is damaged. */
export function movesAt(address: string): readonly BoardMove[] | null {
  return movesIn(jsonIn(fieldIn(address, "moves") ?? "[]"));
}
