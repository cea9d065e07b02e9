import { expect } from "chai";
import { inProject } from "../../test/support/project.ts";
import { Contender } from "../contender.ts";
import { ownCluster } from "../own-cluster.ts";
import { OPEN_CALLS } from "../sections/peers.ts";
import { usageIn, usageOf, versionOf } from "../servers.ts";

describe("a contender in a benchmark", () => {
  it("is measured by the processor time that its process has used", () => {
    const usedMs = ({ user, system } = process.cpuUsage()) => (user + system) / 1000;
    const before = usedMs();
    // The system rounds both times down to 10 ms.
    expect(usageOf(process.pid).cpuMs).to.be.within(before - 20, usedMs() + 20);
    expect(usageIn(" 2048   1:02.50\n")).to.deep.equal({ cpuMs: 62_500, residentBytes: 2 << 20 });
  });

  it("has no version if its program is missing", () => {
    expect(versionOf(process.execPath, "--version")).to.equal(process.versions.node);
    expect(versionOf(inProject("no-such-program"), "--version")).to.equal(null);
  });

  it("goes on after its pause, also with another number of clients", async function () {
    this.timeout(180_000);
    const contender = new Contender("PBFT", await ownCluster(inProject(), "pbft", 2));
    try {
      for (const clients of [1, 2]) {
        const turn = await contender.turn({ ...OPEN_CALLS, clients, outstanding: 20 }, 100);
        expect(Math.min(turn.perSecond, turn.medianMs, turn.serverMb)).to.be.above(0);
      }
    } finally {
      await contender.close();
    }
  });
});
