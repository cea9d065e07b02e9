import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { clientFile, clientsElsewhere, homeInFolder, leaseClient, leaseLyingClient } from "../../src/client/home.js";
import { createHostFolders } from "../../src/cluster/new-cluster.js";
import { ClusterPaths } from "../../src/cluster/paths.js";
import { takeLock } from "../../src/processes/lock.js";
import { Folders } from "../support/folders.js";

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
    expect((await homeInFolder(operator, false, new Set())).id).to.equal(31);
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
