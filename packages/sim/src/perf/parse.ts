import { kindsOf } from "@bft/basics/faults";
import { accept, type Parsed, refuse } from "@bft/basics/parsed";
import { ascending, distinct, isObject, runsOf, whyNoMessageKinds } from "@bft/core";
import { isProtocol, protocolNamed } from "@bft/core/protocols";
import { behavioursOf } from "@bft/lies";
import * as v from "valibot";
import { expected, notOneOf } from "../scenario/parse/mistakes.ts";
import { fields, identifier, listOf, oneOf, PROTOCOL, reads, SERVICE, text, whole } from "../scenario/parse/schemas.ts";
import { type Problem, YamlFile } from "../scenario/parse/yaml-file.ts";
import { COST_PROFILES, type Costs } from "./computer.ts";
import { missingLies, parseTimedFault, type TimedFault } from "./faults.ts";
import { BANDWIDTH, LOSS, readingsIn, refuseAmbiguousNumbers, SHARE, SIZE, TIME, UNAMBIGUOUS } from "./quantities.ts";
import { AWS_LATENCIES, defaultMs, type Latencies, latenciesFor, type ReadFile } from "./regions.ts";
import { faultsOf, type Setting, type Sizes, sizesOf } from "./setting.ts";

/** An experiment has a run for each combination of protocol, number of replicas, load, plan of faults and seed. */
export interface Experiment {
  readonly name: string;
  readonly about: string | null;
  readonly protocols: readonly string[];
  readonly service: string;
  readonly sizes: Sizes;
  readonly load: LoadPlan;
  readonly operations: OperationsPlan;
  /** The first plan has no faults. */
  readonly faults: readonly [calm: FaultPlan, ...FaultPlan[]];
  readonly seeds: number;
  readonly plots: readonly PlotName[];
  readonly latencies: Latencies;
  /** A name in `COST_PROFILES`, or the path of a file. */
  readonly costsFrom: string;
  /** The settings that all runs share. */
  readonly common: Pick<Setting, CommonSetting> & { readonly timeoutMs: number };
}

type CommonSetting =
  "jitter" | "loss" | "megabitsPerSecond" | "cores" | "diskMs" | "costs" | "batchOperations" | "pipelineDepth" | "durationMs";

