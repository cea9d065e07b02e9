import { ascending, median, quantile, sum } from "@bft/core";
import type { ReplicaStatus } from "@bft/replica";
import { meanOf } from "@bft/sim/perf";
import type { Answered } from "./load.ts";

const SLICES = 60;
const SLICE_MS_MIN = 100;

/** What the clients have measured. */
export interface ClientFigures {
  readonly seconds: number;
  readonly operations: number;
  readonly requests: number;
  readonly refused: number;
  readonly unanswered: number;
  readonly operationsPerSecond: number;
  readonly latencyMs: Readonly<Record<"min" | "mean" | "p50" | "p90" | "p99" | "p999" | "max", number>> | null;
  /** Each list has one entry for each slice of the time. */
  readonly timeline: {
    readonly sliceMs: number;
    readonly operationsPerSecond: readonly number[];
    readonly medianMs: readonly (number | null)[];
    readonly p99Ms: readonly (number | null)[];
  };
}

/** Times count from the end of the warm-up. */
export function measureFor(durationMs: number) {
  const sliceMs = Math.max(SLICE_MS_MIN, durationMs / SLICES);
  const slicesUntil = (endMs: number) => Math.max(1, Math.ceil(endMs / sliceMs - 1e-9));
  const slices = Array.from({ length: slicesUntil(durationMs) }, () => ({ operations: 0, latencies: [] as number[] }));
  const total = { operations: 0, requests: 0, refused: 0, unanswered: 0 };
  return {
    total,
    add({ operations, dueMs, atMs, refused }: Answered): void {
      if (atMs < 0 || atMs >= durationMs) return;
      if (refused === null) {
        total.unanswered += 1;
        return;
      }
      total.requests += 1;
      total.operations += operations;
      total.refused += refused;
      const slice = slices[Math.floor(atMs / sliceMs)];
      if (slice === undefined) return;
      slice.operations += operations;
      slice.latencies.push(Math.max(0, atMs - dueMs));
    },
    figures(endMs: number): ClientFigures {
      const seconds = endMs / 1000;
      const measured = slices.slice(0, slicesUntil(endMs));
      return {
        seconds,
        ...total,
        operationsPerSecond: total.operations / seconds,
        latencyMs: figuresOf(slices.flatMap(({ latencies }) => latencies)),
        timeline: {
          sliceMs,
          operationsPerSecond: measured.map((slice) => (slice.operations * 1000) / sliceMs),
          medianMs: measured.map(({ latencies }) => median(latencies)),
          p99Ms: measured.map(({ latencies }) => quantile(latencies, 0.99)),
        },
      };
    },
  };
}

function figuresOf(latencies: readonly number[]) {
  if (latencies.length === 0) return null;
  const sorted = ascending(latencies);
  const at = (share: number) => Number(quantile(sorted, share)?.toFixed(3));
  return { min: at(0), mean: meanOf(sorted), p50: at(0.5), p90: at(0.9), p99: at(0.99), p999: at(0.999), max: at(1) };
}

type Statuses = readonly ReplicaStatus[];

/** How much one replica's counters have grown during the measurement. */
interface ReplicaFigures {
  readonly replica: number;
  readonly operations: number;
  readonly batches: number;
  readonly messagesOut: number;
  readonly bytesOut: number;
  readonly cpuMs: number;
  readonly signed: number;
  readonly verified: number;
  readonly diskMs: number;
}

/** What the measured operations have cost the replicas. */
export interface ClusterFigures {
  readonly replicas: readonly ReplicaFigures[];
  readonly perOperation: Readonly<Record<"messages" | "bytes" | "signed" | "verified" | "cpuMs" | "clientCpuMs", number>> | null;
  readonly operationsPerBatch: number | null;
}

/** Omits replicas that have restarted, because a restart resets their counters. */
export function clusterFigures(before: Statuses, after: Statuses, operations: number, clientCpuMs: number): ClusterFigures {
  const replicas = before.flatMap((first) => {
    const last = after.find(({ id, pid }) => id === first.id && pid === first.pid);
    return last === undefined ? [] : growth(first, last);
  });
  const each = (field: keyof (typeof replicas)[number]) => sum(replicas, (replica) => replica[field]) / operations;
  const [busiest] = replicas.filter(({ batches }) => batches > 0).sort((a, b) => b.batches - a.batches);
  const perOperation = {
    messages: each("messagesOut"),
    bytes: each("bytesOut"),
    signed: each("signed"),
    verified: each("verified"),
    /** `cpuMs` is the average per replica. The figures above are totals of all replicas. */
    cpuMs: each("cpuMs") / replicas.length,
    clientCpuMs: clientCpuMs / operations,
  };
  return {
    replicas,
    perOperation: operations === 0 || replicas.length === 0 ? null : perOperation,
    operationsPerBatch: busiest === undefined ? null : busiest.operations / busiest.batches,
  };
}

function growth(before: ReplicaStatus, after: ReplicaStatus): ReplicaFigures {
  return {
    replica: after.id,
    operations: after.operationsExecuted - before.operationsExecuted,
    batches: after.machine.lastExecuted - before.machine.lastExecuted,
    messagesOut: after.messagesOut - before.messagesOut,
    bytesOut: after.bytesOut - before.bytesOut,
    cpuMs: after.cpuMs - before.cpuMs,
    signed: after.signatures.made - before.signatures.made,
    verified: after.signatures.checked - before.signatures.checked,
    diskMs: after.diskMs - before.diskMs,
  };
}
