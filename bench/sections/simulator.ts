import { CALM, drawPlan, type Pins, simulate } from "@bft/sim";
import { loadsOf, measure, parseExperiment, partsOf, settingOf } from "@bft/sim/perf";
import { required, row, type Section } from "../report.js";

const SEEDS = 300;
/** A long run without faults. */
const LONG: Pins = { ...CALM, f: 1, replicas: 4, requests: 4_000, clients: 4, trouble: 60_000, checkpoint: 8, batch: 16 };

const REQUIRED = 50_000;
const LARGE_REQUIRED = 40_000;
/** How much faster than real time. */
const PACE_REQUIRED = 100;
/** A run of `bft experiment`, which has a simulator of its own. */
const LARGE = `
name: large
replicas: 64
regions: [us-west-2, eu-west-1, ap-southeast-2]
load: { rate: 1000, clients: 64 }
duration: 4 s
`;

interface Pace {
  readonly cpuSeconds: number;
  readonly delivered: number;
  readonly simulatedSeconds: number;
}

/** Measures the speed of the simulator on one core with all checkers. */
export function simulator(): Section {
  // Warm up, so the measured code is already compiled.
  paceOf(40, {});
  const seeds = paceOf(SEEDS, {});
  const long = paceOf(1, LONG);
  const perSecond = seeds.delivered / seeds.cpuSeconds;
  const pace = seeds.simulatedSeconds / seeds.cpuSeconds;
  largeCluster();
  const large = largeCluster();
  return {
    title: `Simulator (one core, all checkers, seeds 1 to ${SEEDS})`,
    about: "Messages per second of processor time.",
    rows: [
      row("messages per second", perSecond, "/s", null, atLeast(perSecond, REQUIRED)),
      row(
        "messages per second in a long run without faults",
        long.delivered / long.cpuSeconds,
        "/s",
        perSecond,
        "to the row above",
      ),
      row("seeds per minute", (60 * SEEDS) / seeds.cpuSeconds, "/min"),
      row("simulated time / real time", pace, "times", null, atLeast(pace, PACE_REQUIRED)),
      row("bft experiment with 64 replicas: messages per second", large, "/s", null, atLeast(large, LARGE_REQUIRED)),
    ],
  };
}

function atLeast(value: number, wanted: number): string {
  return required(value >= wanted, `at least ${wanted.toLocaleString("en-US")}`);
}

/** Runs seeds 1 to `seeds`. Measures processor time, because other processes also use the machine. */
function paceOf(seeds: number, pins: Pins): Pace {
  const cpuSeconds = stopwatch();
  let [delivered, simulatedMs] = [0, 0];
  for (let seed = 1; seed <= seeds; seed++) {
    const { stats, violation } = simulate(drawPlan(seed, pins));
    if (violation !== null) throw new Error(`seed ${seed} found a violation: ${violation.what}`);
    delivered += stats.delivered;
    simulatedMs += stats.simulatedMs;
  }
  return { cpuSeconds: cpuSeconds(), delivered, simulatedSeconds: simulatedMs / 1000 };
}

/** Returns the messages per second of processor time. */
function largeCluster(): number {
  const parsed = parseExperiment(LARGE, () => ({ ok: false, error: "the experiment needs no files" }));
  if (!parsed.ok) throw new Error(parsed.problems[0]?.message);
  const { experiment } = parsed;
  const [part] = partsOf(experiment);
  const [load] = loadsOf(experiment.load);
  if (part === undefined || load === undefined) throw new Error("the experiment has no runs");
  const run = { ...part, faults: experiment.faults[0].name, load };
  const cpuSeconds = stopwatch();
  const value = "v".repeat(100);
  const { messages } = measure(settingOf(experiment, run), (random) => ({
    preparation: [],
    next: () => ({ operations: [`set key-${Math.floor(random() * 1_000)} ${value}`] }),
  }));
  return messages / cpuSeconds();
}

/** The returned function gives the processor time since this call, in seconds. */
function stopwatch(): () => number {
  const before = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };
}
