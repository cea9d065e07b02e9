import { execSync } from "node:child_process";
import fs, { chmodSync, chownSync, existsSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { ClusterError } from "@bft/basics/errors";
import { NEVER_VOTED } from "@bft/core";
import { expect } from "chai";
import { allowCode, readCode } from "../../src/cluster/custom-module.ts";
import { loadCluster } from "../../src/cluster/directory.ts";
import { createCluster, refuseOpenFolder } from "../../src/cluster/new-cluster.ts";
import { ClusterPaths } from "../../src/cluster/paths.ts";
import { readSuperblock, writeSuperblock } from "../../src/disk/superblock.ts";
import { Folders } from "../support/folders.ts";

describe("loadCluster", () => {
  const folders = new Folders();
  let dir: string;
  const refusal = (): Promise<ClusterError> =>
    loadCluster(dir).then(
      () => expect.fail("it was read"),
      (error: ClusterError) => error,
    );
  /** Edits cluster.json, as people can do by hand. */
  const edit = (change: (config: Record<string, unknown>) => unknown) => {
    const { config } = new ClusterPaths(dir);
    writeFileSync(config, JSON.stringify(change(JSON.parse(readFileSync(config, "utf8")) as Record<string, unknown>)));
  };

  const useProtocol = (protocol: string) => {
    edit((config) => ({ ...config, protocol }));
    writeFileSync(new ClusterPaths(dir).protocol, "module.exports = { default: { start: () => ({ onMessage() {} }) } };");
  };

  beforeEach(async () => {
    dir = folders.make();
    await createCluster({ dir, faults: 1, service: "kv", basePort: null });
  });
  afterEach(() => folders.remove());

  it("says what to do with a cluster of an earlier or a later release", async () => {
    edit((config) => ({ ...config, version: 2 }));
    expect(await refusal())
      .to.include({ code: "cluster-version" })
      .with.property("message")
      .that.matches(/bft up --dir /);
    edit((config) => ({ ...config, version: 99 }));
    expect((await refusal()).message).to.match(/comes from a later release of bft; use that release$/);
  });

  it("reports a configuration without a version as damaged", async () => {
    edit(({ version: _, ...others }) => others);
    expect((await refusal()).code).to.equal("cluster-damaged");
  });

  it("says where a mistake in `cluster.json` is, and how to discard the changes", async () => {
    const intact = await loadCluster(dir);
    expect(intact.replicas).to.have.lengthOf(4);
    const { config } = new ClusterPaths(dir);
    const damages: Readonly<Record<string, (text: string) => string>> = {
      "it is empty": () => "",
      "the text ends too early": (text) => text.slice(0, text.indexOf('  "service"')),
      'line 13, column 3: unexpected "]" after a comma': (text) =>
        text.replace(/"replicas": \[[^\]]*\]/, '"replicas": [\n    1,\n  ]'),
      "4 replicas are too few for f = 9": (text) => text.replace('"faults": 1', '"faults": 9'),
      "limits.pipeline: there is no such setting; known settings are checkpointInterval,": (text) =>
        text.replace('"limits": {', '"limits": { "pipeline": 1,'),
    };
    for (const [problem, damage] of Object.entries(damages)) {
      writeFileSync(config, damage(readFileSync(config, "utf8")));
      const { code, message } = await refusal();
      expect(code).to.equal("cluster-damaged");
      expect(message).to.include(`cluster.json is not valid (${problem}`);
      const [, command = ""] = /; correct it, or discard your changes with: (cp .*)$/.exec(message) ?? [];
      execSync(command);
      expect(await loadCluster(dir)).to.deep.equal(intact);
    }
  });

  it("suggests the copy of `cluster.json` even if the cluster runs a protocol of the user", async () => {
    const paths = new ClusterPaths(dir);
    useProtocol("./unseen.js");
    renameSync(paths.config, paths.copyOf(paths.config));
    writeFileSync(paths.config, "{");
    expect((await refusal()).message).to.match(/discard your changes with: cp /);
  });

  // Only root can give a file to another user.
  if (process.getuid?.() === 0)
    it("runs another user's code only after `bft allow`, but always reads the data", async () => {
      const settings = process.env["XDG_CONFIG_HOME"];
      process.env["XDG_CONFIG_HOME"] = folders.make();
      try {
        const { protocol, config } = new ClusterPaths(dir);
        useProtocol("./theirs.js");
        for (const file of [dir, config, protocol]) chownSync(file, 65_534, 65_534);
        const { code, message } = await refusal();
        expect(code).to.equal("refused");
        expect(message).to.match(
          /protocol\.js belongs to another user \(id 65534\).*; if you trust it, first run: bft allow --dir /,
        );
        const ours = folders.make();
        symlinkSync(protocol, join(ours, "link"));
        expect(() => readCode(ours, join(ours, "link")), "a link to it").to.throw(ClusterError);
        allowCode(dir);
        expect((await loadCluster(dir)).protocol).to.equal("./theirs.js");
        expect(() => readCode(ours, join(ours, "link")), "only this folder is allowed").to.throw(ClusterError);
        edit((changed) => ({ ...changed, protocol: "pbft" }));
        process.env["XDG_CONFIG_HOME"] = folders.make();
        expect((await loadCluster(dir)).protocol).to.equal("pbft");
      } finally {
        if (settings === undefined) delete process.env["XDG_CONFIG_HOME"];
        else process.env["XDG_CONFIG_HOME"] = settings;
      }
    });

  it("suggests how to restore a missing `cluster.json`, and `createCluster` does not overwrite the cluster", async () => {
    const intact = await loadCluster(dir);
    rmSync(new ClusterPaths(dir).config);
    const replacing = createCluster({ dir, faults: 1, service: "kv", basePort: null });
    expect(await replacing.catch(({ code }: ClusterError) => code)).to.equal("cluster-exists");
    const { code, message } = await refusal();
    expect(code).to.equal("cluster-damaged");
    const [, command = ""] = /cluster\.json is missing; restore its copy with: (cp .*)$/.exec(message) ?? [];
    execSync(command);
    expect(await loadCluster(dir)).to.deep.equal(intact);
  });

  it("reads a `cluster.json` that was saved on Windows", async () => {
    const intact = await loadCluster(dir);
    const { config } = new ClusterPaths(dir);
    const text = `\ufeff${readFileSync(config, "utf8").replaceAll("\n", "\r\n")}`;
    for (const encoding of ["utf8", "utf16le"] as const) {
      writeFileSync(config, text, encoding);
      expect(await loadCluster(dir), encoding).to.deep.equal(intact);
    }
  });

  it("does not suggest a copy of `cluster.json` that is also damaged", async () => {
    const paths = new ClusterPaths(dir);
    for (const file of [paths.config, paths.copyOf(paths.config)]) writeFileSync(file, "{");
    expect((await refusal()).message).to.match(
      /cluster\.json is not valid \(the text ends too early\); correct it, or copy it again from a backup of the folder, or delete all data and start again with: bft up --fresh --dir /,
    );
  });
});

