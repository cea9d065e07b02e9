import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { Folders } from "../../replica/test/support/folders.ts";
import { refusalOf } from "../src/errors.ts";

describe("the explanation for a system error", () => {
  const folders = new Folders();
  afterEach(() => folders.remove());

  const denied = (path: string) => refusalOf(Object.assign(new Error("EACCES"), { code: "EACCES", path }));

  it("names the file or folder whose permissions are in the way", () => {
    const dir = folders.make();
    const cluster = join(dir, ".bft");
    expect(denied(cluster)).to.equal(`${cluster}: permission denied; use another folder, or change the permissions of ${dir}`);
    mkdirSync(cluster);
    expect(denied(cluster)).to.equal(`${cluster}: permission denied; change its permissions`);
  });

  it("names no folder that doesn't exist, and no temporary name", () => {
    const dir = folders.make();
    expect(denied(join(dir, "a.new-0123456789abcdef", "b"))).to.equal(
      `${join(dir, "a")}: permission denied; use another folder, or change the permissions of ${dir}`,
    );
    expect(denied(join(tmpdir(), "bft-grade-XXXXXX"))).to.match(/: permission denied; set TMPDIR to another folder$/);
  });
});
