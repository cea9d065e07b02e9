import { FLAWED } from "@bft/core/flaws";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { workSoFar } from "@bft/sim/work";
import { expect } from "chai";
import { Campaign } from "../src/campaign.ts";
import { JudgingShare } from "../src/driver/judging-share.ts";
import { TUNING } from "../src/tuning/table.ts";

describe("the share of suspected stalls in the search of a one-file protocol", () => {
  const usual = { ...TUNING.campaign };
  afterEach(() => Object.assign(TUNING.campaign, usual));

  it("is a half beyond the first credit, and a fifth once a stall is confirmed", () => {
    let nowMs = 0;
    const share = new JudgingShare(() => nowMs);
    function spentWithin(ms: number): number {
      const [endMs, beforeMs] = [nowMs + ms, share.spentMs];
      const work = () => {
        nowMs += 10;
      };
      while (nowMs < endMs)
        if (share.hasCredit) share.spend(work);
        else work();
      return share.spentMs - beforeMs;
    }
    expect(spentWithin(usual.stallsAtOnceMs)).to.equal(usual.stallsAtOnceMs);
    expect(spentWithin(60_000)).to.be.closeTo(30_000, 20);
    share.noteConfirmed();
    expect(spentWithin(60_000)).to.be.closeTo(12_000, 20);
  });

  it("lets the search play further views while a suspicion waits, and still confirms it", () => {
    TUNING.campaign.stallsAtOnceMs = 0;
    addProtocol("./shared.js", FLAWED["dbft-four"]?.(false) as CustomProtocol);
    const campaign = new Campaign(
      { protocol: "./shared.js", f: 1, replicas: 4 },
      { seed: 1, bound: null, liars: 0 },
      [],
      () => workSoFar() / 1_000,
    );
    const checkers: string[] = [];
    const step = () => campaign.step(({ violation }) => checkers.push(violation.checker));
    const views = () => campaign.survey.viewByView?.views ?? 0;
    while (campaign.stalling.length === 0 && checkers.length === 0) step();
    const viewsBefore = views();
    while (checkers.length === 0) step();
    expect(checkers).to.deep.equal(["liveness"]);
    expect(views()).to.be.above(viewsBefore);
    expect(campaign.judging?.skipped, "the suspicions that came meanwhile").to.be.above(0);
  });
});
