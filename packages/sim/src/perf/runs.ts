import { missingLies, timeOf } from "./faults.js";
import type { Figures } from "./figures.js";
import type { Experiment } from "./parse.js";
import { timeoutsFor } from "./regions.js";
import { type Load, type Setting, sizesOf } from "./setting.js";

/** One run of an experiment. `faults` is the name of a fault plan. */
export interface Run {
  readonly protocol: string;
  readonly replicas: number;
  readonly faults: string;
  readonly load: Load;
  readonly seed: number;
}

export function settingOf({ service, latencies, faults, common }: Experiment, run: Run): Setting {
  const { timeoutMs, ...others } = common;
  const { faults: name, ...rest } = run;
  const planned = faults.find((each) => each.name === name)?.faults ?? [];
  const { viewChangeMs, statusMs, clientRetryMs } = timeoutsFor(latencies, timeoutMs);
  return {
    ...rest,
    ...others,
    service,
    roundTripMs: latencies.roundTripMs,
    faults: planned,
    // A run lasts at least twice as long as the time until its last fault.
    durationMs: Math.max(common.durationMs, ...planned.map((each) => 2 * timeOf(each))),
    viewChangeTimeoutMs: viewChangeMs,
    statusIntervalMs: statusMs,
    clientRetryMs,
  };
}

/** A part of an experiment that depends on no other part. Its runs follow each other, because the search for saturation needs their results. */
export type Part = Pick<Run, "protocol" | "replicas" | "seed">;

export function partsOf(experiment: Experiment): readonly Part[] {
  const { protocols, seeds } = experiment;
  return protocols.flatMap((protocol) =>
    sizesOf(experiment, protocol).flatMap((n) =>
      Array.from({ length: seeds }, (_, index) => ({ protocol, replicas: n, seed: index + 1 })),
    ),
  );
}

/** Requests per second from 10 to 100,000, in steps of about a quarter (the preferred numbers of ISO 3). */
const RATES: readonly number[] = [10, 100, 1000, 10_000].flatMap((power) =>
  [1, 1.25, 1.6, 2, 2.5, 3.15, 4, 5, 6.3, 8].map((step) => Math.round(step * power)),
);

/** In `RATES`, three steps down halve the rate, and six steps make it a quarter. */
const HALF = 3;
const QUARTER = 6;
/** The index of the first rate to try: 1000 requests per second. */
const START = 20;

/** Yields each run of a part, and takes its figures. The same figures always lead to the same runs. */
export function* runsOf(experiment: Experiment, part: Part): Generator<Run, void, Pick<Figures, "keptUp">> {
  const { load } = experiment;
  const faults = experiment.faults.filter((plan) => missingLies(part.protocol, plan).length === 0);
  const [{ name: noFaults } = { name: "none" }] = faults;
  const withLoad = (each: Load, name = noFaults): Run => ({ ...part, faults: name, load: each });
  if (load.kind === "clients") {
    for (const { name } of faults)
      for (const clients of load.clients) yield withLoad({ clients, outstanding: load.outstanding }, name);
    return;
  }
  const { clients } = load;
  if (load.kind === "rates") {
    for (const { name } of faults) for (const rate of load.rates) yield withLoad({ clients, rate }, name);
    return;
  }
  const tried: number[] = [];
  const rung = (index: number, name = noFaults) => withLoad({ clients, rate: RATES[Math.max(0, index)] as number }, name);
  // `best` is the highest rate so far that the cluster kept up with, and `high` the lowest one that was too much. Rates double until
  // one is too high. A search from above would take longer, because overloaded clusters send most messages more than once.
  let [best, high, next] = [-1, RATES.length, START];
  while (high - best > 1) {
    tried.push(next);
    const { keptUp } = yield rung(next);
    if (keptUp) best = next;
    else high = next;
    if (high === RATES.length) next = Math.min(best + HALF, high - 1);
    else if (best === -1) next = Math.max(high - QUARTER, 0);
    else next = (best + high) >> 1;
  }
  // The summary compares latencies at half of the highest load.
  if (!tried.some((index) => index <= best - HALF)) yield rung(best - HALF);
  for (const { name } of faults.slice(1)) yield rung(best - HALF, name);
}
