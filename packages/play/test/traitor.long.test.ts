import { judge, type Passage, play } from "@bft/core/classics";
import { expect } from "chai";
import { addressOfLevel, levelIn } from "../src/traitor/address.ts";
import { Game } from "../src/traitor/game.ts";
import { LEVELS } from "../src/traitor/levels.ts";
import { allAttacks } from "../src/traitor/moves.ts";

const gameAt = (level: number) => new Game(LEVELS[level - 1] ?? expect.fail(`there is no level ${level}`));
const click = (game: Game, turn: number) => game.change(game.turns[turn] as Passage);

describe("be the traitor", () => {
  it("each level begins without a lie, whomever the student plays", () => {
    for (const level of LEVELS) {
      const game = new Game(level);
      for (let traitor = 0; traitor < level.generals; traitor++) {
        game.become(traitor);
        expect([game.isWon, game.picture.legend]).to.deep.equal([false, []]);
      }
    }
  });

  it("a student can win against three generals and without the last round, but not against four or signatures", () => {
    const counts = LEVELS.map((level) => {
      const runs = allAttacks(level).map((attack) => play(level.classic, attack));
      return `${runs.filter((run) => judge(run).length > 0).length} of ${runs.length}`;
    });
    expect(counts).to.deep.equal(["4 of 21", "0 of 81", "0 of 320", "6 of 20", "96 of 832"]);
  });

  it("clicks lead through retreat and silence back to the truth", () => {
    const game = gameAt(1);
    const outcomes = [1, 2, 3].map(() => {
      click(game, 0);
      return game.outcome;
    });
    const won = "The loyal commander orders “attack”, but general 1 retreats.";
    expect(outcomes).to.deep.equal([won, won, "The loyal generals attack as ordered."]);
  });

  it("a commander that signs both orders wins only without round 2", () => {
    const outcomes = [3, 4].map(gameAt).map((game) => {
      game.become(0);
      click(game, 0);
      return game.outcome;
    });
    expect(outcomes).to.deep.equal(["The loyal generals retreat together.", "General 1 retreats, but general 2 attacks."]);
  });

  it("a failed lie changes the caption, and so does the next one", () => {
    const game = gameAt(2);
    const failures = [1, 2, 3].map(() => {
      click(game, 0);
      return game.failure;
    });
    const failed = (number: number) => `Try ${number} has failed: the loyal generals outvote you.`;
    expect(failures).to.deep.equal([failed(1), failed(2), null]);
  });

  it("signatures fail among three if a loyal message is late, and hold if the same message is in time", () => {
    const game = gameAt(5);
    game.become(0);
    click(game, 0);
    expect(game.failure).to.contain("they compare your orders");
    game.change({ round: 2, from: 2, to: 1 });
    expect(game.isWon, "general 2 still hears both orders").to.equal(false);
    game.change({ round: 2, from: 1, to: 2 });
    expect(game.outcome).to.equal("General 1 retreats, but general 2 attacks.");
    expect(game.picture.legend.join()).to.contain("not heard in time");
    game.change({ round: 2, from: 1, to: 2 });
    expect(game.isWon).to.equal(false);
  });

  it("the late message is a puzzle: no single click wins it, but Show me does", () => {
    for (const traitor of [0, 1, 2]) {
      const game = gameAt(5);
      game.become(traitor);
      for (const turn of game.turns) {
        game.become(traitor);
        game.change(turn);
        expect(game.isWon).to.equal(false);
      }
      game.showMe();
      expect([game.isWon, game.run.missed.length]).to.deep.equal([true, 1]);
    }
  });

  it("the level with signatures names its assumption about time", () => {
    expect(gameAt(3).level.lesson).to.match(/three are enough, but only if .* in time\. PBFT .* four/);
  });

  it("Show me plays the search's attack, or counts the attacks", () => {
    const games = [1, 2, 3, 4].map(gameAt);
    for (const game of games) game.showMe();
    expect(games.map(({ isWon }) => isWon)).to.deep.equal([true, false, false, true]);
    expect(games[1]?.answer).to.contain("all 81 attacks").and.contain("none of them won").and.contain("every other message");
    expect(games.map((game) => game.comparison() !== null)).to.deep.equal([true, false, false, false]);
  });

  it("an attack that the student has changed is not called the search's", () => {
    const game = gameAt(1);
    game.showMe();
    click(game, 0);
    expect(game.answer).to.equal(null);
  });

  it("has addresses that no earlier chapter has", () => {
    expect([addressOfLevel(1), addressOfLevel(3), "#chapter=8", ""].map(levelIn)).to.deep.equal([1, 3, null, null]);
  });
});
