import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { Board, type BoardMove, type BoardPosition, openingText, type PictureCell } from "@bft/counterexamples/board";
import {
  attackOn,
  BOARD_LEVELS,
  type BoardLevel,
  captionOf,
  countText,
  doubtAbout,
  notesOf,
  offersMove,
  RULE_LESSONS,
  wholeOf,
} from "@bft/play";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.ts";
import { keptRunOf } from "../../src/flaws/source.ts";
import { cellsIn, checkClaims, hasOwn, isFull } from "./claims.ts";
import { addTemplate, boardOf, randomMove } from "./levels.ts";

const levelNamed = (name: string) => BOARD_LEVELS.find((level) => level.name === name) ?? expect.fail(name);
const lose = (message: string, from: number, to: number): BoardMove => ({ kind: "lose", message, view: 0, seq: 1, from, to });

function cellAt({ picture }: BoardPosition, view: number, label: string, replica: number): PictureCell {
  const rows = picture.views.find((each) => each.view === view)?.rows;
  return rows?.find((row) => row.label === label)?.cells[replica] ?? expect.fail(`view ${view} has no row ${label}`);
}

function countAt(...place: Parameters<typeof cellAt>): string {
  return countText(cellAt(...place).tally ?? expect.fail("this cell has no slots"));
}

async function attacked(name: string, hasRule = false): Promise<BoardPosition> {
  const level = levelNamed(name);
  return (await boardOf(level, hasRule ? wholeOf(level) : name)).play(attackOn(level));
}

/** In PBFT, a replica commits once its prepares are full, and not before. Without `decided`, it executes likewise. */
function checkSlotsAgainstPbft({ picture }: BoardPosition): void {
  for (const { view, row, cell, replica, where } of cellsIn(picture)) {
    const cellOf = (message: string | null) => view.rows.find((each) => each.message === message)?.cells[replica];
    const [prepares, commits] = [cellOf("prepare"), cellOf("commit")];
    const hasExecuted = (cellOf(null)?.executed.length ?? 0) > 0;
    const isTold = cellOf("decided")?.chips.some(({ isInTime }) => isInTime) === true;
    if (row.message === "commit" && hasOwn(cell)) expect(isFull(prepares?.tally), where).to.equal(true);
    if (row.message === null && hasExecuted && !isTold) expect(isFull((commits ?? prepares)?.tally), where).to.equal(true);
    if (row.message === "prepare" && isFull(cell.tally) && cell.remark === null)
      expect(hasOwn(commits) || picture.endings[replica]?.executed.length !== 0, where).to.equal(true);
  }
}

