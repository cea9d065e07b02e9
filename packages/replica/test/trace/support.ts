import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TraceEvent, UntimedReplicaEvent } from "@bft/core";
import { TraceReader, type TraceSummary } from "../../src/trace/trace-reader.ts";
import { TraceWriter, type TraceWriterOptions } from "../../src/trace/trace-writer.ts";

export const CLUSTER = "c0".repeat(16);
const BOOT = "boot-1";

export function writerIn(folder: string, other: Partial<TraceWriterOptions> = {}): TraceWriter {
  const onStopped = (error: unknown) => {
    throw error;
  };
  const state = join(folder, "..", "state");
  return new TraceWriter({ folder, state, clusterId: CLUSTER, replica: 1, boot: BOOT, traced: true, onStopped, ...other });
}

export function started(lastExecuted = 0): UntimedReplicaEvent {
  return { kind: "started", replica: 1, view: 0, lastExecuted, lowWaterMark: 0, abstaining: false };
}

export function executed(seq: number): UntimedReplicaEvent {
  return { kind: "executed", replica: 1, seq, view: 0, digest: "ab".repeat(32), requests: [] };
}

export function readAll(
  folder: string,
  until = Number.POSITIVE_INFINITY,
): { readonly events: readonly TraceEvent[]; readonly summary: TraceSummary } {
  const reader = new TraceReader({ folder, clusterId: CLUSTER, replica: 1, boot: BOOT, until });
  const events = [...reader.events()];
  return { events, summary: reader.summary };
}

/** Describes events briefly: `started 3`, `executed 4`, `crashed`. */
export function inShort(events: readonly TraceEvent[]): readonly string[] {
  return events.map((event) => {
    if (event.kind === "executed") return `executed ${event.seq}`;
    return event.kind === "started" ? `started ${event.lastExecuted}` : event.kind;
  });
}

export function textIn(folder: string): string {
  return readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name), "utf8"))
    .join("");
}
