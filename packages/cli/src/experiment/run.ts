import { groupBy, sum } from "@bft/core";
import { type Part, partsOf, type Run, settingOf, sumOf } from "@bft/sim/perf";
import type { Context } from "../command-line/command.js";
import { CliError } from "../command-line/errors.js";
import type { Output } from "../command-line/output.js";
import { ProgressLine } from "../sim/lines.js";
import { span } from "../terminal/line.js";
import { catchSignals } from "../terminal/signals.js";
import { counted, timeSpan } from "../terminal/text.js";
import { measureAllLive } from "./live.js";
import { loadExperiment, reloadExperiment } from "./load.js";
import { type Pool, partText, type Runner, startPool } from "./pool.js";
import { writeReport } from "./report.js";
import { type Shard, shardOf } from "./shard.js";
import { readManifest, type Store, storeIn } from "./store.js";

export type RunFlags = Readonly<{ out: string | undefined; jobs: number | undefined; shard: Shard | undefined; live: boolean }>;

export async function runExperiment(file: string, { out, jobs, shard, live }: RunFlags, context: Context): Promise<number> {
  const { root, version, replicaCommand, output } = context;
  const { experiment, sources, notes } = loadExperiment(file, version, (problem) => output.note(span(problem, "bad")));
  for (const note of notes) output.note(span(note, "warn"));
  const folder = out ?? experiment.name.replaceAll(" ", "-");
  const store = storeIn(folder, experiment, sources);
  store.writeManifest();
  const parts = shardOf(partsOf(experiment), shard ?? null);
  const real = storeIn(folder, experiment, sources, true);
  const signals = catchSignals();
  const pool = startPool(experiment, root, parts.length, jobs);
  const line = new ProgressLine();
  try {
    await Promise.race([simulateAll(store, parts, pool, output, line), signals.first]);
    line.clear();
    if (live) await measureAllLive(real, replicaCommand, output, signals.stopped);
    if (signals.stopped()) {
      output.note(span(`interrupted; ${folder} has all finished runs, and the same command continues`, "warn"));
      return 130;
    }
  } finally {
    signals.dispose();
    await pool.close();
  }
  if (shard === undefined) return writeReport(store, live ? real.rows() : [], context);
  const saved = `${counted(parts.length, "part")} saved in ${folder}; after all shards: bft experiment merge ${folder}`;
  output.answer({ folder, shard: `${shard.index}/${shard.of}`, parts: parts.length }, saved);
  return 0;
}

type Work = Pick<Run, "protocol" | "replicas"> & { readonly virtualMs: number };
type Done = Work & { readonly tookMs: number };

/** A run's real time grows about with n to this power: twice as many replicas exchange two to four times as many messages. */
const EXPONENT = 1.5;

/** Estimates how long `parts` will take, from the finished runs of the same protocols. NaN if a protocol has none. */
export function timeLeft(parts: readonly (readonly Work[])[], done: readonly Done[], threads: number): number {
  const amount = ({ virtualMs, replicas }: Work) => virtualMs * replicas ** EXPONENT;
  const times = parts.map((runs) => {
    const same = done.filter(({ protocol }) => protocol === runs[0]?.protocol);
    return (sum(runs, amount) / sum(same, amount)) * sum(same, ({ tookMs }) => tookMs);
  });
  return Math.max(sumOf(times) / threads, ...times);
}

const LONG_MS = 10_000;

async function simulateAll(store: Store, parts: readonly Part[], pool: Pool, output: Output, line: ProgressLine): Promise<void> {
  const left = new Map(parts.map((part) => [part, store.runsLeft(part)]));
  const done: Done[] = [];
  const workOf = (run: Run) => ({ ...run, virtualMs: settingOf(store.experiment, run).durationMs });
  const estimate = () => {
    const open = [...left.values()].filter((runs) => runs.length > 0).map((runs) => runs.map(workOf));
    return { runs: open.flat().length, ms: timeLeft(open, done, pool.size) };
  };
  const progress = () => {
    const { runs, ms } = estimate();
    return `${done.length} of about ${done.length + runs} runs${Number.isNaN(ms) ? "" : ` · about ${timeSpan(ms)} left`}`;
  };
  const doNext = async (part: Part, runner: Runner): Promise<boolean> => {
    const [run] = left.get(part) ?? [];
    if (run === undefined) return false;
    const measured = await runner(run);
    store.save(run, measured);
    left.set(part, store.runsLeft(part));
    done.push({ ...workOf(run), tookMs: measured.tookMs });
    line.update(progress);
    return true;
  };

  // One run of each protocol's smallest cluster gives an early estimate. Then the largest clusters come first, so that no thread works
  // alone at the end.
  const bySize = parts.filter((part) => left.get(part)?.length !== 0).sort((a, b) => b.replicas - a.replicas);
  const smallest = [...groupBy(bySize, ({ protocol }) => protocol).values()].flatMap((each) => each.slice(-1));
  await pool.share(smallest, doNext);
  const { runs, ms } = estimate();
  if (ms >= LONG_MS) output.note(span(`about ${counted(runs, "run")}, which take about ${timeSpan(ms)}`, "dim"));
  await pool.share(bySize, async (part, runner) => {
    while (await doNext(part, runner));
  });
}

/** Copies the runs of all folders into the first folder, and writes its report. */
export async function mergeExperiment(folders: readonly string[], context: Context): Promise<number> {
  const [first = "", ...others] = folders;
  const sources = readManifest(first);
  const experiment = reloadExperiment(first, sources);
  const store = storeIn(first, experiment, sources);
  for (const folder of others) {
    if (readManifest(folder).source !== sources.source)
      throw new CliError("other-experiment", `${folder} and ${first} contain different experiments`, 2);
    store.take(folder);
  }
  const missing = store.missing();
  const [part] = missing;
  if (part !== undefined) {
    const what = `${counted(missing.length, "part")} of ${partsOf(experiment).length} are missing or unfinished`;
    throw new CliError("missing-runs", `${what}, such as ${partText(part)}; run their shards again`);
  }
  return writeReport(store, [], context);
}
