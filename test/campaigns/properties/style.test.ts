import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { simulate } from "@bft/sim";
import { recipesFor } from "@bft/testing/mutants/changes/recipes";
import { edited } from "@bft/testing/mutants/mutant";
import { originalOf } from "@bft/testing/mutants/original";
import { identified } from "@bft/testing/simulated/finding";
import { parseSaved } from "@bft/testing/simulated/transcripts";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import { expect } from "chai";
import { matrix, SEED, scaled } from "../../support/profile.ts";
import { inProject } from "../../support/project.ts";
import { Examiner } from "./style/behaviour.ts";
import { REWRITES, rewritten, type Style } from "./style/rewrites.ts";

const STYLES = Object.keys(REWRITES) as Style[];
const FOLDER = inProject("packages", "cli", "bundle", "protocols");
const TEMPLATES = ["tendermint", "hotstuff", "pbft", "paxos", "simplex", "minimmit", "two-paths", "bullshark", "mysticeti"];
/** Each of these has a run that shows its flaw. */
const FLAWED = readdirSync(FOLDER).flatMap((file) => /^(.*)\.txt$/.exec(file)?.[1] ?? []);

const FORMATS = [
  "--line-width=40 --javascript-formatter-quote-style=single --semicolons=as-needed --arrow-parentheses=as-needed --line-ending=crlf",
  "--line-width=320 --trailing-commas=none --bracket-spacing=false --indent-style=space",
];

/** Statements that throw. Node.js quotes the code in some of these errors. */
const CRASHES = [
  'replica["no such"]({ round: 1, digest: "a" }, (each) => each);',
  'const [first] = replica.heard({ kind: "none", height: 0.50 }).size;',
  'const { round } = [{ "round": 1 }].find((each) => each.round > 1);',
  'const rules = { "check": () => { throw new Error("no lock"); } }; rules.check();',
];

const textOf = (file: string) => readFileSync(join(FOLDER, file), "utf8");
const read = (source: string, isTypeScript = false) => recipesFor(source, { isTypeScript, hasStakes: false });

/** Each style changes half of the places where it fits. */
function mixed(source: string, seed: number): Readonly<{ source: string; styles: string }> {
  const random = new Random(1_000 * SEED + seed);
  const styles = range(8).map(() => random.pick(STYLES));
  return { source: styles.reduce((text, style) => rewritten(text, style, random, 0.5), source), styles: styles.join(", ") };
}

/** Returns an assertion that another spelling has as many copies, and that each behaves like one of the original's. */
function comparisonWith(original: string): (source: string, styles: string) => void {
  // The examiner has no DAG, so only the kinds of those copies are compared.
  const examiner = /\bdag\./.test(original) ? null : new Examiner(original);
  const copiesOf = (source: string) =>
    read(source).recipes.map(({ mutant, edit }) => ({ ...mutant, behaviour: examiner?.behaviourOf(edited(source, edit)) }));
  const wanted = copiesOf(original);
  return (source, styles) => {
    expect(examiner?.behaviourOf(source), `the meaning after ${styles}`).to.equal(examiner?.behaviourOf(original));
    const added = copiesOf(source);
    const lost = wanted.filter(({ kind, behaviour }) => {
      const index = added.findIndex((each) => each.kind === kind && each.behaviour === behaviour);
      if (index >= 0) added.splice(index, 1);
      return index < 0;
    });
    const differences = [...lost.map(({ change }) => `lost: ${change}`), ...added.map(({ change }) => `added: ${change}`)];
    expect(differences, `after ${styles}`).to.deep.equal([]);
  };
}

