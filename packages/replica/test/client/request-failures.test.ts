import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { noQuorum } from "../../src/client/request-failures.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { Folders } from "../support/folders.ts";

describe("the error for a request without an answer", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("says why a replica has stopped by itself", async () => {
    const dir = join(folders.make(), "cluster");
    const config = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
    const paths = new ClusterPaths(dir);
    mkdirSync(paths.replica(2), { recursive: true });
    writeFileSync(paths.textLog(2), `${JSON.stringify({ whyEnded: "its disk is full" })}\n`);
    const { what } = noQuorum({ dir, config, unreachable: [1, 2], timeoutMs: 1000, request: null });
    expect(what).to.include("replicas 1 and 2 are down (replica 2: its disk is full); 2 of 4 replicas can be reached");
  });
});