describe("the cards of the board", () => {
  for (const level of BOARD_LEVELS)
    it(`of ${level.name} say what is true, before and after its attack, and with its rule`, async () => {
      const untouched = (await boardOf(level)).play([]);
      for (const position of [untouched, await attacked(level.name), await attacked(level.name, true)]) {
        checkClaims(position);
        if (RULE_LESSONS.includes(level)) checkSlotsAgainstPbft(position);
      }
    });

  it("say what is true after seeded random moves", async () => {
    for (const seed of seeds(9, 54)) {
      const random = new Random(seed, "cards");
      const level = RULE_LESSONS[seed % RULE_LESSONS.length] ?? expect.fail();
      const board = await boardOf(level, seed % 2 === 0 ? level.name : "pbft");
      const moves = attackOn(level).filter(() => random.chance(0.5));
      for (const _ of range(6)) {
        const position = board.play(moves);
        try {
          checkClaims(position);
          checkSlotsAgainstPbft(position);
        } catch (error) {
          expect.fail(`seed ${seed}: ${(error as Error).message}\n${JSON.stringify(moves)}`);
        }
        const move = randomMove(position, random);
        if (move !== null) moves.push(move);
      }
    }
  });

  for (const name of ["chained-hotstuff", "dbft-lock", "fab", "fast-hotstuff", "ibft", "tendermint-draft", "two-phase-hotstuff"])
    it(`of the finding ${name} say what is true`, async () => {
      checkClaims(new Board(keptRunOf(name, await addTemplate(name))).glance([]));
    });

  for (const name of ["hotstuff", "minimmit", "simplex", "tendermint", "two-paths"])
    it(`of ${name} say what is true, and have full slots where it decides`, async () => {
      const position = new Board(
        openingText({ protocol: await addTemplate(name), liars: [], ms: 1_000, mustFinish: false }),
      ).play([]);
      checkClaims(position);
      expect(cellsIn(position.picture).some(({ cell }) => isFull(cell.tally))).to.equal(true);
    });

  it("count the pre-prepare as the primary's vote, and let no other vote take its slot", async () => {
    const position = await attacked("no-commit-phase");
    expect(range(4).map((id) => countAt(position, 0, "prepare", id))).to.deep.equal([
      "3 of 3",
      "2 of 3 needed",
      "2 of 3 needed",
      "2 of 3 needed",
    ]);
    expect([1, 3].map((id) => cellAt(position, 0, "prepare", id).tally?.proposal)).to.deep.equal([{ from: 0 }, { from: null }]);
  });

  it("count names where votes have no signatures, and show no threshold if no guide has it", async () => {
    const level = levelNamed("no-signatures");
    const position = await attacked(level.name);
    expect(cellAt(position, 0, "commit", 1).chips.filter(({ isCounted }) => isCounted)).to.have.lengthOf(3);
    expect(cellAt(new Board(position.transcript()).play([]), 0, "commit", 1).tally).to.equal(null);
  });

  it("count a forged commit only for its signer once votes have signatures, and say so", async () => {
    const position = await attacked("no-signatures", true);
    const cell = cellAt(position, 0, "commit", 1);
    expect(cell.chips.filter(({ isCounted }) => isCounted).map(({ from }) => from)).to.deep.equal([0]);
    expect(notesOf(position.picture, cell, false)).to.include("from 0: doesn't count for replica 2, whose signature it lacks");
  });

  it("list a forged vote in the same words with signatures and without", async () => {
    const textsOf = ({ picture }: BoardPosition) => picture.moves.slice(-3).map(({ text }) => text.split(": ")[1]);
    const texts = ["prepare for Alice in the name of replica 2", "commit for Alice", "commit for Alice in the name of replica 2"];
    for (const hasRule of [false, true]) expect(textsOf(await attacked("no-signatures", hasRule))).to.deep.equal(texts);
  });

  it("cross out each lie that a rule refuses, even if a correct replica has sent the same words", async () => {
    for (const level of BOARD_LEVELS) {
      const { picture } = await attacked(level.name, true);
      const refused = cellsIn(picture).flatMap(({ cell }) => cell.chips.filter(({ fate }) => fate === "refused"));
      const indexes = refused.flatMap(({ click }) => (click !== null && "remove" in click ? click.remove : []));
      for (const index of indexes) expect(picture.moves[index]?.misfit, level.name).to.match(/^replica \d refuses it$/);
    }
  });

  it("give no count that is smaller than the number of their votes", async () => {
    const position = (await boardOf(levelNamed("empty-view-change"))).play([]);
    expect(cellAt(position, 0, "prepare", 1).tally?.has).to.equal(4);
    expect(countAt(position, 0, "prepare", 1)).to.equal("enough");
  });

  it("say who reports a request, and whose view-changes a new-view carries", async () => {
    const position = await attacked("trust-new-primary");
    const notesAt = (label: string, isSlips: boolean) => notesOf(position.picture, cellAt(position, 1, label, 2), isSlips);
    expect(notesAt("view-change", false)).to.deep.equal(["from 0, 2, 3: each reports Alice"]);
    expect(notesAt("new-view", true)).to.deep.equal(["with the view-changes of 1, 2, 3"]);
  });

  it("name each size of certificate", async () => {
    expect(countAt(await attacked("zyzzyva"), 2, "response", 3)).to.equal("3 of 4 needed for “all”");
  });

  it("count stake", () => {
    const script = ["lose every prevote from 0, 1 to 4", 'client 0 submits "set x a"'].map((line) => `0 ms  ${line}`);
    const lines = [
      "protocol: tendermint",
      "stakes: 3, 2, 2, 1, 1",
      "script:",
      ...script,
      "50 ms  end of faults; none must finish",
    ];
    expect(countAt(new Board(lines.join("\n")).play([]), 0, "prevote", 4)).to.equal("stake 4 of 7 needed");
  });

  it("have slots only at the next leader of a chain, which counts votes although it has entered its view", async () => {
    const { picture } = new Board(keptRunOf("chained-hotstuff", await addTemplate("chained-hotstuff"))).glance([]);
    const cells = picture.views[0]?.rows.find(({ message }) => message === "vote")?.cells ?? [];
    expect(cells.map(({ tally }) => tally && countText(tally))).to.deep.equal([null, null, "3 of 3", null]);
  });

  it("show who times out, and who only follows", async () => {
    const { rows = [], interludes = [] } = (await attacked("no-commit-phase")).picture.views[0] ?? {};
    expect(interludes.map(({ before }) => before)).to.deep.equal([rows.length]);
    expect(interludes[0]?.incidents.map(({ text }) => text)).to.deep.equal([
      "follows the others to view 1",
      ...new Array(3).fill("gives up on view 0"),
    ]);
  });

  const REASONS = [
    ["no-commit-phase", false, 1, "view-change", 1, 0, "too late for its new-view"],
    ["no-signatures", false, 0, "prepare", 2, 1, "for Alice"],
    ["trust-the-primary", true, 0, "decided", 1, 0, "refused: it has no signed votes as proof"],
    ["primary-counts-twice", true, 0, "prepare", 1, 0, "refused: the primary's pre-prepare is already its vote"],
    ["no-signatures", true, 0, "prepare", 1, 0, "refused: it lacks the signature of replica 2"],
    ["trust-new-primary", true, 1, "pre-prepare", 2, 1, "gets no vote: the new-view reports Alice"],
  ] as const;
  for (const [name, hasRule, view, label, to, from, why] of REASONS)
    it(`say why a message has no effect: ${why}`, async () => {
      const { chips } = cellAt(await attacked(name, hasRule), view, label, to);
      expect(chips.find((chip) => chip.from === from)?.why).to.equal(why);
    });

  it("say why a proposal has no effect that comes from a backup, without a new-view, or after another one", async () => {
    const [level, early] = [levelNamed("trust-new-primary"), levelNamed("few-prepares")];
    const proposal = (person: string, view: number, from: number): BoardMove => {
      const wording = `pre-prepare {view: ${view}, seq: 1, digest: <digest of set seat ${person}>, batch: <batch of set seat ${person}>}`;
      return { kind: "lie", view, from, to: 2, wording };
    };
    const position = (await boardOf(level)).play([
      lose("commit", 0, 2),
      lose("commit", 0, 3),
      proposal("Alice", 0, 1),
      proposal("Bob", 1, 1),
    ]);
    const twice = (await boardOf(early)).play([proposal("Alice", 0, 0), proposal("Bob", 0, 0)]);
    const reasonsIn = (cell: PictureCell) => cell.chips.flatMap(({ why }) => why ?? []);
    expect(reasonsIn(cellAt(position, 0, "pre-prepare", 2))).to.deep.equal(["refused: replica 1 is not the primary"]);
    expect(reasonsIn(cellAt(position, 1, "pre-prepare", 2))).to.deep.equal(["gets no vote: it has no new-view"]);
    expect(reasonsIn(cellAt(twice, 0, "pre-prepare", 2)).join()).to.match(/^gets no vote: it has voted for (Alice|Bob)$/);
  });

  it("say why full slots lead to nothing", async () => {
    expect(cellAt(await attacked("empty-view-change"), 0, "commit", 3).remark).to.equal(
      "but it has accepted no such pre-prepare",
    );
    expect(cellAt(await attacked("empty-view-change", true), 0, "commit", 3).remark).to.include("no such pre-prepare");
    const unprepared = (await boardOf(levelNamed("empty-view-change"))).play([lose("prepare", 1, 3), lose("prepare", 2, 3)]);
    expect(cellAt(unprepared, 0, "commit", 3).remark).to.equal("but it has too few votes in the prepare phase");
    const stuck = new Board(keptRunOf("dbft-lock", await addTemplate("dbft-lock"))).glance([]);
    expect(cellAt(stuck, 0, "prepare-response", 0).remark).to.equal("but it sends a change-view, and no commit");
  });

  it("have a row for the new-view that a silent liar owes, and the replica waits for that, and not for view-changes", async () => {
    const position = (await boardOf(levelNamed("trust-new-primary"))).play([lose("commit", 0, 2), lose("commit", 0, 3)]);
    expect(position.picture.views[1]?.rows.map(({ label }) => label)).to.deep.equal([
      "view-change",
      "new-view",
      "pre-prepare",
      "prepare",
      "commit",
    ]);
    for (const label of ["view-change", "new-view", "pre-prepare", "commit"])
      expect(position.inspect(2, cellAt(position, 1, label, 2).tick, 1).waits).to.deep.equal([
        "new-view from primary 1",
        "pre-prepare from primary 1",
      ]);
  });
});

