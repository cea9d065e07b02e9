import { FLAWED } from "@bft/core/flaws";
import { addProtocol } from "@bft/core/protocols";
import { workSoFar } from "@bft/sim/work";
import { expect } from "chai";
import { Urgency } from "../src/driver/urgency.ts";
import { Portfolio } from "../src/portfolio.ts";
import { TUNING } from "../src/tuning/table.ts";

describe("a suspected stall", () => {
  const usual = { ...TUNING.confirmations };
  afterEach(() => Object.assign(TUNING.confirmations, usual));

  it("gets its verdict before the search plays another view", () => {
    // With this, even the short runs of a small protocol are paused.
    TUNING.confirmations.piecesAtOnce = 1;
    addProtocol("./urgent.js", FLAWED["tendermint-draft"](false));
    const portfolio = new Portfolio({ protocol: "./urgent.js", f: 1 }, { seed: 1, bound: null }, () => workSoFar() / 1000);
    while (portfolio.stalling.length === 0) expect(portfolio.step()).to.equal(null);
    const { views } = portfolio.survey.viewByView;
    let steps = 0;
    for (; portfolio.stalling.length > 0; steps++) portfolio.step();
    expect(steps).to.be.above(1);
    expect(portfolio.survey.viewByView.views).to.equal(views);
  });

  it("loses its precedence if it repeats a refuted one or a finding, or if it seems endless", () => {
    const urgency = new Urgency();
    urgency.noteWork("refuted", 1, true);
    urgency.noteWork("endless", usual.urgentMs, false);
    urgency.noteWork("begun", 1, false);
    urgency.noteFinding({ violation: { checker: "agreement" } });
    expect(["refuted", "endless", "begun", "new"].filter((look) => urgency.isUrgent(look))).to.deep.equal(["begun", "new"]);
    urgency.noteFinding({ violation: { checker: "liveness" } });
    expect(urgency.isUrgent("new")).to.equal(false);
  });
});
