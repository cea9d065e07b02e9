import { Board, openingText } from "@bft/counterexamples/board";
import { expect } from "chai";
import { keptRunOf } from "../../src/flaws/source.ts";
import { addTemplate } from "./levels.ts";

describe("the board of a template", () => {
  for (const name of ["chained-hotstuff", "fast-hotstuff", "two-phase-hotstuff", "ibft", "zyzzyva"])
    it(`has each message that the story of ${name} points at`, async () => {
      const position = new Board(keptRunOf(name, await addTemplate(name))).play([]);
      const { views, liars } = position.picture;
      const arrows = position.report()?.scenes.flatMap(({ beats }) => beats.flatMap((beat) => beat.arrows)) ?? [];
      const missing = arrows.filter(({ view, kind, from, to }) => {
        const row = views.find((each) => each.view === view)?.rows.find(({ message }) => message === kind);
        return !liars.includes(to) && !row?.cells[to]?.chips.some((chip) => chip.from === from);
      });
      expect(arrows).not.to.be.empty;
      expect(missing).to.deep.equal([]);
    });

  it("draws an execution in the view of its deciding vote, which is not late although the replica has gone on", async () => {
    // In Minimmit, three votes end a view, and five decide it.
    const protocol = await addTemplate("minimmit");
    const position = new Board(openingText({ protocol, liars: [], ms: 1_000, mustFinish: false })).play([]);
    const [first] = position.picture.views;
    const cellsOf = (kind: string | null) => first?.rows.find(({ message }) => message === kind)?.cells ?? expect.fail();
    for (const [replica, { executed, tick }] of cellsOf(null).entries()) {
      expect(executed).to.deep.equal([0]);
      expect(position.inspect(replica, tick - 1, 0).standing).to.include(`in view ${(first?.view ?? 0) + 1},`);
      expect(cellsOf("vote")[replica]?.chips.map(({ fate }) => fate))
        .to.have.lengthOf(6)
        .and.not.include("late");
    }
  });

  it("counts stake in what a replica waits for", () => {
    const position = new Board(`protocol: tendermint
stakes: 3, 2, 2, 1, 1
script:
   0 ms  lose every prevote from 0, 1 to 4
   0 ms  lose every precommit from 0, 1 to 4
   0 ms  client 0 submits "set x a"
  50 ms  end of faults; none must finish`).play([]);
    const { tick = 0 } = position.picture.views[0]?.rows.find(({ message }) => message === "prevote")?.cells[4] ?? {};
    expect(position.inspect(4, tick, 0).waits).to.include(
      "prevote for a in round 0: it needs stake 7, and has heard only replicas 2, 3 and 4",
    );
  });
});
