import fs, { writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { mock } from "node:test";
import { range } from "@bft/core";
import { expect } from "chai";
import { clientFile, clientsElsewhere, homeInFolder, leaseClient, leaseLyingClient } from "../../src/client/home.ts";
import { loadCluster } from "../../src/cluster/directory.ts";
import { createHostFolders } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { takeLock } from "../../src/processes/lock.ts";
import { Folders } from "../support/folders.ts";

describe("client identities", () => {
  const folders = new Folders();
  let paths: ClusterPaths;

  beforeEach(() => {
    paths = new ClusterPaths(folders.make());
  });
  afterEach(() => folders.remove());

  it("a client gets the lowest free identity", () => {
    const first = leaseClient(paths, 4);
    expect([first.id, leaseClient(paths, 4).id]).to.deep.equal([0, 1]);
    first.release();
    expect(leaseClient(paths, 4).id).to.equal(0);
  });

  it("many clients of one process read a number of files that is linear in their number", () => {
    const reading = mock.method(fs, "readFileSync");
    syncBuiltinESMExports();
    try {
      const leases = range(40).map(() => leaseClient(paths, 40));
      expect(leases.map(({ id }) => id)).to.deep.equal(range(40));
      expect(reading.mock.callCount()).to.be.within(40, 10 * 40);
      for (const lease of leases) lease.release();
    } finally {
      reading.mock.restore();
      syncBuiltinESMExports();
    }
  });

  it("releasing an identity twice does not take it away from the next client", () => {
    const first = leaseClient(paths, 4);
    first.release();
    expect(leaseClient(paths, 4).id).to.equal(0);
    first.release();
    expect(leaseClient(paths, 4).id).to.equal(1);
  });

  it("no program of this machine gets an identity that a program elsewhere has", () => {
    leaseClient(paths, 4).release();
    writeFileSync(paths.clientGiven(0), "web1");
    expect(leaseClient(paths, 4).id).to.equal(1);
    expect(leaseClient(paths, 4, new Set([2])).id).to.equal(3);
    expect([...clientsElsewhere(paths.dir)]).to.deep.equal([["web1", 0]]);
  });

  it("the last identity stays in the operator's folder, which needs one to take back the others", async () => {
    const hosts = ["a", "b", "c", "d"].map((host) => ({ host, port: 7000, folder: host }));
    await createHostFolders({ dir: join(paths.dir, "cluster"), service: "kv", hosts });
    const operator = join(paths.dir, "cluster", "operator");
    for (let i = 0; i < 31; i++) await clientFile(operator, `web${i}`);
    const why = await clientFile(operator, "web31").catch(({ message }: Error) => message);
    expect(why).to.match(/all 32 client identities .* end the rights of one that has a file: bft client revoke <name>/);
    expect(homeInFolder(operator, await loadCluster(operator), false, new Set()).id).to.equal(31);
  });

  it("suggests at most as many clients as a cluster can have", () => {
    const why = (clients: number) => {
      for (let id = 0; id < clients; id++) takeLock(paths.clientLease(id));
      try {
        leaseClient(paths, clients);
      } catch (error) {
        return String(error);
      }
      return "";
    };
    expect(why(4)).to.include("bft up --clients 8");
    expect(why(600)).to.include("bft up --clients 1000");
    expect(why(1000)).to.match(/stop a program that uses one$/);
  });

  it("a lying client prefers an identity that has never been used", () => {
    const taken = Array.from({ length: 4 }, () => {
      const lease = leaseLyingClient(paths, 6);
      lease.release();
      return lease.id;
    });
    expect(taken).to.deep.equal([5, 4, 3, 5]);
  });

  it("a lying client never gets an identity in the lower half of the range", () => {
    expect([leaseLyingClient(paths, 4).id, leaseLyingClient(paths, 4).id]).to.deep.equal([3, 2]);
    expect(() => leaseLyingClient(paths, 4)).to.throw(/all identities for lying clients are in use/);
  });
});
