import { expect } from "chai";
import type { ApplicationSubject } from "../../src/subjects/application.js";
import { ApplicationAndNodesSubject } from "../../src/subjects/application-and-nodes.js";
import type { RealClusterSubject } from "../../src/subjects/real-cluster.js";

function coverageFor(...requested: string[]) {
  const simulated = { coverage: () => ({ obstacles: ["it does not start"], application: { requested } }) };
  const real = { coverage: () => ({ obstacles: [] }) };
  const parts = [simulated as unknown as ApplicationSubject, real as unknown as RealClusterSubject] as const;
  const { application, obstacles, notTested } = new ApplicationAndNodesSubject(...parts, true).coverage([], false);
  return { requested: application?.requested, obstacles, notTested };
}

describe("a test of an application in the simulation and on real nodes", () => {
  it("lets the real nodes answer for the faults that they have", () => {
    const notTested = ["a part of the simulation, because it does not start"];
    expect(coverageFor("kill")).to.deep.equal({ requested: [], obstacles: [], notTested });
  });

  it("needs the simulation for a named fault that real nodes lack", () => {
    expect(coverageFor("kill", "rounds")).to.deep.equal({
      requested: ["rounds"],
      obstacles: ["it does not start"],
      notTested: [],
    });
  });
});
