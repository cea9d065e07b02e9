// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are source code.
import { callService, clientId, MerkleStore, seqNum } from "@bft/core";
import { expect } from "chai";
import { run, serviceWith } from "./support/service.ts";

const TOO_LONG = { ok: false, value: "the operation used more than 1,000,000 steps" };
const TOO_DEEP = { ok: false, value: "the operation nested more than 1,000 function calls" };

/** Runs `body`. If the result is "went on", nothing stopped the service. */
function outcomeOf(body: string) {
  return run(serviceWith(`${body}\nreturn "went on";`));
}

describe("the limit on steps", () => {
  const endless: readonly (readonly [title: string, body: string])[] = [
    ["an endless while loop", "while (true) {}"],
    ["a while loop without a block", "while (true);"],
    ["a while loop in an if-else statement", "if (store) while (true) 1; else 2;"],
    ["an endless do loop", "do {} while (true);"],
    ["a do loop without a block", "do 1; while (true)"],
    ["an endless for loop", "for (;;) {}"],
    ["a for loop without a block", "for (;;);"],
    [
      "a for-of loop over an endless iterator",
      "for (const x of { [Symbol.iterator]: () => ({ next: () => ({ done: false }) }) });",
    ],
    ["a for-of loop over a huge string", "for (const c of 'x'.repeat(1_100_000));"],
    ["a for-in loop over a huge string", "for (const i in 'x'.repeat(1_100_000));"],
    ["an inner loop that continues an endless outer loop", "outer: for (;;) for (const x of [1]) continue outer;"],
    ["a for-in loop inside a while loop", "while (true) for (const key in { a: 1 }) key;"],
    ["a loop in a generator", "const g = function* () { while (true) yield; }; for (const x of g());"],
    ["an array built from an endless generator", "const g = function* () { while (true) yield; }; [...g()];"],
    ["a loop in an arrow function", "(() => { for (;;); })();"],
    ["a loop in a method", "({ m() { for (;;); } }).m();"],
    ["a loop in a getter", "({ get g() { for (;;); } }).g;"],
    ["a loop in a setter", "({ set s(x) { for (;;); } }).s = 1;"],
    ["a loop in a constructor", "new (class { constructor() { for (;;); } })();"],
    ["a loop in a static block", "class C { static { for (;;); } }"],
    ["a loop in a default parameter", "((x = (() => { for (;;); })()) => x)();"],
    ["a loop in a nested function", "function a() { function b() { for (;;); } b(); } a();"],
    ["a loop in `toString`", "`${{ toString() { for (;;); } }}`;"],
    ["a loop in a proxy", "new Proxy({}, { get() { for (;;); } }).x;"],
    ["a sort whose comparison never ends", "[2, 1].sort(() => { for (;;); });"],
    ["an array that keeps doubling", "let list = [1]; for (;;) list = list.concat(list);"],
    ["an array that keeps doubling through spread syntax", "let list = [1]; for (;;) list = [...list, ...list];"],
    ["the creation of an array with four billion elements", "Array.from({ length: 2 ** 32 - 1 });"],
    ["a `forEach` call on four billion empty elements", "new Array(2 ** 32 - 1).forEach(() => {});"],
    ["a call that splits a huge string", "'x'.repeat(2 ** 28).split('');"],
    ["a loop with too many calls to the store", "for (let i = 0; i < 20_000; i++) store.get('x');"],
  ];
  for (const [title, body] of endless) it(`stops ${title}`, () => expect(outcomeOf(body)).to.deep.equal(TOO_LONG));

  it("lets a regular expression finish even if it is prone to catastrophic backtracking", () => {
    expect(outcomeOf("return String(/^(a+)+$/.test('a'.repeat(40) + 'b'));")).to.deep.equal({ ok: true, value: "false" });
  });
});

