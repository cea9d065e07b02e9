import { type Experiment, type Figures, faultsOf, type Run } from "@bft/sim/perf";
import { csvText } from "../terminal/table.js";

export interface Row {
  readonly run: Run;
  readonly figures: Figures;
}

/** The columns of `runs.csv`. Numbers are rounded, so that the file is the same on every machine. */
const COLUMNS: Readonly<Record<string, (row: Row) => string | number>> = {
  protocol: ({ run }) => run.protocol,
  replicas: ({ run }) => run.replicas,
  faults: ({ run }) => run.faults,
  seed: ({ run }) => run.seed,
  clients: ({ run }) => run.load.clients,
  requests_per_second: ({ run: { load } }) => ("rate" in load ? load.rate : ""),
  outstanding_per_client: ({ run: { load } }) => ("outstanding" in load ? load.outstanding : ""),
  answered_operations_per_second: ({ figures }) => figures.operationsPerSecond.toFixed(1),
  keeps_up: ({ figures: { latencyMs, keptUp, caused } }) => {
    if (latencyMs === null) return "no answers";
    // If the run had a fault, growing latencies do not prove an overload.
    return keptUp ? "yes" : caused === undefined ? "no" : "unknown";
  },
  latency_mean_ms: ({ figures }) => figures.latencyMs?.mean.toFixed(2) ?? "",
  latency_median_ms: ({ figures }) => figures.latencyMs?.p50.toFixed(2) ?? "",
  latency_p99_ms: ({ figures }) => figures.latencyMs?.p99.toFixed(2) ?? "",
  warm_up_ms: ({ figures }) => figures.warmUpMs.toFixed(0),
  busiest_processor: ({ figures }) => figures.busiest.toFixed(3),
  processor_us_per_operation: ({ figures }) => figures.processorUs?.toFixed(1) ?? "",
  busiest_link_mbit_per_s: ({ figures }) => figures.megabitsOut.toFixed(2),
  messages: ({ figures }) => figures.messages,
  f: ({ run }) => faultsOf(run.protocol, run.replicas),
  longest_gap_ms: ({ figures }) => figures.gapMs?.toFixed(2) ?? "",
  what_happened: ({ figures }) => figures.caused?.join("; ") ?? "",
  crash_has_shown: ({ figures }) => (figures.unfelt === undefined ? "" : figures.unfelt ? "no" : "yes"),
};

export function csvOf(rows: readonly Row[], { latencies }: Pick<Experiment, "latencies">): string {
  const regions = latencies.names.length === 1 ? [] : latencies.names;
  const cellsOf = (row: Row) => [
    ...Object.values(COLUMNS).map((cell) => cell(row)),
    ...regions.map((_, place) => row.figures.regions?.[place]?.p50.toFixed(2) ?? ""),
  ];
  return csvText([[...Object.keys(COLUMNS), ...regions.map((name) => `latency_median_ms_${name}`)], ...rows.map(cellsOf)]);
}
