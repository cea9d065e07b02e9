import { FLAWED } from "@bft/core/flaws";
import { addProtocol } from "@bft/core/protocols";
import type { BoardMove, BoardPicture, PictureCell } from "@bft/counterexamples/board";
import { expect } from "chai";

/** Returns the name under which transcripts find dBFT 1.0. */
export function addDbft(): string {
  addProtocol("./board.ts", FLAWED["dbft"]?.(false) ?? expect.fail());
  return "./board.ts";
}

export function cellOf({ views }: BoardPicture, view: number, message: string | null, replica: number): PictureCell {
  const row = views.find((each) => each.view === view)?.rows.find((each) => each.message === message);
  return row?.cells[replica] ?? expect.fail(`there is no row ${message} in view ${view}`);
}

/** The move that a click on a message of the first view adds. */
export function clickOn(picture: BoardPicture, message: string, from: number, to: number): BoardMove {
  const { click } = cellOf(picture, picture.views[0]?.view ?? 0, message, to).chips.find((chip) => chip.from === from) ?? {};
  return click && "add" in click ? click.add : expect.fail("this click adds no move");
}
