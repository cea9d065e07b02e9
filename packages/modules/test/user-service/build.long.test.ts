// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are source code.
import { truncateSync } from "node:fs";

import { ClusterError } from "@bft/basics/errors";
import { expect } from "chai";
import { builtModule } from "../../src/user-module/build.ts";
import { build } from "../../src/user-service/build.ts";
import { UserService } from "../../src/user-service/user-service.ts";
import { Folder } from "./support/folder.ts";
import { run } from "./support/service.ts";

const GOOD = "export default (store, operation) => operation;";

describe("the service builder", () => {
  let folder: Folder;

  beforeEach(() => {
    folder = new Folder();
  });
  afterEach(() => folder.remove());

  async function serviceIn(name: string): Promise<UserService> {
    const { code, name: defaultName } = await build(folder.file(name));
    return new UserService({ code, defaultName });
  }

  /** Returns the error message for an invalid module, without the path of its folder. */
  async function refusalOf(name: string): Promise<string> {
    try {
      await build(folder.file(name));
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      expect(error.code).to.equal("bad-service");
      expect(error.message).to.not.include("\n");
      return error.message.replaceAll(`${folder.path}/`, "");
    }
    throw new Error("it was not refused");
  }

  const shapes: readonly (readonly [title: string, file: string, source: string])[] = [
    ["a function", "mine.js", GOOD],
    ["a named function", "mine.mjs", "export default function echo(store, operation) { return operation; }"],
    ["an object", "mine.js", "export default { execute(store, operation) { return operation; } };"],
    ["an object that uses `this`", "mine.js", "export default { execute(s, o) { return this.f(o); }, f: (o) => o };"],
    ["TypeScript", "mine.ts", "export default (store: unknown, operation: string): string => operation;"],
    ["named exports", "mine.js", "export function execute(store, operation) { return operation; }"],
    ["a shebang", "mine.js", `#!/usr/bin/env node\n${GOOD}`],
    ["CommonJS", "mine.cjs", "module.exports = { execute: (store, operation) => operation };"],
  ];
  for (const [title, file, source] of shapes)
    it(`creates a service from ${title}`, async () => {
      folder.write(file, source);
      const service = await serviceIn(file);
      expect(service.name).to.equal("mine");
      expect(run(service, "hello").value).to.equal("hello");
    });

  it("takes the service's name and usage text from the module", async () => {
    folder.write("mine.js", "export default { name: 'My votes', usage: 'vote <name>', execute: () => null };");
    expect(await build(folder.file("mine.js"))).to.include({ name: "My votes", usage: "vote <name>" });
  });

  it("includes every file that the module imports", async () => {
    folder.write("lib/words.ts", "export const shout = (text: string) => `${text.toUpperCase()}!`;");
    folder.write("names.json", '{ "greeting": "Hello" }');
    folder.write(
      "mine.js",
      'import { shout } from "./lib/words";\nimport names from "./names.json";\nexport default (s, o) => shout(`${names.greeting} ${o}`);',
    );
    expect(run(await serviceIn("mine.js"), "Ann").value).to.equal("HELLO ANN!");
    const { sources } = await build(folder.file("mine.js"));
    expect(sources.map(({ path }) => path)).to.have.members(
      ["mine.js", "lib/words.ts", "names.json"].map((name) => folder.file(name)),
    );
    expect(sources[0]?.path).to.equal(folder.file("mine.js"));
    for (const { digest } of sources) expect(digest).to.match(/^[0-9a-f]{64}$/);
  });

  it("generates the same code wherever the module is stored", async () => {
    folder.write("a/mine.js", GOOD);
    folder.write("b/mine.js", GOOD);
    expect((await build(folder.file("a/mine.js"))).code).to.equal((await build(folder.file("b/mine.js"))).code);
  });

  it("allows the names of forbidden globals after `typeof` and for local variables", async () => {
    folder.write(
      "mine.js",
      "export default (Date) => { const process = { fetch: 1 }; return [typeof setTimeout, process.fetch].join(); };",
    );
    expect(run(await serviceIn("mine.js")).value).to.equal("undefined,1");
  });

  it("accepts a library that uses a forbidden global, but using the global fails at run time", async () => {
    folder.write("node_modules/lib/package.json", '{ "name": "lib", "version": "1.0.0", "main": "entry.js" }');
    folder.write("node_modules/lib/entry.js", "exports.now = () => Date.now(); exports.two = 2;");
    folder.write("mine.js", 'import { now, two } from "lib";\nexport default (s, o) => (o === "now" ? now() : two);');
    const service = await serviceIn("mine.js");
    expect(run(service, "two").value).to.equal("2");
    expect(run(service, "now")).to.deep.equal({
      ok: false,
      value: "Date is not available in a service: replicas would disagree",
    });
  });

  it("rejects a module that imports asynchronous code from a library", async () => {
    folder.write("node_modules/lib/package.json", '{ "name": "lib", "version": "1.0.0", "module": "index.js" }');
    folder.write("node_modules/lib/index.js", "export async function later() {}\nexport const two = 2;");
    folder.write("mine.js", 'import { two } from "lib";\nexport default () => two;');
    expect(run(await serviceIn("mine.js")).value).to.equal("2");
    folder.write("mine.js", 'import { later, two } from "lib";\nexport default (s, o) => (o ? later() : two);');
    expect(await refusalOf("mine.js")).to.match(/^node_modules\/lib\/index\.js:1:\d+: async is not available/);
  });

  it("allows a variable that has the same name as the step counter", async () => {
    folder.write("mine.js", "export default (s, o) => { const $meter = o; return $meter; };");
    expect(run(await serviceIn("mine.js"), "x").value).to.equal("x");
  });

  const refusals: readonly (readonly [title: string, source: string, says: RegExp])[] = [
    ["a syntax error", "export default {\n  execute(store) { return 1 +; }\n};", /^mine\.js:2:30: Unexpected ";"$/],
    [
      "an import of a missing file",
      'import "./gone.js";\nexport default () => 1;',
      /^mine\.js:1:8: Could not resolve "\.\/gone\.js"$/,
    ],
    [
      "a module without a default export",
      "export const x = 1;",
      /^mine\.js has no default export; write: export default \(store, operation, context\) => …$/,
    ],
    ["an empty file", "", /^mine\.js has no default export; write: /],
    [
      "an object without `execute`",
      "export default { run() {} };",
      /^mine\.js has a default export without an execute function; write: /,
    ],
    ["a string as the default export", "export default 'kv';", /^mine\.js has no default export; write: /],
    ["an invalid name", "export default { name: '\\n', execute() {} };", /^mine\.js has an invalid name; use up to 40 letters/],
    ["an invalid usage", "export default { usage: 1, execute() {} };", /^mine\.js has an invalid usage; it must be a string/],
    [
      "a module that throws an error",
      "throw new Error('not today');\nexport default () => 1;",
      /^mine\.js cannot be loaded: not today \(mine\.js:1:7\)$/,
    ],
    [
      "a module with a mistake at its top level",
      "const none = null;\nconst size = none.size;\nexport default () => size;",
      /^mine\.js cannot be loaded: TypeError: .*'size'\) \(mine\.js:2:19\)$/,
    ],
    ["`import.meta`", "\nexport default () => import.meta.url;", /^mine\.js:2:22: import\.meta is not available in a service/],
    [
      "a module that never finishes loading",
      "for (;;);\nexport default () => 1;",
      /^mine\.js cannot be loaded: the operation used more than 1,000,000 steps \(mine\.js:1:\d+\)$/,
    ],
    [
      "`Date`",
      "export default () =>\n  Date.now();",
      /^mine\.js:2:3: Date is not available in a service: replicas would disagree$/,
    ],
    [
      "`Math.random`",
      "export default () => Math.random();",
      /^mine\.js:1:22: Math\.random is not available in a service: replicas would disagree$/,
    ],
    [
      "a timer",
      "export default () => setTimeout(() => {}, 1);",
      /^mine\.js:1:22: setTimeout is not available in a service: a service must return its result immediately$/,
    ],
    [
      "`process`",
      "export default () => process.env.HOME;",
      /^mine\.js:1:22: process is not available in a service: a service can use only the language and its store$/,
    ],
    ["`TextEncoder`", "export default () => new TextEncoder();", /^mine\.js:1:26: TextEncoder is not/],
    ["`fetch`", "export default () => fetch('x');", /^mine\.js:1:22: fetch is not/],
    ["`crypto`", "export default () => crypto.randomUUID();", /^mine\.js:1:22: crypto is not .*: replicas would disagree$/],
    ["`performance`", "export default () => performance.now();", /^mine\.js:1:22: performance is not/],
    [
      "an async function",
      "export default async () => 1;",
      /^mine\.js:1:\d+: async is not available in a service: a service must return its result immediately$/,
    ],
    ["an async method", "export default { async execute() {} };", /^mine\.js:1:\d+: async is not/],
    [
      "`await`",
      "const x = await 1;\nexport default () => x;",
      /^mine\.js:1:\d+: await is not available in a service: a service must return its result immediately$/,
    ],
    ["`import()`", "export default (s, o) => import(o);", /^mine\.js:1:\d+: import\(\) is not available in a service/],
    [
      "`eval`",
      "export default (s, o) => eval(o);",
      /^mine\.js:1:26: eval is not available in a service: its steps cannot be counted$/,
    ],
    [
      "a Node module",
      'import { readFileSync } from "node:fs";\nexport default () => readFileSync("x");',
      /^mine\.js:1:\d+: node:fs is not available in a service: .* only the language and its store$/,
    ],
    [
      "a Node module without the `node:` prefix",
      'import fs from "fs";\nexport default () => fs;',
      /^mine\.js:1:\d+: fs is not available in a service/,
    ],
    [
      "a package that is not installed",
      'import x from "no-such-package";\nexport default () => x;',
      /^mine\.js:1:\d+: Could not resolve "no-such-package"$/,
    ],
  ];
  for (const [title, source, says] of refusals)
    it(`rejects ${title}`, async () => {
      folder.write("mine.js", source);
      expect(await refusalOf("mine.js")).to.match(says);
    });

  it("rejects a file that is not UTF-8, even if it is only imported", async () => {
    folder.write("words.js", Buffer.from('export const name =\n  "Z\xfcrich";\n', "latin1"));
    folder.write("mine.js", 'import { name } from "./words.js";\nexport default () => name;');
    const place = "words.js: line 2, column 5 is not UTF-8; save or send the text as UTF-8";
    expect(await refusalOf("mine.js")).to.equal(place);
    expect(await refusalOf("words.js")).to.equal(place);
    expect(() => builtModule(folder.file("mine.js"))).to.throw(RangeError, place);
  });

  it("names a file that is too large, as a protocol too", async () => {
    truncateSync(folder.write("mine.js", GOOD), 3 * 2 ** 30);
    const says = "mine.js is too large for a module (the limit is 64 MB); name a file of source code";
    expect(await refusalOf("mine.js")).to.equal(says);
    expect(() => builtModule(folder.file("mine.js"))).to.throw(RangeError, says);
  });

  it("reports where an imported file uses a forbidden global", async () => {
    folder.write("clock.ts", "interface Clock { now: number }\n\nexport const clock = (): Clock => ({ now: Date.now() });\n");
    folder.write("mine.js", 'import { clock } from "./clock";\nexport default () => clock().now;');
    expect(await refusalOf("mine.js")).to.match(/^clock\.ts:3:43: Date is not available/);
  });

  it("rejects a path to a missing file or to a folder", async () => {
    expect(await refusalOf("gone.js")).to.equal("there is no file gone.js; give the path of a service's module");
    folder.write("folder/x.js", GOOD);
    expect(await refusalOf("folder")).to.match(/^there is no file folder/);
    expect(await build(".").catch((error: Error) => error.message)).to.match(/^there is no file \.; /);
  });
});
