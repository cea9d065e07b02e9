import { Board, type BoardMove, openingText } from "@bft/counterexamples/board";
import { movesIn } from "@bft/counterexamples/board-moves";
import { expect } from "chai";
import { addDbft, cellOf, clickOn } from "./support.ts";

addDbft();

/** A finding as the search writes it: the network loses all that the script doesn't deliver. */
const SCRIPTED = `protocol: ./board.ts
drop: 1
script:
  0 ms  client 0 submits "set x a"
  1 ms  deliver request from client 0 to 1
  2 ms  deliver prepare-request from 1 to 2
  3 ms  deliver prepare-response from 2 to 1
 50 ms  end of faults; none must finish`;

const open = (liars: readonly number[]) =>
  new Board(openingText({ protocol: "./board.ts", liars, ms: 14_000, mustFinish: false }));

describe("the board", () => {
  it("delivers a message that a finding has lost, and then those that this causes", () => {
    const board = new Board(SCRIPTED);
    const before = board.play([]).picture;
    expect(before.verdict.text).to.equal("No replica executes anything.");
    const after = board.play([clickOn(before, "prepare-request", 1, 3)]).picture;
    expect(cellOf(after, 0, "prepare-response", 1).chips.map(({ fate }) => fate)).to.deep.equal(["own", "arrives", "arrives"]);
    expect(cellOf(after, 0, "prepare-response", 0).chips.map(({ fate }) => fate)).to.deep.equal(["lost", "lost", "arrives"]);
    expect(after.verdict.text).to.equal("Replica 1 executes a, and replicas 0, 2 and 3 execute nothing yet.");
  });

  it("shows a restart, and counts no vote that the replica has forgotten in it", () => {
    const lines = ["kill 1", "restart 1", "deliver prepare-request from 1 to 3", "deliver prepare-response from 3 to 1"];
    const later = lines.map((line, index) => `${10 + index} ms  ${line}\n`).join("");
    const { picture } = new Board(SCRIPTED.replace(" 50 ms", `${later} 50 ms`)).play([]);
    const { tally, chips } = cellOf(picture, 0, "prepare-response", 1);
    expect([tally?.has, picture.endings[1]?.executed]).to.deep.equal([2, []]);
    expect(chips.map(({ why }) => why)).to.deep.equal([null, "forgotten in a restart", null]);
    expect(picture.views[0]?.interludes.flatMap(({ incidents }) => incidents.map(({ text }) => text))).to.deep.equal([
      "crashes",
      "restarts",
    ]);
  });

  it("says which lines and moves no longer fit", () => {
    const board = new Board(SCRIPTED);
    const before = board.play([]).picture;
    const { lines, moves } = board.play([
      clickOn(before, "prepare-response", 2, 3),
      clickOn(before, "prepare-request", 1, 2),
    ]).picture;
    expect(moves.map(({ misfit }) => misfit)).to.deep.equal(["replica 2 doesn't send it", null]);
    expect(lines[3]?.misfit).to.equal("replica 2 has not sent this prepare-response");
  });

  it("shows a replica as it was at the moment of a cell", () => {
    const position = new Board(SCRIPTED).play([]);
    const at = (message: string, replica: number) =>
      position.inspect(replica, cellOf(position.picture, 0, message, replica).tick, 0);
    expect(at("prepare-request", 3).memory).to.deep.include(["batch", "null"]);
    expect(at("prepare-request", 3).waits).to.deep.equal(["prepare-request from speaker 1"]);
    expect(at("prepare-request", 2).memory).to.deep.include(["batch", "a"]);
    expect(at("prepare-request", 1).waits).to.deep.equal([
      "prepare-response for a in view 0: it needs 3, and has heard only replica 1",
    ]);
    expect(at("prepare-response", 1).waits).to.deep.equal([
      "prepare-response for a in view 0: it needs 3, and has heard only replicas 1 and 2",
    ]);
  });

  it("fires a timer and restarts a replica at the moment of a cell", () => {
    const board = open([]);
    const { moment } = cellOf(board.play([]).picture, 0, "prepare-request", 2);
    const position = board.play([
      { kind: "fire", timer: "view", ...moment },
      { kind: "restart", ...moment },
      { kind: "fire", timer: "missing", ...moment },
    ]);
    expect(position.transcript()).to.match(/fire 2's timer view\n.*kill 2\n.*restart 2\n/);
    expect(cellOf(position.picture, 1, "change-view", 2).chips[0]).to.include({ from: 2, fate: "own" });
    expect(position.picture.moves.map(({ misfit }) => misfit)).to.deep.equal([null, null, "this timer is not running"]);
  });

  it("offers a timer that starts only after a cell's last message, and fires it then", () => {
    const board = open([1]);
    const position = board.play([]);
    const { tick, moment } = cellOf(position.picture, 0, "prepare-request", 2);
    expect(position.inspect(2, tick, 0).timers).to.deep.equal(["view"]);
    const fired = board.play([{ kind: "fire", timer: "view", ...moment }]);
    expect(fired.picture.moves[0]?.misfit).to.equal(null);
    expect(fired.transcript()).to.include("fire 2's timer view");
  });

  it("offers a liar only the certificates that it can sign", () => {
    const board = open([3]);
    const choicesIn = (moves: readonly BoardMove[]) => {
      const position = board.play(moves);
      const { lies } = position.inspect(0, cellOf(position.picture, 0, "prepare-request", 0).tick, 0);
      const { choices = [] } =
        lies.find(({ message }) => message === "block")?.questions.find(({ label }) => label === "responses") ?? {};
      return choices.map(({ text }) => text);
    };
    const lose = (to: number) => clickOn(board.play([]).picture, "prepare-request", 1, to);
    expect(choicesIn([lose(0)])).to.deep.equal(["none", "Alice, view 0, signed by 1, 2, 3"]);
    expect(choicesIn([lose(0), lose(2)])).to.deep.equal(["none"]);
  });

  it("never lets a move sign for a correct replica, or name one that doesn't exist", () => {
    const lie = { kind: "lie", view: 0, from: 3, to: 0, wording: "change-view {height: 1, view: 1}" } as const;
    const { moves } = open([3]).play([{ ...lie, from: 2 }, { ...lie, to: 9 }, { ...lie, wording: "x {" }, lie]).picture;
    const misfits = ["replica 2 is no liar", "there is no replica 9", "this is no message", null];
    expect(moves.map(({ misfit }) => misfit)).to.deep.equal(misfits);
  });

  it("takes only moves from a link", () => {
    const omit = { kind: "omit", line: 1 };
    expect(movesIn([{ ...omit, code: "alert()" }])).to.deep.equal([omit]);
    const lie = { kind: "lie", view: 0, from: 3, to: 0, wording: "vote {}\n0 ms  kill 1" };
    for (const value of [null, [null], [{ kind: "constructor" }], [{ ...omit, line: -1 }], [lie], new Array(501).fill(omit)])
      expect(movesIn(value)).to.equal(null);
  });
});
