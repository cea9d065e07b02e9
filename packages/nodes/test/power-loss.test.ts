import { expect } from "chai";
import { callsIn } from "../src/power/calls.ts";
import type { FollowedFile } from "../src/power/file.ts";
import { follow } from "../src/power/follow.ts";
import { type Change, lossOf } from "../src/power/loss.ts";

const write = (at: number | "end", text: string): Change => ({ kind: "write", at, bytes: Buffer.from(text) });

describe("what a power failure leaves of a file", () => {
  function left(first: string, changes: readonly Change[], synced: number, present: string, finished = changes.length) {
    const loss = lossOf(Buffer.from(first), { changes, synced, finished }, Buffer.from(present));
    return loss && [loss.content.toString(), loss.bytes];
  }

  it("is what was synced, without later appends", () => {
    expect(left("a", [write("end", "b"), write("end", "cd")], 1, "abcd")).to.eql(["ab", 2]);
  });

  it("has the old bytes under an overwrite, also if they are zeros", () => {
    expect(left("", [{ kind: "grow", size: 4 }, write(0, "ab"), write(1, "XY")], 2, "aXY\0")).to.eql(["ab\0\0", 2]);
  });

  it("has the synced bytes that an unsynced truncation has cut off", () => {
    expect(left("older", [{ kind: "resize", size: 0 }, write(1, "x")], 0, "\0x")).to.eql(["older", 1]);
  });

  it("is the same whether or not the write under way has arrived", () => {
    const changes = [write(0, "a"), write(1, "b")];
    expect([left("", changes, 1, "a", 1), left("", changes, 1, "ab", 1)]).to.eql([
      ["a", 0],
      ["a", 1],
    ]);
  });

  it("is not decided if the changes don't explain the present content", () => {
    expect(left("a", [write(1, "b")], 0, "abc")).to.equal(null);
  });
});

