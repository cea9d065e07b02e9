import { range } from "@bft/core";
import { missingLies, timeOf } from "./faults.js";
import type { Figures } from "./figures.js";
import type { Experiment } from "./parse.js";
import { timeoutsFor } from "./regions.js";
import { type Load, type Setting, sizesOf } from "./setting.js";

/** `faults` is the name of a plan of faults. */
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

/** Parts are independent of each other. The runs of one part are not, because the search for saturation needs earlier results. */
export type Part = Pick<Run, "protocol" | "replicas" | "seed">;

export function partsOf(experiment: Experiment): readonly Part[] {
  const { protocols, seeds } = experiment;
  return protocols.flatMap((protocol) =>
    sizesOf(experiment, protocol).flatMap((replicas) => range(seeds).map((index) => ({ protocol, replicas, seed: index + 1 }))),
  );
}

/** Requests per second from 10 to 80,000, in steps of about a quarter (the preferred numbers of ISO 3). */
const RATES: readonly number[] = [10, 100, 1000, 10_000].flatMap((power) =>
  [1, 1.25, 1.6, 2, 2.5, 3.15, 4, 5, 6.3, 8].map((step) => Math.round(step * power)),
);

/** In `RATES`, three steps down halve the rate, and six steps make it a quarter. */
const HALF = 3;
const QUARTER = 6;
/** The index of the first rate to try: 1000 requests per second. */
const START = 20;

export function loadsOf(load: Experiment["load"]): readonly Load[] {
  if (load.kind === "clients") return load.clients.map((clients) => ({ clients, outstanding: load.outstanding }));
  return load.kind === "rates" ? load.rates.map((rate) => ({ clients: load.clients, rate })) : [];
}

/** Yields each run of a part, and takes its figures. */
export function* runsOf(experiment: Experiment, part: Part): Generator<Run, void, Pick<Figures, "keptUp">> {
  const { load } = experiment;
  const faults = experiment.faults.filter((plan) => missingLies(part.protocol, plan).length === 0);
  if (load.kind !== "saturation") {
    for (const { name } of faults) for (const each of loadsOf(load)) yield { ...part, faults: name, load: each };
    return;
  }
  const tried: number[] = [];
  const rung = (index: number, name = experiment.faults[0].name): Run => {
    return { ...part, faults: name, load: { clients: load.clients, rate: RATES[Math.max(0, index)] as number } };
  };
  // The cluster kept up with the rate at index `best`, but not with the rate at `high`. The search begins low and doubles the rate,
  // because overloaded clusters are slow to simulate: they send most messages more than once.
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