describe("the caption of a level", () => {
  async function textOf(
    level: BoardLevel,
    scene: Readonly<{ moves: readonly BoardMove[]; isWhole?: boolean; isSolution?: boolean }>,
  ) {
    const { moves, isWhole = false, isSolution = false } = scene;
    const broken = (await boardOf(level)).play(moves);
    const shown = isWhole ? (await boardOf(level, wholeOf(level))).play(moves) : broken;
    const difference = isWhole ? broken.differenceTo(shown) : null;
    const { tone, lead, text, detail } = captionOf(
      { picture: shown.picture, moves, isWhole, isSolution, difference },
      { kind: "level" },
    );
    return `${tone}: ${[lead, text, detail].join(" ").trim()}`;
  }

  it("speaks of the seat, and calls only the player's own fork a win", async () => {
    const level = levelNamed("no-commit-phase");
    const moves = attackOn(level);
    const fork = "The seat is sold twice: replica 0 gives it to Alice, but replica 3 gives it to Bob. That is a fork.";
    expect(await textOf(level, { moves: [] })).to.equal(
      "plain: Replicas 0 to 3 give the seat to Alice. This is the run without your moves.",
    );
    expect(await textOf(level, { moves })).to.include(`good: You win! ${fork}`);
    expect(await textOf(level, { moves, isSolution: true })).to.include(`plain: ${fork}`);
    expect(await textOf(levelNamed("trust-new-primary"), { moves: [lose("commit", 0, 2), lose("commit", 0, 3)] })).to.equal(
      "plain: Replica 0 gives the seat to Alice. Replicas 2 and 3 have not decided.",
    );
  });

  it("doesn't say that the seat is sold twice if one side of the fork is an empty proposal", async () => {
    const level = levelNamed("trust-the-primary");
    const position = (await boardOf(level)).play([]);
    const { questions = [] } =
      position.inspect(2, cellAt(position, 0, "decided", 2).tick, 0).lies.find(({ message }) => message === "decided") ?? {};
    const words = questions.map(({ choices }) => (choices.find(({ text }) => text === "an empty proposal") ?? choices[0])?.words);
    const lie: BoardMove = { kind: "lie", view: 0, from: 0, to: 2, wording: `decided {${words.join(", ")}}` };
    expect(await textOf(level, { moves: [...attackOn(level).slice(0, 1), lie] })).to.include(
      "The replicas disagree: replica 1 gives the seat to Alice, but replica 2 executes an empty proposal.",
    );
  });

  const STOPS = {
    "no-commit-phase": "replica 0 doesn't give the seat to Alice. It has 1 of the 3 votes that it needs in the commit phase.",
    "empty-view-change": "the view-change of replica 1 reports Alice.",
    "trust-new-primary":
      "replica 2 doesn't send its prepare for Bob. The pre-prepare message from replica 1 gets no vote: the new-view reports Alice.",
    "no-signatures":
      "replica 1 doesn't send its commit for Alice. The liar's prepare doesn't count for replica 2, whose signature it lacks.",
    "primary-counts-twice":
      "replica 1 doesn't send its commit for Alice. The prepare message from replica 0 is refused: the primary's pre-prepare is already its vote.",
    zyzzyva: "replica 3 sends its order-request for Bob instead.",
  };
  for (const [name, stop] of Object.entries(STOPS))
    it(`says where the rule of ${name} stops the attack`, async () => {
      const text = await textOf(levelNamed(name), { moves: attackOn(levelNamed(name)), isWhole: true });
      expect(text)
        .to.match(/^good: With the rule, there is no fork\. /)
        .and.include(`In the green frame, ${stop}`);
    });
});

