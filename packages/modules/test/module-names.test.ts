import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect } from "chai";
import { builtModule, comparableCode } from "../src/user-module/build.ts";
import { namedFunctions } from "../src/user-module/functions.ts";
import { UserModule } from "../src/user-module/load.ts";

describe("the names in a user's module", () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), "bft-names-"));
    writeFileSync(path.join(folder, "other.js"), "export class Vote {} export function send() {} export const ask = () => 1;");
  });
  after(() => rmSync(folder, { recursive: true }));

  function moduleWith(code: string): string {
    const file = path.join(folder, "mine.js");
    writeFileSync(file, code);
    return file;
  }

  for (const [name, code] of [
    ["Block", "class Block { static empty() { return new Block(); } }"],
    ["Vote", "class Vote {}"],
    ["send", "function send() {}"],
    ["ask", "const ask = () => 2;"],
  ])
    it(`stay in: ${code}`, () => {
      const file = moduleWith(`import * as other from "./other.js"; ${code} export default [${name}.name, other];`);
      expect(new UserModule(file, builtModule(file)).copy()).to.include(name);
    });

  it("include that of its file, which an error suggests if only the m of .mts is missing", () => {
    const file = path.join(folder, "lesson");
    writeFileSync(`${file}.mts`, "export default {};");
    expect(() => builtModule(`${file}.ts`)).to.throw(`there is no file ${file}.ts; did you mean ${file}.mts?`);
    expect(() => builtModule(`${file}.js`)).to.throw(`there is no file ${file}.js; name a module`);
  });

  it("cost nothing if the bundler has changed none", () => {
    const file = moduleWith("function send() {} export default send.name;");
    expect(builtModule(file)).to.include(comparableCode(file));
  });

  it("cost nothing if the module reads none", () => {
    const file = moduleWith('import * as other from "./other.js"; function send() {} export default [send, other];');
    expect(builtModule(file)).to.include(comparableCode(file));
  });

  it("stay if a pattern reads them", () => {
    const file = moduleWith("class Block { static of = () => new Block(); } const { of, name } = Block; export default [name];");
    expect(new UserModule(file, builtModule(file)).copy()).to.include("Block");
  });

  it("tell its functions apart, without the name of its file", () => {
    const file = moduleWith(
      "class A { add() {} } const b = { add: () => [].map(() => 1) }; export default { start() {}, A, b };",
    );
    expect(
      namedFunctions(builtModule(file))
        .slice(-3)
        .map(({ name }) => name),
    ).to.deep.equal(["A.add", "b.add", "start"]);
  });
});
