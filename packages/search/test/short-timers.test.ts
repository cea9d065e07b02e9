import { addProtocol } from "@bft/core/protocols";
import { expect } from "chai";
import { beginningOf, Cluster } from "../src/targets/plain/cluster.ts";
import { Setting } from "../src/targets/plain/setting.ts";
import { hasShortWork } from "../src/targets/plain/short-timers.ts";

/** Whether the search sees work in a timer of this share of the timeout, before and after it has fired. */
function workAround(deed: "writes" | "asks", share: number): readonly boolean[] {
  const protocol = `./timer-${deed}-${share}.js`;
  addProtocol(protocol, {
    title: "One timer",
    tolerates: "lies",
    messages: { missing: { seq: "number" }, vote: { seq: "number", digest: "digest" } },
    certificates: { qc: { of: "vote", same: ["seq", "digest"] } },
    start(replica) {
      const my = replica.remember({ isWritten: false });
      return {
        advance() {
          if (!replica.waited("short", share * replica.timeout)) return;
          if (deed === "writes") my.isWritten = true;
          else replica.tell({ kind: "missing", seq: 1 });
        },
      };
    },
  });
  const setting = new Setting({ protocol, f: 1 });
  const cluster = new Cluster(beginningOf({ setting, correct: [0, 1, 2, 3], liars: [] }), false);
  cluster.apply({ kind: "start", to: 0, at: 0 });
  const before = hasShortWork(setting);
  const said = cluster.apply({ kind: "timer", timer: cluster.node(0).nextTimer.name, to: 0, at: 0 });
  expect(said).to.have.length(deed === "asks" ? 1 : 0);
  return [before, hasShortWork(setting)];
}

describe("the search plays for a restart within a timer", () => {
  it("once a replica has written something at the end of a short one", () => {
    expect(workAround("writes", 0.1)).to.deep.equal([false, true]);
  });

  it("neither if a short timer only asks for a block, as in Moonshot, nor within a timeout", () => {
    expect([workAround("asks", 0.1), workAround("writes", 1)].flat()).to.deep.equal([false, false, false, false]);
  });
});
