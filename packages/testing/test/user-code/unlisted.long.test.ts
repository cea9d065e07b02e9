import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { inspectProtocol } from "../../src/user-code/differences.ts";
import { SimulatedModule } from "../../src/user-code/simulated-module.ts";

describe("A protocol or a lie", () => {
  let root: string;
  before(() => {
    root = realpathSync(mkdtempSync(join(tmpdir(), "bft-unlisted-")));
  });
  after(() => rmSync(root, { recursive: true }));

  function written(source: string, library = ""): string {
    const folder = mkdtempSync(join(root, "case-"));
    mkdirSync(join(folder, "node_modules", "p"), { recursive: true });
    writeFileSync(join(folder, "node_modules", "p", "index.js"), library);
    writeFileSync(join(folder, "mine.mjs"), source);
    return join(folder, "mine.mjs");
  }

  /** The lie, and the reasons for which the simulator refuses it. */
  function simulated(file: string) {
    const refusals: string[] = [];
    const lie = new SimulatedModule(file, (text, flaw) => flaw && refusals.push(text)).lie() as () => unknown;
    return { lie, refusals };
  }

  for (const [value, says] of [
    ['sessionStorage.getItem("used")', "sessionStorage is not available"],
    ["globalThis.localStorage.length", "localStorage is not available"],
    ['new Event("now").timeStamp', "Event is not available"],
    ['new File([], "now").lastModified', "File is not available"],
    ["new WeakRef({}).deref()", "WeakRef is not available"],
    ["navigator.hardwareConcurrency", "navigator is not available"],
    ["performance.timeOrigin", "performance.timeOrigin is not available"],
    ["process.cpuUsage()", "process.cpuUsage is not available"],
    ["new Intl.DateTimeFormat().format()", "Intl.DateTimeFormat gives other values"],
    ["Date(0)", "Date gives other values"],
    ["Math.random()", "Math.random gives other values"],
  ] as const)
    it(`is refused by the simulator and by a new cluster for ${value}`, () => {
      const file = written(`\nexport default () => ${value};`);
      expect(simulated(file).refusals.join())
        .to.match(/mine\.mjs:2:2\d: /)
        .and.contain(says);
      expect(() => inspectProtocol(file)).to.throw(says);
    });

  it("can use what repeats, and the names of other globals for its own variables", () => {
    const file = written(`const navigator = new TextEncoder().encode("ab");
      export default () => [typeof sessionStorage, navigator.length, structuredClone(3), Iterator.from([4]).next().value,
        new Intl.NumberFormat("en").format(5), new Date(6).getTime(), Object.prototype.hasOwnProperty.call(process.env, "")].join();`);
    const { lie, refusals } = simulated(file);
    expect(lie()).to.equal("object,2,3,4,5,6,false");
    expect(refusals).to.deep.equal([]);
    inspectProtocol(file);
  });

  for (const [how, source, library] of [
    ["a computed name", 'export default (name = "sessionStorage") => globalThis[name].setItem("used", "yes");', ""],
    [
      "a package",
      'import note from "p"; export default () => note();',
      'module.exports = () => { sessionStorage.used = "yes"; };',
    ],
  ] as const)
    it(`is refused when it reaches a storage through ${how}`, () => {
      const { lie, refusals } = simulated(written(source, library));
      expect(refusals).to.deep.equal([]);
      expect(lie).to.throw("sessionStorage is not available");
      expect(refusals.join()).to.match(/mine\.mjs:1:\d+: sessionStorage is not available/);
    });

  it("can import a package that only tests for other globals", () => {
    const library = "module.exports = typeof navigator === 'object' && typeof navigator.userAgent;";
    const { lie, refusals } = simulated(written('import kind from "p"; export default () => kind;', library));
    expect([lie(), refusals]).to.deep.equal(["string", []]);
  });
});
