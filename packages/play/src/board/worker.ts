import { getOrCreate } from "@bft/core";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { Board, type BoardMove, type BoardPosition, openingText } from "@bft/counterexamples/board";
import { addCustomProtocols } from "../custom-modules.ts";
import type { Answers, Question, Reply, Setup } from "./questions.ts";

/** A board, and its latest position. */
type Kept = { readonly board: Board; input: string; position: BoardPosition | null };

const boards = new Map<string, Kept>();

/** Answers the page's questions. Only this thread runs a protocol's code. @param levels by their files */
export function serve(levels: Readonly<Record<string, CustomProtocol>>): void {
  // A user's file can have the name of a level.
  if (addCustomProtocols().length === 0) for (const [file, protocol] of Object.entries(levels)) addProtocol(file, protocol);
  addEventListener("message", ({ data }: MessageEvent<Question>) => postMessage(replyTo(data)));
}

function replyTo(question: Question): Reply {
  try {
    return { answer: answerTo(question) };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

function answerTo({ kind, setup, moves, rival, place, judgement }: Question): Answers[keyof Answers] {
  if (kind === "judgement") return wholeOf(setup, moves).judgement;
  if (kind === "story") return wholeOf(setup, moves).report();
  if (kind === "transcript") return wholeOf(setup, moves).transcript();
  const position = positionOf(setup, [moves, judgement], (board) => board.glance(moves, judgement));
  const { picture } = position;
  const row = picture.views.find(({ view }) => view === place?.view)?.rows.find(({ label }) => label === place?.label);
  const cell = place && row?.cells[place.replica];
  return {
    picture,
    difference:
      rival === undefined ? null : positionOf(rival, [moves, undefined], (board) => board.glance(moves)).differenceTo(position),
    inspection: place && cell ? position.inspect(place.replica, cell.tick, place.view) : null,
  };
}

function wholeOf(setup: Setup, moves: readonly BoardMove[]): BoardPosition {
  return positionOf(setup, [moves], (board) => board.play(moves));
}

/** @param input all that `play` depends on */
function positionOf(setup: Setup, input: readonly unknown[], play: (board: Board) => BoardPosition): BoardPosition {
  const kept = getOrCreate(boards, JSON.stringify(setup), (): Kept => {
    const board =
      "text" in setup ? new Board(setup.text, setup.judgement) : new Board(openingText(setup), undefined, setup.guide);
    return { board, input: "", position: null };
  });
  const key = JSON.stringify(input);
  const position = (kept.input === key && kept.position) || play(kept.board);
  Object.assign(kept, { input: key, position });
  return position;
}
