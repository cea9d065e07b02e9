// @ts-check
import { spawn } from "node:child_process";
import { statfsSync } from "node:fs";
import { availableParallelism, constants, setPriority } from "node:os";
import { compiledPath, inRoot, root } from "./paths.mjs";
import { Progress } from "./progress.mjs";
import { say } from "./say.mjs";

/** @typedef {{ passed: number, failed: number, skipped: number }} Counts */
/** @typedef {Counts & { failures: string }} Report */
/** @typedef {{ kind: "passed", file: string } | { kind: "failed", file: string, text: string }} Result */
/** @typedef {Result | Report & { kind: "ended" }} News what the reporter sends */

/**
 * These tests need no real clock, so they can wait. Among the long tests, they run with the lowest priority, and use the
 * processors whenever the other tests leave them idle. Otherwise, they would slow down real clusters until these change views.
 */
const canWait = /^(?:packages\/(?:core|play|sim)\/|test\/mutants\/|test\/adapters\/lint\.)/;

/** Tests of real clusters often wait for a timer or for another process, so each processor needs more than one. */
const JOBS_PER_PROCESSOR = 1.5;

/**
 * Makes V8 optimize functions much later than usual, because most tests call each function only a few times. The simulator's
 * tests then need a third less processor time. Forked processes inherit these options.
 */
const lateOptimization =
  Number.parseInt(process.versions.node, 10) < 22
    ? ["--interrupt-budget=600000"]
    : ["--invocation-count-for-maglev=2000", "--invocation-count-for-turbofan=12000"];

/** Time that Mocha has to exit after its last test. If it takes longer, a test left something running. */
const graceMs = 120_000;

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

/** The quick tests download nothing, and Node.js would need 50 ms at each start to read further certificates. */
const withoutCertificates = { NODE_EXTRA_CA_CERTS: undefined };

/**
 * @param {import("./selection.mjs").Selection} selection
 * @returns {Promise<Counts>}
 */
export async function runMocha({ files, options, kind, showsTitles }) {
  const progress = new Progress();
  if (!showsTitles) progress.begin();
  const titles = showsTitles ? ["--reporter-option=titles"] : [];
  const env = { ...process.env, ...temporaryFolder(), ...compileCache, ...(kind === "quick" && withoutCertificates) };
  /** @type {(args: readonly string[], priority?: number) => Promise<Report>} */
  const start = (args, priority) => startMocha([...titles, ...args], env, progress, priority);
  const processors = availableParallelism();
  const busy = Math.ceil(JOBS_PER_PROCESSOR * processors);
  /** @type {(jobs: number, some: readonly string[]) => string[]} */
  const parallel = (jobs, some) => [...options, "--parallel", `--jobs=${jobs}`, ...some.map(compiledPath)];
  const waiting = kind === "quick" ? [] : files.filter((file) => canWait.test(file));
  const others = files.filter((file) => !waiting.includes(file));
  const inParallel = () => [
    ...(waiting.length === 0 ? [] : [start(["--timeout=1h", ...parallel(processors, waiting)], constants.priority.PRIORITY_LOW)]),
    ...(others.length === 0 ? [] : [start(parallel(busy, others))]),
  ];
  const reports = await Promise.all(kind === "named" ? [start([...options, ...files.map(compiledPath)])] : inParallel());
  progress.end();
  for (const { failures } of reports) process.stdout.write(failures);
  const total = (/** @type {keyof Counts} */ count) => reports.reduce((sum, report) => sum + report[count], 0);
  return { passed: total("passed"), failed: total("failed"), skipped: total("skipped") };
}

/**
 * @param {readonly string[]} args
 * @param {NodeJS.ProcessEnv} env
 * @param {Progress} progress
 * @param {number} [priority] Mocha's workers inherit it
 * @returns {Promise<Report>}
 */
function startMocha(args, env, progress, priority) {
  const ci = process.env.CI ? ["--forbid-only"] : [];
  const reporter = ["--reporter", inRoot("scripts", "lib", "counting-reporter.mjs")];
  const cli = inRoot("node_modules", "mocha", "bin", "mocha.js");
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, ["--enable-source-maps", ...lateOptimization, cli, ...reporter, ...ci, ...args], {
      cwd: root,
      env,
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    if (priority !== undefined && child.pid !== undefined) setPriority(child.pid, priority);
    /** @type {Report} Without a report, the run counts as failed. */
    let report = { passed: 0, failed: 1, skipped: 0, failures: "" };
    /** @type {NodeJS.Timeout | undefined} */
    let grace;
    child.on("message", (message) => {
      const news = /** @type {News} */ (message);
      if (news.kind !== "ended") return progress.add(news);
      report = news;
      grace = setTimeout(() => {
        say(`Mocha is still running ${graceMs / 1000} s after the last test, because a test left something open; stopping it`);
        child.kill("SIGKILL");
      }, graceMs);
    });
    child.on("error", reject);
    child.on("close", (code) => {
      clearTimeout(grace);
      // Mocha can also fail without a failed test, for example if a file does not load or the process hangs.
      resolve(code === 0 || report.failed > 0 ? report : { ...report, failed: 1 });
    });
  });
}
