import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { removeLogs, writeWhole } from "../../src/folder/files.ts";
import { saveLogs } from "../../src/live/logs.ts";

describe("the logs of a finding, in a folder that the user shares", () => {
  const id = "crash-0123abcd";
  const data = [{ files: [{ name: "key.json", bytes: Buffer.from("secret"), size: 6 }], leftOut: [] }];
  let folder: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "bft-logs-"));
    writeWhole(join(folder, "logs", "monday.txt"), "mine");
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it("stay out of git with the nodes' keys, unlike the user's notes on them", () => {
    const env = { ...process.env, GIT_CONFIG_GLOBAL: "/dev/null", XDG_CONFIG_HOME: folder };
    const git = (...args: string[]) => execFileSync("git", args, { cwd: folder, env, encoding: "utf8" });
    git("init", "-q");
    writeWhole(join(folder, "logs", id, "notes.txt"), "mine");
    saveLogs(folder, id, ["panic"], data);
    expect(git("ls-files", "--others", "--exclude-standard")).to.equal(`logs/${id}/notes.txt\nlogs/monday.txt\n`);
  });

  it("are removed without a trace", () => {
    saveLogs(folder, id, ["panic"], data);
    expect(readdirSync(join(folder, "logs", id))).to.have.members([".gitignore", "replica-0", "replica-0.log"]);
    removeLogs(folder, id);
    expect(readdirSync(join(folder, "logs"))).to.deep.equal(["monday.txt"]);
  });
});
