import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { DeniedCalls } from "../src/supervisor/denied-calls.ts";
import { diskOfNode } from "../src/tracked-disk.ts";

describe("a system call that tracking has denied", () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-denied-"));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  it("is suspected until the node has got a block after it", () => {
    const disk = diskOfNode(dir, join(dir, "node"));
    mkdirSync(disk.records);
    const denied = new DeniedCalls(disk);
    const deny = (name: string) => appendFileSync(join(disk.records, "a.log"), `7  ${name}(8, 0x1) = -1 ENOSYS (INJECTED)\n`);
    const latestAt = (height: number) => {
      denied.noteHeight(height);
      return denied.latest();
    };
    expect(denied.latest()).to.equal(null);
    deny("io_uring_setup");
    expect([latestAt(3), latestAt(3), latestAt(4)]).to.eql(["io_uring_setup", "io_uring_setup", null]);
    deny("io_setup");
    expect([latestAt(5), latestAt(6)]).to.eql(["io_setup", null]);
  });
});
