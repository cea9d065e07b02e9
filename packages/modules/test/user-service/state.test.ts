import { expect } from "chai";
import { run, serviceOf, serviceWith } from "./support/service.ts";

describe("state outside the store", () => {
  it("is lost after each operation", () => {
    const service = serviceOf("let count = 0; return () => ++count;");
    expect([run(service).value, run(service).value]).to.deep.equal(["1", "1"]);
  });

  for (const place of [
    "globalThis",
    "Array",
    "Array.prototype",
    "Object.prototype",
    "Math",
    "Math.max",
    "Array.prototype.map",
    "Array.prototype.push",
    "Map.prototype.get",
    "Object.getPrototypeOf(Array.prototype.map)",
    "Object.getPrototypeOf(Uint8Array)",
    "Object.getPrototypeOf([].values())",
    "Object.getPrototypeOf(function* () {}).prototype",
    "Object.getPrototypeOf(function* () {}).prototype.next",
    "Object.getOwnPropertyDescriptor(Object.prototype, 'toString').get",
    "Object.getOwnPropertyDescriptor(Map.prototype, 'size').get",
    "store",
    "store.get",
    "store.get.constructor",
    "context",
  ])
    it(`can't be kept as a new property of \`${place}\``, () => {
      const service = serviceWith(`const place = ${place}; place.kept = 1; return "kept";`);
      expect(run(service).value).to.match(/^TypeError/);
    });

  for (const [title, body] of [
    ["setting an undeclared variable", "kept = 1;"],
    ["replacing a built-in method", "Array.prototype.push = () => 0;"],
    ["changing the prototype of a built-in object", "Object.setPrototypeOf(Math, { kept: 1 });"],
    ["deleting a built-in method", "delete Array.prototype.at;"],
    ["adding a property to a forbidden object", "Object.defineProperty(globalThis.Date, 'kept', { value: 1 });"],
  ] as const)
    it(`can't be kept by ${title}`, () => expect(run(serviceWith(body)).ok).to.equal(false));

  it("can't be kept in `RegExp.$1` or `RegExp.input`", () => {
    const service = serviceWith(
      "const last = RegExp.$1 + RegExp.input; RegExp.input = 'kept'; /(.+)/.test('kept'); return last;",
    );
    expect([run(service).value, run(service).value]).to.deep.equal(["", ""]);
  });

  it("can't be kept in the error that stops an operation", () => {
    const service = serviceWith(
      "if (operation === 'read') return String({}.kept); try { for (;;); } catch (e) { Object.getPrototypeOf(e).constructor.kept = 1; store.get('x'); }",
    );
    expect(run(service).value).to.match(/^the operation used more than/);
    expect(run(service, "read").value).to.equal("undefined");
  });
});

describe("a service", () => {
  for (const [title, body] of [
    ["the name of an error", "const e = new Error('full'); e.name = 'Full'; return String(e);"],
    [
      "the name of an error class",
      "class Full extends Error { constructor() { super('box'); this.name = 'Full'; } } return String(new Full());",
    ],
    ["a method of an object", "const o = {}; o.toString = () => 'mine'; return o + Object.keys(o);"],
    ["a method of an array", "const a = [1, 2]; a.find = () => 'mine'; return a.find() + [3].find((x) => x);"],
    ["a method of a function", "const f = () => 1; f.call = () => 'mine'; return f.call() + (() => 2).call();"],
    ["a method of a map", "class M extends Map { constructor() { super(); this.keys = ['mine']; } } return new M().keys[0];"],
    ["`valueOf`", "const n = {}; for (const w of ['constructor', 'valueOf']) { n[w] = 1; n[w]++; } return JSON.stringify(n);"],
    [
      "the constructor of a prototype",
      "function A() {} function B() {} B.prototype = Object.create(A.prototype); B.prototype.constructor = B; return new B().constructor.name;",
    ],
  ] as const)
    it(`can override ${title}`, () => {
      const expected = String(new Function(`"use strict"; ${body}`)());
      expect(run(serviceWith(body))).to.deep.equal({ ok: true, value: expected });
    });

  it("leaves the replica's own built-in objects unchanged", () => {
    run(serviceWith("return 1;"));
    for (const object of [Object.prototype, Function.prototype, Error.prototype, Array.prototype, globalThis])
      expect(Object.isFrozen(object)).to.equal(false);
    expect(Object.getOwnPropertyDescriptor(Object.prototype, "toString")).to.have.property("value");
  });
});
