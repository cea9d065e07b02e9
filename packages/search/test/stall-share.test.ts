import { expect } from "chai";
import { StallShare } from "../src/driver/stall-share.ts";

const MS = { run: 100, suspicion: 300, confirmation: 6_000 };

/** A search in which each run that waits for a recovery stalls. Returns the looks that it has confirmed. */
function search(lookOf, afterStep = () => {}) {
  const share = new StallShare();
  const confirmed = [];
  for (let nowMs = 0, runs = 0; nowMs < 600_000;) {
    const look = share.allowsWaiting ? lookOf(runs++) : null;
    const isConfirmed = look !== null && share.suspect(look);
    const ms = isConfirmed ? MS.confirmation : MS[look === null ? "run" : "suspicion"];
    if (isConfirmed) confirmed.push(look);
    share.charge(ms, isConfirmed);
    nowMs += ms;
    afterStep((share.spentMs - MS.confirmation) / nowMs);
  }
  return confirmed;
}

describe("the share of stalls in the search of a program", () => {
  for (const [name, lookOf] of Object.entries({ alike: () => "same", different: String }))
    it(`is at most a fifth after the first one, whenever the search ends, if all look ${name}`, () => {
      const shares = [];
      search(lookOf, (share) => shares.push(share));
      expect(Math.max(...shares)).to.be.within(0.18, 0.2);
    });

  it("goes to a rare stall before a known one, but examines the known one again now and then", () => {
    expect(search((run) => (run === 9 ? "rare" : "common")).slice(0, 3)).to.eql(["common", "rare", "common"]);
  });
});
