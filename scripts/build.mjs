// @ts-check
// Installs the dependencies, compiles everything, and bundles the command line program. Each step runs only if it is necessary.
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, utimesSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { sourcesIn } from "./lib/adapters.mjs";
import { bundle, keptRuns } from "./lib/bundle.mjs";
import { run, runTool } from "./lib/child.mjs";
import { exclusively } from "./lib/lock.mjs";
import { inRoot, packageNames, root } from "./lib/paths.mjs";
import { writeRules } from "./lib/rules.mjs";
import { runMain, say, UserError } from "./lib/say.mjs";

const oldestNode = /** @type {const} */ ([20, 19]);

export async function build() {
  await buildProgram();
  await buildTests();
}

/** If two commands begin at once, the second one waits. */
const lock = inRoot("build", "lock");
/** The function `bundle` writes this file last. */
const manifest = inRoot("packages", "cli", "oclif.manifest.json");

export async function buildTests() {
  await exclusively(lock, async () => {
    writeRules();
    // Some tests import `bft-cli/client`. Its types are in the bundle.
    await compile(".");
  });
}

export function requireNode() {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  if (major < oldestNode[0] || (major === oldestNode[0] && minor < oldestNode[1]))
    throw new UserError(
      `bft needs Node.js ${oldestNode.join(".")} or newer, but this is ${process.versions.node}; see https://nodejs.org`,
    );
}

export async function buildProgram() {
  requireNode();
  await exclusively(lock, async () => {
    if (!isInstalled()) await install();
    linkPackages();
    await compile("packages/play", "packages/cli");
    // `./bft` builds again if a source is newer than the manifest.
    if (!isBundleOld()) return utimesSync(manifest, new Date(), new Date());
    say("bundling bft ...");
    await bundle();
  });
}

/** Each additional type checker of a project repeats some of the work, and only helps if a processor would be idle. */
const checkers = Math.ceil(availableParallelism() / 2);

/** @param {...string} projects */
async function compile(...projects) {
  const { code } = await runTool("typescript/bin/tsc", ["-b", "--checkers", String(checkers), ...projects]);
  if (code !== 0) throw new UserError("the project does not compile; see the errors above");
}

/** After an installation, pnpm keeps a copy of the lockfile in node_modules. */
const installedByPnpm = inRoot("node_modules", ".pnpm", "lock.yaml");
/** `npm install` writes this file. It installs only the dependencies of the root, and deletes some of the packages' own ones. */
const installedByNpm = inRoot("node_modules", ".package-lock.json");

function isInstalled() {
  if (existsSync(installedByNpm) || !existsSync(installedByPnpm)) return false;
  return readFileSync(installedByPnpm).equals(readFileSync(inRoot("pnpm-lock.yaml")));
}

async function install() {
  if (existsSync(installedByNpm))
    for (const folder of [root, ...packageNames.map((name) => inRoot("packages", name))])
      rmSync(path.join(folder, "node_modules"), { recursive: true, force: true });
  await installIn(root);
}

/**
 * @param {string} folder
 * @param {readonly string[]} options for pnpm
 */
export async function installIn(folder, options = []) {
  /** @type {{ packageManager: string }} */
  const { packageManager } = JSON.parse(readFileSync(inRoot("package.json"), "utf8"));
  say("installing the dependencies ...");
  const env = { ...process.env, npm_config_fetch_retry_mintimeout: "1000", npm_config_fetch_retry_maxtimeout: "5000" };
  // Otherwise, pnpm would run this script again, because package.json names it as `prepare`.
  const flags = ["--frozen-lockfile", "--prod=false", "--ignore-scripts", "--reporter=append-only"];
  const args = ["--yes", packageManager, "install", ...flags, ...options];
  const { code, output } = await run("npx", args, { capture: true, env, cwd: folder }).catch(() => {
    throw new UserError("bft needs npm to install its dependencies, but npx was not found; see https://nodejs.org");
  });
  if (code !== 0)
    throw new UserError(`${output}\nthe dependencies could not be installed; check the network, then run the command again`);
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
  link(inRoot("node_modules", ".bin", "bft"), inRoot("packages", "cli", "bin", "bft.js"));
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

function isBundleOld() {
  const bundled = statSync(manifest, { throwIfNoEntry: false });
  if (bundled === undefined || !existsSync(inRoot("packages", "cli", "bundle"))) return true;
  const inputs = [
    "pnpm-lock.yaml",
    "packages/play/src/style.css",
    "packages/play/src/rounds.css",
    "packages/grader/src/fork-server.py",
    ...sourcesIn(inRoot("adapters")).map(({ source }) => path.relative(root, source)),
    "packages/cli/package.json",
    ...readdirSync(keptRuns).map((name) => path.relative(root, path.join(keptRuns, name))),
    ...readdirSync(inRoot("scripts", "lib")).map((name) => `scripts/lib/${name}`),
    // The compiler updates .tsbuildinfo whenever it writes a module.
    ...packageNames.map((name) => `packages/${name}/dist/.tsbuildinfo`),
  ];
  return inputs.some((file) => statSync(inRoot(file)).mtimeMs > bundled.mtimeMs);
}

// Versions of Node that are too old do not have `import.meta.filename`.
if (fileURLToPath(import.meta.url) === process.argv[1])
  await runMain(async () => {
    await (process.argv[2] === "program" ? buildProgram() : build());
    return 0;
  });
