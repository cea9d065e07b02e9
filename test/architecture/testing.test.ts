import { readdirSync, readFileSync } from "node:fs";
import { expect } from "chai";
import { inProject } from "../support/project.ts";

/** The source files below a folder in which the pattern occurs. */
function filesWith(pattern: RegExp, folder: string): readonly string[] {
  const files = readdirSync(inProject(folder), { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  expect(files, folder).to.not.deep.equal([]);
  return files.filter((file) => pattern.test(readFileSync(inProject(folder, file), "utf8")));
}

describe("the package testing", () => {
  it("prints nothing", () => {
    expect(filesWith(/process\.std(out|err)/, "packages/testing/src")).to.deep.equal([]);
  });

  it("is all that the laws need: they import nothing from cli", () => {
    expect(filesWith(/packages\/cli\/(src|test)/, "test/campaigns/properties")).to.deep.equal([]);
  });

  for (const command of ["status", "submit", "help"])
    it(`is not loaded by the quick program of bft ${command}`, () => {
      const map = readFileSync(inProject("packages", "cli", "bundle", "quick", `${command}.cjs.map`), "utf8");
      const sources: readonly string[] = JSON.parse(map).sources;
      expect(sources.filter((source) => source.includes("/core/"))).to.not.deep.equal([]);
      expect(sources.filter((source) => source.includes("/testing/"))).to.deep.equal([]);
    });
});
