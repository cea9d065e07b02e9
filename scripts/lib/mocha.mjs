// @ts-check
import { spawn } from "node:child_process";
import { statfsSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { filesIn, inRoot, packageNames, root } from "./paths.mjs";
import { say } from "./say.mjs";

/** @typedef {{ passed: number, failed: number, skipped: number }} Counts */

/** The files with the longest tests start first, so all processes are busy until the end. */
const longest = [/mutants\.test/, /e2e\/(?:upgrade|play|package|own-protocol|node-versions|user-service)\.test/];

/**
 * All files that match a pattern run in the same process. A file belongs to the first pattern that it matches.
 * V8 then optimizes the simulator only once for each group, which saves almost a third of the processor time.
 */
const together = [
  /^packages\/(?:play|sim\/test\/(?:program|explore|perf|linearizability|world))\//,
  /^packages\/sim\//,
  /^packages\/core\//,
];

/** Tests of real clusters often wait for a timer. Meanwhile, the other tests use the processor. */
const withClusters = /e2e/;

/**
 * Many tests wait for a timer or for another process, so the processors need more than two tests each. With too many, clusters become
 * so slow that they change views.
 */
const jobs = Math.ceil(availableParallelism() * 3);

/**
 * Makes V8 optimize functions much later than usual, because most tests call each function only a few times. The simulator's
 * tests then need a third less processor time. Forked processes inherit these options.
 */
const lateOptimization =
  Number.parseInt(process.versions.node, 10) < 22
    ? ["--interrupt-budget=600000"]
    : ["--invocation-count-for-maglev=2000", "--invocation-count-for-turbofan=12000"];

/** Time that Mocha has to exit after its last test. If it takes longer, a test left something running. */
const graceMs = 15_000;

/** The tests' clusters write their files here. On a disk, they would spend much of their time waiting for writes. */
const memory = "/dev/shm";
const memoryBytesMin = 4e9;

/**
 * Returns the variable that puts temporary files into memory, unless TMPDIR is already set or too little memory is free.
 * @returns {{ TMPDIR?: string }}
 */
function temporaryFolder() {
  try {
    const { bavail, bsize } = statfsSync(memory);
    return process.env.TMPDIR === undefined && bavail * bsize >= memoryBytesMin ? { TMPDIR: memory } : {};
  } catch {
    // Only Linux has this folder.
    return {};
  }
}

/** The tests start about a thousand processes. From version 22 on, Node.js can reuse compiled code, which saves a quarter of each start. */
const compileCache = { NODE_COMPILE_CACHE: inRoot("build", "compile-cache") };

const isTest = /\.test\.tsx?$/;

/** @returns {string[]} */
function allTests() {
  const folders = ["test", ...packageNames.map((name) => `packages/${name}/test`)];
  const files = folders
    .flatMap((folder) => filesIn(inRoot(folder)).map((file) => `${folder}/${file}`))
    .filter((file) => isTest.test(file));
  const groupOf = (/** @type {string} */ file) => together.findIndex((pattern) => pattern.test(file));
  const joined = together.map((_, group) =>
    joinedFile(
      group,
      files.filter((file) => groupOf(file) === group),
    ),
  );
  const first = longest.flatMap((pattern) => files.filter((file) => pattern.test(file)));
  const others = files.filter((file) => groupOf(file) < 0 && !first.includes(file));
  // Spread both kinds evenly.
  const spread = [true, false].flatMap((hasClusters) => {
    const group = others.filter((file) => withClusters.test(file) === hasClusters);
    return group.map((file, index) => ({ file, place: index / group.length }));
  });
  return [...joined, ...first, ...spread.sort((a, b) => a.place - b.place).map(({ file }) => file)].map(compiledPath);
}

/**
 * Writes a file that loads these test files, and returns its path.
 * @param {number} group
 * @param {readonly string[]} files
 */
function joinedFile(group, files) {
  const file = `build/test/together-${group}.js`;
  writeFileSync(inRoot(file), files.map((each) => `await import("../../${compiledPath(each)}");\n`).join(""));
  return file;
}

/**
 * Returns the compiled file of a test such as `packages/core/test/ids.test.ts`. Returns any other argument unchanged.
 * @param {string} arg
 */
function compiledPath(arg) {
  return isTest.test(arg) ? `build/test/${arg.replace(/^\.\//, "").replace(/\.tsx?$/, ".js")}` : arg;
}

/**
 * Runs the named test files, or all tests if none are named.
 * @param {readonly string[]} args Mocha's options and test files
 * @returns {Promise<Counts>}
 */
export function runMocha(args) {
  const given = args.map(compiledPath);
  const files = given.some((arg) => arg.startsWith("build/test/")) ? [] : ["--parallel", `--jobs=${jobs}`, ...allTests()];
  const ci = process.env.CI ? ["--forbid-only"] : [];
  const reporter = ["--reporter", inRoot("scripts", "lib", "counting-reporter.mjs")];
  const cli = inRoot("node_modules", "mocha", "bin", "mocha.js");
  return new Promise((resolve, reject) => {
    const child = spawn(
      process.execPath,
      ["--enable-source-maps", ...lateOptimization, cli, ...reporter, ...ci, ...given, ...files],
      {
        cwd: root,
        env: { ...process.env, ...temporaryFolder(), ...compileCache },
        stdio: ["ignore", "inherit", "inherit", "ipc"],
      },
    );
    /** @type {Counts | null} */
    let counts = null;
    /** @type {NodeJS.Timeout | undefined} */
    let grace;
    child.on("message", (message) => {
      counts = /** @type {Counts} */ (message);
      grace = setTimeout(() => {
        say(`Mocha is still running ${graceMs / 1000} s after the last test, because a test left something open; stopping it`);
        child.kill("SIGKILL");
      }, graceMs);
    });
    child.on("error", reject);
    child.on("close", (code) => {
      clearTimeout(grace);
      const { passed, failed, skipped } = counts ?? { passed: 0, failed: 0, skipped: 0 };
      // Mocha can also fail without a failed test, for example if a file does not load or the process hangs.
      resolve({ passed, failed: code === 0 || failed > 0 ? failed : 1, skipped });
    });
  });
}
