import { expect } from "chai";
import { asksForChange, flagNotForNodes, refuseUnfitFlags } from "../src/lifecycle/settings.ts";

const asking = (settings: object) => ({ dir: ".bft", fresh: false, ...settings });

describe("the settings of bft up", () => {
  it("name the flag that nodes don't have", () => {
    const flags = [{ faults: 2, app: "noop" }, { basePort: 7000 }, { viewChangeMs: 900 }].map(asking).map(flagNotForNodes);
    expect(flags).to.deep.equal([undefined, "port", "view-timeout"]);
  });

  it("refuse what a protocol of this kind cannot use", () => {
    const refusing = (protocol: string, settings: object) => () => refuseUnfitFlags(protocol, asking(settings));
    expect(refusing("pbft", { roundMs: 5 })).to.throw("--round works only for a single-shot protocol");
    expect(refusing("bracha", { trace: "off" })).to.throw("come from its traces; omit --trace");
    expect(refusing("bracha", { trace: "full", auth: "signatures", roundMs: 5 })).not.to.throw();
  });

  it("tell a change of a cluster from its description", () => {
    expect([{ protocol: "pbft" }, { regions: null }].map(asking).map(asksForChange)).to.deep.equal([false, true]);
  });
});
