// @ts-check
// `npm run idle -- --against <built clone>` measures what an idle cluster costs, and how soon it recovers after its
// rest. It runs the first block of README.md on the way. `--f 1,3` and `--protocol raft` choose other clusters.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { buildProgram } from "./build.mjs";
import { run } from "./lib/child.mjs";
import "./lib/leftovers.mjs";
import { inRoot, root } from "./lib/paths.mjs";
import { runMain, say, UserError } from "./lib/say.mjs";

const SETTLE_MS = 8_000;
const SAMPLE_MS = 2_000;
const SAMPLES = 11;
/** Long enough for replicas to rest again. */
const REST_MS = 3_000;
const POLL_MS = 25;
const CATCH_UP_MS_MAX = 20_000;
/** After this time, the other build's remaining steps are left out. */
const OTHER_BUILD_MS_MAX = 90_000;

const { values } = parseArgs({
  options: { against: { type: "string" }, f: { type: "string", default: "1,10" }, protocol: { type: "string", default: "pbft" } },
});

/** @param {string} clone */
const programIn = (clone) => path.resolve(clone, "packages", "cli", "bin", "bft.js");

/** @param {readonly number[]} numbers */
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/**
 * Asking the replicas for their processor time would wake them.
 * @param {readonly number[]} pids
 */
