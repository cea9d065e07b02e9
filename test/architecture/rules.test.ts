import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect } from "chai";
import { inProject } from "../support/project.ts";

/** Returns the cells of each row in the tables that name code and tests. */
function rowsIn(markdown: string): readonly (readonly string[])[] {
  const tables = markdown.split("| code | test |\n").slice(1);
  return tables.flatMap((table) => {
    const lines = table.split("\n");
    const end = lines.findIndex((line) => !line.startsWith("|"));
    return lines.slice(1, end).map((line) => line.slice(1, -1).split(" | "));
  });
}

const codeIn = (cell: string | undefined) => Array.from(cell?.matchAll(/`([^`]+)`/g) ?? [], ([, word = ""]) => word);

/** Returns what the rules in the README of a protocol name, but what doesn't exist. */
function missingIn(protocol: string): readonly string[] {
  const source = inProject("packages", "core", "src", "protocols", protocol);
  const tests = inProject("packages", "core", "test", protocol);
  const rows = rowsIn(readFileSync(path.join(source, "README.md"), "utf8"));
  expect(rows, protocol).to.have.length.greaterThan(10);
  return rows.flatMap((row) => {
    const [code, test] = row.slice(-2);
    let text = "";
    const missing = codeIn(code).filter((word) => {
      if (!word.endsWith(".ts")) return !text.includes(word);
      const file = [path.join(source, word), path.join(source, "hardening", word)].find(existsSync);
      text = file === undefined ? "" : readFileSync(file, "utf8");
      return file === undefined;
    });
    return [...missing, ...codeIn(test).filter((word) => !existsSync(path.join(tests, word)))];
  });
}

describe("the rules in the README of a protocol", () => {
  for (const protocol of ["pbft", "multipaxos", "raft"])
    it(`${protocol}: their code and their tests exist`, () => {
      expect(missingIn(protocol)).to.deep.equal([]);
    });
});