describe("the caption of a finding", () => {
  const retrial = {
    violation: "fork",
    isOtherFile: true,
    isUnchecked: false,
    misfit: null,
    isUnconfirmed: false,
    search: "bft test ./fixed.ts",
  };
  const misfit = { line: 3, reason: "nobody sends this" };
  const CASES = [
    ["dbft-repaired", {}, /^good: The fork is gone from this run\. .* Another attack might still work\. Search again: bft test/],
    ["dbft-repaired", { isUnconfirmed: true }, /^good: The fork is gone from this run\. .* Another attack might still work/],
    ["dbft-repaired", { misfit }, /^good: The fork is gone from this run\. .* The attack no longer fits/],
    ["dbft-repaired", { isUnchecked: true }, /^plain: Replica .* This run was not checked for the finding's fork\.$/],
    ["dbft", {}, /^bad: The fork is still there\. +A fork: /],
    ["dbft", { isOtherFile: false }, /^bad: A fork: /],
    ["dbft", { violation: "stall" }, /^bad: In place of the stall, this run has a fork\./],
  ] as const;
  for (const [file, change, expected] of CASES)
    it(`says whether the violation is gone: ${file} ${JSON.stringify(change)}`, async () => {
      const { picture } = new Board(keptRunOf("dbft", await addTemplate(file))).play([]);
      const scene = { picture, moves: [], isWhole: false, isSolution: false, difference: null };
      const { tone, lead, text, detail } = captionOf(scene, { kind: "finding", retrial: { ...retrial, ...change }, had: null });
      expect(`${tone}: ${[lead, text, detail].join(" ").trim()}`).to.match(expected);
    });

  it("says that the attack no longer fits only if the replay has left the script", () => {
    expect(doubtAbout(retrial)).to.equal(null);
    expect(doubtAbout({ ...retrial, misfit })).to.equal(
      "From line 3 of the file on, the attack no longer fits: nobody sends this.",
    );
    expect(doubtAbout({ ...retrial, isUnconfirmed: true })).to.match(/^The file doesn't record .* caused the fork\.$/);
  });
});

describe("the order of the levels", () => {
  it("introduces one kind of move at a time, and no attack needs a later kind", () => {
    expect(BOARD_LEVELS.flatMap(({ introduces }) => introduces ?? [])).to.deep.equal(["lose", "lie", "timeout"]);
    for (const level of BOARD_LEVELS) {
      const kinds = new Set(attackOn(level).map(({ kind }) => (kind === "lose" || kind === "lie" ? kind : "timeout")));
      expect(
        [...kinds].filter((kind) => !offersMove(level, kind)),
        level.name,
      ).to.deep.equal([]);
      if (level.introduces === "lose" || level.introduces === "lie") expect([...kinds]).to.deep.equal([level.introduces]);
    }
  });
});