describe("the metering of function calls", () => {
  const deep: readonly (readonly [title: string, body: string])[] = [
    ["a recursive function", "function f() { return f() + 1; } f();"],
    ["two functions that call each other", "function f() { return g(); } function g() { return f(); } f();"],
    ["a recursive arrow function", "const f = (n) => f(n + 1); f(0);"],
    ["a recursive method", "({ m() { return this.m(); } }).m();"],
    ["a recursive getter", "({ get g() { return this.g; } }).g;"],
    ["a recursive constructor", "class C { constructor() { new C(); } } new C();"],
    [
      "a recursive constructor of a derived class",
      "class A {} class B extends A { constructor() { super(); new B(); } } new B();",
    ],
    ["recursion through a built-in function", "const f = (n) => [n].map(f); f(0);"],
    ["recursion through `toString`", "const o = { toString() { return `${o}`; } }; `${o}`;"],
    ["a generator that delegates to itself", "const g = function* () { yield* g(); }; [...g()];"],
    ["a recursive default parameter", "function f(x = f()) { return x; } f();"],
    ["a recursive class field", "class C { c = new C(); } new C();"],
    [
      "a function that catches the engine's stack overflow",
      "function f(x = f()) { return x; } try { f(); } catch (e) { return e.name; }",
    ],
    [
      "a function that ignores the engine's stack overflow",
      "function f(x = f()) { return x; } try { f(); } catch { return 'caught'; }",
    ],
  ];
  for (const [title, body] of deep) it(`stops ${title}`, () => expect(outcomeOf(body)).to.deep.equal(TOO_DEEP));

  /** Each function calls itself up to a depth of `n`. With two calls at each level, there are 2 ** n calls. */
  const kinds: readonly (readonly [title: string, f: string])[] = [
    ["a function", "function f(n) { BODY }"],
    ["a function expression", "const f = function (n) { BODY };"],
    ["an arrow function with a block", "const f = (n) => { BODY };"],
    ["an arrow function with an expression", "const f = (n) => (n > 0 ? CALLS : 0);"],
    ["a method", "const o = { m(n) { BODY } }; const f = (n) => o.m(n);"],
    ["a private method", "class C { #m(n) { BODY } m(n) { return this.#m(n); } } const f = (n) => new C().m(n);"],
    [
      "a getter",
      "let level = 0; const o = { get g() { const n = level--; try { BODY } finally { level++; } } }; const f = (n) => { level = n; return o.g; };",
    ],
    ["a constructor", "class C { constructor(n) { BODY } } const f = (n) => new C(n);"],
    ["a generator", "const g = function* (n) { BODY }; const f = (n) => [...g(n)];"],
  ];
  for (const [title, f] of kinds) {
    const calling = (calls: string) => f.replace("BODY", `if (n > 0) ${calls};`).replace("CALLS", calls);
    it(`limits the recursion depth of ${title}`, () => {
      expect(outcomeOf(`${calling("f(n - 1)")} f(${title === "a generator" ? 600 : 1100});`)).to.deep.equal(TOO_DEEP);
    });
    it(`counts each call to ${title} as a step`, () => {
      expect(outcomeOf(`${calling("(f(n - 1), f(n - 1))")} f(22);`)).to.deep.equal(TOO_LONG);
    });
  }

  it("allows 990 nested calls", () => {
    const names = Array.from({ length: 60 }, (_, i) => `v${i}`);
    const variables = `let ${names.map((name) => `${name} = n`).join(", ")};`;
    const used = `if (n < 0) return [${names.join(", ")}];`;
    expect(
      outcomeOf(`const f = (n) => { ${variables} ${used} return n === 0 ? 0 : 1 + f(n - 1); }; return f(990);`).value,
    ).to.equal("990");
    expect(
      outcomeOf(`const f = (n) => { ${variables} ${used} return n < 2 ? 0 : [1].map(() => f(n - 2))[0]; }; return f(990);`).value,
    ).to.equal("0");
  });

  it("does not count an abandoned generator as a nested call", () => {
    const body =
      "const g = function* () { yield 1; }; for (let i = 0; i < 5000; i++) g().next(); const f = (n) => n === 0 ? 'ok' : f(n - 1); return f(900);";
    expect(outcomeOf(body).value).to.equal("ok");
  });

  it("doesn't count a call as nested in an earlier call that threw an error", () => {
    const body =
      "const f = (n) => { if (n === 0) throw new Error('up'); f(n - 1); }; for (let i = 0; i < 20; i++) try { f(900); } catch {} return 'ok';";
    expect(outcomeOf(body).value).to.equal("ok");
  });
});

