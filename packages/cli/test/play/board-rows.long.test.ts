import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { Board, type BoardMove, type BoardPicture, type BoardRow, type Chip, openingText } from "@bft/counterexamples/board";
import { movesIn } from "@bft/counterexamples/board-moves";
import { expect } from "chai";
import { addTemplate } from "./levels.ts";

async function freePlay(template: string): Promise<Board> {
  return new Board(openingText({ protocol: await addTemplate(template), liars: [], ms: 14_000, mustFinish: false }));
}

function pictureOf(protocol: string, script: readonly string[], end = "end of faults; clients are idle"): BoardPicture {
  const lines = [...script, 'client 0 submits "set x a"'].map((line) => `0 ms  ${line}`);
  return new Board([`protocol: ${protocol}`, "script:", ...lines, `20000 ms  ${end}`].join("\n")).play([]).picture;
}

function rowOf({ views }: BoardPicture, view: number, label: string): BoardRow {
  return views[view]?.rows.find((row) => row.label === label) ?? expect.fail(`view ${view} has no row ${label}`);
}

function chipOf(picture: BoardPicture, label: string, from: number, to: number): Chip {
  return rowOf(picture, 0, label).cells[to]?.chips.find((chip) => chip.from === from) ?? expect.fail();
}

function moveOf({ click }: Chip): BoardMove {
  return click !== null && "add" in click ? click.add : expect.fail("this click adds no move");
}

const ballot = { view: "number", seq: "number", digest: "digest" } as const;

/** Each replica announces its batch, and then votes and commits without waiting. */
const announcing: CustomProtocol = {
  title: "Announcing",
  tolerates: "lies",
  clientsAsk: "all",
  phases: ["propose", "vote", "commit"],
  messages: {
    propose: { ...ballot, batch: "batch" },
    vote: { signed: ballot, attached: { reason: "number" } },
    commit: ballot,
    announce: { seq: "number", digest: "digest" },
  },
  certificates: { commits: { of: "commit", same: ["view", "seq", "digest"] } },
  start(replica) {
    const my = replica.remember({ hasAnnounced: false, hasVoted: false });
    return {
      justifies: ({ reason }) => reason === 1,
      advance() {
        const digest = my.hasVoted ? undefined : replica.take()?.digest;
        if (digest === undefined) return;
        if (!my.hasAnnounced) replica.tell({ kind: "announce", seq: 1, digest });
        my.hasAnnounced = true;
        if (replica.heard({ kind: "announce", seq: 1 }).size < replica.quorum) return;
        my.hasVoted = true;
        replica.tell({ kind: "vote", view: 0, seq: 1, digest, reason: 1 });
        replica.tell({ kind: "commit", view: 0, seq: 1, digest });
      },
    };
  },
};

describe("the rows of the board", () => {
  it("begin with what is sent before the first vote, and have evidence above its message", () => {
    addProtocol("./announcing.ts", announcing);
    const { views } = pictureOf("./announcing.ts", [], "end of faults; none must finish");
    expect(views[0]?.rows.map(({ label }) => label)).to.deep.equal(["announce", "propose", "vote-evidence", "vote", "commit"]);
  });

  it("have a decision in the view of its certificate, although its sender has begun the next number with view 0", async () => {
    const script = ["lose every propose from 1 to 0, 2, 3, 4, 5", "part 0, 1, 2, 3, 4 from 5"];
    const picture = pictureOf(await addTemplate("two-paths"), script);
    expect(picture.views[0]?.rows.map(({ label }) => label)).not.to.include("executes");
    expect(rowOf(picture, 1, "decided").isAfterFaults).to.equal(true);
    expect(rowOf(picture, 1, "executes").cells.map(({ executed }) => executed.length)).to.deep.equal([1, 1, 1, 1, 1, 1]);
    expect(picture.views[0]?.calmFrom).to.equal(null);
  });

  it("tell a message that arrives after the faults from one that stays lost", async () => {
    const [pbft, script] = [await addTemplate("pbft"), ["lose every commit from 0, 1, 2, 3 to 0, 1, 2, 3"]];
    const fatesAfter = (end: string) => {
      const chips = pictureOf(pbft, script, end).views.flatMap(({ rows }) =>
        rows.flatMap(({ cells }) => cells.flatMap((cell) => cell.chips)),
      );
      return chips.map(({ fate }) => fate);
    };
    expect(fatesAfter("end of faults; clients are idle; replicas resend at once")).to.include("resent");
    expect(fatesAfter("end of faults; none must finish")).to.include("lost").and.not.to.include("resent");
  });

  it("have one for each forwarded certificate, and a click loses one forward alone", async () => {
    const board = await freePlay("two-paths");
    const chip = chipOf(board.play([]).picture, "forward slow", 2, 0);
    const moves = movesIn(JSON.parse(JSON.stringify([moveOf(chip)]))) ?? expect.fail();
    const position = board.play(moves);
    const saved = new Board(position.transcript()).play([]);
    expect(chip.others).to.equal(0);
    expect(position.transcript()).to.include("the 2nd forward of view 0 from 2 to 0 is lost");
    for (const { picture } of [position, saved])
      expect(["forward fast", "forward slow"].map((label) => chipOf(picture, label, 2, 0).fate)).to.deep.equal([
        "arrives",
        "lost",
      ]);
    expect(chipOf(position.picture, "forward slow", 2, 0).click).to.deep.equal({ remove: 0 });
  });

  it("let a click lose one forward alone if a script delivers each message", async () => {
    const script = [
      '0 ms  client 0 submits "set x a"',
      "1 ms  deliver request from client 0 to 1",
      "99 ms  end of faults; none must finish",
    ];
    const board = new Board([`protocol: ${await addTemplate("two-paths")}`, "drop: 1", "script:", ...script].join("\n"));
    const untouched = board.play([]).picture;
    const proposals = [0, 2, 3, 4, 5].map((to) => moveOf(chipOf(untouched, "propose", 1, to)));
    const { picture } = board.play([...proposals, moveOf(chipOf(board.play(proposals).picture, "forward fast", 2, 0))]);
    expect(["forward fast", "forward slow"].map((label) => chipOf(picture, label, 2, 0).fate === "lost")).to.deep.equal([
      true,
      false,
    ]);
  });

  for (const template of ["pbft", "hotstuff", "tendermint", "simplex", "minimmit", "two-paths"])
    it(`strike out no proposal of ${template} in a run without moves`, async () => {
      const { views } = (await freePlay(template)).play([]).picture;
      const cells = views.flatMap(({ rows }) => rows.flatMap((row) => row.cells));
      expect(cells.flatMap(({ chips }) => chips.map(({ fate }) => fate))).not.to.include("unvoted");
    });
});
