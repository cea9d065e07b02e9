// @ts-check
// `npm run bench -- idle --against <built clone>` measures what an idle cluster costs, and how soon it recovers after its
// rest. It runs the first block of README.md on the way. `--f 1,3` and `--protocol raft` choose other clusters.
// A recovery depends on the moment of the fault, so `--rounds` repeats the faults.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { run } from "../scripts/lib/child.ts";
import "../scripts/lib/leftovers.ts";
import { importSource, root } from "../scripts/lib/paths.ts";
import { runMain, say, UserError } from "../scripts/lib/say.ts";

const SETTLE_MS = 8_000;
const SAMPLE_MS = 2_000;
const SAMPLES = 11;
/** After this many status intervals, replicas rest again. */
const INTERVALS_TO_REST = 10;
/** A leader of Raft or Multi-Paxos rests only once its timeout, which two elections might have doubled, has shrunk. */
const INTERVALS_AFTER_ELECTION = 66;
const POLL_MS = 25;
const CATCH_UP_MS_MAX = 20_000;
const PATIENT = ["--timeout", "60s"];

const { values } = parseArgs({
  options: {
    against: { type: "string" },
    f: { type: "string", default: "1,10" },
    protocol: { type: "string", default: "pbft" },
    rounds: { type: "string", default: "5" },
  },
});
const rounds = Number(values.rounds);
const HAS_ELECTIONS = ["raft", "multipaxos"].includes(values.protocol);

/** @param {string} clone */
const programIn = (clone) => path.resolve(clone, "packages", "cli", "bin", "bft.js");

/** @param {readonly number[]} numbers */
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/** @param {readonly number[]} numbers */
const mean = (numbers) => sum(numbers) / numbers.length;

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
    const { AdminClient } = await importSource("replica/src/index.ts");
    const ask = (/** @type {{ status(): unknown }} */ admin) => admin.status();
    return (await AdminClient.use(this.dir, id, ask, CATCH_UP_MS_MAX)).status.machine;
  }

  async primary() {
    return (await this.machine(0)).primary ?? 0;
  }

  /**
   * Waits a random time longer, so that the next command doesn't always meet the timers at the same moment.
   * @param {number} intervals
   */
  async rest(intervals) {
    const { timeouts } = JSON.parse(readFileSync(path.join(this.dir, "cluster.json"), "utf8"));
    await setTimeout((intervals + 2 * Math.random()) * timeouts.statusMs);
  }

  /**
   * Runs the command, and waits until replica `id` has executed `seq`.
   * @param {readonly (string | number)[]} command
   * @param {number} id
   * @param {number} seq
   */
  async repair(command, id, seq) {
    await this.bft(...command);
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
  const first = await cluster.bft("submit", "set x 1", ...PATIENT);
  yield ["from bft up to the first answer, ms", performance.now() - began];
  yield ["  processor time of the replicas, ms", processorMs(pids)];
  yield ["  the first write alone, ms", first.latencyMs];
  const samples = await idleSamples(pids);
  yield ["idle, % of a core: mean", mean(samples)];
  // In its first minute, each process collects the garbage of its start.
  yield ["idle, % of a core: median", samples[SAMPLES >> 1] ?? 0];
  yield ["bft status, ms", await timed(() => cluster.bft("status"))];
  yield ["highest view before any fault", await highestView()];

  for (let round = 0; round < rounds; round++) yield* recoveries(cluster);
  yield ["highest view after these faults", await highestView()];

  if (values.protocol !== "pbft") return;
  await cluster.bft("byzantine", await cluster.primary());
  yield ["a write while the primary lies, ms", (await cluster.bft("submit", "set x 3", ...PATIENT)).latencyMs];
}

/**
 * Each time includes its command, because the cluster begins to recover before the command ends.
 * @param {Cluster} cluster
 * @returns {AsyncGenerator<[string, number]>}
 */
async function* recoveries(cluster) {
  await cluster.rest(HAS_ELECTIONS ? INTERVALS_AFTER_ELECTION : INTERVALS_TO_REST);
  const victim = await cluster.primary();
  const killedAt = performance.now();
  await cluster.bft("kill", victim);
  const { seq } = await cluster.bft("submit", "set x 2", ...PATIENT);
  yield ["from bft kill to the next answer, ms", performance.now() - killedAt];
  yield ["from bft restart until caught up, ms", await timed(() => cluster.repair(["restart", victim], victim, seq))];

  await cluster.bft("partition", victim);
  const missed = await cluster.bft("submit", "set y 1", ...PATIENT);
  await cluster.rest(INTERVALS_TO_REST);
  yield ["from bft heal until caught up, ms", await timed(() => cluster.repair(["heal"], victim, missed.seq))];
}

/**
 * @param {string} clone
 * @param {string} f
 */
async function measure(clone, f) {
  say(`measuring ${clone} with f = ${f} ...`);
  const cluster = new Cluster(clone);
  /** @type {Map<string, number[]>} */
  const figures = new Map();
  try {
    for await (const [name, figure] of figuresOf(cluster, f)) figures.set(name, [...(figures.get(name) ?? []), figure]);
    return { figures, isComplete: true };
  } catch (error) {
    say(`stopped early: ${Object(error).message}`);
    return { figures, isComplete: false };
  } finally {
    await cluster.bft("down");
    rmSync(cluster.dir, { recursive: true });
  }
}

/** @param {number} figure */
const rounded = (figure) => String(Number(figure.toPrecision(3)));

/**
 * Returns the mean, and the range if there are several samples.
 * @param {readonly number[]} samples
 */
function summary(samples) {
  const range = samples.length > 1 ? ` (${rounded(Math.min(...samples))} to ${rounded(Math.max(...samples))})` : "";
  return rounded(mean(samples)) + range;
}

/**
 * @param {string} name
 * @param {readonly string[]} cells
 */
function printRow(name, ...cells) {
  process.stdout.write(`${name.padEnd(40)}${cells.map((text) => text.padStart(24)).join("")}\n`);
}

await runMain(async () => {
  const { against } = values;
  if (!existsSync("/proc/self/schedstat")) throw new UserError("this script needs Linux, because it reads /proc");
  if (against !== undefined && !existsSync(programIn(against))) throw new UserError(`${against} is not a clone of bft`);
  if (!Number.isInteger(rounds) || rounds < 1) throw new UserError(`--rounds must be 1 or more, not ${values.rounds}`);
  let code = 0;
  for (const f of values.f.split(",")) {
    const ours = await measure(root, f);
    const theirs = against === undefined ? null : await measure(against, f);
    if (!ours.isComplete) code = 1;
    printRow(`${values.protocol}, f = ${f}`, "this build", "the other", "ratio");
    for (const [name, samples] of ours.figures) {
      const other = theirs?.figures.get(name);
      const ratio = other && mean(other) > 0 ? rounded(mean(samples) / mean(other)) : "-";
      printRow(name, summary(samples), other ? summary(other) : "-", ratio);
    }
  }
  return code;
});