describe("style doesn't matter:", function () {
  this.timeout(300_000);
  let root: string;
  before(() => {
    root = mkdtempSync(join(tmpdir(), "bft-style-"));
    allowCustomModules();
  });
  after(() => rmSync(root, { recursive: true }));

  function saved(source: string, name: string): string {
    const file = join(mkdtempSync(join(root, "case-")), name);
    writeFileSync(file, source);
    return file;
  }

  /** The source in each format, with a byte order mark. */
  function formatted(source: string, name: string): readonly string[] {
    const biome = [inProject("node_modules", "@biomejs", "biome", "bin", "biome"), "format", `--stdin-file-path=${name}`];
    const run = (flags: string) => execFileSync(process.execPath, [...biome, ...flags.split(" ")], { input: source, cwd: root });
    return FORMATS.map((flags) => `\ufeff${run(flags)}`);
  }

  function findingOf(flaw: string, source: string, name: string): string {
    const { plan } = parseSaved(textOf(`${flaw}.txt`), saved(source, name), []).transcript;
    const { violation } = simulate(plan);
    return violation === null ? "none" : `${identified({ plan, violation, route: undefined }).id} at ${violation.at}`;
  }

  describe("tendermint has the same weakenings with", () => {
    const original = textOf("tendermint.js").replace("const { height, batch } = message;", "$& if (height < 1) return false;");
    let compare: ReturnType<typeof comparisonWith>;
    before(() => {
      compare = comparisonWith(original);
    });
    for (const style of STYLES)
      it(`${style}`, () => {
        const source = rewritten(original, style, new Random(SEED), 1);
        expect(source).not.to.equal(original);
        compare(source, style);
      });

    for (const seed of range(scaled(1, 4)))
      it(`mixture ${seed} of styles`, () => {
        const { source, styles } = mixed(original, seed);
        compare(source, styles);
      });
  });

  it("the examiner tells most copies apart", () => {
    const source = textOf("tendermint.js");
    const examiner = new Examiner(source);
    const behaviours = read(source).recipes.map(({ edit }) => examiner.behaviourOf(edited(source, edit)));
    expect(new Set(behaviours).size).to.be.above(0.75 * behaviours.length);
  });

  for (const [index, name] of matrix([...TEMPLATES, "zyzzyva", "ibft"], (_, index) => index % 4 === 0).entries())
    it(`${name} has the same weakenings in mixed styles`, () => {
      const compare = comparisonWith(textOf(`${name}.js`));
      for (const seed of range(2, 10 * (index + 1))) {
        const { source, styles } = mixed(textOf(`${name}.js`), seed);
        compare(source, styles);
      }
    });

  for (const name of matrix(TEMPLATES, (name) => name === "paxos"))
    it(`the copies of ${name} have the same ids in each format, and in JavaScript`, async () => {
      const typed = textOf(`${name}.ts`);
      const idsIn = ({ recipes }: ReturnType<typeof read>) => recipes.map(({ mutant }) => mutant.id);
      const ids = idsIn(read(typed, true));
      for (const source of formatted(typed, "mine.ts"))
        expect(idsIn(await originalOf(saved(source, "mine.ts")))).to.deep.equal(ids);
      for (const style of ["parentheses", "comments"] as const)
        expect(idsIn(read(rewritten(textOf(`${name}.js`), style, new Random(SEED), 0.5))), style).to.deep.equal(ids);
    });

  it("a comment above a statement skips the same copies in each format", () => {
    const source = textOf("tendermint.ts").replace(/^ {8,}(if|const|return) /gm, "// bft-mutants skip: it is\n// slow\n$&");
    const skippedIn = (text: string) => read(text, true).recipes.map(({ skipped }) => skipped !== null);
    expect(skippedIn(source)).to.include.members([true, false]);
    for (const other of formatted(source, "mine.ts")) expect(skippedIn(other.slice(1))).to.deep.equal(skippedIn(source));
  });

  for (const [index, flaw] of matrix(FLAWED, (name) => name === "dbft").entries())
    it(`the flaw of ${flaw} is the same finding in mixed styles`, () => {
      const finding = findingOf(flaw, textOf(`${flaw}.ts`), "mine.ts");
      const { source, styles } = mixed(textOf(`${flaw}.js`), 500 + index);
      const [narrow = ""] = formatted(source, "mine.js");
      expect(finding).not.to.equal("none");
      expect(findingOf(flaw, narrow, "mine.js"), styles).to.equal(finding);
    });

  for (const crash of CRASHES)
    it(`a crash has the same id in each format: ${crash}`, () => {
      const source = textOf("dbft.js").replace("advance() {", `$& { ${crash} }`);
      const finding = findingOf("dbft", source, "mine.js");
      expect(finding).to.match(/^crash-/);
      for (const other of formatted(source, "mine.ts")) expect(findingOf("dbft", other, "mine.ts")).to.equal(finding);
    });
});
