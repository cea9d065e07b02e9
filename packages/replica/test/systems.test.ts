import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { bootId } from "../src/disk/host-clock.ts";
import { readLogEnd, writeLogEnd } from "../src/disk/segmented-log.ts";
import { lookUpByPs } from "../src/processes/ps.ts";
import { Folders } from "./support/folders.ts";

describe("on a system without /proc", () => {
  const folders = new Folders();
  after(() => folders.remove());

  it("one answer of `ps` serves until the caller awaits something", async () => {
    const parent = lookUpByPs(process.ppid);
    const self = lookUpByPs(process.pid);
    expect(lookUpByPs(process.pid)).to.equal(self);
    await Promise.resolve();
    expect(lookUpByPs(process.ppid)).to.deep.equal(parent);
    expect(lookUpByPs(process.pid), "the new answer has both processes").not.to.equal(self);
  });

  it("`ps` identifies running and paused processes", async () => {
    const self = lookUpByPs(process.pid);
    expect(self).to.deep.include({ paused: false });
    expect(lookUpByPs(process.pid)).to.deep.equal(self);
    const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"]);
    await once(child, "spawn");
    const pid = child.pid ?? 0;
    child.kill("SIGSTOP");
    expect(lookUpByPs(pid)).to.not.equal(null);
    child.kill("SIGKILL");
    await once(child, "exit");
    expect(lookUpByPs(pid)).to.equal(null);
  });

  it("a power failure is assumed if the boot ID is unknown", () => {
    const folder = folders.make();
    const end = openSync(join(folder, "protocol.end"), "w");
    const boot = bootId();
    writeLogEnd(end, { seq: 128, bytes: 1000, boot });
    closeSync(end);
    expect(readLogEnd(folder, "buffered")).to.deep.equal({ seq: 128, bytes: 1000, boot });
    expect(readLogEnd(folder, "buffered", null)).to.deep.equal({ seq: 0, bytes: 0, boot });
    expect(readLogEnd(folder, "fsync", null)).to.deep.equal({ seq: 128, bytes: 1000, boot });
  });
});
