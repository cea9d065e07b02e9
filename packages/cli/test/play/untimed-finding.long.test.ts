import { Board, type BoardMove, type BoardPicture, type Chip } from "@bft/counterexamples/board";
import { expect } from "chai";
import { cellsIn, checkClaims } from "./claims.ts";
import { addTemplate } from "./levels.ts";

const about = (view: number, value: string) => `view: ${view}, seq: 1, digest: <digest of set x ${value}>`;
const proposal = (view: number, value: string) => `pre-prepare {${about(view, value)}, batch: <batch of set x ${value}>}`;

/** A fork without a commit phase, as `bft test` saves it: only the order of the lines says when they happen. */
const SCRIPT = [
  'client 0 submits "set x a"',
  'client 1 submits "set x b"',
  'deliver request {operations: ["set x a"]} from client 0 to 0',
  `deliver ${proposal(0, "a")} from 0 to 2`,
  `liar 3 tells 2: prepare {${about(0, "a")}}`,
  'deliver request {operations: ["set x b"]} from client 1 to 1',
  "liar 3 tells 1: view-change {view: 1, stable: null, proofs: []}",
  "fire 0's timer request",
  "deliver view-change {view: 1, stable: null, proofs: []} from 0 to 1",
  "deliver new-view {view: 1, viewChanges: {$from: [0, 1, 3]}} from 1 to 0",
  `deliver ${proposal(1, "b")} from 1 to 0`,
  `liar 3 tells 0: prepare {${about(1, "b")}}`,
  "end of faults; 0, 1, 2 must finish",
];

function chipIn(picture: BoardPicture, view: number, label: string, from: number, to: number): Chip {
  const place = cellsIn(picture).find((each) => each.view.view === view && each.row.label === label && each.replica === to);
  return place?.cell.chips.find((chip) => chip.from === from) ?? expect.fail(`no ${label} from ${from} to ${to}`);
}

function moveOf({ click }: Chip): BoardMove {
  return click !== null && "add" in click ? click.add : expect.fail("this click adds no move");
}

for (const ms of [0, 700])
  describe(`the board of a finding whose lines and whose end of faults are all at ${ms} ms`, () => {
    let board: Board;
    let picture: BoardPicture;

    before(async () => {
      const protocol = await addTemplate("no-commit-phase");
      const head = [`protocol: ${protocol}`, "liars: 3 silent", "without: finality, decisions, agreements", "drop: 1", "script:"];
      board = new Board([...head, ...SCRIPT.map((line) => `${ms} ms  ${line}`)].join("\n"));
      picture = board.play([]).picture;
    });

    it("draws the script as a part of the faults", () => {
      expect(picture.verdict.violation).to.equal("fork");
      expect(picture.views.flatMap(({ rows }) => rows.filter(({ isAfterFaults }) => isAfterFaults))).to.deep.equal([]);
    });

    it("loses a message with a click", () => {
      const changed = board.play([moveOf(chipIn(picture, 0, "pre-prepare", 0, 2))]).picture;
      expect(chipIn(changed, 0, "pre-prepare", 0, 2).fate).to.be.oneOf(["lost", "resent"]);
      expect(changed.verdict.violation).to.equal(null);
    });

    it("delivers a message and its answers before the next line, and saves that run", () => {
      const position = board.play([moveOf(chipIn(picture, 0, "pre-prepare", 0, 1))]);
      checkClaims(position);
      expect(chipIn(position.picture, 0, "pre-prepare", 0, 1).fate).to.equal("arrives");
      expect(chipIn(position.picture, 0, "prepare", 1, 0)).to.include({ fate: "arrives", isCounted: true });
      expect(new Board(position.transcript()).play([]).picture.endings).to.deep.equal(position.picture.endings);
    });

    it("delivers a message of a later view", () => {
      const changed = board.play([moveOf(chipIn(picture, 1, "prepare", 0, 1))]).picture;
      expect(chipIn(changed, 1, "prepare", 0, 1)).to.include({ fate: "arrives", isCounted: true });
    });

    it("sends a lie", () => {
      const changed = board.play([{ kind: "lie", view: 1, from: 3, to: 1, wording: `prepare {${about(1, "b")}}` }]).picture;
      expect(chipIn(changed, 1, "prepare", 3, 1)).to.include({ isLie: true, isCounted: true });
    });
  });
