import fs, {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { crc32 } from "node:zlib";
import { openFile } from "@bft/basics/files";
import { DamageError } from "@bft/core";
import { expect } from "chai";
import { FileLog, readLog } from "../../src/disk/durable-log.ts";
import { createLog, readLogEnd, SegmentedLog, writeLogEnd } from "../../src/disk/segmented-log.ts";
import { Storage } from "../../src/disk/storage.ts";
import { checkpoint, counted, openStorage, recounted } from "../support/counting.ts";
import { Folders } from "../support/folders.ts";

describe("a replica's storage", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  const open = (folder: string) => openStorage(folder, "fsync");

  /** Waits until the state at the last checkpoint has been saved, which happens in the background. */
  async function saved(folder: string): Promise<void> {
    while (readdirSync(folder).filter((name) => name.endsWith(".log")).length > 1) await setImmediate();
  }

  /** Returns the folder of a replica that has counted to 20. Its state was saved at 10, and two segments follow. */
  async function written(): Promise<string> {
    const folder = folders.make();
    createLog(folder);
    const { storage } = open(folder);
    for (let n = 1; n <= 20; n++) {
      await storage.append(n === 10 || n === 16 ? [counted(n), checkpoint(n)] : [counted(n)]);
      if (n === 10) await saved(folder);
    }
    await storage.close();
    return folder;
  }

  /** Gives the log the mark of an earlier boot, as after a power failure. */
  function failPower(folder: string): void {
    using end = openFile(join(folder, "protocol.end"), "r+");
    writeLogEnd(end.fd, { ...readLogEnd(folder, "fsync"), boot: "an earlier boot" });
  }

  it("changes no file if the start is refused", async () => {
    const folder = await written();
    failPower(folder);
    writeFileSync(join(folder, "protocol-16.log"), "torn", { flag: "a" });
    writeFileSync(join(folder, "state.new"), "unfinished");
    const files = () => readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))]);
    const before = files();
    const options = {
      folder,
      durability: "fsync",
      executedMs: () => 0,
      onError() {},
      initial: () => null,
      start: 0,
      lost: false,
    } as const;
    expect(() => Storage.open(options, () => expect.fail("a setting is wrong"))).to.throw("a setting is wrong");
    expect(files()).to.deep.equal(before);
  });

  it("knows of a power failure until a later process has written a record, even after clean stops", async () => {
    const folder = await written();
    failPower(folder);
    const found: unknown[] = [];
    for (const entries of [[], [counted(21)], []]) {
      const { storage, saved } = open(folder);
      found.push(saved.powerFailed);
      await storage.append(entries);
      await storage.close();
    }
    expect(found).to.deep.equal([true, true, false]);
  });

  it("saves the state after the replica has spent a long time executing requests", async () => {
    const folder = folders.make();
    createLog(folder);
    let executedMs = 0;
    const open = () => openStorage(folder, "fsync", () => executedMs).storage;
    const first = open();
    await first.append([counted(1), checkpoint(1)]);
    await saved(folder);
    await first.close();
    const storage = open();
    await storage.append([counted(2), checkpoint(2)]);
    executedMs = 3_000;
    await storage.append([counted(3), checkpoint(3)]);
    await saved(folder);
    await storage.append([counted(4), checkpoint(4)]);
    await storage.close();
    expect(readdirSync(folder)).to.deep.equal(["protocol-3.log", "protocol-4.log", "protocol.end", "state"]);
  });

  it("saves the state even if the replica often restarts", async () => {
    const folder = folders.make();
    createLog(folder);
    for (let n = 1; n <= 20; n++) {
      const { storage } = open(folder);
      await storage.append([counted(n), checkpoint(n)]);
      if (n === 1 || n === 20) await saved(folder);
      await storage.close();
    }
  });

  it("restores the saved state and all later records", async () => {
    const folder = await written();
    expect(readdirSync(folder)).to.deep.equal(["protocol-10.log", "protocol-16.log", "protocol.end", "state"]);
    const { storage, saved } = open(folder);
    expect(saved.state?.seq).to.equal(10);
    expect(recounted(saved)).to.equal(20);
    await storage.close();
  });

  const DAMAGES: Readonly<Record<string, (file: string, at: number) => void>> = {
    "is truncated": (file, at) => truncateSync(file, at),
    "is emptied": (file) => truncateSync(file, 0),
    "contains random bytes": (file, at) =>
      changed(file, (bytes) => bytes.fill("no record of ours", at, Math.min(at + 500, bytes.length))),
    "has a flipped bit": (file, at) => changed(file, (bytes) => bytes.writeUInt8((bytes[at] ?? 0) ^ 16, at)),
    "is missing": (file) => rmSync(file),
  };
  function changed(file: string, change: (bytes: Buffer) => void): void {
    const bytes = readFileSync(file);
    change(bytes);
    writeFileSync(file, bytes);
  }

  for (const [how, damage] of Object.entries(DAMAGES))
    it(`detects lost records if a file ${how}`, async () => {
      const intact = await written();
      let noticed = 0;
      for (const name of readdirSync(intact)) {
        const { length } = readFileSync(join(intact, name));
        for (let part = 0; part < 8; part++) {
          const folder = folders.make();
          for (const each of readdirSync(intact)) copyFileSync(join(intact, each), join(folder, each));
          damage(join(folder, name), Math.floor((length * part) / 8));
          let opened: ReturnType<typeof open>;
          try {
            opened = open(folder);
          } catch (error) {
            noticed += 1;
            expect(error).to.be.instanceOf(DamageError);
            expect((error as Error).message).to.match(
              / (is damaged at byte \d+|is truncated at byte \d+|is missing|is missing or damaged)$/,
            );
            expect(readdirSync(folder), "the files stay as they are").to.include.members(
              readdirSync(intact).filter((each) => each !== name),
            );
            continue;
          }
          expect(recounted(opened.saved), `${name} at ${part}/8`).to.equal(20);
          await opened.storage.close();
        }
      }
      expect(noticed).to.be.at.least(8);
    });

  it("accepts an incomplete buffered log only after a power failure", async () => {
    const folder = folders.make();
    createLog(folder);
    const { log } = SegmentedLog.open(folder, 0, "buffered");
    for (let n = 1; n <= 3; n++) await log.append([Uint8Array.of(n)], true);
    log.close();
    const [segment, end] = [join(folder, "protocol-0.log"), join(folder, "protocol.end")];
    truncateSync(segment, readFileSync(segment).length - 1);
    expect(() => SegmentedLog.open(folder, 0, "buffered")).to.throw(DamageError, "protocol-0.log is damaged");
    changed(end, (bytes) => {
      bytes.write("another", 16);
      bytes.writeUInt32BE(crc32(bytes.subarray(4)), 0);
    });
    const again = SegmentedLog.open(folder, 0, "buffered");
    expect([...again.records].map((record) => [...record])).to.deep.equal([[1], [2]]);
    again.log.close();
  });

  it("knows whether the power might have failed, even if the replica was killed before", async () => {
    const folder = folders.make();
    const end = join(folder, "protocol.end");
    const opened = () => {
      const { log, powerFailed } = SegmentedLog.open(folder, 0, "fsync");
      return { log, powerFailed };
    };
    const reboot = () =>
      changed(end, (bytes) => {
        bytes.write("another".padEnd(36, "\0"), 16);
        bytes.writeUInt32BE(crc32(bytes.subarray(4)), 0);
      });
    createLog(folder);
    const { log } = SegmentedLog.open(folder, 0, "fsync");
    expect(opened().powerFailed, "killed").to.equal(false);
    reboot();
    const { log: again, powerFailed } = opened();
    expect(powerFailed, "killed, and rebooted").to.equal(true);
    await again.append([Uint8Array.of(1)], true);
    expect(opened().powerFailed, "killed once more").to.equal(false);
    again.close();
    const afterClose = readFileSync(end);
    const { log: last, powerFailed: failedAfterClose } = opened();
    expect(failedAfterClose, "closed").to.equal(false);
    expect(readFileSync(end).equals(afterClose), "from now on, records can get lost again").to.equal(false);
    reboot();
    expect(opened().powerFailed).to.equal(true);
    last.close();
    log.close();
  });

  it("syncs a log written in buffered mode when the log is reopened in `fsync` mode", async () => {
    const folder = folders.make();
    createLog(folder);
    const { log: buffered } = SegmentedLog.open(folder, 0, "buffered");
    await buffered.begin(1, []);
    buffered.close();
    const { fdatasyncSync, fsyncSync } = fs;
    const synced = new Set<number>();
    const noting = (sync: typeof fsyncSync) => (fd: number) => {
      synced.add(fs.fstatSync(fd).ino);
      sync(fd);
    };
    Object.assign(fs, { fdatasyncSync: noting(fdatasyncSync), fsyncSync: noting(fsyncSync) });
    syncBuiltinESMExports();
    try {
      SegmentedLog.open(folder, 0, "fsync").log.close();
    } finally {
      Object.assign(fs, { fdatasyncSync, fsyncSync });
      syncBuiltinESMExports();
    }
    // The folder contains the names of the files.
    for (const name of ["protocol-0.log", "protocol-1.log", "."])
      expect(synced.has(fs.statSync(join(folder, name)).ino), name).to.equal(true);
  });

  it("deletes the oldest traces and recordings if the disk is full", async () => {
    const folder = folders.make();
    createLog(folder);
    const { storage } = open(folder);
    await storage.append([counted(1)]);
    const parts = ["recording/000003.rec", "trace/000000.jsonl", "trace/000001.jsonl", "recording/000004.rec"];
    for (const [age, part] of parts.entries()) {
      mkdirSync(dirname(join(folder, part)), { recursive: true });
      writeFileSync(join(folder, part), "");
      utimesSync(join(folder, part), age, age);
    }
    const left = () => parts.filter((part) => existsSync(join(folder, part)));
    const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    const { writeSync } = fs;
    let partsThatFit = 3;
    fs.writeSync = ((...args: Parameters<typeof writeSync>) => {
      if (left().length > partsThatFit) throw full;
      return writeSync(...args);
    }) as typeof writeSync;
    syncBuiltinESMExports();
    try {
      await storage.append([counted(2)]);
      expect(left()).to.deep.equal(parts.slice(1));
      partsThatFit = 1;
      const failure = await (async () => storage.append([counted(3)]))().catch((error: unknown) => error);
      expect(failure, "the latest parts are in use").to.equal(full);
      expect(left()).to.deep.equal([parts[2], parts[3]]);
    } finally {
      fs.writeSync = writeSync;
      syncBuiltinESMExports();
    }
    await storage.close();
    const again = open(folder);
    expect(recounted(again.saved)).to.equal(2);
    await again.storage.close();
  });

  it("leaves no log behind if the first write fails", async () => {
    const folder = folders.make();
    const unwritable = { length: 2 ** 40 } as unknown as Uint8Array;
    let failed = false;
    await FileLog.create(join(folder, "log"), [unwritable], "buffered").catch(() => {
      failed = true;
    });
    expect(failed).to.equal(true);
    expect(readdirSync(folder)).to.not.include("log");
    expect(() => readLog(join(folder, "log"))).to.throw("ENOENT");
  });
});
