// @ts-check
// Installs the dependencies, compiles everything, and bundles the command line program. Each step runs only if it is necessary.
import { chmodSync, existsSync, lstatSync, mkdirSync, rmSync, statSync, symlinkSync, utimesSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { bundle } from "./lib/bundle.mjs";
import { runTool } from "./lib/child.mjs";
import { compileTests } from "./lib/compile-tests.mjs";
import { installIfNeeded } from "./lib/install.mjs";
import { exclusively } from "./lib/lock.mjs";
import { inRoot, isMain, packageNames } from "./lib/paths.mjs";
import { writeRules } from "./lib/rules.mjs";
import { runMain, say, UserError } from "./lib/say.mjs";
import { confirmUntouched, isBuiltFrom, isUntouched, marksOf, program, saveStamp, stampOf, tests } from "./lib/sources.mjs";

const oldestNode = 26;

/** These refer to all other packages. */
const PROJECTS = ["packages/play", "packages/cli"];

export async function build() {
  await buildProgram();
  await buildTests();
}

/** If two commands begin at once, the second one waits. */
const lock = inRoot("build", "lock");
const bin = inRoot("packages", "cli", "bin", "bft.js");

/** Keeps the programs that this process starts from building again, so that an edit can't change bft under a test. */
export function keepThisBuild() {
  process.env.BFT_BUILT = bin;
}

export const isBuildKept = () => process.env.BFT_BUILT === bin;

export async function buildTests() {
  await exclusively(lock, () =>
    ifChanged(tests, async () => {
      // The tests import the compiled modules, which the bundle no longer needs, so somebody might have deleted them.
      if (!packageNames.every((name) => existsSync(inRoot("packages", name, "dist", ".tsbuildinfo")))) await compile(...PROJECTS);
      writeRules();
      await compileTests();
    }),
  );
}

export function requireNode() {
  if (Number.parseInt(process.versions.node, 10) < oldestNode)
    throw new UserError(`bft needs Node.js ${oldestNode} or newer, but this is ${process.versions.node}; see https://nodejs.org`);
}

export async function buildProgram() {
  requireNode();
  await exclusively(lock, async () => {
    await installIfNeeded();
    linkPackages();
    // Some programs drop the run bits when they unpack a ZIP.
    for (const file of [inRoot("bft"), bin]) if ((statSync(file).mode & 0o100) === 0) chmodSync(file, 0o755);
    await ifChanged(program, async () => {
      say("building bft ...");
      distrustTimes(packageNames.map((name) => `packages/${name}/dist`));
      await compile(...PROJECTS);
      await bundle();
    });
    confirmUntouched();
  });
}

/**
 * @param {import("./lib/sources.mjs").Product} product
 * @param {() => Promise<void>} make
 */
async function ifChanged(product, make) {
  if (isUntouched(product)) return;
  const stamp = stampOf(product);
  if (!isBuiltFrom(product, stamp)) {
    rmSync(inRoot(product.stamp), { force: true });
    await make();
  }
  // If somebody has edited a source meanwhile, nobody knows which version was built.
  if (marksOf(product) === stamp.marks) saveStamp(product, stamp);
}

/**
 * The compiler compares the contents of only those files that are newer than its last build.
 * @param {readonly string[]} folders into which it writes
 */
function distrustTimes(folders) {
  for (const file of folders.map((folder) => inRoot(folder, ".tsbuildinfo"))) if (existsSync(file)) utimesSync(file, 0, 0);
}

/** Each additional type checker of a project repeats some of the work, and only helps if a processor would be idle. */
const checkers = Math.ceil(availableParallelism() / 2);

/** @param {...string} projects */
async function compile(...projects) {
  const { code } = await runTool("typescript/bin/tsc", ["-b", "--checkers", String(checkers), ...projects]);
  if (code !== 0) throw new UserError("the project does not compile; see the errors above");
}

/**
 * The tests in the root import our packages. npm could not install bft from a git URL if package.json listed those packages,
 * because it does not know the protocol `workspace:`.
 *
 * The tests of package p are compiled to build/test/packages/p/test. Links next to that folder lead to the package's compiled
 * modules and to its dependencies, so a test that imports "../src/x.js" or "react" gets the same module as the package itself.
 */
function linkPackages() {
  for (const name of packageNames) {
    link(inRoot("node_modules", "@bft", name), inRoot("packages", name));
    for (const [from, to] of Object.entries({ src: "dist", node_modules: "node_modules" }))
      link(inRoot("build", "test", "packages", name, from), inRoot("packages", name, to));
  }
  // Otherwise, `npx bft` would first install the clone as a package.
  link(inRoot("node_modules", ".bin", "bft"), bin);
}

/**
 * @param {string} from
 * @param {string} to
 */
function link(from, to) {
  const folder = path.dirname(from);
  mkdirSync(folder, { recursive: true });
  if (!lstatSync(from, { throwIfNoEntry: false })) symlinkSync(path.relative(folder, to), from, "dir");
}

if (isMain(import.meta.url))
  await runMain(async () => {
    await (process.argv[2] === "program" ? buildProgram() : build());
    return 0;
  });
