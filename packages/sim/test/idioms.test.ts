import { expect } from "chai";
import { IDIOMS, idiomPlan, played, type Script } from "./support/scripts.ts";

const REQUEST = 'client 0 submits "set x a"';
const fire = (timer: string, ...replicas: number[]) => replicas.map((id) => `fire ${id}'s timer ${timer}`);

describe("the idioms in the manual", () => {
  const tested: string[] = [];
  function idiom(heading: string, script: Script, check: (run: ReturnType<typeof played>) => void): void {
    tested.push(heading);
    it(`show what their heading says: ${heading}`, async () => {
      const run = played(await idiomPlan(heading, script));
      expect(run.missed).to.deep.equal([]);
      check(run);
    });
  }

  const falseTip = 'liar 3 tells 2: report {tip: {$votes: [{$kind: "header", $from: 3, view: 0, digest: <digest of nothing>}]}}';
  idiom("A signature that others pass on", { liar: 3, lines: [REQUEST, falseTip] }, ({ sent }) => {
    const [report] = sent("report", 1);
    expect(report).to.have.nested.property("fields.tip.all[0].signed.signer.id", 0);
    expect(report?.taken.has(2)).to.equal(true);
    expect(sent("report", 3).filter(({ dropped }) => dropped.has(2))).to.have.length(1);
  });

  const mixed = ["cut client 0 off from 2, 3", REQUEST, ...fire("slot", 2)];
  idiom("A certificate of two kinds of votes", { lines: mixed }, ({ sent }) => {
    expect([sent("backed", 0).length, sent("notarized", 0).length]).to.deep.equal([1, 0]);
  });

  idiom("Votes outside the phases", { lines: [REQUEST] }, ({ stats, sent }) => {
    expect([stats.answered, sent("final", 1).length]).to.deep.equal([1, 1]);
  });

  it("are all run here", () => {
    expect([...IDIOMS.keys()]).to.deep.equal(tested);
  });
});
