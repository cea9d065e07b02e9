/** The files of a module, by name. The first one exports a function. */
export type Files = Readonly<Record<string, string>>;

export const returning = (top: string, value: string) => `${top}\nexport default () => (${value});`;

const plain = (top: string, value: string, others: Files = {}): Files => ({ "mine.mjs": returning(top, value), ...others });
const marked = (top: string, value = "1", others: Files = {}) => plain(`\n${top} // here`, value, others);

export const SAME: Readonly<Record<string, Files>> = {
  "the name of a class": plain("class Vote { static of = () => new Vote(); }", "Vote.of().constructor.name"),
  "the name of a function": plain('import { vote as b } from "./b.mjs"; function vote() {}', "[vote, b].map((f) => f.name)", {
    "b.mjs": "export function vote() {}",
  }),
  "all kinds of writes": plain(
    `const a = { n: 1, list: [], gone: 1, set twice(n) { this.n = 2 * n; } };
    let i = 0, late;
    function f() {
      a.n += 2; a.n++; a.m ??= 5; a.list[i++] = a.list[i++, i++] = 7; a.twice = a.n; (a.inner = {}).x = late = 1;
      [a.p, a.q = 4, ...a.rest] = [1, undefined, 3]; ({ x: a.x, i, ...a.more } = { x: 1, i: 9, y: 2 });
      for (a.last of [1, 2]) if (a.last) delete a["gone"]; else a.never = 1;
      return [a, { i, late }, delete a.p];
    }`,
    "f()",
  ),
  "a write to nothing": plain("function f(a) { try { a.b = 1; } catch (error) { return error.name; } }", "f(null)"),
  "methods and constructors": plain(
    "function A() { this.n = 1; } const o = { n: 2, f() { return this.n; } };",
    "[new A(), o.f()]",
  ),
  "a declared global": plain("globalThis.count = 0; count = 2;", "count"),
  "hoisted variables and functions": plain(
    "const early = [v, f()]; var v = 1; function f() { return 2; } const a = 1, b = a;",
    "[early, b]",
  ),
  "a class that names itself": plain("class A { static one = new A(); name = 'a'; } const peers = [A.one];", "peers[0].name"),
  "a harmless cycle": plain('import { f } from "./b.mjs"; export const n = 3;', "f()", {
    "b.mjs": 'import { n } from "./mine.mjs"; export const f = () => n;',
  }),
  "live exports": plain('import { n, up } from "./b.mjs"; up();', "n", {
    "b.mjs": "export let n = 0; export const up = () => n++;",
  }),
  JSON: plain('import all from "./n.json" with { type: "json" };', "all", { "n.json": '{ "n": 1 }' }),
  "a require of its own": plain(
    'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
    'require("node:path").sep',
  ),
  "CommonJS that is not strict": { "mine.cjs": "count = 1; Object.freeze([])[0] = 1; module.exports = () => count;" },
  "the paths of CommonJS": {
    "mine.cjs": 'const b = require("./my lib/b.cjs"); module.exports = () => [__dirname, __filename, b(), require("p")];',
    "my lib/b.cjs": '"use strict"; module.exports = function () { return [__dirname, __filename, typeof this]; };',
    "node_modules/p/index.js": "module.exports = __dirname;",
  },
  "no such paths in an ES module": plain('import b from "./b.cjs";', "[b, typeof __dirname]", {
    "b.cjs": "module.exports = __dirname;",
  }),
  "fixed dates": plain("const performance = { now: () => 1 };", "[new Date(0), Date.UTC(2000), performance.now()]"),
  "a package that could draw numbers": plain('import p from "p";', "p.n", {
    "node_modules/p/index.js": "const draw = Math.random; module.exports = { n: 1, draw, now: () => Date.now() };",
  }),
};

/** A service is always strict, has frozen globals, and lacks dates and all of Node.js. So these fail there. */
export const NO_SERVICES = [
  "a declared global",
  "a require of its own",
  "CommonJS that is not strict",
  "the paths of CommonJS",
  "no such paths in an ES module",
  "fixed dates",
];

