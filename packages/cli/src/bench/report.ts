import { blocks, compact, counted, exact, fit, replicasNamed, shorten, timeSpan } from "@bft/basics/format";
import { clamp, range, truthy } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { authWarning } from "../status/unauthenticated.ts";
import { type Line, paragraph, span } from "../terminal/line.ts";
import type { BenchReport } from "./run.ts";

const LABEL = 18;

const BAD: ReadonlySet<string> = new Set(["nothing-answered", "outage"]);

export function benchExitCode({ limit, faults, interrupted }: BenchReport): 0 | 1 | 2 {
  if (BAD.has(limit.limit)) return 1;
  return !interrupted && faults.some(({ failed }) => failed !== null) ? 2 : 0;
}

export function benchLines(report: BenchReport, columns: number): Line[] {
  const { clients, limit, faults, neverSent, interrupted, left } = report;
  const { refused, unanswered } = clients;
  const warning = (label: string, text: string) => row(label, text, "warn");
  const busy = report.offered?.shortfall === "generator" ? "this process was busy" : "all clients were busy";
  const overlap = report.offered?.heldBack ? " that ended during the measurement, whether sent or held back" : "";
  const undone = `the ${left.length === 0 ? "" : "other "}injected faults were undone`;
  return truthy<Line>([
    ...authWarning(report.cluster, columns),
    ...paragraph(whatWasRun(report), columns, "dim"),
    [],
    ...plotLines(clients.timeline, faults, columns),
    [],
    ...offerLines(report, columns),
    row("throughput", `${exact(clients.operationsPerSecond)} operations per second`, "strong"),
    ...latency(report),
    ...costs(report),
    refused > 0 && warning("refused", `${counted(refused, "operation")}, by the service`),
    unanswered > 0 && warning("unanswered", `${counted(unanswered, "request")}${overlap}`),
    ...faults.map(({ text, failed }) => failed !== null && warning("failed fault", `${text}: ${failed}`)),
    neverSent > 0 && warning("not offered", `${counted(neverSent, "request")}, because ${busy} (with the warm-up)`),
    ...left.map(({ what, undo }) => warning("still in effect", `${what}; undo it with: ${undo}`)),
    interrupted && warning("interrupted", faults.some(({ failed }) => failed === null) ? undone : "the benchmark ended early"),
    [],
    ...paragraph(limit.sentence, columns, BAD.has(limit.limit) ? "bad" : "good"),
  ]);
}

function signedWords({ auth, crypto }: BenchReport["cluster"]): string {
  if (auth === "none") return ", NOT AUTHENTICATED";
  return `${auth === "macs" ? ", with MACs" : ""}${crypto === "noble" ? ", signatures in JavaScript" : ""}`;
}

export function whatWasRun({ plan, cluster, clients }: BenchReport): string {
  const { ratePerSecond: rate, operationsPerRequest, readShare, valueBytes, keys, distribution } = plan;
  const unit = plan.outstanding === 1 ? "request" : "call";
  const loop = rate === null ? "each waiting for its answer (closed loop)" : `${exact(rate)} ${unit}s per second (open loop)`;
  const reads = readShare === 0 ? "writes" : `${Math.round(readShare * 100)}% ${plan.fastReads ? "fast " : ""}reads`;
  const open = plan.outstanding === 1 ? "" : `, ${rate === null ? "" : "up to "}${exact(plan.outstanding)} open calls per client`;
  const size = `${counted(operationsPerRequest, "operation")} per ${unit}`;
  const load = `${counted(plan.clients, "client")}${open}, ${loop}, ${size}, ${reads}`;
  const data = cluster.service === "kv" ? `, values of ${valueBytes} bytes, ${exact(keys)} keys (${distribution})` : "";
  const traced = cluster.trace === "off" ? ", not traced" : "";
  const { protocol, replicas, faults, service, durability } = cluster;
  const setup = `${titleOf(protocol)}, n = ${replicas}, f = ${faults}, service ${service}, ${durability}`;
  return `${setup}${traced}${signedWords(cluster)}: ${load}${data}; measured for ${timeSpan(clients.seconds * 1000)}`;
}

function offerLines({ offered, plan }: BenchReport, columns: number): Line[] {
  if (offered === null || plan.ratePerSecond === null) return [];
  const { callsPerSecond, shortfall, heldBack } = offered;
  const warning = (label: string, text: string) => paragraph(text, columns, "warn", span(fit(label, LABEL), "dim"));
  const reasons = {
    "open-calls": `the clients reached their limit of ${counted(plan.outstanding, "open call")} each (--outstanding)`,
    generator: "this process was too busy to make more",
  };
  const only = `only ${figure(callsPerSecond)} of ${exact(plan.ratePerSecond)} calls per second`;
  const unsent = `of the offered calls, ${exact(heldBack)} never left the clients, which were waiting for the cluster`;
  return [
    ...(shortfall === null
      ? [row("offered", `${figure(callsPerSecond)} calls per second`)]
      : warning("offered", `${only}, because ${reasons[shortfall]}`)),
    ...(heldBack === 0 ? [] : warning("held back", unsent)),
  ];
}

