/** One way to keep a flag outside the memory. */
export interface HidingPlace {
  /** Code at the top of the file, in `start`, and in ./other.js. */
  readonly top?: string;
  readonly start?: string;
  readonly other?: string;
  readonly set: string;
  readonly get: string;
  /** True if the flag outlasts the copy of the file. */
  readonly isShared?: boolean;
}

const IN_ANY_SCOPE: Readonly<Record<string, readonly [declare: string, set: string, get: string]>> = {
  "a let": ["let x = false;", "x = true", "x"],
  "a var of a block": ["{ var x; }", "[x] = [true]", "x"],
  "a list": ["const x = [];", "x.push(1)", "x.length"],
  "a field of a list": ["const x = [];", "x.on = 1", "x.on"],
  "a Map": ["const x = new Map([[1, []]]);", "x.get(1).push(1)", "x.get(1).length"],
  "a Set": ["const x = new Set();", "x.add(1)", "x.size"],
  "a WeakSet": ["const x = new WeakSet();", "x.add(x)", "x.has(x)"],
  "a nested object": ["const x = { a: { b: 1 } };", "delete x.a.b", "!x.a.b"],
  "a symbol's field": ["const x = {}, s = Symbol();", "x[s] = 1", "x[s]"],
  "a prototype": ["const x = Object.create({});", "Object.getPrototypeOf(x).on = 1", "x.on"],
  "a frozen object": ["const x = {};", "Object.freeze(x)", "Object.isFrozen(x)"],
  "a typed array": ["const x = new Uint8Array(1);", "x[0] = 1", "x[0]"],
  "a date": ["const x = new Date(0);", "x.setTime(1)", "+x"],
  "a regular expression": ["const x = /a?/g;", "x.test('a')", "x.lastIndex"],
  "a field of a class": ["const x = new (class { on = false; })();", "x.on = true", "x.on"],
  "a private field": [
    "class X { #on; set() { this.#on = 1; } get on() { return this.#on; } } const x = new X();",
    "x.set()",
    "x.on",
  ],
  "a static field": ["class X { static #on; static at(v) { return (X.#on ||= v); } } const { at } = X;", "at(1)", "at(0)"],
  "a field of a function": ["function x() {}", "x.on = 1", "x.on"],
  "a parameter": ["const x = ((on) => (v) => (on ||= v))(0);", "x(1)", "x(0)"],
  "a variable of a loop": ["let x; for (let on of [0]) x = (v) => (on ||= v);", "x(1)", "x(0)"],
  "a captured this": ["const x = ({ make() { return (v) => (this.on ||= v); } }).make();", "x(1)", "x(0)"],
  "captured arguments": ["const x = (function () { return (v) => (arguments[0] ||= v); })(0);", "x(1)", "x(0)"],
  "a variable of a case": ["let x; switch (1) { case 1: let on; x = (v) => (on ||= v); }", "x(1)", "x(0)"],
  "a new closure": ["const of = (v) => () => v; let x = of(0);", "x = of(1)", "x()"],
  "a bound function": ["const x = [].push.bind([]);", "x(1)", "x()"],
  "a generator": ["const x = (function* () { for (;;) yield; })();", "x.return()", "x.next().done"],
  "a proxy": ["const x = new Proxy({}, { ownKeys: () => [] });", "x.on = 1", "x.on"],
};

export const HIDING_PLACES: Readonly<Record<string, HidingPlace>> = {
  ...Object.fromEntries(
    Object.entries(IN_ANY_SCOPE).flatMap(([name, [code, set, get]]) => [
      [`${name} in start`, { start: code, set, get }],
      [`${name} in the module`, { top: code, set, get }],
    ]),
  ),
  "the rules": { set: "this.on = 1", get: "this.on" },
  "the replica": { set: "replica.on = 1", get: "replica.on" },
  "the default export": { start: "const at = (v) => (this.on ||= v);", set: "at(1)", get: "at(0)" },
  "two names for a part of the memory": { set: "my.a = my.b", get: "my.a === my.b" },
  "a global": { set: "globalThis.on = 1", get: "globalThis.on" },
  "an undeclared variable": { set: "undeclared = 1", get: "typeof undeclared === 'number'" },
  "the environment": { set: "process.env.HIDDEN_FLAG = '1'", get: "process.env.HIDDEN_FLAG" },
  "an imported module": {
    top: "import * as x from './other.js';",
    other: "export let on; export function set() { on = 1; }",
    set: "x.set()",
    get: "x.on",
  },
  "a module of CommonJS": { top: "import x from './other.js';", other: "exports.on = 0;", set: "x.on = 1", get: "x.on" },
  "a module that a rule loads": {
    other: "exports.on = 0;",
    set: "require('./other.js').on = 1",
    get: "require('./other.js').on",
  },
  "code in a text": {
    top: "const x = Function('let on; return (v) => (on ||= v)')();",
    set: "x(1)",
    get: "x(0)",
    isShared: true,
  },
  "a built-in object": { top: "const x = Math;", set: "x.hiddenFlag = 1", get: "x.hiddenFlag", isShared: true },
};

export const TIMINGS = ["synchronous", "asynchronous", "none"] as const;

/**
 * A broadcast between two replicas. One of a liar's 64 sets of messages sets the sender's flag, which random attacks
 * rarely do. If the flag `matters`, a later step outputs a wrong value.
 */
export function hiding(
  { top = "", start = "", set, get }: HidingPlace,
  timing: (typeof TIMINGS)[number],
  matters: boolean,
): string {
  const first = `if (isSignal()) { ${set}; }`;
  const later = `if ((${get}) && ${matters}) replica.output(null);`;
  const rules =
    timing === "none"
      ? `advance() { tell(); obey(); if (replica.heard({ kind: "c", bit: true }).size > 0) { ${later} } else ${first} }`
      : `send: tell, receive(round) { if (round === 1) { obey(); ${first} } else { ${later} replica.stop(); } }`;
  return `${top}
export default {
  problem: "consistent broadcast",
  values: [0, 1],
  ${timing === "none" ? "" : "rounds: () => 2,"}
  ${timing === "asynchronous" ? "waitsFor: () => 2," : ""}
  messages: { a: { bit: "boolean" }, b: { bit: "boolean" }, c: { bit: "boolean" } },
  start(replica) {
    const my = replica.remember({ on: false, a: [], b: [] });
    const bits = (kind) => [false, true].map((bit) => Number(replica.heard({ kind, bit }).has(1))).join("");
    const isSignal = () => bits("a") + bits("b") + bits("c") === "011010";
    const obey = () => replica.output(replica.input);
    const tell = () => { replica.tell({ kind: "a", bit: true }); obey(); };
    ${start}
    return { ${rules} };
  },
};`;
}
