import { expect } from "chai";
import { whyUnwanted } from "../../src/live/on-request.ts";

describe("power failures in a test on real processes", () => {
  it("come by themselves only for etcd and the built-in protocols", () => {
    expect(whyUnwanted("power-failure", { node: "etcd", app: undefined }, [])).to.equal(null);
    expect(whyUnwanted("power-failure", { protocol: "raft", service: "kv" }, [])).to.equal(null);
    for (const system of [
      { node: "cometbft", app: "./mine" },
      { protocol: "./mine.ts", service: "kv" },
    ]) {
      expect(whyUnwanted("power-failure", system, [])).to.contain("add --power-failures");
      expect(whyUnwanted("power-failure", system, ["power-failure"])).to.equal(null);
    }
  });
});

describe("restarts of one part of a node", () => {
  it("come only on request, because an application may rely on ending with its engine", () => {
    const system = { node: "cometbft", app: "./mine" };
    for (const name of ["kill-engine", "kill-app"] as const) {
      expect(whyUnwanted(name, system, [])).to.contain("add --restart-parts");
      expect(whyUnwanted(name, system, [name])).to.equal(null);
    }
    expect(whyUnwanted("kill", system, [])).to.equal(null);
  });
});
