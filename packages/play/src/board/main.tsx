import { show } from "../screen.js";
import { BoardPage } from "../view/board/BoardPage.js";
import { BoardState } from "./state.js";
import { subjectAt } from "./subject.js";

/** The entry of the board's script, which loader.ts calls. */
function bftOpenBoard(address: string): void {
  const board = new BoardState(subjectAt(address), address);
  show(board, () => <BoardPage key={address} board={board} />);
}

Object.assign(globalThis, { bftOpenBoard });
