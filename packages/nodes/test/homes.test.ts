import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import type { Node } from "../src/interface.ts";
import { writeOrigin } from "../src/simulation/homes.ts";

describe("the genesis and the key of a simulated node", () => {
  let dir: string;
  const inDir = (...names: string[]) => join(dir, ...names);
  const write = () =>
    writeOrigin([{ id: 0, dir: inDir("node") } as Node], { genesis: "new", keys: [Buffer.alloc(32).toString("base64")] });

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-homes-"));
    for (const name of ["node", "own"]) mkdirSync(inDir(name));
    writeFileSync(inDir("own", "genesis.json"), "mine");
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  function expectUntouched(): void {
    expect(readdirSync(inDir("own"))).to.deep.equal(["genesis.json"]);
    expect(readFileSync(inDir("own", "genesis.json"), "utf8")).to.equal("mine");
  }

  it("replace a link, and leave the file that it points to", () => {
    mkdirSync(inDir("node", "config"));
    for (const name of ["genesis.json", "priv_validator_key.json"])
      symlinkSync(inDir("own", "genesis.json"), inDir("node", "config", name));
    write();
    expect(readFileSync(inDir("node", "config", "genesis.json"), "utf8")).to.equal("new");
    expectUntouched();
  });

  it("are not written into a linked folder", () => {
    symlinkSync(inDir("own"), inDir("node", "config"));
    expect(write).to.throw("must not make that a link");
    expectUntouched();
  });
});
