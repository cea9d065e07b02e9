import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { Board, type BoardMove, type BoardPosition } from "@bft/counterexamples/board";
import { attackOn, BOARD_LEVELS, RULE_LESSONS, wholeOf } from "@bft/play";
import { parseTranscript, replayOf } from "@bft/sim";
import { expect } from "chai";
import { matrix, seeds } from "../../../../test/support/profile.ts";
import { keptRunOf } from "../../src/flaws/source.ts";
import { addTemplate, boardOf, randomMove } from "./levels.ts";

/** Replays what Save writes, as `bft sim replay` does. */
function savedVerdict(position: BoardPosition): string | null {
  const text = position.transcript();
  const parsed = parseTranscript(text);
  if (!parsed.ok) return expect.fail(parsed.error);
  const { report, misfit, mistake } = replayOf(parsed.transcript);
  expect([misfit, mistake], text).to.deep.equal([null, null]);
  expect(report.violation?.seq, text).to.equal(position.judgement?.violation?.seq);
  if (report.violation === null)
    expect(new Board(text).play([]).picture.verdict.text, text).to.equal(position.picture.verdict.text);
  return report.violation?.checker ?? null;
}

describe("the board of a finding", () => {
  for (const name of matrix(["zyzzyva", "fab"], (_, index) => index === 0))
    it(`saves a run that replays with the board's verdict, whatever the moves are: ${name}`, async () => {
      const board = new Board(keptRunOf(name, await addTemplate(name)));
      let misfits = 0;
      for (const seed of seeds(6, 30)) {
        const random = new Random(seed, "moves");
        const moves: BoardMove[] = [];
        let position = board.play(moves);
        for (const _ of range(3)) {
          const omit = { kind: "omit", line: random.below(position.picture.lines.length) } as const;
          moves.push(randomMove(position, random) ?? omit);
          position = board.play(moves);
          expect(savedVerdict(position), JSON.stringify(moves)).to.equal(position.picture.verdict.checker);
          misfits += position.picture.lines.filter(({ misfit }) => misfit !== null).length;
        }
      }
      expect(misfits, "lines that no longer fit").to.be.above(0);
    });
});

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

  it("saves a lie that lacks a field of the level's protocol with the value that the board has used", async () => {
    const level = BOARD_LEVELS.find(({ name }) => name === "no-signatures") ?? expect.fail();
    const moves = attackOn(level)
      .filter((move) => move.kind === "lie" && move.to === 1)
      .map((move) => (move.kind === "lie" ? { ...move, wording: move.wording.replace(", name: 0", "") } : move));
    const position = (await boardOf(level)).play(moves);
    expect(position.picture.endings[1]?.executed).to.have.length(1);
    expect(position.transcript().match(/ tells /g)).to.have.length(moves.length);
    expect(savedVerdict(position)).to.equal(null);
  });

  it("saves the same guess for each receiver of a lie, although the replicas vote in between", async () => {
    const level = BOARD_LEVELS.find(({ name }) => name === "no-signatures") ?? expect.fail();
    const lieTo = (to: number) => `liar 0 tells ${to}: prepare {view: 0, seq: 1, digest: <digest of set seat Bob>}`;
    const opening = (await boardOf(level)).play(attackOn(level).slice(0, 1)).transcript();
    const text = opening.replace(/^.* end of faults/m, `1 ms  ${lieTo(2)}\n13000 ms  ${lieTo(3)}\n$&`);
    const position = new Board(text).play([]);
    const saved = position.transcript().match(/(?<= tells \d: )prepare .*/g) ?? [];
    expect(saved).to.deep.equal([saved[0], saved[0]]);
    expect(savedVerdict(position)).to.equal(position.picture.verdict.checker);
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