describe("stopping a service", () => {
  const swallowed: readonly (readonly [title: string, body: string])[] = [
    ["a catch block", "try { for (;;); } catch (e) {}"],
    ["a catch block without a name", "try { for (;;); } catch {}"],
    ["a catch block with a pattern", "try { for (;;); } catch ({ message }) {}"],
    ["a catch block in a loop", "for (;;) try { for (;;); } catch (e) {}"],
    ["a finally block that returns", "const f = () => { try { for (;;); } finally { return 1; } }; return f();"],
    ["a finally block that breaks", "do { try { for (;;); } finally { break; } } while (false);"],
    ["a caller that ignores a callback's error", "try { [1].forEach(() => { for (;;); }); } catch {}"],
  ];
  for (const [title, body] of swallowed) it(`is not blocked by ${title}`, () => expect(outcomeOf(body)).to.deep.equal(TOO_LONG));

  for (const [title, why] of [
    ["for (;;);", "steps"],
    ["(function f() { f(); })();", "calls"],
    ["[...(function* g() { yield* g(); })()];", "calls"],
  ] as const)
    it(`prevents later writes to the store if the service runs \`${title}\``, () => {
      const store = new MerkleStore();
      const { value } = run(serviceWith(`try { ${title} } catch {} store.put("went", "on");`), "", store);
      expect(value).to.include(why);
      expect(store.size).to.equal(0);
    });

  it("does not reduce the next operation's step limit", () => {
    const service = serviceWith("if (operation === 'spin') for (;;); let i = 0; while (i < 900_000) i++; return i;");
    expect(run(service, "spin")).to.deep.equal(TOO_LONG);
    expect(run(service, "count").value).to.equal("900000");
  });

  it("happens at the same step before and after JIT compilation", () => {
    const count = "let i = 0; while (i < Number(operation)) i++; return i;";
    const warm = serviceWith(count);
    let allowed = 0;
    for (let bit = 2 ** 20; bit >= 1; bit /= 2) if (run(warm, String(allowed + bit)).ok) allowed += bit;
    expect(allowed).to.be.within(999_900, 1_000_000);
    expect(run(serviceWith(count), String(allowed)).ok).to.equal(true);
    expect(run(serviceWith(count), String(allowed + 1))).to.deep.equal(TOO_LONG);
  });
});

describe("the step limit of a request", () => {
  const TOO_MANY = {
    ok: false,
    value: "the operations of this request used more than 1,000,000 steps; submit fewer operations per request",
  };

  function submit(body: string, operations: readonly string[]) {
    const store = new MerkleStore();
    const context = { client: clientId(0), seq: seqNum(1) };
    return callService({ service: serviceWith(body), store }, store, context, operations);
  }

  it("is shared by all of the request's operations", () => {
    const count = "for (let i = 0; i < Number(operation); i++); return operation;";
    expect(submit(count, ["400000", "400000", "400000", "1"])).to.deep.equal([
      { ok: true, value: "400000" },
      { ok: true, value: "400000" },
      TOO_MANY,
      TOO_MANY,
    ]);
  });

  it("counts as reached after an operation overflows the engine's stack", () => {
    const body = "function f(x = f()) { return x; } return operation === 'deep' ? f() : 'done';";
    expect(submit(body, ["shallow", "deep", "shallow"])).to.deep.equal([{ ok: true, value: "done" }, TOO_DEEP, TOO_MANY]);
  });
});

