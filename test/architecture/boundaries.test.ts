import { expect } from "chai";
import { type Finding, lint, type Sources } from "./tools.ts";

interface Offence {
  readonly title: string;
  /** The folder of the file, such as `packages/core/src`. */
  readonly in: string;
  readonly source: string;
  /** The lint rule that must report the offence. `plugin` stands for our own rules in scripts/lint. */
  readonly rule: string;
}

function imports(title: string, specifier: string, from: string, rule = "noRestrictedImports"): Offence {
  return { title, in: `packages/${from}/src`, source: `import * as it from "${specifier}";\nexport const used = it;\n`, rule };
}

function inCore(title: string, source: string, rule: string): Offence {
  return { title, in: "packages/core/src", source, rule };
}

const offences: readonly Offence[] = [
  imports("core imports net", "@bft/net", "core"),
  imports("core imports replica", "@bft/replica", "core"),
  imports("core imports sim", "@bft/sim", "core"),
  imports("core imports a hash library", "@noble/ed25519", "core"),
  imports("core imports a Node module", "node:fs", "core"),
  imports("core imports a Node module without the `node:` prefix", "fs", "core", "noNodejsModules"),
  imports("core imports a file of net by its path", "../../net/src/index.js", "core"),
  imports("net imports replica", "@bft/replica", "net", "noUndeclaredDependencies"),
  imports("net imports sim", "@bft/sim", "net", "noUndeclaredDependencies"),
  imports("net imports the lies", "@bft/lies", "net", "noUndeclaredDependencies"),
  imports("net imports cli", "bft-cli", "net"),
  imports("net imports a file that core does not export", "@bft/core/src/protocols/pbft/log.ts", "net"),
  imports("net imports a source file of core by its path", "../../core/src/index.js", "net"),
  imports("net imports a package that is missing from package.json", "ink", "net", "noUndeclaredDependencies"),
  imports("replica imports sim", "@bft/sim", "replica", "noUndeclaredDependencies"),
  imports("replica imports the lies", "@bft/lies", "replica", "noUndeclaredDependencies"),
  imports("replica imports cli", "bft-cli", "replica"),
  imports("replica imports nodes", "@bft/nodes", "replica", "noUndeclaredDependencies"),
  imports("modules imports replica", "@bft/replica", "modules", "noUndeclaredDependencies"),
  imports("nodes imports cluster", "@bft/cluster/model/verdict", "nodes", "noUndeclaredDependencies"),
  imports("cluster imports the library for flags", "@oclif/core", "cluster", "noUndeclaredDependencies"),
  imports("cluster imports the library for colours", "chalk", "cluster", "noUndeclaredDependencies"),
  imports("cluster imports testing", "@bft/testing/report/verdict", "cluster", "noUndeclaredDependencies"),
  imports("testing imports the library for flags", "@oclif/core", "testing", "noUndeclaredDependencies"),
  imports("testing imports the library for colours", "chalk", "testing", "noUndeclaredDependencies"),
  imports("testing imports a file of cli by its path", "../../cli/src/terminal/line.js", "testing"),
  imports("observe imports the lies", "@bft/lies", "observe", "noUndeclaredDependencies"),
  imports("the lies import sim", "@bft/sim", "lies", "noUndeclaredDependencies"),
  imports("sim imports the search", "@bft/search", "sim", "noUndeclaredDependencies"),
  imports("sim imports net", "@bft/net", "sim", "noUndeclaredDependencies"),
  imports("sim imports replica", "@bft/replica", "sim", "noUndeclaredDependencies"),
  imports("sim imports cli", "bft-cli", "sim"),
  imports("cli imports a file that replica does not export", "@bft/replica/src/main.ts", "cli"),
  imports("cli imports a file of sim by its path", "../../../packages/sim/src/index.js", "cli"),
  inCore("core reads the clock", "export const now = Date.now();\n", "noRestrictedGlobals"),
  inCore("core creates a date", "export const today = new Date(0);\n", "noRestrictedGlobals"),
  inCore("core reads the clock through globalThis", "export const now = globalThis.Date.now();\n", "noRestrictedGlobals"),
  inCore("core calls performance.now", "export const now = performance.now();\n", "noRestrictedGlobals"),
  inCore("core calls Math.random", "export const draw = Math.random();\n", "plugin"),
  inCore("core destructures random from Math", "export const { random } = Math;\n", "plugin"),
  inCore("core accesses Math.random with a string key", 'export const draw = Math["random"]();\n', "plugin"),
  inCore("core writes to the console", 'console.log("prepared");\n', "noConsole"),
  inCore("core sets a timer", "setTimeout(() => undefined, 1);\n", "noRestrictedGlobals"),
  inCore("core sets a repeating timer", "setInterval(() => undefined, 1);\n", "noRestrictedGlobals"),
  inCore("core queues a microtask", "queueMicrotask(() => undefined);\n", "noRestrictedGlobals"),
  inCore("core reads the environment", "export const home = process.env.HOME;\n", "noRestrictedGlobals"),
  inCore("core uses the global object crypto", "export const id = crypto.randomUUID();\n", "noRestrictedGlobals"),
  inCore("core calls fetch", 'export const page = fetch("x");\n', "noRestrictedGlobals"),
  inCore("core creates a promise", "export const soon = Promise.resolve(1);\n", "noRestrictedGlobals"),
  inCore("core uses the type Promise", "export type Soon = Promise<number>;\n", "noRestrictedGlobals"),
  inCore("core has an async function", "export async function later() {}\n", "plugin"),
  inCore("core has an async function expression", "export const later = [async function () {}];\n", "plugin"),
  inCore("core has an async arrow function", "export const later = async () => 1;\n", "plugin"),
  inCore("core has an async arrow function without parentheses", "export const later = async x => x;\n", "plugin"),
  inCore("core has a generic async arrow function", "export const later = async <T>(x: T) => x;\n", "plugin"),
  inCore("core has an async method", "export class Machine {\n  protected static async step() {}\n}\n", "plugin"),
  inCore("core has an async private method", "export class Machine {\n  async #step() {}\n}\n", "plugin"),
  inCore("core has an async generator method", "export class Machine {\n  async *steps() {}\n}\n", "plugin"),
  inCore("core has an async method in an object", "export const machine = { async step() {} };\n", "plugin"),
  inCore("core uses `await`", "export const soon = await 1;\n", "plugin"),
  inCore("core uses `for await`", "for await (const input of []) void input;\n", "plugin"),
  inCore("core imports a module dynamically", 'export const log = import("./log.js");\n', "plugin"),
  {
    title: "sim reads the clock",
    in: "packages/sim/src",
    source: "export const now = Date.now();\n",
    rule: "noRestrictedGlobals",
  },
  { title: "sim calls Math.random", in: "packages/sim/src", source: "export const draw = Math.random();\n", rule: "plugin" },
];

