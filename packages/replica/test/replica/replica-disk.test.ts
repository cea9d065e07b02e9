import { existsSync, readdirSync, readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { type ClusterHere, DamageError, Identity, NEEDED_RELEASE, NewerError, type Superblock } from "@bft/core";
import { type ClusterConfig, ClusterPaths, createCluster } from "@bft/replica";
import { expect } from "chai";
import { readSuperblock, superblockPath, writeSuperblock } from "../../src/disk/superblock.ts";
import { adoptNext } from "../../src/earlier-clusters/earlier-clusters.ts";
import { ReplicaDisk } from "../../src/replica/replica-disk.ts";
import { Folders } from "../support/folders.ts";

describe("the files of a replica, at its start", () => {
  const folders = new Folders();
  let paths: ClusterPaths;
  let cluster: ClusterConfig;
  let here: ClusterHere;
  beforeEach(async () => {
    const dir = join(folders.make(), "c");
    paths = new ClusterPaths(dir);
    cluster = await createCluster({ dir, faults: 1, service: "kv", basePort: null });
    here = { id: cluster.clusterId, earlier: [], key: cluster.replicas[1]?.publicKey ?? "" };
  });
  afterEach(() => folders.remove());

  const open = () => {
    const disk = new ReplicaDisk(paths, 1, cluster);
    const identity = new Identity(disk, false);
    const decision = identity.enter(here);
    if (decision.role !== "member") throw new Error(`it is no member, but ${decision.role}`);
    const log = decision.record.logs.at(-1);
    if (log === undefined) throw new Error("it has no log");
    return { disk, identity, log, record: decision.record };
  };

  it("finds the same log again", () => {
    const { log } = open();
    expect(log.lost).to.equal(false);
    expect(open().log).to.deep.equal(log);
    expect(open().identity.whyLost).to.equal(null);
  });

  const noRecord = "its record.json is missing or damaged";
  for (const [what, why, lose] of [
    ["the whole folder", noRecord, () => rmSync(paths.replica(1), { recursive: true })],
    ["the record", noRecord, () => rmSync(superblockPath(paths.replica(1)))],
    ["a part of the record", noRecord, () => truncateSync(superblockPath(paths.replica(1)), 20)],
    ["the log", "its log is missing", ({ disk, log }) => rmSync(disk.logFolder(log.name), { recursive: true })],
  ] satisfies readonly (readonly [string, string, (opened: ReturnType<typeof open>) => void])[])
    it(`knows that votes can be lost if ${what} is gone`, () => {
      lose(open());
      const { log, identity } = open();
      expect(log.lost).to.equal(true);
      expect(identity.whyLost).to.equal(why);
      expect(open().log.lost, "until the log itself says so").to.equal(true);
    });

  it("sets the latest damaged log aside", () => {
    for (let count = 0; count < 2; count++) {
      const { identity, log } = open();
      writeFileSync(join(paths.replica(1), log.name, "fetched-1"), String(count));
      identity.note(log, new DamageError("its log is damaged"));
      const next = identity.enter(here);
      expect(next.role === "member" && next.record.logs.map(({ name, lost }) => [name === log.name, lost])).to.deep.equal([
        [false, true],
      ]);
      expect(identity.whyLost).to.equal("its log is damaged");
      expect(readFileSync(join(paths.replica(1), "damaged", "fetched-1"), "utf8")).to.equal(String(count));
      expect(existsSync(join(paths.replica(1), log.name))).to.equal(false);
    }
  });

  it("names the release that it needs, in a form that keeps releases up to 0.14.0 from starting", () => {
    const { key, logs, heard } = open().record;
    writeSuperblock(paths.replica(1), { key, logs, heard });
    expect(open().record).to.deep.equal({ key, logs, heard, needs: NEEDED_RELEASE });
    // Those releases need the checksum to match, and refuse to start if they don't know the last log's cluster.
    const record = { key, logs: [...logs, { cluster: `needs bft ${NEEDED_RELEASE}`, name: logs[0]?.name, lost: false }], heard };
    const text = JSON.stringify({ crc: crc32(JSON.stringify(record)), record });
    expect(readFileSync(superblockPath(paths.replica(1)), "utf8")).to.equal(text);
  });

  it("stays out, and changes nothing, if it needs a later release", () => {
    const record = { ...open().record, needs: "7.0.0" };
    writeSuperblock(paths.replica(1), record);
    const decision = new Identity(new ReplicaDisk(paths, 1, cluster), false).enter(here);
    expect(decision).to.deep.equal({ role: "newer", needs: "7.0.0", changes: [] });
    expect(readSuperblock(paths.replica(1))).to.deep.equal(record);
  });

  it("takes an intact record.json of an unknown form for newer, and not for a lost disk", () => {
    const record = { logs: "of another form" };
    writeFileSync(superblockPath(paths.replica(1)), JSON.stringify({ crc: crc32(JSON.stringify(record)), record }));
    expect(open).to.throw(NewerError);
  });

  it("names the log of an earlier release, and votes with it", () => {
    const { disk, log } = open();
    const folder = paths.replica(1);
    for (const name of readdirSync(disk.logFolder(log.name)))
      renameSync(join(disk.logFolder(log.name), name), join(folder, name));
    for (const name of [log.name, "record.json"]) rmSync(join(folder, name), { recursive: true });
    const expected: Superblock = {
      key: here.key,
      logs: [{ cluster: here.id, name: ".", lost: false }],
      heard: null,
      needs: NEEDED_RELEASE,
    };
    expect(open().record).to.deep.equal(expected);
    expect(readSuperblock(folder)).to.deep.equal(expected);
  });

  for (const [what, damage] of Object.entries({
    missing: (folder: string) => rmSync(folder, { recursive: true }),
    damaged: (folder: string) => truncateSync(join(folder, "protocol-0.log"), 20),
  }))
    it(`begins without votes if an earlier log is ${what}, and the newest one needs it`, () => {
      const first = open();
      const before = cluster;
      cluster = { ...cluster, clusterId: "ab".repeat(16), earlier: [before.clusterId], start: { seq: 3, stateDigest: "" } };
      const proof = new Uint8Array();
      adoptNext(paths.dir, { config: before, proof }, cluster);
      here = { ...here, id: cluster.clusterId, earlier: [before.clusterId] };
      const { record } = open();
      expect(record.logs.map(({ lost }) => lost)).to.deep.equal([false, false]);
      damage(first.disk.logFolder(first.log.name));
      const { identity, log, disk } = open();
      expect(() => disk.replay(log, () => identity.beginningOf(log))).to.throw(DamageError);
      identity.note(log, new DamageError("its log is missing"));
      const again = identity.enter(here);
      expect(again.role === "member" && again.record.logs.map(({ cluster: of, lost }) => [of, lost])).to.deep.equal([
        [here.id, true],
      ]);
    });
});