describe("metering", () => {
  const programs: readonly (readonly [title: string, body: string])[] = [
    [
      "labelled loops",
      "let s = ''; a: for (let i = 0; i < 4; i++) { for (let j = 0; ; j++) { if (j > i) continue a; if (i === 3) break a; s += j; } } return s;",
    ],
    [
      "loops and else branches without braces",
      "let n = 0; if (n > 0) while (n < 3) n++; else for (const x of [1, 2]) n += x; do n++; while (n < 9) return n;",
    ],
    ["a loop without braces that ends with an arrow function", "let f; for (const x of [1, 2]) f = () => x\nreturn f();"],
    ["closures in a loop", "const fs = []; for (let i = 0; i < 3; i++) fs.push(() => i); return fs.map((f) => f()).join();"],
    [
      "nested arrow functions that return an object",
      "const f = (a) => (b) => ({ a, b, c: [a, b] }); return JSON.stringify(f(1)(2));",
    ],
    ["an arrow function with a comma expression", "const f = (a) => (a, 2); return [f(1), ((x) => x)(3)].join();"],
    [
      "a generator that receives and returns values",
      "function* g() { const x = yield 1; try { yield x * 2; } finally { yield 9; } } const i = g(); return JSON.stringify([i.next(), i.next(4), i.return(5), i.next()]);",
    ],
    [
      "a generator that delegates to another one",
      "function* a() { yield 1; return 2; } function* b() { yield yield* a(); } return [...b()].join();",
    ],
    [
      "all forms of a catch block",
      "const r = []; try { throw { m: 1 }; } catch (e) { r.push(e.m); } try { throw { m: 2 }; } catch ({ m }) { r.push(m); } try { throw 3; } catch { r.push(3); } return r.join();",
    ],
    [
      "a finally block after a return statement",
      "const r = []; const f = () => { try { return r.push('a'); } finally { r.push('b'); } }; f(); return r.join();",
    ],
    [
      "a derived class",
      "class A { #x = 1; static s = 5; get x() { return this.#x; } set x(v) { this.#x = v; } } class B extends A { constructor() { super(); this.x = 3; } m() { return super.x + B.s; } } return new B().m();",
    ],
    [
      "spread syntax",
      "const f = (...xs) => xs.length; return [f(...[1, 2], ...'abc'), [...new Set([1, 1])], { ...{ a: 1 } }.a, new Array(...[1, 2]).length].join();",
    ],
    [
      "a function that uses `arguments` and `this`",
      "function F() { return [arguments.length, this === undefined, new.target === undefined].join(); } return F(1, 2);",
    ],
    ["empty functions and blocks", "const f = () => {}; function g() {} for (const x of [1]) {} return [f(), g()].length;"],
    ["functions that are called before their declaration", "return f(); function f() { return g(); function g() { return 7; } }"],
    [
      "tagged templates and destructuring",
      "const t = (s, ...v) => s.raw.join('|') + v; const { a: [b] = [4] } = {}; return t`x${1}y` + (undefined)?.() + b;",
    ],
    [
      "built-in methods of arrays and strings",
      "return [[3, 1, 2].sort().join(), [1, 2].includes(2), 'a-b'.split('-'), 'aXbX'.replace(/x/gi, (m) => m + m), [..['a1', 'b2'].join().matchAll(/\\d/g)].length].join(';');".replace(
        "[..[",
        "[...[",
      ),
    ],
  ];
  for (const [title, body] of programs)
    it(`preserves the behaviour of ${title}`, () => {
      // Run the same program in this process, without the meter.
      const expected = String(new Function(`"use strict"; ${body}`)());
      expect(run(serviceWith(body))).to.deep.equal({ ok: true, value: expected });
    });
});
