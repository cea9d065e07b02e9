import { expect } from "chai";
import { explained, faulty, REQUEST } from "../explain/support.ts";

describe("the list of faults", () => {
  it("names each kind, although one would explain the failure", () => {
    const replicas = [
      { links: faulty(0, 4, [1], { cut: true }) },
      { behaviour: "silent", links: faulty(1, 4, [0], { delayMs: 200 }) },
      "down",
      "paused",
    ] as const;
    expect(explained(REQUEST, { replicas }).faults).to.deep.equal([
      "replica 1 lies (silent)",
      "replica 2 is down",
      "replica 3 is paused",
      "links from replica 0 to replica 1 are cut",
      "links from replica 1 to replica 0: 200 ms late",
    ]);
  });

  it("names a fault of all links once", () => {
    const replicas = [0, 1, 2, 3].map((id) => ({ links: faulty(id, 4, [0, 1, 2, 3], { drop: 0.5 }) }));
    expect(explained(REQUEST, { replicas }).faults).to.deep.equal(["links between all replicas: 50% dropped"]);
  });
});
