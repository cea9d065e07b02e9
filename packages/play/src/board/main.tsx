import { show } from "../screen.tsx";
import { BoardPage } from "../view/board/BoardPage.tsx";
import { BoardState } from "./state.ts";
import { subjectAt } from "./subject.ts";

/** The entry of the board's script, which loader.ts calls. */
function bftOpenBoard(address: string): void {
  const board = new BoardState(subjectAt(address), address);
  show(board, () => <BoardPage key={address} board={board} />);
}

Object.assign(globalThis, { bftOpenBoard });
