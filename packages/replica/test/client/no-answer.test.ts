import { readFileSync, writeFileSync } from "node:fs";
import { expect } from "chai";
import { noQuorum, whyTooFew } from "../../src/client/request-failures.ts";
import type { ClusterConfig } from "../../src/cluster/config.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { LocalProcessFile } from "../../src/processes/process-file.ts";
import { Folders } from "../support/folders.ts";

describe("the explanation for a missing answer", () => {
  const folders = new Folders();
  let dir: string;
  let config: ClusterConfig;

  beforeEach(async () => {
    dir = folders.make();
    config = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
  });
  afterEach(() => folders.remove());

  /** Makes this test's process look like a running replica. */
  const running = (id: number) => new LocalProcessFile(new ClusterPaths(dir).process(id));

  it("is omitted if enough replicas can be reached", () => {
    expect(whyTooFew(dir, config, [2])).to.equal(null);
  });

  it("suggests restarting a replica that is down", () => {
    expect(whyTooFew(dir, config, [1, 3])).to.deep.equal({
      what: "replicas 1 and 3 are down; 2 of 4 replicas can be reached, but 3 are needed",
      next: `bring one back with: bft restart 1 --dir ${dir}`,
    });
  });

  it("suggests restarting as many replicas as are needed", () => {
    expect(whyTooFew(dir, config, [1, 2, 3])?.next).to.equal(`bring 2 back with: bft restart 1,2 --dir ${dir}`);
  });

  it("says whether the operation might still be executed", () => {
    const unanswered = { dir, config, unreachable: [1, 3], timeoutMs: 1_999.9 };
    const { what } = noQuorum({ ...unanswered, request: { client: 0, timestamp: 5 } });
    expect(what).to.match(
      /^no answer within 2 s: replicas 1 and 3 are down; .* are needed; the operation might still be executed$/,
    );
    expect(noQuorum({ ...unanswered, request: null }).what).to.match(/are needed; nothing was submitted$/);
  });

  it("suggests starting the cluster if all replicas are down", () => {
    expect(whyTooFew(dir, config, [0, 1, 2, 3])?.next).to.equal(`start the cluster with: bft up --dir ${dir}`);
  });

  it("suggests a newer file to a program that knows none of the present replicas", () => {
    const unreachable = [0, 1, 2, 3];
    const { what, message } = noQuorum({ dir: null, config, unreachable, timeoutMs: 9_999.95267, request: null });
    expect(what).to.match(/^no answer within 10 s: replicas 0, 1, 2 and 3 are out of reach/);
    expect(message).to.match(/; if all of them have been replaced, get a new file from bft client add$/);
    expect(whyTooFew(null, config, [1, 3])?.next).to.equal("check their hosts and the network between you and them");
  });

  // Only Linux has containers that share a kernel.
  if (process.platform === "linux")
    it("names replicas in another container", () => {
      running(1).serves();
      running(3).serves();
      for (const file of [1, 3].map(new ClusterPaths(dir).process))
        writeFileSync(file, readFileSync(file, "utf8").replace(/"container":"[^"]+"/, '"container":"another"'));
      expect(whyTooFew(dir, config, [1, 3])).to.deep.equal({
        what: "replicas 1 and 3 are in another container; 2 of 4 replicas can be reached, but 3 are needed",
        next: "use this command there",
      });
    });

  it("suggests waiting if the missing replicas are busy or still starting", () => {
    running(1).serves();
    running(3);
    expect(whyTooFew(dir, config, [1, 3])).to.deep.equal({
      what: "replica 3 is still starting, replica 1 is busy; 2 of 4 replicas can be reached, but 3 are needed",
      next: "wait and submit again",
    });
  });
});
