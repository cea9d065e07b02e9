import { range } from "@bft/core";
import { missingLies, timeOf } from "./faults.ts";
import type { Experiment } from "./parse.ts";
import { timeoutsFor } from "./regions.ts";
import { type Load, type Setting, sizesOf } from "./setting.ts";

/** `faults` is the name of a plan of faults. */
export type Run = Part & { readonly faults: string; readonly load: Load };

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
    durationMs: Math.max(common.durationMs, ...planned.map((each) => 2 * timeOf(each))),
    viewChangeTimeoutMs: viewChangeMs,
    statusIntervalMs: statusMs,
    clientRetryMs,
  };
}

/**
 * Different parts can run at the same time.
 * The runs of one part follow each other, because the search for saturation chooses each load from earlier results.
 */
export type Part = Pick<Setting, "protocol" | "replicas" | "seed">;

export function partsOf(experiment: Experiment): readonly Part[] {
  const { protocols, seeds } = experiment;
  return protocols.flatMap((protocol) =>
    sizesOf(experiment, protocol).flatMap((replicas) => range(seeds, 1).map((seed) => ({ protocol, replicas, seed }))),
  );
}

/** Requests per second from 10 to 80,000, each about 25% above the previous one (the preferred numbers of ISO 3). */
const RATES: readonly number[] = [10, 100, 1000, 10_000].flatMap((power) =>
  [1, 1.25, 1.6, 2, 2.5, 3.15, 4, 5, 6.3, 8].map((step) => Math.round(step * power)),
);

/** In `RATES`, three steps down halve the rate, and six steps make it a quarter. */
const HALF = 3;
const QUARTER = 6;
const START = RATES.indexOf(1000);

export function loadsOf(load: Experiment["load"]): readonly Load[] {
  if (load.kind === "clients") return load.clients.map((clients) => ({ clients, outstanding: load.outstanding }));
  return load.kind === "rates" ? load.rates.map((rate) => ({ clients: load.clients, rate })) : [];
}

/** `visit` returns whether the cluster keeps up in that run. */
export function visitRuns(experiment: Experiment, part: Part, visit: (run: Run) => boolean): void {
  const { load } = experiment;
  const faults = experiment.faults.filter((plan) => missingLies(part.protocol, plan).length === 0);
  if (load.kind !== "saturation") {
    for (const { name } of faults) for (const each of loadsOf(load)) visit({ ...part, faults: name, load: each });
    return;
  }
  const tried: number[] = [];
  const runAt = (index: number, name = experiment.faults[0].name) =>
    visit({ ...part, faults: name, load: { clients: load.clients, rate: RATES[Math.max(0, index)] as number } });
  // These are indexes in `RATES`. The cluster kept up with `best`, but not with `high`.
  // The search begins low and doubles the rate.
  // It avoids high rates, because an overloaded cluster resends a lot and simulates slowly.
  let [best, high, next] = [-1, RATES.length, START];
  while (high - best > 1) {
    tried.push(next);
    if (runAt(next)) best = next;
    else high = next;
    if (high === RATES.length) next = Math.min(best + HALF, high - 1);
    else if (best === -1) next = Math.max(high - QUARTER, 0);
    else next = (best + high) >> 1;
  }
  // The summary compares latencies at half of the highest load.
  if (!tried.some((index) => index <= best - HALF)) runAt(best - HALF);
  for (const { name } of faults.slice(1)) runAt(best - HALF, name);
}