function latency({ clients: { latencyMs }, plan }: BenchReport): Line[] {
  if (latencyMs === null) return [];
  const { p50, p90, p99, p999, max } = latencyMs;
  const percentiles = `90% ${timeSpan(p90)}   99% ${timeSpan(p99)}   99.9% ${timeSpan(p999)}`;
  const from = plan.ratePerSecond === null ? "" : "  (from the time when each request was due)";
  return [row("latency", `median ${timeSpan(p50)}   ${percentiles}   max ${timeSpan(max)}${from}`)];
}

function costs({ perOperation, replicas, operationsPerBatch }: BenchReport): Line[] {
  const batches = operationsPerBatch === null ? [] : [row("batch size", `${figure(operationsPerBatch)} operations`)];
  if (perOperation === null) return batches;
  const { messages, bytes, signed, verified, cpuMs, clientCpuMs } = perOperation;
  const signatures = `${figure(signed)} signatures made, ${figure(verified)} checked`;
  const inReplicas = `${figure(cpuMs * 1000)} µs per operation and replica   (${replicasNamed(replicas)})`;
  return [
    row("per operation", `${figure(messages)} messages, ${compact(bytes)} bytes, ${signatures}`),
    row("CPU time", `${inReplicas}, ${figure(clientCpuMs * 1000)} µs in the clients`),
    ...batches,
  ];
}

function row(label: string, text: string, tone: "plain" | "strong" | "warn" = "plain"): Line {
  return [span(fit(label, LABEL), "dim"), span(text, tone)];
}

function figure(value: number): string {
  return value >= 100 ? exact(value) : String(Number(value.toPrecision(3)));
}

const ROWS = 8;
const AXIS = 7;

export function plotLines(timeline: BenchReport["clients"]["timeline"], faults: BenchReport["faults"], columns: number): Line[] {
  const { sliceMs, operationsPerSecond } = timeline;
  const count = operationsPerSecond.length;
  const width = clamp(columns - AXIS - 1, 1, Math.max(count, 30));
  // A column that covers several time slices shows the slowest one, so that a short outage stays visible.
  const sliceAt = (x: number) => Math.floor((x / width) * count);
  const values = Array.from({ length: width }, (_, x) =>
    Math.min(...operationsPerSecond.slice(sliceAt(x), Math.max(sliceAt(x) + 1, sliceAt(x + 1)))),
  );
  const top = Math.max(1, ...values);
  const labels = { 0: "0", [ROWS - 1]: compact(top) };
  const rows = range(ROWS).map((row): Line => {
    const eighths = values.map((value) => Math.ceil(((value / top) * ROWS - row) * 8));
    const bars = eighths.map((filled) => blocks[clamp(filled, 0, 8)]).join("");
    return [span(`${fit(labels[row] ?? "", AXIS - 1, "right")} `, "dim"), span(bars.trimEnd(), "good")];
  });
  const lastMs = count * sliceMs;
  const axis = `${fit("op/s", AXIS - 1, "right")} 0${timeSpan(lastMs).padStart(width - 1)}`;
  const marks = faults.map(({ text, atMs, failed }): Line => {
    const x = Math.min(width - 1, Math.floor((atMs / lastMs) * width));
    const what = `${text} @${timeSpan(atMs)}${failed === null ? "" : " (failed)"}`;
    const room = columns - AXIS;
    const isLeft = x + what.length + 2 > room && what.length < x;
    const words = isLeft ? `${what} ^` : `^ ${what}`;
    const indent = isLeft ? x + 1 - words.length : Math.min(x, Math.max(0, room - words.length));
    return [span(" ".repeat(AXIS + indent)), span(shorten(words, room - indent), "warn")];
  });
  return [...rows.toReversed(), [span(axis, "dim")], ...marks];
}

export function benchCsv({ clients: { timeline }, faults }: BenchReport): string {
  const { sliceMs, operationsPerSecond, medianMs, p99Ms } = timeline;
  const lines = operationsPerSecond.map((rate, slice) => {
    const from = slice * sliceMs;
    // A slow fault can take effect after the end of the measurement.
    const to = slice === operationsPerSecond.length - 1 ? Number.POSITIVE_INFINITY : from + sliceMs;
    const made = faults.filter(({ atMs, failed }) => failed === null && atMs >= from && atMs < to).map(({ text }) => text);
    const quoted = made.length === 0 ? "" : `"${made.join("; ").replaceAll('"', '""')}"`;
    const [median, p99] = [medianMs, p99Ms].map((values) => values[slice]?.toFixed(3) ?? "");
    return [from.toFixed(0), rate.toFixed(1), median, quoted, p99].join(",");
  });
  return `${["from_ms,operations_per_second,median_latency_ms,faults,p99_latency_ms", ...lines].join("\n")}\n`;
}
