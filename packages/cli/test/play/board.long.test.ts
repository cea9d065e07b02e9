import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import type { Board, BoardPosition } from "@bft/counterexamples/board";
import { attackOn, BOARD_LEVELS, RULE_LESSONS, wholeOf } from "@bft/play";
import { parseTranscript, replayOf } from "@bft/sim";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { boardOf, randomMove } from "./levels.ts";

function savedVerdict(position: BoardPosition): string | null {
  const parsed = parseTranscript(position.transcript());
  return parsed.ok ? (replayOf(parsed.transcript).report.violation?.checker ?? null) : expect.fail(parsed.error);
}

describe("the levels of the board", () => {
  for (const level of BOARD_LEVELS)
    it(`${level.name} forks only with all moves of its attack, and not with its rule`, async () => {
      const [board, whole] = [await boardOf(level), await boardOf(level, wholeOf(level))];
      const attack = attackOn(level);
      const [broken, held] = [board.play(attack), whole.play(attack)];
      expect([broken.picture.verdict.checker, savedVerdict(broken)]).to.deep.equal(["agreement", "agreement"]);
      expect([held.picture.verdict.checker, savedVerdict(held)]).to.deep.equal([null, null]);
      expect(broken.differenceTo(held)).to.not.equal(null);
      expect(broken.differenceTo(broken)).to.equal(null);
      for (const needed of attack)
        expect(board.play(attack.filter((move) => move !== needed)).picture.verdict.checker, JSON.stringify(needed)).to.equal(
          null,
        );
    });

  it("a backup that checks the new primary shows the proposal that it doesn't vote for, and why", async () => {
    const level = BOARD_LEVELS.find(({ name }) => name === "trust-new-primary") ?? expect.fail();
    const broken = (await boardOf(level)).play(attackOn(level));
    const held = (await boardOf(level, wholeOf(level))).play(attackOn(level));
    const chipIn = ({ picture }: BoardPosition) =>
      picture.views[1]?.rows.find(({ message }) => message === "pre-prepare")?.cells[2]?.chips[0];
    expect([broken, held].map((each) => chipIn(each)?.fate)).to.deep.equal(["arrives", "unvoted"]);
    expect(broken.differenceTo(held)).to.deep.equal({ view: 1, replica: 2, message: "prepare", batch: "Bob" });
    expect(chipIn(held)?.why).to.equal("gets no vote: the new-view reports Alice");
  });

  it("the commit phase leaves the order of the view change as it was", async () => {
    const level = BOARD_LEVELS.find(({ name }) => name === "no-commit-phase") ?? expect.fail();
    const viewChangeOn = (board: Board) => {
      const { views } = board.play(attackOn(level)).picture;
      const row = views[1]?.rows.find(({ message }) => message === "view-change") ?? expect.fail();
      return row.cells.map(({ chips }) => chips.map(({ fate }) => fate));
    };
    expect(viewChangeOn(await boardOf(level, "pbft"))).to.deep.equal(viewChangeOn(await boardOf(level)));
  });

  it("seeded random moves never fork the whole PBFT, and the saved transcript gives the board's verdict", async () => {
    const kinds = new Set<string>();
    const verdicts = new Set<string | null>();
    for (const [index, seed] of seeds(9, 36).entries()) {
      const random = new Random(seed, "moves");
      const level = RULE_LESSONS[seed % RULE_LESSONS.length] ?? expect.fail();
      const [board, whole] = [await boardOf(level), await boardOf(level, "pbft")];
      // Moves near an attack are the dangerous ones.
      const moves = attackOn(level).filter(() => index % 2 === 1 || random.chance(0.6));
      let position = whole.play(moves);
      for (const _ of range(8)) {
        const move = randomMove(position, random);
        if (move === null) continue;
        moves.push(move);
        position = whole.play(moves);
        if (position.picture.moves.at(-1)?.misfit === null) kinds.add(move.kind);
        expect(position.picture.verdict.checker, `seed ${seed}: ${JSON.stringify(moves)}`).to.equal(null);
      }
      for (const each of [position, board.play(moves)]) {
        expect(savedVerdict(each), `seed ${seed}`).to.equal(each.picture.verdict.checker);
        verdicts.add(each.picture.verdict.checker);
      }
    }
    expect([...kinds]).to.have.members(["lose", "lie", "fire", "restart"]);
    expect([...verdicts]).to.include.members([null, "agreement"]);
  });
});
