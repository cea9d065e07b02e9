import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { constants, createContext, runInContext } from "node:vm";
import { builtModule, defaultExportOf } from "@bft/modules";
import { expect } from "chai";
import { inspectedService, warnOfDifferences } from "../../src/user-code/differences.ts";
import { SimulatedModule } from "../../src/user-code/simulated-module.ts";
import { DIFFERENT, type Files, NO_SERVICES, ONLY_IN_RULES, returning, SAME, UNREPEATABLE } from "./small-modules.ts";

/** The result of the module's function as JSON, or "throws", and the warnings. */
type Outcome = Readonly<{ result: string; warnings: readonly string[] }>;

function inNode(file: string): string {
  const code = `import(${JSON.stringify(file)}).then((all) => JSON.stringify([all.default()])).catch(() => "throws").then(console.log)`;
  return spawnSync(process.execPath, ["--input-type=module", "--eval", code], { encoding: "utf8" }).stdout.trim();
}

/** Each returns the module's default export. Protocols and lies have the same loaders. */
const LOADERS = {
  simulator: (file, report) => new SimulatedModule(file, report).lie(),
  cluster(file, report) {
    const exported = defaultExportOf(builtModule(file), file);
    warnOfDifferences(file, { report });
    return exported;
  },
  async service(file, report) {
    const meter = { fuel: 1e6, depth: 0, caught() {}, spread: (value: unknown) => value };
    const realm = Object.freeze(createContext(constants.DONT_CONTEXTIFY));
    const exported = runInContext((await inspectedService(file, report)).code, realm)(meter);
    return exported.default ?? exported;
  },
} satisfies Record<string, (file: string, report: (warning: string) => void) => unknown>;

async function outcomeIn(loader: keyof typeof LOADERS, file: string): Promise<Outcome> {
  const warnings = new Set<string>();
  const globals = Object.keys(globalThis);
  let result = "throws";
  try {
    const run = await LOADERS[loader](file, (warning) => warnings.add(warning.replace(/^\S*case-\w+\//, "")));
    result = JSON.stringify([(run as () => unknown)()]);
  } catch {
    // The result says so.
  }
  for (const name of Object.keys(globalThis)) if (!globals.includes(name)) Reflect.deleteProperty(globalThis, name);
  return { result, warnings: [...warnings] };
}

/** There must be one warning, about the line that ends with `// here`. */
function expectWarning({ warnings }: Outcome, files: Files): void {
  const marked = Object.entries(files).flatMap(([name, text]) =>
    text.split("\n").flatMap((line, index) => (line.endsWith("// here") ? `${name}:${index + 1}` : [])),
  );
  expect(marked).to.have.length(1);
  expect(
    warnings.map((each) => each.split(":", 2).join(":")),
    warnings.join("\n"),
  ).to.deep.equal(marked);
}

describe("A user's module, compared with Node.js,", () => {
  let root: string;
  before(() => {
    root = realpathSync(mkdtempSync(join(tmpdir(), "bft-like-node-")));
  });
  after(() => rmSync(root, { recursive: true }));

  /** Returns the path of the first file. */
  function written(files: Files): string {
    const folder = mkdtempSync(join(root, "case-"));
    for (const [name, text] of Object.entries({ "package.json": "{}", ...files })) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    return join(folder, Object.keys(files)[0] ?? "");
  }

  for (const [title, files] of Object.entries(SAME))
    it(`does the same, without a warning, with ${title}`, async () => {
      const file = written(files);
      const same = { result: inNode(file), warnings: [] };
      expect(same.result).to.not.equal("throws");
      expect(await outcomeIn("simulator", file)).to.deep.equal(same);
      expect(await outcomeIn("cluster", file)).to.deep.equal(same);
      expect(await outcomeIn("service", file)).to.deep.equal(NO_SERVICES.includes(title) ? { ...same, result: "throws" } : same);
    });

  for (const [title, files] of Object.entries({ ...DIFFERENT, ...ONLY_IN_RULES }))
    it(`still runs, and gets a warning, with ${title}`, async () => {
      const file = written(files);
      const right = inNode(file);
      const [simulated, real] = [await outcomeIn("simulator", file), await outcomeIn("cluster", file)];
      expect(simulated.result).to.equal(real.result).and.not.be.oneOf([right, "throws"]);
      expectWarning(simulated, files);
      if (title in DIFFERENT) expectWarning(real, files);
      const service = await outcomeIn("service", file);
      if (![right, "throws"].includes(service.result)) expectWarning(service, files);
    });

  for (const [name, top, value] of UNREPEATABLE)
    it(`gets a warning for ${`${top} ${value}`.trim()}`, async () => {
      const files = { "mine.mjs": returning(`${top} const draw = () => ${value}; // here`, "typeof draw") };
      for (const loader of ["simulator", "cluster"] as const) {
        const outcome = await outcomeIn(loader, written(files));
        expectWarning(outcome, files);
        expect(outcome.warnings[0]).to.contain(`: ${name} gives other values`);
      }
    });

  for (const code of [
    "const all = { draw: Math.random }; module.exports = () => all.draw();",
    "module.exports = () => new Date();",
  ])
    it(`gets a warning at its call of a package with: ${code}`, async () => {
      const files = { "mine.mjs": `${returning('import draw from "p";', "draw()")} // here`, "node_modules/p/index.js": code };
      expectWarning(await outcomeIn("simulator", written(files)), files);
    });

  it("gets a warning in TypeScript for a misspelt variable, but not for what only TypeScript has", async () => {
    const top = `import { E } from "./e";
      const plus = (f: any) => () => f() + 1;
      namespace N { export const n = E.A }
      class C { static all = [C]; accessor a = 1; constructor(private b = 2) {} @plus n() { return N.n } }
      lockd = 1 as number; // here`;
    const files = { "mine.ts": returning(top, "new C().n()"), "e.ts": "export enum E { A = 6 }" };
    const outcome = await outcomeIn("simulator", written(files));
    expect(outcome.result).to.equal("[7]");
    expectWarning(outcome, files);
  });
});