export const DIFFERENT: Readonly<Record<string, Files>> = {
  "a misspelt variable": marked("let locked = 0; function lock(view) { lockd = view; }", "lock(1), locked"),
  "a misspelt variable in a pattern": marked("const lock = () => ({ view: [lockd = 1] } = { view: [] });", "lock()"),
  "a loop without const": marked("function f() { for (vote of [1]); }", "f()"),
  "a misspelt variable in an imported file": {
    "mine.js": returning('import { f } from "./b.js";', "f()"),
    "b.js": "\nexport const f = () => (lockd = 1); // here",
  },
  "a write to a function's own name": marked("const f = function g() { g = 1; };", "f()"),
  "a write to a frozen object": marked("const all = Object.freeze({ n: 1 }); const f = () => all.n++;", "f()"),
  "a write to a getter": marked("const all = { get n() { return 1; } }; all.n = 2;"),
  "a write to a text": marked('const text = "a"; text.seen = true;'),
  "a write to the exports of a file": marked('import * as b from "./b.mjs"; const all = b; all.n = 2;', "1", {
    "b.mjs": "export let n;",
  }),
  "a field that can't be deleted": marked("delete Object.seal({ n: 1 }).n;"),
  "this in a plain call": marked("function f() { return typeof this; } const kind = f();", "kind"),
  "a number as this": marked("function f() { return typeof this; } const kind = f.call(1);", "kind"),
  "a changed parameter": marked("function f(a) { a = 2; return arguments[0]; }", "f(1)"),
  "arguments.callee": marked("function f() { return typeof arguments.callee; }", "f()"),
  eval: marked('function f() { eval("var a = 1"); return typeof a; }', "f()"),
  "a constant before its declaration": marked("const quorum = 2 * f + 1; const f = 1;", "quorum"),
  "a function that runs too early": marked("const get = () => ({ f }); const early = get(); let { f } = { f: 1 };", "early"),
  "a class before its declaration": marked("const kind = typeof A; class A {}", "kind"),
  "a harmful cycle": plain('import { quorum } from "./b.mjs"; export const f = 1;', "quorum", {
    "b.mjs": 'import { f } from "./mine.mjs";\nexport const quorum = 2 * f + 1; // here',
  }),
  "require in an ES module": marked('const b = require("./b.cjs");', "b", { "b.cjs": "module.exports = 1;" }),
  "module in an ES module": marked("const kind = typeof module;", "kind"),
  "export in CommonJS": { "mine.js": "export default () => 1; // here", "package.json": '{ "type": "commonjs" }' },
  "module.filename": { "mine.cjs": "module.exports = () => typeof module.filename; // here" },
  "a strict file that requires a lenient one": {
    "mine.cjs": '"use strict"; const b = require("./b.cjs"); module.exports = () => b();',
    "b.cjs": "module.exports = function () { return typeof this; }; // here",
  },
  "an import without its ending": plain('import n from "./lib/b.mjs";', "n", {
    "lib/b.mjs": 'export { default } from "./c"; // here',
    "lib/c.js": "export default 1;",
  }),
  "an import of a folder": marked('import n from "./b";', "n", { "b/index.js": "export default 1;" }),
  "JSON without its type": marked('import n from "./n.json";', "n", { "n.json": "1" }),
  "a misspelt import from CommonJS": marked('import { qourum } from "./b.cjs";', "qourum", { "b.cjs": "exports.quorum = 3;" }),
  "a misspelt import from Node.js": marked('import { seperator } from "node:path";', "seperator"),
  "a package with a file for bundlers": marked('import n from "p";', "n", {
    "node_modules/p/package.json": '{ "exports": { "module": "./a.mjs", "default": "./b.mjs" } }',
    "node_modules/p/a.mjs": "export default 1;",
    "node_modules/p/b.mjs": "export default 2;",
  }),
  "the default export of compiled CommonJS": {
    "mine.js": returning('import b from "./b.cjs"; // here', "b"),
    "b.cjs": "exports.__esModule = true; exports.default = 1;",
  },
};

/** These show only when the function runs, so only the simulator sees them. */
export const ONLY_IN_RULES: Readonly<Record<string, Files>> = {
  "a write to a frozen argument": marked("const change = (message) => { message.view = 2; };", "change(Object.freeze({}))"),
  "a proxy that refuses a write": marked("const change = (all) => { all[0] = 2; };", "change(new Proxy({}, { set() {} }))"),
  "a method without its object": marked("const { f } = { view: 1, f() { return this.view; } };", "f()"),
};

export const UNREPEATABLE: readonly (readonly [name: string, top: string, value: string])[] = [
  ["Math.random", "", "Math.random()"],
  ["Math.random", "", 'globalThis.Math["random"]()'],
  ["Math.random", "const { random } = Math;", "random()"],
  ["Date.now", "const Clock = Date;", "Clock.now()"],
  ["Date", "", "new Date().getTime()"],
  ["performance.now", 'import { performance } from "node:perf_hooks";', "performance.now()"],
  ["process.hrtime", "", "process.hrtime.bigint()"],
  ["crypto.randomUUID", "", "crypto.randomUUID()"],
  ["crypto.randomInt", 'import { randomInt } from "node:crypto";', "randomInt(9)"],
  ["crypto.randomBytes", 'import all from "crypto";', "all.randomBytes(9)"],
];
