import { expect } from "chai";
import { compile, type Finding, type Sources } from "./tools.ts";

/** The core must not use the API of any host, even if the types of that API are installed. */
const offences = [
  {
    title: "a Node module",
    source: 'import { readFileSync } from "node:fs";\nexport const used = readFileSync;\n',
    rule: "TS2591",
  },
  { title: "`process`", source: "export const used = process.pid;\n", rule: "TS2591" },
  { title: "`Buffer`", source: "export const used = Buffer.alloc(1);\n", rule: "TS2591" },
  { title: "a timer", source: "export const used = setTimeout(() => undefined, 1);\n", rule: "TS2304" },
  { title: "`console`", source: 'console.log("prepared");\nexport {};\n', rule: "TS2584" },
  { title: "the browser's document", source: "export const used = document.title;\n", rule: "TS2584" },
  {
    title: "`Map.groupBy`, which older browsers lack",
    source: "export const used = Map.groupBy([1], String);\n",
    rule: "TS2550",
  },
  { title: "an iterator helper, which they lack too", source: "export const used = [1].values().toArray();\n", rule: "TS2339" },
  { title: "`fetch`", source: 'export const used = fetch("x");\n', rule: "TS2304" },
] as const;

const clean = "packages/core/src/clean.ts";

describe("the compiler", () => {
  let findings: readonly Finding[] = [];

  before(async () => {
    const sources: Sources = new Map([
      [clean, 'import { Encoder } from "cbor-x";\n\nexport const used = "x".isWellFormed() && new Encoder();\n'],
      ...offences.map(({ source }, index) => [`packages/core/src/offence-${index}.ts`, source] as const),
    ]);
    findings = await compile(sources);
  });

  for (const [index, { title, rule }] of offences.entries()) {
    it(`reports an error if core uses ${title}`, () => {
      const rules = findings
        .filter(({ file }) => file === `packages/core/src/offence-${index}.ts`)
        .map((finding) => finding.rule);
      expect(rules).to.deep.equal([rule]);
    });
  }

  it("accepts a file in core that uses no host API", () => {
    expect(findings.filter(({ file }) => file === clean)).to.deep.equal([]);
  });
});