function processorMs(pids) {
  const threads = pids.flatMap((pid) => readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`));
  return sum(threads.map((thread) => Number.parseInt(readFileSync(`${thread}/schedstat`, "utf8"), 10))) / 1e6;
}

/** @param {() => Promise<unknown>} work */
async function timed(work) {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

/**
 * Returns percentages of a core, in ascending order.
 * @param {readonly number[]} pids
 */
async function idleSamples(pids) {
  await setTimeout(SETTLE_MS);
  const samples = [];
  while (samples.length < SAMPLES) {
    const before = processorMs(pids);
    const ms = await timed(() => setTimeout(SAMPLE_MS));
    samples.push((100 * (processorMs(pids) - before)) / ms);
  }
  return samples.sort((a, b) => a - b);
}

class Cluster {
  dir = mkdtempSync(path.join(tmpdir(), "bft-idle-"));

  /** @param {string} clone */
  constructor(clone) {
    this.program = programIn(clone);
  }

  /** @param {readonly (string | number)[]} words */
  async bft(...words) {
    const args = [this.program, ...words.map(String), "--json", "--dir", this.dir];
    const { code, output } = await run(process.execPath, args, { capture: true });
    if (code !== 0) throw new UserError(`bft ${words.join(" ")} failed: ${output.trim().slice(0, 300)}`);
    return JSON.parse(output.split("\n").find((line) => line.startsWith("{")) ?? "{}");
  }

  /**
   * @param {number} id
   * @returns {Promise<{ view: number, primary: number | null, lastExecuted: number }>}
   */
  async machine(id) {
    const { AdminClient } = await import(pathToFileURL(inRoot("packages", "replica", "dist", "index.js")).href);
    const ask = (/** @type {{ status(): unknown }} */ admin) => admin.status();
    return (await AdminClient.use(this.dir, id, ask, CATCH_UP_MS_MAX)).status.machine;
  }

  /**
   * @param {number} id
   * @param {number} seq
   */
  async caughtUp(id, seq) {
    const end = performance.now() + CATCH_UP_MS_MAX;
    while ((await this.machine(id)).lastExecuted < seq) {
      if (performance.now() > end) throw new UserError(`replica ${id} did not catch up`);
      await setTimeout(POLL_MS);
    }
  }
}

/**
 * @param {Cluster} cluster
 * @param {string} f
 * @returns {AsyncGenerator<[string, number]>}
 */
async function* figuresOf(cluster, f) {
  const began = performance.now();
  /** @type {{ replicas: { id: number, pid: number }[] }} */
  const { replicas } = await cluster.bft("up", "--detach", "--f", f, "--protocol", values.protocol);
  const pids = replicas.map(({ pid }) => pid);
  const highestView = async () =>
    Math.max(...(await Promise.all(replicas.map(async ({ id }) => (await cluster.machine(id)).view))));
  const first = await cluster.bft("submit", "set x 1", "--timeout", "60s");
  yield ["from bft up to the first answer, ms", performance.now() - began];
  yield ["  processor time of the replicas, ms", processorMs(pids)];
  yield ["  the first write alone, ms", first.latencyMs];
  const samples = await idleSamples(pids);
  yield ["idle, % of a core: mean", sum(samples) / SAMPLES];
  // In its first minute, each process collects the garbage of its start.
  yield ["idle, % of a core: median", samples[SAMPLES >> 1] ?? 0];
  yield ["bft status, ms", await timed(() => cluster.bft("status"))];
  yield ["highest view before any fault", await highestView()];

  const primary = (await cluster.machine(0)).primary ?? 0;
  await cluster.bft("kill", primary);
  const killedAt = performance.now();
  const second = await cluster.bft("submit", "set x 2");
  yield ["bft submit after the primary is killed, ms", performance.now() - killedAt];
  await cluster.bft("restart", primary);
  yield ["catching up after restart, ms", await timed(() => cluster.caughtUp(primary, second.seq))];
  yield ["highest view after one fault", await highestView()];

  await cluster.bft("partition", primary);
  const missed = await cluster.bft("submit", "set y 1");
  yield ["a write while a backup is cut off, ms", missed.latencyMs];
  await setTimeout(REST_MS);
  await cluster.bft("heal");
  yield ["catching up after heal, ms", await timed(() => cluster.caughtUp(primary, missed.seq))];

  if (values.protocol !== "pbft") return;
  await cluster.bft("byzantine", 1);
  yield ["a write while replica 1 lies, ms", (await cluster.bft("submit", "set x 3")).latencyMs];
  yield ["highest view at the end", await highestView()];
}

/**
 * @param {string} clone
 * @param {string} f
 */
async function measure(clone, f, withinMs = Number.POSITIVE_INFINITY) {
  say(`measuring ${clone} with f = ${f} ...`);
  const cluster = new Cluster(clone);
  const end = performance.now() + withinMs;
  /** @type {Map<string, number>} */
  const figures = new Map();
  try {
    for await (const [name, figure] of figuresOf(cluster, f)) {
      figures.set(name, figure);
      if (performance.now() > end) throw new UserError(`it took more than ${withinMs / 1000} s`);
    }
    return { figures, isComplete: true };
  } catch (error) {
    say(`stopped early: ${Object(error).message}`);
    return { figures, isComplete: false };
  } finally {
    await cluster.bft("down");
    rmSync(cluster.dir, { recursive: true });
  }
}

/** @param {readonly (string | number | undefined)[]} cells */
function printRow(...cells) {
  const [name = "", ...rest] = cells.map((cell = "-") => String(typeof cell === "number" ? Number(cell.toPrecision(3)) : cell));
  process.stdout.write(`${name.padEnd(44)}${rest.map((text) => text.padStart(12)).join("")}\n`);
}

await runMain(async () => {
  const { against } = values;
  if (!existsSync("/proc/self/schedstat")) throw new UserError("this script needs Linux, because it reads /proc");
  if (against !== undefined && !existsSync(programIn(against))) throw new UserError(`${against} is not a clone of bft`);
  await buildProgram();
  let code = 0;
  for (const f of values.f.split(",")) {
    const ours = await measure(root, f);
    const theirs = against === undefined ? null : await measure(against, f, OTHER_BUILD_MS_MAX);
    if (!ours.isComplete) code = 1;
    printRow(`${values.protocol}, f = ${f}`, "this build", "the other", "ratio");
    for (const [name, figure] of ours.figures) {
      const other = theirs?.figures.get(name);
      printRow(name, figure, other, other ? figure / other : undefined);
    }
  }
  return code;
});
