import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { runInNewContext } from "node:vm";
import type { CustomProtocol } from "@bft/core/protocols";
import { builtModule, defaultExportOf, splitOrigin } from "@bft/modules";
import { drawPlan, type Pins, simulate } from "@bft/sim";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { SimulatedModule } from "@bft/testing/user-code/simulated-module";
import { expect } from "chai";
import { labPage } from "../../src/play/page.ts";

type Files = Readonly<Record<string, string>>;

const root = realpathSync(mkdtempSync(join(tmpdir(), "bft-modules-")));

/** Writes the files into a new folder, and returns the path of the first. */
function written(files: Files): string {
  const folder = mkdtempSync(join(root, "case-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return join(folder, Object.keys(files)[0] ?? "");
}

/** A protocol whose rule `restore`, in the line after `top`, returns the value. */
const answering = (top: string, value: string) => `${top}\nexport default { start: () => ({ restore: () => ${value} }) };\n`;

const LOADERS: Readonly<Record<string, (file: string) => CustomProtocol>> = {
  "the simulator": (file) => new SimulatedModule(file, () => undefined).protocol(),
  "a real cluster": (file) => defaultExportOf(builtModule(file), file) as CustomProtocol,
};

/** Starts a replica, and returns its rule `restore`. */
function started(protocol: CustomProtocol): () => unknown {
  return protocol.start(null as never).restore as () => unknown;
}

/** The error as text, without the folder of `file`. */
function errorOf(file: string, act: () => unknown): string {
  try {
    act();
  } catch (error) {
    const folder = dirname(file);
    return String(error)
      .replaceAll(`${relative("", folder)}/`, "")
      .replaceAll(`${folder}/`, "");
  }
  throw new Error("there was no error");
}

describe("A user's module", () => {
  after(() => rmSync(root, { recursive: true }));

  describe("has variables of its own in each simulated replica", () => {
    const counters: Readonly<Record<string, Files>> = {
      "a variable": { "mine.js": answering("let n = 0;", "++n") },
      "a closure": { "mine.js": answering("const next = ((n) => () => ++n)(0);", "next()") },
      "a static field": { "mine.ts": answering("class Count { static n = 0 }", "++Count.n") },
      "an imported file": {
        "mine.js": answering('import { next } from "./n.js";', "next()"),
        "n.js": "let n = 0; export const next = () => ++n;",
      },
      "a package": {
        "mine.js": answering('import all from "p";', "++all.n"),
        "node_modules/p/index.js": "module.exports = { n: 0 };",
      },
      "imported JSON": { "mine.js": answering('import all from "./n.json";', "++all.n"), "n.json": '{ "n": 0 }' },
      "a global": { "mine.js": answering("globalThis.bftCount ??= 0;", "++bftCount") },
      "a global with a symbol": { "mine.js": answering('const n = Symbol.for("n"); global[n] ??= 0;', "++global[n]") },
      "an undeclared variable": { "mine.js": answering('if (typeof bftCount === "undefined") bftCount = 0;', "++bftCount") },
      "a field of process": { "mine.js": answering('import all from "node:process"; process.bftCount ??= 0;', "++all.bftCount") },
      "the environment": { "mine.js": answering("process.env.BFT_COUNT ??= 0;", "++process.env.BFT_COUNT") },
    };
    for (const [title, files] of Object.entries(counters))
      it(`if it counts in ${title}`, () => {
        const protocol = new SimulatedModule(written(files), () => undefined).protocol();
        const [first, second] = [started(protocol), started(protocol)];
        expect([first(), first(), second(), first(), started(protocol)()]).to.deep.equal([1, 2, 1, 3, 1]);
      });

    it("also in the page of bft play", () => {
      const file = written({ "mine.js": answering("#!/bin/node\nlet n = 0; globalThis.m = 0;", "++n + ++m") });
      allowCustomModules();
      const script = JSON.parse(/id="code">(.*?)<\/script>/s.exec(labPage(file, undefined))?.[1] ?? "");
      const copy: () => CustomProtocol = runInNewContext(`${script}; bftModules.protocols[bftModules.first]`);
      const [first, second] = [started(copy()), started(copy())];
      expect([first(), first(), second()]).to.deep.equal([2, 4, 2]);
      const needsNode = written({ "mine.js": answering('import fs from "node:fs";', "fs") });
      expect(() => labPage(needsNode, undefined)).to.throw(/mine\.js imports node:fs, which a browser does not have/);
    });

    function simulated(pins: Pins) {
      allowCustomModules();
      return simulate(drawPlan(1, { f: 1, size: "small", ...pins }));
    }

    it("so replicas that never send a message fork", () => {
      const protocol = written({
        "mine.js": `const chosen = new Map();
          export default { tolerates: "lies", clientsAsk: "all", messages: { hello: {} }, certificates: {}, start: (replica) => ({
            advance() {
              const batch = chosen.get(replica.executed) ?? replica.take();
              if (batch) chosen.set(replica.executed, batch);
              if (batch) replica.execute(batch);
            },
          }) };`,
      });
      expect(simulated({ protocol }).violation?.checker).to.equal("agreement");
    });

    it("and in each liar, in each run", () => {
      const behaviour = written({ "lie.js": "let n = 0; export default () => (++n === 1 ? null : undefined);" });
      const lies = [1, 1, 2].map((liars) => simulated({ behaviour, liars, crashes: 0, "lying-clients": 0 }).stats.lies);
      expect(lies).to.deep.equal([1, 1, 2]);
    });
  });

  it("keeps the code by whose digest the experiments of release 0.5.0 know it", () => {
    const source = "\nexport default { start: () => ({ accepts: () => import.meta.url }) };\n";
    const { code } = splitOrigin(builtModule(written({ "mine.js": source })));
    const withoutPaths = code.replace(/^\/\/ .*$/gm, "");
    expect(createHash("sha256").update(withoutPaths).digest("hex").slice(0, 16)).to.equal("48c432380eba95c2");
  });

  for (const [where, load] of Object.entries(LOADERS))
    describe(`in ${where}`, () => {
      const working: Readonly<Record<string, Files>> = {
        "enums and namespaces": {
          "mine.ts": answering("enum E { A = 3 } const enum F { B = 4 } namespace N { export const n = E.A + F.B }", "N.n"),
        },
        decorators: {
          "mine.ts": answering("const plus = (f: any) => () => f() + 1; class C { @plus n() { return 6 } }", "new C().n()"),
        },
        using: { "mine.ts": answering("let n = 0; { using _ = { [Symbol.dispose]: () => (n = 7) }; }", "n") },
        "JSON with attributes": { "mine.js": answering('import n from "./n.json" with { type: "json" };', "n"), "n.json": "7" },
        "Node's modules": { "mine.js": answering('import { basename } from "node:path";', 'Number(basename("a/7"))') },
        "Node's globals": { "mine.js": answering("", "globalThis.crypto.randomUUID()[14] * 1 + Buffer.from('abc').length") },
        CommonJS: {
          "mine.cjs": 'module.exports = { start: () => ({ restore: () => require("./n.cjs") }) };',
          "n.cjs": "module.exports = 7;",
        },
        "a shebang and CRLF": { "mine.js": answering("#!/usr/bin/env node\r\n// seven\r", "7") },
        "a byte order mark": { "mine.js": answering("\ufeff", "7") },
        "a file next to it": {
          "mine.js": answering('import fs from "node:fs";', 'Number(fs.readFileSync(new URL("./n", import.meta.url)))'),
          n: "7",
        },
        "frozen objects and classes": {
          "mine.js":
            "class R { #n = 7; restore() { return this.#n } } export default Object.freeze({ start: () => Object.freeze(new R()) });",
        },
      };
      for (const [title, files] of Object.entries(working))
        it(`can use ${title}`, () => expect(started(load(written(files)))()).to.equal(7));

      it("has the import.meta of each file", () => {
        const file = written({
          "mine.js": answering(
            'import { dirname } from "./my lib/a.js";',
            '[import.meta.url, dirname, import.meta.resolve("./b.js")]',
          ),
          "my lib/a.js": "export const { dirname } = import.meta;",
        });
        const [url, b] = [file, join(dirname(file), "b.js")].map((each) => pathToFileURL(each).href);
        expect(started(load(file))()).to.deep.equal([url, join(dirname(file), "my lib"), b]);
      });

      it("begins with new variables at each start", () => {
        const protocol = load(written({ "mine.js": answering("let n = 0;", "++n") }));
        expect([started(protocol)(), started(protocol)()]).to.deep.equal([1, 1]);
      });

      it("names the line of an error in the size of a cluster or a certificate", () => {
        const certificates = "certificates: { qc: { votes: (all) => all.a.b } }";
        const file = written({ "mine.js": `export default { start() {},\nreplicas: (f) => f.a.b,\n${certificates} };` });
        const { replicas, certificates: { qc } = {} } = load(file);
        expect(errorOf(file, () => replicas?.(1))).to.match(/^RangeError: .*\(mine\.js:2:22\)$/);
        expect(errorOf(file, () => qc?.votes?.({ replicas: 4, faults: 1, crashes: 0 }))).to.match(/\(mine\.js:3:45\)$/);
      });

      const imports = answering('import { f } from "./my lib/ä.ts";', "f(null)");
      const failing: readonly (readonly [Files, RegExp])[] = [
        [{ "mine.js": imports, "my lib/ä.ts": '\nconst ä = "ö" + ;' }, /^RangeError: my lib\/ä\.ts:2:17: Unexpected ";"$/],
        [
          { "mine.js": imports, "my lib/ä.ts": "type A = 1;\n\nexport const f = JSON.parse('{');" },
          /^RangeError: mine\.js cannot be loaded: SyntaxError: .* \(my lib\/ä\.ts:3:23\)$/,
        ],
        [
          { "mine.js": imports, "my lib/ä.ts": "// A comment\r\ntype A = 1;\r\nexport const f = (a: any) => a.b;" },
          /^TypeError: .*'b'\) \(my lib\/ä\.ts:3:32\)$/,
        ],
        [{ "mine.js": answering("\nconst f = () => 1 + f();", "f()") }, /^RangeError: Maximum call stack .* \(mine\.js:2:\d+\)$/],
        [
          { "mine.js": answering('import f from "p";', "f()"), "node_modules/p/index.js": "module.exports = () => null.a;" },
          /^TypeError: .* \(mine\.js:2:49\)$/,
        ],
        [{ "mine.js": answering("\nawait 1;", "7") }, /^RangeError: mine\.js:2:1: top-level await is not supported/],
        [{ "mine.js": answering('import "./a.yaml";', "7"), "a.yaml": "" }, /mine\.js:1:8: .* but no "\.yaml" files$/],
        [
          { "mine.js": "export default { async start() {} };" },
          // The simulator refuses the source, before any of it runs.
          where === "the simulator" ? /^RangeError: mine\.js:1:24: .*remove async/ : /^start must not be async/,
        ],
      ];
      for (const [files, says] of failing)
        it(`fails with ${says}`, () => {
          const file = written(files);
          expect(errorOf(file, () => started(load(file))())).to.match(says);
        });
    });

  it("names the place of a long error that a message causes, even if it is no Error", () => {
    const protocol = written({
      "mine.js": `export default { tolerates: "lies", messages: { hello: {} }, certificates: {}, start: (replica) => ({
        advance: () => replica.tell({ kind: "hello" }),
        onMessage(_, from) {
          if (from !== replica.id) throw "long ".repeat(100);
        },
      }) };`,
    });
    allowCustomModules();
    const { violation } = simulate(drawPlan(1, { protocol, f: 1, liars: 0, size: "small" }));
    expect(violation?.what).to.match(/cannot handle a message .*: long long .*mine\.js:4:\d+\)$/);
  });
});
