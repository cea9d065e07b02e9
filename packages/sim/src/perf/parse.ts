import { isOwnModule, SERVICES } from "@bft/core";
import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import * as v from "valibot";
import { behavioursOf } from "../byzantine/index.js";
import { ascending, isObject } from "../collections.js";
import { accept, type Parsed, refuse } from "../faults.js";
import { expected, fields, identifier, listOf, notOneOf, oneOf, reads, text } from "../scenario/parse/schemas.js";
import { YamlFile } from "../scenario/parse/yaml-file.js";
import { COST_PROFILES, type Costs } from "./costs.js";
import { missingLies, parseTimedFault } from "./faults.js";
import {
  AWS_LATENCIES,
  defaultDurationMs,
  defaultTimeoutMs,
  type Latencies,
  LOCAL_ROUND_TRIP_MS,
  parseLatencies,
} from "./regions.js";
import { faultsOf, type Setting, type Sizes, sizesOf } from "./setting.js";
import { parseBytes, parseMegabits, parseMilliseconds, parsePercent } from "./units.js";

/** Reads a file that the experiment names. */
export type ReadFile = (path: string) => Parsed<string>;

export type ParsedExperiment = ReturnType<typeof parseExperiment>;

/** What a file such as `geo.yaml` describes: each protocol with each number of replicas, each load, each fault and each seed. */
export type Experiment = Extract<ParsedExperiment, { readonly ok: true }>["experiment"];

export type OperationsPlan = Experiment["operations"];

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
const SEEDS_MAX = 1_000;
const SIZES_MAX = 32;
const RUN_MS_MAX = 600_000;

const unit = (parse: (text: string) => Parsed<number>) =>
  reads((value) => {
    if (typeof value === "string") return parse(value);
    if (Array.isArray(value)) return refuse("this field has one value for all runs; to compare several, write a file for each");
    return expected("a number and its unit", value);
  });

function whole(what: string, min: number, max: number) {
  return reads((value) => {
    const number = typeof value === "string" && /^\d{1,9}$/.test(value) ? Number(value) : Number.NaN;
    return number >= min && number <= max ? accept(number) : expected(`${what}, a whole number from ${min} to ${max}`, value);
  });
}

const FAULTS = reads((value): Parsed<readonly FaultPlan[]> => {
  const form = "faults with names, such as { none: [], crash: [kill primary @10s] }";
  if (!isObject(value)) return expected(form, value);
  const plans = Object.entries(value).map(([name, list]) => ({ name, faults: list === null ? [] : [list].flat() }));
  const areTexts = (list: readonly unknown[]): list is readonly string[] => list.every((each) => typeof each === "string");
  const valid = plans.flatMap(({ name, faults }) => (areTexts(faults) ? [{ name, faults: joined(faults) }] : []));
  if (valid.length < plans.length) return refuse(`expected ${form}`);
  const without = valid.find(({ faults }) => faults.length === 0) ?? { name: "none", faults: [] };
  return accept([without, ...valid.filter(({ faults }) => faults.length > 0)]);
});

/** YAML splits `[kill 0,1 @5s]` at the comma. Each fault ends with its time, so this finds the pieces that belong together. */
function joined(pieces: readonly string[]): readonly string[] {
  const faults: string[] = [];
  for (const piece of pieces) {
    const last = faults.at(-1);
    if (last === undefined || last.includes("@")) faults.push(piece);
    else faults[faults.length - 1] = `${last},${piece}`;
  }
  return faults;
}

const LOAD = fields("a load, such as { until: saturation, payload: 500 }", "a part of the load", {
  until: v.optional(oneOf("a load", ["saturation"])),
  rate: v.optional(listOf(whole("the requests per second", 1, 1_000_000), "requests per second", 100)),
  clients: v.optional(listOf(whole("the number of clients", 1, 1024), "numbers of clients", 100)),
  outstanding: v.optional(whole("the open requests of each client", 1, 1024)),
  payload: v.optional(unit(parseBytes), "100"),
  operations: v.optional(whole("the operations of each request", 1, 1024), "1"),
  reads: v.optional(unit(parsePercent), "0%"),
});

