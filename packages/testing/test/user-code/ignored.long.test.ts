import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { builtModule, whyIgnoredRules } from "@bft/modules";
import { buildUserService } from "@bft/replica";
import { expect } from "chai";
import { SimulatedModule } from "../../src/user-code/simulated-module.ts";

describe("what bft would ignore in a module", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-ignored-"));
  });
  after(() => rmSync(folder, { recursive: true }));

  function fileWith(text: string): string {
    const file = path.join(folder, "mine.js");
    writeFileSync(file, text);
    return file;
  }

  const TABLE = 'messages: { vote: { view: "number" } }, certificates: {},';
  /** `field` is in line 3. */
  const protocolWith = (table: string, field: string) =>
    `export default {\n  ${table}\n  ${field},\n  start: () => ({ advance() {} }),\n};`;

  for (const [table, field, why] of [
    ["", 'certificates: { qc: { of: "vote", same: [], votes: 2 } }', '"certificates.qc.votes" must be a function'],
    ["", 'certificates: { qc: { of: "vote", same: [], kep: true } }', 'did you mean "keep"'],
    ["", 'certificates: { qc: { of: "vote", same: [], keep: true } }', 'has no effect without a table of "messages"'],
    ["", "window: true", 'has no effect without "certificates"'],
    [TABLE, "replicas: 4", '"replicas" must be a function'],
    [TABLE, 'window: "yes"', "must be true or false"],
    [TABLE, "stakes: [1, 2]", "must be true, or percentages"],
    [TABLE, 'decide: ["qc"]', 'did you mean "decides"'],
    [TABLE, 'words: { veiw: "round" }', 'did you mean "view"'],
    [TABLE, 'paper: "a draft"', "remove it"],
    ['problem: "agreement", values: [0, 1],', "round: () => 1", 'a single-shot protocol has no "round"'],
    [TABLE, "replicas: () => setTimeout(() => {})", "use replica.waited"],
    [TABLE, "replicas: async () => 4", "remove async"],
  ] as const)
    it(`is refused with its line: ${field}`, () => {
      const load = () => new SimulatedModule(fileWith(protocolWith(table, field)));
      expect(load).to.throw(RangeError, new RegExp(`mine\\.js:3:\\d+: .*${why}`));
    });

  it("includes a rule that it never calls, but no helper that the rules call", () => {
    function whyWith(name: string, body = ""): string | null {
      const file = fileWith(`export default { start: () => ({\n  advance() { ${body} },\n  ${name}() {},\n}) };`);
      return whyIgnoredRules(file, builtModule(file), { certificates: {} }, { advance() {}, [name]() {} });
    }
    expect(whyWith("acepts")).to.match(/mine\.js:3:3: .*did you mean "accepts"/);
    expect(whyWith("onTick")).to.include('never calls the rule "onTick"');
    expect(whyWith("invariants")).to.include('never checks the "invariants" that start() returns');
    expect([whyWith("accepts"), whyWith("accept", "this.accept();")]).to.deep.equal([null, null]);
  });

  it("includes a write without effect, and is joined by what a replay can't repeat", () => {
    for (const code of ["lockd = 1", "Math.random()", "Math.seen = 1"]) {
      const refused: string[] = [];
      const file = fileWith(protocolWith(TABLE, `replicas(f) { if (f < 0) ${code}; return 3 * f + 1; }`));
      new SimulatedModule(file, (text, flaw) => flaw && refused.push(text));
      expect(refused.join(), code).to.match(/mine\.js:3:\d+: /);
    }
  });

  it("includes a change in place to the first value of a remembered list", () => {
    const file = fileWith(`export default { ${TABLE} start(replica) {\n replica.remember({ list: [] }).list.push(1); } };`);
    const start = () => new SimulatedModule(file).protocol().start({ remember: (initial: object) => initial } as never);
    expect(start).to.throw(/not extensible/);
  });

  it("includes a misspelt export of a service", async () => {
    const file = fileWith('export default () => "ok";\nexport function migrat() {}');
    expect(await buildUserService(file).catch(String)).to.match(/mine\.js:2:\d+: .*did you mean "migrate"/);
  });
});
