// `npm run bench -- stalls` measures what a stall costs in an engine with ticks (docs/maintainers/search-benchmark.md).
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { range } from "@bft/core";
import { cpuTimeMs } from "@bft/testing/base/cpu-time";
import type { VerdictJson } from "@bft/testing/report/json";
import { inProject } from "../../test/support/project.ts";
import { buildTickingEngine } from "./subject.ts";

const SEEDS = range(3, 1);
const SAMPLE_MS = 100;

const { values } = parseArgs({ options: { against: { type: "string" }, budget: { type: "string", default: "2m" } } });
const others = values.against === undefined ? [] : [resolve(process.env["INIT_CWD"] ?? "", values.against)];

/** A built engine, and the checkout whose `bft` tests it. */
type Bench = Readonly<{ checkout: string; folder: string }>;

/** The engine's last processes outlive `bft` by a moment, and then count for nobody. So this samples their time. */
async function bft<Json>({ checkout, folder }: Bench, ...args: readonly string[]) {
  const beganMs = cpuTimeMs();
  let endedMs = beganMs;
  const sampling = setInterval(() => {
    endedMs = Math.max(endedMs, cpuTimeMs());
  }, SAMPLE_MS);
  const child = spawn(join(checkout, "bft"), [...args, "--json"], { cwd: folder, stdio: ["ignore", "pipe", "ignore"] });
  const json = JSON.parse(await text(child.stdout).finally(() => clearInterval(sampling)));
  if (json.error !== undefined) throw new Error(`bft ${args.join(" ")}: ${JSON.stringify(json.error)}`);
  return { json: json as Json, seconds: (endedMs - beganMs) / 1_000 };
}

async function shrunkStall(bench: Bench, seed: number): Promise<string> {
  const engine = ["--protocol", "./replica"];
  const found = await bft<{ transcript: string | null }>(bench, "sim", "explore", ...engine, "--jobs=1", `--seed=${seed}`);
  if (found.json.transcript === null) return `nothing in ${found.seconds.toFixed(0)} s`;
  type Shrunk = Readonly<{ violated: string; plan: { actions: readonly unknown[] } }>;
  const { json, seconds } = await bft<Shrunk>(bench, "sim", "shrink", found.json.transcript, ...engine, "--runs=2000");
  const times = `${found.seconds.toFixed(1)} s to find, ${seconds.toFixed(1)} s to shrink`;
  return `${json.violated} violated by ${json.plan.actions.length} actions: ${times}`;
}

async function search(bench: Bench, seed: number): Promise<string> {
  rmSync(join(bench.folder, "bft-test"), { recursive: true, force: true });
  const flags = ["--jobs=1", `--seed=${seed}`, `--budget=${values.budget}`];
  const { json, seconds } = await bft<VerdictJson>(bench, "test", "./replica", ...flags);
  const ids = json.findings.map(({ id, unshrunk }) => (unshrunk === true ? `${id} (unshrunk)` : id));
  return [`${json.tried.views} views in ${seconds.toFixed(0)} s`, json.outcome, ...ids].join(", ");
}

const root = mkdtempSync(join(tmpdir(), "bft-stalls-"));
const print = (line: string) => process.stdout.write(`${line}\n`);

function built(checkout: string, variant: "correct" | "stalling"): Bench {
  const folder = join(mkdtempSync(join(root, variant)), "engine");
  buildTickingEngine(folder, variant, checkout);
  return { checkout, folder };
}

async function table(title: string, benches: readonly Bench[], measure: typeof search): Promise<void> {
  print(`\n${title}`);
  for (const seed of SEEDS)
    for (const bench of benches) print(`  seed ${seed}, ${basename(bench.checkout)}: ${await measure(bench, seed)}`);
}

try {
  const stalling = [inProject(), ...others].map((checkout) => built(checkout, "stalling"));
  print("All times are CPU time. On Linux, they include the engine's.");
  await table("A shrunk and explained stall", stalling, shrunkStall);
  await table(`bft test --budget ${values.budget}`, stalling, search);
  await table("The same without the planted stall", [built(inProject(), "correct")], search);
} finally {
  rmSync(root, { recursive: true });
}
