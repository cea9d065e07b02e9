import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { linkProgram } from "../support/linked-program.ts";
import { inManual, inProject } from "../support/project.ts";
import { followTutorial, withWork } from "../support/tutorial.ts";

/** A block of code without the name of a file before it. */
const QUOTATION = /(?<!`:\n\n)^```ts\n(.*?)\n```$/gms;

describe("the example in docs/protocols/from-a-paper.md", () => {
  const example = readFileSync(inManual("protocols"), "utf8");

  it("quotes lines that Tendermint has", () => {
    const source = readFileSync(inProject("packages", "core", "src", "protocols", "one-file", "tendermint.ts"), "utf8");
    const lines = [...example.matchAll(QUOTATION)].flatMap(([, code = ""]) => code.split("\n"));
    expect(lines.length).to.be.above(0);
    expect(lines.filter((line) => line !== "…" && !source.includes(line))).to.deep.equal([]);
  });

  it("stalls with one round, breaks an invariant with a slip, and passes without it", async function () {
    this.timeout(900_000);
    const dir = await mkdtemp(join(tmpdir(), "bft-protocols-"));
    const steps = withWork(example.replace(QUOTATION, ""), 2);
    try {
      expect(followTutorial(steps, linkProgram(dir)).at(-1)).to.match(/^bft test /);
    } finally {
      await rm(dir, { recursive: true, force: true });
    }
  });
});