type ParsedExperiment =
  | { readonly ok: true; readonly experiment: Experiment; readonly notes: readonly string[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/** What the clients of an experiment submit. `reads` is a share from 0 to 1. */
export type OperationsPlan = Readonly<Record<"payloadBytes" | "perRequest" | "reads", number>>;

/** `saturation` looks for the highest load that the cluster keeps up with. */
type LoadPlan =
  | { readonly kind: "saturation"; readonly clients: number }
  | { readonly kind: "rates"; readonly clients: number; readonly rates: readonly number[] }
  | { readonly kind: "clients"; readonly clients: readonly number[]; readonly outstanding: number };

type FaultPlan = Readonly<{ name: string; faults: readonly string[] }>;

export const PLOTS = [
  "latency over throughput",
  "throughput over replicas",
  "latency over replicas",
  "longest gap over replicas",
  "messages over replicas",
  "throughput over f",
  "latency over f",
  "longest gap over f",
  "messages over f",
  "latency over regions",
  "throughput over time",
] as const;
export type PlotName = (typeof PLOTS)[number];

const REPLICAS_MAX = 256;
const CLIENTS = 256;

const FAULTS = reads((value): Parsed<readonly [calm: FaultPlan, ...FaultPlan[]]> => {
  const form = "faults with names, such as { none: [], crash: [kill primary @10s] }";
  if (!isObject(value)) return expected(form, value);
  const plans: FaultPlan[] = [];
  for (const [name, list] of Object.entries(value)) {
    const pieces = [list ?? []].flat();
    if (!pieces.every((piece) => typeof piece === "string")) return refuse(`expected ${form}`);
    // YAML splits `[kill 0,1 @5s]` at the comma. So a piece without a time is joined with the next piece.
    const faults = runsOf(pieces, (run) => !run.at(-1)?.includes("@")).map((run) => run.join(","));
    plans.push({ name, faults });
  }
  const calm = plans.find(({ faults }) => faults.length === 0) ?? { name: "none", faults: [] };
  return accept([calm, ...plans.filter(({ faults }) => faults.length > 0)]);
});

const CORES = reads((value): Parsed<Setting["cores"]> => {
  const [, count, shared] = /^([1-9]\d?)( shared| each)?$/.exec(typeof value === "string" ? value.trim() : "") ?? [];
  if (count === undefined) return expected("cores, such as 1 each or 2 shared", value);
  return accept(shared === " shared" ? { shared: Number(count) } : { each: Number(count) });
});

const LOAD = fields("a load, such as { until: saturation, payload: 500 }", "a part of the load", {
  until: v.optional(oneOf("a load", ["saturation"])),
  rate: v.optional(listOf(whole("the requests per second", 1, 1_000_000), "requests per second", 100)),
  clients: v.optional(listOf(whole("the number of clients", 1, 1024), "numbers of clients", 100)),
  outstanding: v.optional(whole("the open requests of each client", 1, 1024)),
  payload: v.optional(SIZE, "100"),
  operations: v.optional(whole("the operations of each request", 1, 1024), "1"),
  reads: v.optional(SHARE, "0%"),
});

const EXPERIMENT = fields("the fields of an experiment: name, replicas, load", "a field of an experiment", {
  name: identifier("the experiment's name"),
  about: v.optional(text("what the experiment shows")),
  protocols: v.optional(listOf(PROTOCOL, "protocols, such as [pbft, raft]", 16), ["pbft"]),
  service: SERVICE,
  replicas: v.optional(listOf(whole("the number of replicas", 3, REPLICAS_MAX), "numbers of replicas, such as [4, 16, 64]", 32)),
  f: v.optional(listOf(whole("the number of faulty replicas", 1, REPLICAS_MAX), "numbers of faults, such as [1, 5, 10]", 32)),
  regions: v.optional(listOf(text("a region", 100), "regions", 256)),
  latencies: v.optional(text("a file with latencies", 400)),
  delay: v.optional(TIME),
  jitter: v.optional(SHARE, "2%"),
  loss: v.optional(LOSS, "0%"),
  bandwidth: v.optional(BANDWIDTH),
  cores: v.optional(CORES, "1 each"),
  disk: v.optional(TIME, "0 ms"),
  costs: v.optional(text("costs", 400), "native"),
  load: LOAD,
  faults: v.optional(FAULTS, { none: [] }),
  timeout: v.optional(TIME),
  batch: v.optional(whole("the operations in a batch", 1, 16_384), "1024"),
  pipeline: v.optional(whole("the batches in flight", 1, 256), "2"),
  duration: v.optional(TIME),
  seeds: v.optional(whole("the number of seeds", 1, 1000), "1"),
  plots: v.optional(listOf(oneOf("a plot", PLOTS), "plots", PLOTS.length), [
    "latency over throughput",
    "throughput over replicas",
    "throughput over time",
  ]),
});

/** @param isSaved true for the source in a folder of results, which an earlier release might have accepted */
export function parseExperiment(source: string, readFile: ReadFile, isSaved = false): ParsedExperiment {
  const file = new YamlFile(source, "an experiment needs name, replicas and load");
  const found = file.problems.length > 0 ? null : file.read([], EXPERIMENT);
  if (found === null) return { ok: false, problems: file.problems };
  const take = <T>(field: string, parsed: Parsed<T>, otherwise: T): T => {
    if (parsed.ok) return parsed.value;
    file.report([field], parsed.error);
    return otherwise;
  };
  const { faults, protocols } = found;
  const notes: string[] = [];
  const places = latenciesFor(found, readFile, (note, isAmbiguous) => {
    if (isAmbiguous && !isSaved) file.report(["latencies"], `${note}; ${UNAMBIGUOUS}`);
    else notes.push(note);
  });
  const latencies = take(found.regions === undefined ? "latencies" : "regions", places, AWS_LATENCIES);
  const costs = take("costs", costsFrom(found.costs, readFile), COST_PROFILES.native);
  const load = take("load", loadPlan(found.load), { kind: "saturation", clients: CLIENTS });
  const sizes = take(found.f === undefined ? "replicas" : "f", sizesIn(found), { replicas: [] });
  const { duration = defaultMs("duration", latencies) } = found;
  if (!isSaved) {
    file.refuseCutValues();
    refuseAmbiguousNumbers(file, source);
  }
  if (duration < 100 || duration > 600_000) file.report(["duration"], "a run lasts from 100 ms to 10 m");
  if (found.timeout !== undefined && found.timeout < 10) file.report(["timeout"], "the timeout must be at least 10 ms");
  if (file.problems.length === 0)
    for (const protocol of protocols) for (const plan of faults) checkPlan(file, plan, protocol, sizesOf({ sizes }, protocol));
  notes.push(...faults.flatMap((plan) => checkLies(file, plan, protocols)));
  if (file.problems.length > 0) return { ok: false, problems: file.problems };
  notes.push(...readingsIn(file), ...faults.flatMap(totalDropsIn));
  for (const protocol of protocols)
    for (const n of sizesOf({ sizes }, protocol))
      if (faultsOf(protocol, n) === 0)
        notes.push(`${protocol} with ${n} replicas tolerates no fault (f = 0), so don't compare it with clusters that do`);
  const { payload: payloadBytes, operations: perRequest, reads } = found.load;
  const experiment = {
    name: found.name,
    about: found.about ?? null,
    protocols: distinct(protocols),
    service: found.service,
    sizes,
    load,
    operations: { payloadBytes, perRequest, reads },
    faults,
    seeds: found.seeds,
    plots: distinct(found.plots),
    latencies,
    costsFrom: found.costs,
    common: {
      jitter: found.jitter,
      loss: found.loss,
      megabitsPerSecond: found.bandwidth ?? null,
      cores: withHandOver(found.cores, found.costs),
      diskMs: found.disk,
      costs,
      batchOperations: found.batch,
      pipelineDepth: found.pipeline,
      durationMs: duration,
      timeoutMs: found.timeout ?? defaultMs("timeout", latencies),
    },
  };
  return { ok: true, notes, experiment };
}

function sizesIn({ replicas, f, protocols }: v.InferOutput<typeof EXPERIMENT>): Parsed<Sizes> {
  if (replicas !== undefined && f !== undefined) return refuse("an experiment has either replicas or f");
  if (replicas !== undefined) return accept({ replicas: ascending(new Set(replicas)) });
  if (f === undefined) return refuse("replicas is missing; add replicas: or f:");
  for (const protocol of protocols) {
    const most = faultsOf(protocol, REPLICAS_MAX);
    if (Math.max(...f) > most)
      return refuse(`${protocol} would need more than ${REPLICAS_MAX} replicas; for this protocol, f can be at most ${most}`);
  }
  return accept({ faults: ascending(new Set(f)) });
}

function checkPlan(file: YamlFile, { name, faults }: FaultPlan, protocol: string, sizes: readonly number[]): void {
  for (const [index, text] of faults.entries()) {
    const [problem] = sizes.flatMap((n) => problemOf(parseTimedFault(text, n, faultsOf(protocol, n)), protocol) ?? []);
    if (problem !== undefined) file.report(["faults", name, index], problem);
  }
}

function problemOf(parsed: Parsed<TimedFault>, protocol: string): string | null {
  if (!parsed.ok) return parsed.error;
  const { fault } = parsed.value;
  if (fault.kind !== "link" || fault.impairment === null) return null;
  if (fault.impairment.duplicate > 0 || fault.impairment.reorder > 0)
    return "in an experiment, messages travel over TCP; links can have --delay, --jitter and --drop";
  const kinds = kindsOf(fault.impairment);
  return kinds !== null && isProtocol(protocol) ? whyNoMessageKinds(protocolNamed(protocol), kinds) : null;
}

function totalDropsIn({ faults }: FaultPlan): readonly string[] {
  const all = faults.filter((fault) => /--drop\s+1(?![\d.e])/.test(fault) && !fault.includes("--kind"));
  return all.map((fault) => `"${fault}" drops all messages; for 1 percent, write --drop 0.01`);
}

function checkLies(file: YamlFile, plan: FaultPlan, protocols: readonly string[]): readonly string[] {
  const lacking = protocols.flatMap((protocol) => missingLies(protocol, plan).map((lie) => ({ protocol, lie })));
  const [first] = lacking;
  if (first !== undefined && protocols.every((protocol) => missingLies(protocol, plan).length > 0)) {
    const known = behavioursOf(first.protocol).map(({ name }) => name);
    file.report(["faults", plan.name], notOneOf(first.lie, "a lie", known));
  }
  return lacking.map(({ protocol, lie }) => `${protocol} has no lie ${lie}, so its runs leave out "${plan.name}"`);
}

function costsFrom(name: string, readFile: ReadFile): Parsed<Costs> {
  const profile = Object.entries(COST_PROFILES).find(([each]) => each === name);
  if (profile !== undefined) return accept(profile[1]);
  if (!/[./\\]/.test(name))
    return refuse(`${notOneOf(name, "a profile of costs", Object.keys(COST_PROFILES))}; or name a file, such as ./costs.json`);
  const content = readFile(name);
  if (!content.ok) return content;
  const form = `${name} does not contain costs; bft experiment calibrate writes such a file`;
  try {
    const { costs } = JSON.parse(content.value.replace(/^\ufeff/, ""));
    const isCost = (value: unknown) => typeof value === "number" && value >= 0 && value <= 1e6;
    const wrong = Object.keys(COST_PROFILES.native).find((cost) => !isCost(costs[cost]));
    return wrong === undefined ? accept(costs) : refuse(`${form} (${wrong})`);
  } catch {
    return refuse(form);
  }
}

/** The time to pass a batch to another thread and back, for each profile of costs. */
const HAND_OVER_US: Readonly<Record<string, number>> = { native: 4, free: 0 };
const HAND_OVER_US_IN_NODE = 20;

function withHandOver(cores: Setting["cores"], costs: string): Setting["cores"] {
  if ("shared" in cores || cores.each === 1) return cores;
  return { ...cores, handOverUs: HAND_OVER_US[costs] ?? HAND_OVER_US_IN_NODE };
}

function loadPlan({ until, rate, clients, outstanding }: v.InferOutput<typeof LOAD>): Parsed<LoadPlan> {
  if (until !== undefined && rate !== undefined) return refuse("a load has either until or rate");
  if (until === undefined && rate === undefined) {
    if (clients !== undefined) return accept({ kind: "clients", clients, outstanding: outstanding ?? 1 });
    return refuse("say how much load there is: until: saturation, rate: [100, 1000] or clients: [16, 64]");
  }
  if (outstanding !== undefined)
    return refuse("outstanding is only for clients that wait for their answers; omit until and rate");
  const [count = CLIENTS, ...more] = clients ?? [];
  if (more.length > 0) return refuse("with until or rate, there is one number of clients");
  return accept(rate === undefined ? { kind: "saturation", clients: count } : { kind: "rates", clients: count, rates: rate });
}