const EXPERIMENT = fields("the fields of an experiment: name, replicas, load", "a field of an experiment", {
  name: identifier("the experiment's name"),
  about: v.optional(text("what the experiment shows")),
  protocols: v.optional(listOf(oneOf("a protocol", ALL_PROTOCOL_NAMES, isOwnModule), "protocols, such as [pbft, raft]", 16), [
    "pbft",
  ]),
  service: v.optional(oneOf("a service", [...SERVICES.keys()], isOwnModule), "kv"),
  replicas: v.optional(
    listOf(whole("the number of replicas", 3, REPLICAS_MAX), "numbers of replicas, such as [4, 16, 64]", SIZES_MAX),
  ),
  f: v.optional(
    listOf(whole("the number of faulty replicas", 1, REPLICAS_MAX), "numbers of faults, such as [1, 5, 10]", SIZES_MAX),
  ),
  regions: v.optional(listOf(text("a region", 100), "regions", 256)),
  latencies: v.optional(text("a file with latencies", 400)),
  delay: v.optional(unit(parseMilliseconds)),
  jitter: v.optional(unit(parsePercent), "2%"),
  loss: v.optional(unit(parsePercent), "0%"),
  bandwidth: v.optional(unit(parseMegabits)),
  cores: v.optional(
    reads((value): Parsed<Setting["cores"]> => {
      const [, count, shared] = /^([1-9]\d?)( shared| each)?$/.exec(typeof value === "string" ? value.trim() : "") ?? [];
      if (count === undefined) return expected("cores, such as 1 each or 2 shared", value);
      return accept(shared === " shared" ? { shared: Number(count) } : { each: Number(count) });
    }),
    "1 each",
  ),
  disk: v.optional(unit(parseMilliseconds), "0 ms"),
  costs: v.optional(text("costs", 400), "native"),
  load: LOAD,
  faults: v.optional(FAULTS, { none: [] }),
  timeout: v.optional(unit(parseMilliseconds)),
  batch: v.optional(whole("the operations in a batch", 1, 16_384), "1024"),
  pipeline: v.optional(whole("the batches in flight", 1, 256), "2"),
  duration: v.optional(unit(parseMilliseconds)),
  seeds: v.optional(whole("the number of seeds", 1, SEEDS_MAX), "1"),
  plots: v.optional(listOf(oneOf("a plot", PLOTS), "plots", PLOTS.length), [
    "latency over throughput",
    "throughput over replicas",
    "throughput over time",
  ]),
});

/** Reads an experiment from an untrusted source. Lists the problems in the order in which they appear in the file. */
export function parseExperiment(source: string, readFile: ReadFile) {
  const file = new YamlFile(source, new Map(), "an experiment needs name, replicas and load");
  const found = file.problems.length > 0 ? null : file.read([], EXPERIMENT);
  if (found === null) return { ok: false as const, problems: file.problems };
  const take = <T>(field: string, parsed: Parsed<T>, otherwise: T): T => {
    if (parsed.ok) return parsed.value;
    file.report([field], parsed.error);
    return otherwise;
  };
  const { faults, load: loads, protocols } = found;
  const latencies = take(found.regions === undefined ? "latencies" : "regions", latenciesFor(found, readFile), AWS_LATENCIES);
  const costs = take("costs", costsFrom(found.costs, readFile), COST_PROFILES.native);
  const load = take("load", loadPlan(loads), { kind: "saturation", clients: CLIENTS });
  const sizes = take(found.f === undefined ? "replicas" : "f", sizesIn(found), { replicas: [] });
  const { duration = defaultDurationMs(latencies) } = found;
  if (duration < 100 || duration > RUN_MS_MAX) file.report(["duration"], "a run lasts from 100 ms to 10 m");
  if (found.timeout !== undefined && found.timeout < 10) file.report(["timeout"], "the timeout must be at least 10 ms");
  if (file.problems.length === 0)
    for (const protocol of protocols)
      for (const { name, faults: texts } of faults)
        for (const [index, each] of texts.entries()) {
          const problem = problemOf(each, protocol, sizesOf({ sizes }, protocol));
          if (problem !== null) file.report(["faults", name, index], problem);
        }
  const notes = faults.flatMap((plan) => {
    const lacking = protocols.flatMap((protocol) => missingLies(protocol, plan).map((lie) => ({ protocol, lie })));
    const [first] = lacking;
    if (first !== undefined && protocols.every((protocol) => lacking.some((each) => each.protocol === protocol))) {
      const known = behavioursOf(first.protocol).map(({ name }) => name);
      file.report(["faults", plan.name], notOneOf(first.lie, "a lie", known));
    }
    return lacking.map(({ protocol, lie }) => `${protocol} has no lie ${lie}, so its runs leave out "${plan.name}"`);
  });
  if (file.problems.length > 0) return { ok: false as const, problems: file.problems };
  for (const protocol of protocols)
    for (const n of sizesOf({ sizes }, protocol))
      if (faultsOf(protocol, n) === 0)
        notes.push(`${protocol} with ${n} replicas tolerates no fault (f = 0), so don't compare it with clusters that do`);
  const { payload: payloadBytes, operations: perRequest, reads } = loads;
  const experiment = {
    name: found.name,
    about: found.about ?? null,
    protocols: [...new Set(protocols)],
    service: found.service,
    sizes,
    load,
    operations: { payloadBytes, perRequest, reads },
    /** The fault plans. The first plan has no faults. */
    faults,
    seeds: found.seeds,
    plots: [...new Set(found.plots)],
    latencies,
    /** The name or the file of the costs. */
    costsFrom: found.costs,
    /** What all runs have in common. */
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
      timeoutMs: found.timeout ?? defaultTimeoutMs(latencies),
    },
  };
  return { ok: true as const, notes, experiment };
}

