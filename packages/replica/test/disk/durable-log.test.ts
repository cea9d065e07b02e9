import fs, { appendFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { DamageError } from "@bft/core";
import { expect } from "chai";
import { type Durability, FileLog, readLog } from "../../src/disk/durable-log.ts";
import { encodeGroup } from "../../src/disk/group-file.ts";
import { Folders } from "../support/folders.ts";

const [FIRST, SECOND, THIRD] = [Uint8Array.of(1, 1, 1), Uint8Array.of(2, 2), Uint8Array.of(3)];
/** Number of bytes that the log adds to a single record. */
const AROUND = 18 + 4;
/** Size of the empty group with which these logs begin. */
const START = 18;

/**
 * Acts like a disk under Linux for a single file. A sync writes only what has changed since the last one. If it fails, the changes
 * never reach the disk, although programs can still read them.
 */
class FailingDisk {
  fails = false;
  content = Buffer.alloc(0);
  #changes: { readonly bytes: Uint8Array; readonly at: number }[] = [];
  readonly #real = { writeSync: fs.writeSync, fdatasyncSync: fs.fdatasyncSync, fdatasync: fs.fdatasync };

  constructor() {
    const write = (file: number, bytes: Uint8Array, from: number, length: number, at: number) => {
      this.#changes.push({ bytes: new Uint8Array(bytes.subarray(from, from + length)), at });
      return this.#real.writeSync(file, bytes, from, length, at);
    };
    fs.writeSync = write as typeof fs.writeSync;
    fs.fdatasyncSync = () => this.#sync();
    fs.fdatasync = ((_file: number, done: (error: unknown) => void) => {
      try {
        this.#sync();
        done(null);
      } catch (error) {
        done(error);
      }
    }) as typeof fs.fdatasync;
    syncBuiltinESMExports();
  }

  remove(): void {
    Object.assign(fs, this.#real);
    syncBuiltinESMExports();
  }

  #sync(): void {
    const changes = this.#changes.splice(0);
    if (this.fails) throw new Error("input/output error");
    for (const { bytes, at } of changes) {
      const length = Math.max(this.content.length, at + bytes.length);
      this.content = Buffer.concat([this.content], length);
      this.content.set(bytes, at);
    }
  }
}

describe("the log on disk", () => {
  const folders = new Folders();
  let path = "";

  beforeEach(() => {
    path = join(folders.make(), "log");
  });
  afterEach(() => folders.remove());

  /** Writes a log with these records, each in its own group, and closes it. */
  const written = async (durability: Durability, ...appended: readonly (readonly [Uint8Array, boolean])[]) => {
    const log = await FileLog.create(path, [], durability);
    for (const [record, sync] of appended) await log.append([record], sync);
    log.close();
  };
  const read = () => {
    const { records, tornBytes } = readLog(path);
    return { records: [...records].map((each) => [...each]), tornBytes };
  };
  /** Overwrites bytes with zeros, as if they had never reached the disk. */
  const zeroed = (from: number, length: number) => {
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(0, from, from + length));
  };

  it("preallocates the file in `fsync` mode", async () => {
    await written("fsync", [FIRST, true]);
    expect(statSync(path).size).to.be.greaterThan(100_000);
    expect(read()).to.deep.equal({ records: [[1, 1, 1]], tornBytes: 0 });
    expect(statSync(path).size).to.equal(START + AROUND + 3);
  });

  it("does not preallocate the file in `buffered` mode", async () => {
    await written("buffered", [FIRST, true]);
    expect(statSync(path).size).to.equal(START + AROUND + 3);
  });

  it("writes new records into the preallocated space and beyond", async () => {
    await written("fsync", [FIRST, true]);
    read();
    const log = FileLog.open(path, "fsync");
    const large = new Uint8Array(50_000).fill(7);
    await log.append([SECOND], false);
    for (let i = 0; i < 12; i++) await log.append([large], true);
    const larger = new Uint8Array(500_000).fill(8);
    await log.append([larger], true);
    await log.append([THIRD], true);
    log.close();
    const { records: saved, tornBytes } = readLog(path);
    const records = [...saved];
    expect(tornBytes).to.equal(0);
    expect(records.map(({ length }) => length)).to.deep.equal([3, 2, ...Array(12).fill(50_000), 500_000, 1]);
    expect([...(records.at(-1) ?? [])]).to.deep.equal([3]);
  });

  it("removes an incomplete write from the end of the file", async () => {
    await written("fsync", [FIRST, true], [SECOND, true]);
    zeroed(START + AROUND + 3 + AROUND, 2);
    expect(read()).to.deep.equal({ records: [[1, 1, 1]], tornBytes: AROUND });
    appendFileSync(path, Uint8Array.of(9));
    expect(read()).to.deep.equal({ records: [[1, 1, 1]], tornBytes: 1 });
  });

  it("removes all later writes if an unsynced write is lost", async () => {
    await written("fsync", [FIRST, true], [SECOND, false], [THIRD, true]);
    zeroed(START + AROUND + 3, AROUND + 2);
    expect(read()).to.deep.equal({ records: [[1, 1, 1]], tornBytes: 2 * AROUND + 3 });
  });

  it("removes an incomplete write even if it contains valid-looking log records from a client", async () => {
    const planted = encodeGroup([FIRST], 2 ** 40);
    await written("fsync", [FIRST, true], [Buffer.concat([planted, SECOND]), true]);
    zeroed(START + AROUND + 3 + AROUND + planted.length, SECOND.length);
    expect(read()).to.deep.equal({ records: [[1, 1, 1]], tornBytes: AROUND + planted.length });
  });

  it("quickly removes an incomplete write that contains many fake log headers from a client", async () => {
    const beginning = encodeGroup([], 2 ** 40);
    beginning.set([0, 16, 0, 0], 4);
    const large = Buffer.concat(new Array(100_000).fill(beginning));
    await written("fsync", [FIRST, true], [large, true]);
    zeroed(START + AROUND + 3 + AROUND, 1);
    // If the rest of the file were read again for each header, this would exceed the test's time.
    expect(read().records).to.deep.equal([[1, 1, 1]]);
  });

  for (const durability of ["fsync", "buffered"] as const)
    it(`reports damage to durable data in \`${durability}\` mode`, async () => {
      await written(durability, [FIRST, true], [SECOND, true], [THIRD, true]);
      zeroed(START + AROUND + 3 + AROUND, 1);
      expect(() => readLog(path)).to.throw(DamageError, `damaged at byte ${START + AROUND + 3}`);
    });

  it("reports damage if durable data is missing", async () => {
    await written("fsync", [FIRST, true], [SECOND, true]);
    const bytes = readFileSync(path);
    for (const end of [0, START - 1]) {
      writeFileSync(path, bytes.subarray(0, end));
      expect(() => readLog(path)).to.throw(DamageError, "at byte 0");
    }
    const end = START + AROUND + 3;
    writeFileSync(path, bytes.subarray(0, end));
    expect(() => readLog(path, end + 1)).to.throw(DamageError, `log is truncated at byte ${end}`);
    expect(readLog(path, end).records.count).to.equal(1);
  });

  it("writes records again if their sync has failed, because Linux then considers them synced", async () => {
    const disk = new FailingDisk();
    try {
      const log = await FileLog.create(path, [], "fsync");
      await log.append([FIRST], true);
      const { durableBytes } = log;
      disk.fails = true;
      const failure = await (async () => log.append([SECOND], true))().catch((error: unknown) => error);
      expect(failure).to.be.an("error");
      disk.fails = false;
      log.close();
      expect(readLog(path, durableBytes).records.count).to.equal(2);
    } finally {
      disk.remove();
    }
    // After a power failure, only the disk's content is left.
    writeFileSync(path, disk.content);
    expect(read().records).to.deep.equal([
      [1, 1, 1],
      [2, 2],
    ]);
  });

  it("treats all existing records as durable after a restart", async () => {
    await written("fsync", [FIRST, true], [SECOND, false]);
    read();
    const log = FileLog.open(path, "fsync");
    await log.append([THIRD], true);
    log.close();
    zeroed(START + AROUND + 3, AROUND + 2);
    expect(() => readLog(path)).to.throw(DamageError);
  });
});