describe("createCluster", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  it("refuses a folder that stays open to other users, like those of Windows under WSL", () => {
    const open = folders.make();
    chmodSync(open, 0o777);
    expect(() => refuseOpenFolder(open)).to.throw(ClusterError, /ignores permissions.*use a folder inside Linux/);
    chmodSync(open, 0o700);
    refuseOpenFolder(open);
  });

  it("replaces a cluster whose conversion was interrupted only with `fresh`", async () => {
    const options = { dir: folders.make(), faults: 1, service: "kv", basePort: null };
    const { converted } = new ClusterPaths(options.dir);
    await createCluster({ ...options, dir: converted });
    expect(await createCluster(options).catch(({ code }: ClusterError) => code)).to.equal("cluster-exists");
    await createCluster({ ...options, fresh: true });
    expect(existsSync(converted), "the next bft up would continue the conversion").to.equal(false);
  });

  it("syncs every file to disk before it returns", async () => {
    const dir = folders.make();
    const synced = new Set<number>();
    const note = (fd: number) => synced.add(fs.fstatSync(fd).ino);
    const { fsyncSync, fdatasyncSync } = fs;
    const handle = await open(dir);
    const handles = Object.getPrototypeOf(handle) as FileHandle;
    const { sync } = handles;
    await handle.close();
    fs.fsyncSync = (fd) => {
      note(fd);
      fsyncSync(fd);
    };
    fs.fdatasyncSync = (fd) => {
      note(fd);
      fdatasyncSync(fd);
    };
    handles.sync = function () {
      note(this.fd);
      return sync.call(this);
    };
    syncBuiltinESMExports();
    try {
      await createCluster({ dir, faults: 1, service: "kv", basePort: null });
    } finally {
      Object.assign(fs, { fsyncSync, fdatasyncSync });
      handles.sync = sync;
      syncBuiltinESMExports();
    }
    const files = fs.readdirSync(dir, { recursive: true, encoding: "utf8" }).map((name) => join(dir, name));
    expect(files).to.include(new ClusterPaths(dir).clientKey(31));
    expect(files.filter((file) => fs.statSync(file).isFile() && !synced.has(fs.statSync(file).ino))).to.deep.equal([]);
  });

  it("ignores the records of an earlier cluster whose deletion was interrupted", async () => {
    const dir = folders.make();
    const create = () => createCluster({ dir, faults: 1, service: "kv", basePort: null });
    const paths = new ClusterPaths(dir);
    await create();
    const record = readSuperblock(paths.replica(1));
    expect(record).to.deep.equal(NEVER_VOTED);
    writeSuperblock(paths.replica(1), { key: "old", logs: [], heard: null });
    const others = [paths.earlier(1), paths.nextReplicaKey(4), paths.history];
    for (const path of [paths.earlier(1), paths.history]) fs.mkdirSync(path, { recursive: true });
    fs.copyFileSync(paths.replicaKey(3), paths.nextReplicaKey(4));
    for (const file of [paths.config, paths.copyOf(paths.config)]) rmSync(file);
    await create();
    expect(readSuperblock(paths.replica(1))).to.deep.equal(NEVER_VOTED);
    expect(others.filter((path) => existsSync(path))).to.deep.equal([]);
  });
});
