import { spawn } from "node:child_process";
import { cpSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { lockHolder, takeLock } from "../../src/processes/lock.ts";
import { Folders } from "../support/folders.ts";

const LOCK_MODULE = new URL("../../src/processes/lock.ts", import.meta.url).href;

describe("a process lock", () => {
  const folders = new Folders();
  let folder: string;
  let path: string;

  beforeEach(() => {
    folder = folders.make();
    path = join(folder, "lock.json");
  });
  afterEach(() => folders.remove());

  /** Lets `count` processes try to take the lock at the same moment. Returns how many of them got it. */
  async function race(count: number): Promise<number> {
    const script = `
      import { takeLock } from ${JSON.stringify(LOCK_MODULE)};
      process.stdout.write("ready");
      process.stdin.once("data", () => {
        process.stdout.write(takeLock(${JSON.stringify(path)}) === null ? "-" : "+");
        process.stdin.once("data", () => process.exit());
      });`;
    const children = Array.from({ length: count }, () =>
      spawn(process.execPath, ["--input-type=module", "-e", script], { stdio: ["pipe", "pipe", "inherit"] }),
    );
    const next = () => Promise.all(children.map((child) => new Promise<string>((resolve) => child.stdout.once("data", resolve))));
    const ended = Promise.all(children.map((child) => new Promise((resolve) => child.once("close", resolve))));
    await next();
    const answers = next();
    for (const child of children) child.stdin.write("go");
    const taken = (await answers).filter((answer) => String(answer) === "+").length;
    for (const child of children) child.stdin.end("end");
    await ended;
    return taken;
  }

  it("records its holder and cannot be taken again while it is held", () => {
    expect(lockHolder(path)).to.equal(null);
    const lock = takeLock(path, { more: 1 });
    expect(lockHolder(path)?.pid).to.equal(process.pid);
    expect(takeLock(path)).to.equal(null);
    lock?.release();
    expect(readdirSync(folder)).to.deep.equal([]);
  });

  it("goes to exactly one of several competing processes", async () => {
    expect(await race(4)).to.equal(1);
    expect(lockHolder(path), "its holder has ended").to.equal(null);
    expect(await race(4)).to.equal(1);
    expect(readdirSync(folder), "nothing else is left").to.deep.equal(["lock.json"]);
  });

  it("is not held in a copy of its folder, but stays held if the folder moves", () => {
    takeLock(path);
    const [copy, moved] = [join(folders.make(), "copy"), join(folders.make(), "moved")];
    cpSync(folder, copy, { recursive: true, filter: (file) => !statSync(file).isSocket() });
    expect(lockHolder(join(copy, "lock.json"))).to.equal(null);
    expect(takeLock(join(copy, "lock.json"))).to.not.equal(null);
    renameSync(folder, moved);
    expect(lockHolder(join(moved, "lock.json"))?.pid).to.equal(process.pid);
  });

  it("can still be taken after a power failure has emptied its file", () => {
    writeFileSync(path, "");
    expect(lockHolder(path)).to.equal(null);
    expect(takeLock(path)).to.not.equal(null);
  });

  // Only Linux has containers that share a kernel.
  if (process.platform === "linux")
    it("is held by a process in another container until that process ends", () => {
      const deep = join(folder, "long".repeat(40), "lock.json");
      const lock = takeLock(deep);
      // Process ids and start times can repeat in another container, and after a reboot.
      const elsewhere = readFileSync(deep, "utf8").replace(/"container":"[^"]+"/, '"container":"another"');
      writeFileSync(deep, elsewhere);
      expect(lockHolder(deep)?.container).to.equal("another");
      expect(takeLock(deep)).to.equal(null);
      lock?.release();
      expect(readFileSync(deep, "utf8"), "the file stays, as after kill -9").to.equal(elsewhere);
      expect(lockHolder(deep)).to.equal(null);
      expect(takeLock(deep)?.holder.container).to.not.equal("another");
    });
});
