import { spawnSync } from "node:child_process";
import { expect } from "chai";
import { heapOptions } from "../../src/control/heap-options.ts";

describe("a replica's heap", () => {
  it("is that of Node.js in a cluster with the default clients, or on a host with a free core", () => {
    expect(heapOptions({ clients: 32, replicas: 4, cores: 2 })).to.deep.equal([]);
    expect(heapOptions({ clients: 200, replicas: 4, cores: 8 })).to.deep.equal([]);
  });

  it("has a larger young generation with many clients on few cores", () => {
    const young = `for (let count = 0; count < 5000; count++) globalThis.garbage = new Array(1000);
      v8.getHeapSpaceStatistics().find((space) => space.space_name === "new_space").space_size`;
    const bytesWith = (options: readonly string[]) => Number(spawnSync(process.execPath, [...options, "--print", young]).stdout);
    expect(bytesWith(heapOptions({ clients: 200, replicas: 4, cores: 2 }))).to.be.above(4 * bytesWith([]));
  });
});