describe("the changes that a trace shows", () => {
  const hex = (text: string) => Buffer.from(text).toString("hex").replace(/../g, "\\x$&");
  const OPEN = '1 openat(AT_FDCWD</d>, "f", O_RDWR|O_CREAT, 0600) = 3</d/f>';
  const WRITE = '1 write(3</d/f>, "ab", 2) = 2';

  const MAP = "1 mmap(NULL, 9, PROT_READ, MAP_SHARED, 3</d/f>, 0) = 0x1000";
  const OPEN_SYNCING = '1 openat(AT_FDCWD</d>, "f", O_WRONLY|O_DSYNC) = 4</d/f>';
  const WRITE_SYNCING = '1 write(4</d/f>, "ab", 2) = 2';

  function stateOf({ isUnclear, isSyncInDoubt, synced, changes }: FollowedFile): string {
    if (isUnclear) return "unclear";
    return isSyncInDoubt ? "in doubt" : `${synced}/${changes.length}`;
  }

  /** For each file, its synced and all its changes, as `1/2`. */
  function seen(...lines: readonly string[]) {
    const inHex = lines.map((line) => line.replace(/(?<=<)\/[^>]*|(?<=")\w[\w/]*(?=")/g, hex));
    const { files } = follow(callsIn(inHex), {
      firstPaths: [],
      isData: (path) => path.startsWith("/d/"),
      realOf: (path) => path,
      isOnOtherDisk: (path) => path.startsWith("/dev/"),
    });
    return [...files].map(([path, file]) => `${path} ${stateOf(file)}`).join();
  }

  it("are synced by each kind of sync that has succeeded", () => {
    for (const sync of ["fsync(3</d/f>)", "fdatasync(9</d/f>)", "sync()", "syncfs(4</other>)"])
      expect(seen(OPEN, WRITE, `2 ${sync} = 0`, WRITE), sync).to.equal("/d/f 1/2");
    expect(seen(OPEN.replace("O_CREAT", "O_CREAT|O_DSYNC"), WRITE)).to.equal("/d/f 1/1");
    expect(
      seen(OPEN, "1 mmap(NULL, 9, PROT_READ, MAP_SHARED, 3</d/f>, 0) = 0x1", WRITE, "1 msync(0x1, 9, MS_SYNC) = 0"),
    ).to.equal("/d/f 1/1");
  });

  it("are not synced by a sync that has failed, has not returned, or is for another file", () => {
    for (const sync of [
      "fsync(3</d/f>) = -1 EIO (Input/output error)",
      "fsync(3</d/f>) = ?",
      "fsync(3</d/f>",
      "fsync(4</e>) = 0",
    ])
      expect(seen(OPEN, WRITE, `1 ${sync}`), sync).to.equal("/d/f 0/1");
  });

  it("are synced by O_DSYNC only if they go through that descriptor", () => {
    expect(seen(OPEN, OPEN_SYNCING, WRITE)).to.equal("/d/f 0/1");
    expect(seen(OPEN, OPEN_SYNCING, WRITE_SYNCING, WRITE)).to.equal("/d/f 1/2");
    expect(seen(OPEN, OPEN_SYNCING, WRITE, "1 fsync(3</d/f>) = 0", WRITE_SYNCING)).to.equal("/d/f 2/2");
    expect(seen(OPEN, OPEN_SYNCING, "1 dup2(4</d/f>, 3</d/f>) = 3</d/f>", WRITE)).to.equal("/d/f 1/1");
  });

  it("are in doubt if a synced write follows an unsynced one", () => {
    expect(seen(OPEN, OPEN_SYNCING, WRITE, WRITE_SYNCING)).to.equal("/d/f in doubt");
  });

  it("are in doubt if another process might have the same descriptor with O_DSYNC", () => {
    const inChild = '2 openat(AT_FDCWD</d>, "f", O_WRONLY) = 4</d/f>';
    expect(seen(OPEN, OPEN_SYNCING, inChild, WRITE_SYNCING)).to.equal("/d/f in doubt");
    expect(seen(OPEN, OPEN_SYNCING, inChild, WRITE_SYNCING.replace("1", "2"))).to.equal("/d/f 0/1");
  });

  it("are synced by an msync only with MS_SYNC, and only in the mapped part of the mapped file", () => {
    expect(seen(OPEN, MAP, WRITE, "1 msync(0x1000, 9, MS_ASYNC) = 0")).to.equal("/d/f 0/1");
    expect(seen(OPEN, MAP, WRITE, "1 msync(0x2000, 9, MS_SYNC) = 0")).to.equal("/d/f 0/1");
    const far = '1 pwrite64(3</d/f>, "ab", 2, 8192) = 2';
    expect(seen(OPEN, MAP, far, "1 msync(0x1000, 9, MS_SYNC) = 0")).to.equal("/d/f in doubt");
    const grown = "1 mremap(0x1000, 9, 16384, MREMAP_MAYMOVE) = 0x8000";
    expect(seen(OPEN, MAP, grown, far, "1 msync(0x8000, 16384, MS_SYNC) = 0")).to.equal("/d/f 1/1");
  });

  it("are synced only by a sync that begins after them", () => {
    const [begins, returns] = ["2 fsync(3</d/f> <unfinished ...>", "2 <... fsync resumed>) = 0"];
    expect(seen(OPEN, WRITE, begins, WRITE, returns)).to.equal("/d/f 1/2");
    const slowWrite = '1 write(3</d/f>, "ab", 2 <unfinished ...>';
    expect(seen(OPEN, slowWrite, begins, returns, "1 <... write resumed>) = 2")).to.equal("/d/f 1/1");
  });

  it("are in doubt after a syncfs of another device", () => {
    expect(seen(OPEN, WRITE, "1 syncfs(4</dev/shm>) = 0")).to.equal("/d/f in doubt");
  });

  it("are not synced by the sync of another file that is being renamed", () => {
    const other = ['1 openat(AT_FDCWD</d>, "x", O_RDWR|O_CREAT, 0600) = 5</d/x>', "1 fsync(5</d/x> <unfinished ...>"];
    const rename = '2 renameat(AT_FDCWD</d>, "x", AT_FDCWD</d>, "y") = 0';
    expect(seen(OPEN, WRITE, ...other, rename, "1 <... fsync resumed>) = 0")).to.equal("/d/f 0/1,/d/y 0/0");
  });

  it("follow a file through a rename, also during its sync", () => {
    const rename = '2 renameat(AT_FDCWD</d>, "f", AT_FDCWD</d>, "g") = 0';
    expect(seen(OPEN, WRITE, rename)).to.equal("/d/g 0/1");
    expect(seen(OPEN, WRITE, "1 fsync(3</d/f> <unfinished ...>", rename, "1 <... fsync resumed>) = 0")).to.contain("/d/g 1/1");
  });

  it("are unclear for a file that came from elsewhere, even if the program then replaces its content", () => {
    const replace = OPEN.replace("O_CREAT", "O_CREAT|O_TRUNC");
    expect(seen('1 renameat(AT_FDCWD</e>, "x", 4</d>, "f") = 0', replace, WRITE)).to.equal("/d/f unclear");
    expect(seen(OPEN.replace("O_CREAT", "O_TRUNC"), WRITE)).to.equal("/d/f unclear");
  });

  it("stay clear if a file without a name is linked into the folder", () => {
    const link = '1 linkat(5</d/#12>(deleted), "", AT_FDCWD</d>, "g", AT_EMPTY_PATH) = 0';
    expect(seen(OPEN, WRITE, link)).to.equal("/d/f 0/1");
  });

  it("are unclear if the file can change unseen, or if a position is unknown", () => {
    for (const call of [
      "mmap(NULL, 9, PROT_READ|PROT_WRITE, MAP_SHARED, 3</d/f>, 0) = 0x1",
      "copy_file_range(4</e>, NULL, 3</d/f>, NULL, 9, 0) = 9",
      'link("x", "f") = 0',
      'rename("elsewhere/x", "link/f") = 0',
      'write(3</d/f>, "ab"..., 9) = 9',
      'write(7</d/f>, "ab", 2) = 2',
      "read(0x3, 0x1, 0x9) = 0x2",
    ])
      expect(seen(OPEN, `1 ${call}`, WRITE), call).to.equal("/d/f unclear");
  });
});
