import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect } from "chai";
import { build, migrationOf } from "../../src/user-service/build.ts";
import { withoutLoopCounters } from "../../src/user-service/built-in-loops.ts";
import { LISTED_ONLY, UserService } from "../../src/user-service/user-service.ts";
import { Folder } from "./support/folder.ts";
import { run } from "./support/service.ts";

const OUT_OF_STEPS = "the operation used more than 1,000,000 steps";

describe("the built-in objects of a service", () => {
  const folder = new Folder();
  after(() => folder.remove());

  const built = async (source: string) => (await build(folder.write("mine.js", source))).code;
  const resultOf = (code: string) => run(new UserService({ code, defaultName: "mine" })).value;
  /** Release 0.14.0 doesn't know the line, so it gives the code this realm. */
  const asInLastRelease = (code: string) => code.replace(LISTED_ONLY, "");

  /** The result of the function's body, which must not depend on the release. */
  async function resultOfBody(body: string): Promise<string | null> {
    const code = await built(`export default () => { ${body} };`);
    expect(resultOf(asInLastRelease(code))).to.equal(resultOf(code));
    return resultOf(code);
  }

  const repeated = (setUp: string, call: string) =>
    `${setUp}; let last; for (let i = 0; i < 2000; i++) last = ${call}; return !last;`;
  const SET = "const all = new Set(Array(1e4).keys())";
  for (const body of [
    "return Array(2e7).keys().drop(2e7 - 1).next().value;",
    "return Array(2e7).values().some(Boolean);",
    "return Array(2e7)[Symbol.iterator]().filter(Boolean).toArray().length;",
    "return Array.prototype.keys.call({ length: 2e7 }).find(Number.isNaN);",
    "return [1].values().flatMap(() => Array(2e7)).some(Boolean);",
    "return [].keys().constructor.from(Array(2e7)).some(Boolean);",
    "return (function* () { yield* Array(2e7); })().some(Boolean);",
    "const all = { list: Array(2e7) }; return all?.list.keys().drop(2e7).next().done;",
    "return [...Array(2e7).values().filter(Boolean)].length;",
    "return Object.keys(Object.groupBy(Array(2e7), Boolean)).length;",
    "return new Set(Array(2e7)).size;",
    repeated(SET, "all.union(all)"),
    repeated(SET, "all.isSubsetOf(all)"),
    repeated(SET, "all.values().toArray()"),
    repeated("const bytes = new Uint8Array(1e4)", "bytes.toHex()"),
    repeated('const text = "a".repeat(1e4)', "Uint8Array.fromBase64(text)"),
    repeated('const text = "a".repeat(1e4)', "text.matchAll(/a/g).drop(1e4).next()"),
  ])
    it(`run out of steps in \`${body}\``, async () => expect(await resultOfBody(body)).to.equal(OUT_OF_STEPS));

  for (const [body, result] of [
    ["return Array(30).keys().drop(5).map((n) => n * 2).take(2).toArray().join();", "10,12"],
    ["return [...new Set([1, 2]).union(new Set([3]))].join();", "1,2,3"],
    ["return JSON.stringify(Object.groupBy([1, 2, 3], (n) => n % 2));", '{"0":[2],"1":[1,3]}'],
    ["const all = new Map([[1, 2]]); let sum = 0; for (const [a, b] of all.entries()) sum += a + b; return sum;", "3"],
    ["const queue = { n: 7, drop() { return this.n; }, keys() { return this; } }; return queue.keys().drop();", "7"],
    [
      "const none = [][0]; return typeof none?.list.keys().drop(1).next().value + ' ' + typeof none?.set.union(1).size;",
      "undefined undefined",
    ],
    [
      "class A { union() { return 1; } } class B extends A { union() { return super.union(...[]) + 1; } } return new B().union();",
      "2",
    ],
    ['return typeof define === "function" ? define() : "no loader";', "no loader"],
  ] as const)
    it(`give ${result} for \`${body}\``, async () => expect(await resultOfBody(body)).to.equal(result));

  it("lack a method that a newer engine adds, except in code that an earlier release has built", async () => {
    const code = await built(
      "export default () => [typeof Math.sumPrecise, typeof new ArrayBuffer(0).sliceToImmutable].join(' ');",
    );
    const flags = ["js-sum-precise", "js-immutable-arraybuffer"];
    for (const flag of flags) setFlagsFromString(`--${flag}`);
    try {
      expect(runInNewContext("typeof Math.sumPrecise")).to.equal("function");
      expect([code, asInLastRelease(code)].map(resultOf)).to.deep.equal(["undefined undefined", "function function"]);
    } finally {
      for (const flag of flags) setFlagsFromString(`--no-${flag}`);
    }
  });

  it("have each member that they have in release 0.14.0, so that replicas of both releases agree", async () => {
    const members = await resultOfBody(`
      const found = new Set([globalThis, function* () {}, [].keys(), [].keys().take(0), [].keys().constructor.from({ next() {} }),
        new Map().keys(), new Set().keys(), ""[Symbol.iterator](), "".matchAll(/x/g)]);
      const names = [];
      for (const object of found) {
        const keys = Reflect.ownKeys(object);
        names.push(...keys.map(String));
        const linked = keys.map((key) => Object.getOwnPropertyDescriptor(object, key).value);
        for (const next of [Object.getPrototypeOf(object), ...linked]) if (Object(next) === next) found.add(next);
      }
      return names.filter((name) => name !== "name" && name !== "length").join(" ");`);
    expect(members?.split(" ")).to.include.members(["drop", "union", "toHex"]);
  });

  it("cost stored code what they did", async () => {
    const code = await built("export default () => Array(2e7).keys().drop(2e7 - 1).next().value;");
    expect(resultOf(asInLastRelease(withoutLoopCounters(code)))).to.equal("19999999");
  });

  it("don't make a migration look new", async () => {
    const code = await built(`const names = (all) => all?.keys().toArray();
      export function migrate(store) { for (const name of names(new Map(store.scan()))) store.delete(name); }
      export default () => 1;`);
    expect(withoutLoopCounters(code)).to.contain("names(new Map(store.scan()))").and.contain("all?.keys().toArray()");
    expect(migrationOf(code)).to.deep.equal(migrationOf(withoutLoopCounters(code)));
  });

  for (const [use, says] of [
    ["Temporal.Now.instant()", "Temporal is not available in a service: replicas would disagree"],
    ["Iterator.from([])", "Iterator is not available in a service: it is not declared"],
    ["new Float16Array(1)", "Float16Array is not available in a service: it is not declared"],
    ["tomorrowsClock.now()", "tomorrowsClock is not available in a service: it is not declared"],
  ] as const)
    it(`don't include ${use}, which the build refuses`, async () => {
      const refusal = await built(`export default () => ${use};`).catch((error: Error) => error.message);
      expect(refusal)
        .to.match(/mine\.js:1:2\d: /)
        .and.contain(says);
    });
});