/** Valid files, which the rules must accept. */
const clean: Sources = new Map([
  [
    "packages/core/src/good/machine.ts",
    'import { Encoder } from "cbor-x";\nimport { two } from "../two.js";\n\nexport const async = Math.max(two, 1);\n\n' +
      "export class Machine {\n  readonly encoder = new Encoder();\n  readonly date = 1;\n\n  async(process: number) {\n    return this.date + process;\n  }\n}\n",
  ],
  ["packages/core/src/two.ts", "export const two = 2;\n"],
  [
    "packages/net/src/good.ts",
    'import { hash } from "node:crypto";\nimport { two } from "@bft/core";\n\nexport const four = hash("x", two);\n',
  ],
  ["packages/net/src/good-pbft.ts", 'export { log } from "@bft/core/pbft";\n'],
  ["packages/replica/src/good.ts", 'export { host } from "@bft/net";\nexport { two } from "@bft/core";\n'],
  ["packages/sim/src/good.ts", 'export { two } from "@bft/core";\n\nexport const half = Math.floor(1.5);\n'],
  ["packages/cli/src/good.ts", 'export { replica } from "@bft/replica";\nexport { lie } from "@bft/sim/lies";\n'],
  [
    "packages/cli/src/commands/good.ts",
    'import { Command } from "@oclif/core";\n\nexport default class Good extends Command {\n  async run() {}\n}\n',
  ],
]);

/** In each folder, the files import each other. In core and sim, some of them import only types. */
const cycle: Sources = new Map([
  ["packages/replica/src/cycle/a.ts", 'import { b } from "./b.js";\n\nexport const a = () => b;\n'],
  ["packages/replica/src/cycle/b.ts", 'import { a } from "./a.js";\n\nexport const b = () => a;\n'],
  ["packages/core/src/cycle/a.ts", 'import type { B } from "./b.js";\n\nexport type A = B[];\n'],
  ["packages/core/src/cycle/b.ts", 'import type { C } from "./c.js";\n\nexport type B = C | null;\n'],
  ["packages/core/src/cycle/c.ts", 'export type { A as C } from "./a.js";\n'],
  ["packages/sim/src/cycle/a.ts", 'import type { B } from "./b.js";\n\nexport type A = B[];\n'],
  ["packages/sim/src/cycle/b.ts", 'import type { A } from "./a.js";\n\nexport type B = A | null;\n'],
]);

function fileOf({ in: folder }: Offence, index: number): string {
  return `${folder}/offence-${index}.ts`;
}

describe("the lint rules for packages", () => {
  let findings: readonly Finding[] = [];

  before(async () => {
    const bad = offences.map((offence, index) => [fileOf(offence, index), offence.source] as const);
    findings = await lint(new Map([...clean, ...cycle, ...bad]));
  });

  for (const [index, offence] of offences.entries()) {
    it(`report an error if ${offence.title}`, () => {
      const rules = findings.filter(({ file }) => file === fileOf(offence, index)).map(({ rule }) => rule);
      expect(rules).to.include(offence.rule);
    });
  }

  it("report an error if files import each other, even if they import only types", () => {
    const files = findings.filter(({ rule }) => rule === "noImportCycles").map(({ file }) => file);
    expect(files).to.have.members([...cycle.keys()]);
  });

  it("accept valid files", () => {
    expect(findings.filter(({ file }) => clean.has(file))).to.deep.equal([]);
  });
});
