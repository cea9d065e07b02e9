import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "@bft/basics/random";
import { expect } from "chai";
import { loadOwnLie } from "../../src/own-lie.ts";
import { bytesOf, SCENE } from "./support.ts";

describe("a user's own lie of a validator", () => {
  let dir: string;
  let count = 0;

  function lieOf(exported: string) {
    const file = join(dir, `lie-${count++}.ts`);
    writeFileSync(file, `export default ${exported};`);
    return loadOwnLie(file);
  }

  const proposalOf = (exported: string, txs = bytesOf("a=1")) => lieOf(exported).proposal?.[0]?.(txs, new Random(1), SCENE);

  before(() => {
    dir = mkdtempSync(join(tmpdir(), "bft-own-lie-"));
  });
  after(() => rmSync(dir, { recursive: true }));

  it("can change its argument without changing the truth, and return strings", () => {
    const honest = bytesOf("a=1");
    const falsehood = proposalOf("{ proposal(txs, liar) { txs[0][0] = 98; return [...txs, 'h=' + liar.height]; } }", honest);
    expect(falsehood?.value.map(String)).to.deep.equal(["b=1", "h=9"]);
    expect(honest.map(String)).to.deep.equal(["a=1"]);
  });

  it("is honest by returning nothing, and fails with a result of another type", () => {
    expect(proposalOf("{ proposal() {} }")).to.equal(null);
    expect(() => proposalOf("{ proposal: () => [7] }")).to.throw("the result of proposal() is not valid");
  });

  for (const [exported, message] of [
    ["() => null", "its default export is no object"],
    ["{}", "it needs proposal(), commit() or extension()"],
    ["{ propose() {} }", "there is no field propose"],
    ["{ proposal() {}, isLate: true }", "only an extension() can be late"],
    ["{ extension() {}, isLate: true, mustBeRefused: true }", "nobody can refuse a late extension"],
  ] as const)
    it(`is refused with "${message}"`, () => {
      expect(() => lieOf(exported)).to.throw(message);
    });
});
