import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { whyOtherEngine } from "../src/engine-version.ts";

describe("the cometbft of a liar, whose chain has its own", () => {
  let dir: string;
  let count = 0;
  before(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-engine-"));
  });
  after(() => rmSync(dir, { recursive: true }));

  function programWith(modules: string): string {
    const file = join(dir, `program-${count++}`);
    writeFileSync(file, `\0path\tsome\n${modules}\ndep\tgithub.com/cometbft/cometbft-db\tv0.14.1\th1:x\n`, { mode: 0o755 });
    return file;
  }
  const whyNotWith = (version: string) =>
    whyOtherEngine(
      programWith(`dep\tgithub.com/cometbft/cometbft\t${version}`),
      programWith("mod\tgithub.com/cometbft/cometbft\tv0.38.27\th1:x"),
    );

  it("is refused if Go has recorded another version", () => {
    expect(whyNotWith("v0.38.26\th1:x")).to.match(/has the version v0\.38\.27, .*cometbft@v0\.38\.26$/);
  });

  it("is accepted if the version is the same, or unknown", () => {
    const versions = ["v0.38.27\th1:x", "v0.38.26\t\n=>\texample.com/fork\tv1.0.0\th1:x", "v0.38.26-0.2026-abc\th1:x"];
    expect(versions.map(whyNotWith)).to.deep.equal([null, null, null]);
  });
});