function sizesIn({ replicas, f, protocols }: v.InferOutput<typeof EXPERIMENT>): Parsed<Sizes> {
  if (replicas !== undefined)
    return f === undefined
      ? accept({ replicas: ascending(new Set(replicas)) })
      : refuse("an experiment has either replicas or f");
  if (f === undefined) return refuse("replicas is missing; add replicas: or f:");
  for (const protocol of protocols) {
    const most = faultsOf(protocol, REPLICAS_MAX);
    if (Math.max(...f) > most)
      return refuse(`${protocol} would need more than ${REPLICAS_MAX} replicas; for this protocol, f can be at most ${most}`);
  }
  return accept({ faults: ascending(new Set(f)) });
}

/** Returns why the fault is impossible with one of these numbers of replicas, or null. */
function problemOf(fault: string, protocol: string, replicas: readonly number[]): string | null {
  for (const n of replicas) {
    const parsed = parseTimedFault(fault, n, faultsOf(protocol, n));
    if (!parsed.ok) return parsed.error;
    const { impairment = null } = "impairment" in parsed.value.fault ? parsed.value.fault : {};
    if (impairment !== null && impairment.duplicate + impairment.reorder > 0)
      return "in an experiment, messages travel over TCP; links can have --delay, --jitter and --drop";
  }
  return null;
}

interface Places {
  readonly regions?: readonly string[] | undefined;
  readonly latencies?: string | undefined;
  readonly delay?: number | undefined;
}

/** Returns the round trips between the named regions. */
export function latenciesFor({ regions, latencies: path, delay }: Places, readFile: ReadFile): Parsed<Latencies> {
  const content = path === undefined ? null : readFile(path);
  if (content?.ok === false) return content;
  const table = content === null ? accept(AWS_LATENCIES) : parseLatencies(content.value);
  if (!table.ok) return refuse(`${path}: ${table.error}`);
  const { names, roundTripMs } = table.value;
  const localMs = delay === undefined ? null : 2 * delay;
  if (regions === undefined && path === undefined)
    return accept({ names: ["one place"], roundTripMs: [[localMs ?? LOCAL_ROUND_TRIP_MS]] });
  const chosen = regions ?? names;
  const unknown = chosen.find((region) => !names.includes(region));
  if (unknown !== undefined) return refuse(notOneOf(unknown, "a region", names));
  const indexes = chosen.map((region) => names.indexOf(region));
  const between = (from: number, to: number) => (from === to && localMs !== null ? localMs : Number(roundTripMs[from]?.[to]));
  return accept({ names: chosen, roundTripMs: indexes.map((from) => indexes.map((to) => between(from, to))) });
}

function costsFrom(name: string, readFile: ReadFile): Parsed<Costs> {
  const profile = Object.entries(COST_PROFILES).find(([each]) => each === name);
  if (profile !== undefined) return accept(profile[1]);
  if (!/[./\\]/.test(name))
    return refuse(`${notOneOf(name, "a profile of costs", Object.keys(COST_PROFILES))}; or name a file, such as ./costs.json`);
  const content = readFile(name);
  return content.ok ? parseCosts(content.value, name) : content;
}

/** For each profile of costs, the time to give another thread a batch and to take its answer. Costs from a file use the value for Node.js. */
const HAND_OVER_US: Readonly<Record<string, number>> = { native: 4, free: 0 };
const HAND_OVER_IN_NODE_US = 20;

function withHandOver(cores: Setting["cores"], costs: string): Setting["cores"] {
  if ("shared" in cores || cores.each === 1) return cores;
  return { ...cores, handOverUs: HAND_OVER_US[costs] ?? HAND_OVER_IN_NODE_US };
}

/** Reads the file that `bft experiment calibrate` writes. */
function parseCosts(json: string, name: string): Parsed<Costs> {
  const form = `${name} does not contain costs; bft experiment calibrate writes such a file`;
  try {
    const { costs } = JSON.parse(json.replace(/^\ufeff/, ""));
    const wrong = Object.keys(COST_PROFILES.native).find((cost) => !(costs[cost] >= 0 && costs[cost] <= 1e6));
    return wrong === undefined ? accept(costs) : refuse(`${form} (${wrong})`);
  } catch {
    return refuse(form);
  }
}

type FoundLoad = v.InferOutput<typeof LOAD>;

function loadPlan({ until, rate, clients, outstanding }: FoundLoad): Parsed<LoadPlan> {
  const open = until !== undefined || rate !== undefined;
  if (until !== undefined && rate !== undefined) return refuse("a load has either until or rate");
  if (!open && clients === undefined)
    return refuse("say how much load there is: until: saturation, rate: [100, 1000] or clients: [16, 64]");
  if (!open) return accept({ kind: "clients", clients: clients ?? [], outstanding: outstanding ?? 1 });
  if (outstanding !== undefined)
    return refuse("outstanding is only for clients that wait for their answers; omit until and rate");
  if (clients !== undefined && clients.length > 1) return refuse("with until or rate, there is one number of clients");
  const [count = CLIENTS] = clients ?? [];
  return accept(rate === undefined ? { kind: "saturation", clients: count } : { kind: "rates", clients: count, rates: rate });
}
