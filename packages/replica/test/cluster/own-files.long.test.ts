import { execFileSync } from "node:child_process";
import fs, { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { orNull } from "@bft/basics/errors";
import { expect } from "chai";
import { scaled } from "../../../../test/support/profile.ts";
import { createCluster } from "../../src/cluster/new-cluster.ts";
import { contentOf } from "../../src/cluster/own-files.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { foreignFilesIn, removeCluster } from "../../src/cluster/replace.ts";
import { writeSuperblock } from "../../src/disk/superblock.ts";
import { packParts } from "../../src/trace/packing.ts";
import { Folders } from "../support/folders.ts";

const RELEASES = fileURLToPath(new URL("../../../../test/releases", import.meta.url));

describe("the files of a cluster", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());
  const create = (dir: string, fresh = false) => createCluster({ dir, faults: 1, service: "kv", basePort: null, fresh });
  const write = (dir: string, name: string, text = "mine") => {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), text);
  };

  it("are all recognised in the clusters of every earlier release, so that deleting one leaves nothing", () => {
    const archives = readdirSync(RELEASES, { recursive: true, encoding: "utf8" }).filter((name) => /clusters.*\.tgz$/.test(name));
    expect(archives.length).to.be.above(80);
    for (const archive of archives) {
      const home = folders.make();
      execFileSync("tar", ["xzf", join(RELEASES, archive), "-C", home]);
      const dir = join(home, ".bft");
      expect(contentOf(dir).foreign, archive).to.deep.equal([]);
      removeCluster(dir);
      expect(readdirSync(dir), archive).to.deep.equal([]);
    }
  });

  it("are still recognised after a crash at any point of their deletion", () => {
    const { unlinkSync } = fs;
    for (let crashAt = 0, isDone = false; !isDone; crashAt += scaled(7, 1)) {
      const home = folders.make();
      execFileSync("tar", ["xzf", join(RELEASES, "3", "clusters", "f8cd-pbft-members.tgz"), "-C", home]);
      let count = 0;
      fs.unlinkSync = (path) => (count++ === crashAt ? expect.fail("a crash") : unlinkSync(path));
      syncBuiltinESMExports();
      isDone = orNull(() => removeCluster(join(home, ".bft"))) !== null;
      fs.unlinkSync = unlinkSync;
      syncBuiltinESMExports();
      expect(contentOf(join(home, ".bft")).foreign, `after ${crashAt} files`).to.deep.equal([]);
      expect(isDone && crashAt < 100, "the crashes happen").to.equal(false);
      folders.remove();
    }
  });

  it("are replaced even if they are damaged", async () => {
    const dir = folders.make();
    await create(dir);
    const paths = new ClusterPaths(dir);
    for (const file of [paths.config, paths.replicaKey(1), join(paths.replica(2), "record.json")]) writeFileSync(file, "{");
    await create(dir, true);
    expect(foreignFilesIn(dir)).to.deep.equal([]);
  });

  it("are replaced even if a power failure has emptied the configuration and all keys", async () => {
    const dir = folders.make();
    await create(dir);
    const paths = new ClusterPaths(dir);
    const keys = readdirSync(paths.keys).map((name) => join(paths.keys, name));
    for (const file of [paths.config, paths.copyOf(paths.config), ...keys.filter((key) => key.endsWith(".json"))])
      writeFileSync(file, "");
    await create(dir, true);
    expect(foreignFilesIn(dir)).to.deep.equal([]);
  });

  it("don't include the user's bundles, nor saved copies of a replica, of a proof or of a cluster", async () => {
    const dir = folders.make();
    const { replicas } = await create(dir);
    const paths = new ClusterPaths(dir);
    for (const name of ["service.js", "lies/mine.js"]) write(dir, name, "var __defProp = Object.defineProperty;");
    write(dir, "evidence/replica-0-two-commits-0123456789ab.json", `{"clusterId": "${"a".repeat(32)}"}`);
    writeSuperblock(paths.replica(1), { key: replicas[1]?.publicKey ?? "", logs: [], heard: null });
    for (const id of [9, 20260131]) cpSync(paths.replica(1), paths.replica(id), { recursive: true });
    await create(paths.converted);
    write(paths.converted, "replica-0/replica.log");
    expect(foreignFilesIn(dir).map((path) => relative(dir, path).split("/")[0])).to.have.members([
      ...["service.js", "lies", "evidence", "replica-9", "replica-20260131", "converted"],
    ]);
  });

  it("include a cluster.json that is a link to the configuration", async () => {
    const [dir, elsewhere] = [folders.make(), join(folders.make(), "shared.json")];
    await create(dir);
    renameSync(new ClusterPaths(dir).config, elsewhere);
    symlinkSync(elsewhere, new ClusterPaths(dir).config);
    expect(foreignFilesIn(dir)).to.deep.equal([]);
    await create(dir, true);
    expect(existsSync(elsewhere)).to.equal(true);
  });

  it("can lie on another disk: the link and the user's files there stay", async () => {
    const [dir, disk] = [folders.make(), folders.make()];
    symlinkSync(disk, new ClusterPaths(dir).replica(1));
    await create(dir);
    write(disk, "notes.txt");
    removeCluster(dir);
    expect([readdirSync(dir), readdirSync(disk)]).to.deep.equal([["replica-1"], ["notes.txt"]]);
  });

  it("are not deleted if a file of the user is in the way of the next cluster", async () => {
    const dir = folders.make();
    const { clusterId } = await create(dir);
    write(dir, "keys/replica-5.json");
    const larger = createCluster({ dir, faults: 2, service: "kv", basePort: null, fresh: true });
    expect(await larger.catch(({ message }: Error) => relative(dir, message.split(" ")[0] ?? ""))).to.equal(
      "keys/replica-5.json",
    );
    expect(readFileSync(new ClusterPaths(dir).config, "utf8")).to.contain(clusterId);
  });

  it("make room for new histories without touching the user's", async () => {
    const dir = folders.make();
    const names = ["client-1.1.jsonl", "client-2.1.jsonl.gz"];
    for (const name of names) write(dir, name);
    await packParts(dir, 0);
    expect(names.filter((name) => existsSync(join(dir, name)))).to.deep.equal(names);
  });
});
