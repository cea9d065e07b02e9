import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { ClusterPaths, replicaProcess } from "@bft/replica";
import { FILLER } from "./small-disk.ts";

/** What a replica uses at one moment. A value is null if it cannot be measured, for example if the process has stopped. */
export interface Sample {
  readonly atMs: number;
  readonly replica: number;
  readonly memoryMb: number | null;
  readonly files: number | null;
  readonly diskMb: number | null;
}

export const FIGURES = ["memoryMb", "files", "diskMb"] as const;
export type Figure = (typeof FIGURES)[number];

export function sampleReplica(dir: string, replica: number, atMs: number): Sample {
  const running = replicaProcess(dir, replica);
  const taken = running === null ? null : processFigures(running.pid);
  const diskMb = diskFigure(new ClusterPaths(dir).replica(replica));
  return { atMs, replica, memoryMb: taken?.memoryMb ?? null, files: taken?.files ?? null, diskMb };
}

/** Returns the mean of the samples in a period, or null if there are none. */
export function meanOf(samples: readonly Sample[], figure: Figure, fromMs: number, toMs: number): number | null {
  const values = samples.flatMap((sample) => (sample.atMs >= fromMs && sample.atMs < toMs ? (sample[figure] ?? []) : []));
  return values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Reads the figures from /proc (see proc(5)). Returns null if there is no /proc or the process has just ended. */
function processFigures(pid: number): { readonly memoryMb: number; readonly files: number } | null {
  try {
    const kilobytes = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return kilobytes === undefined ? null : { memoryMb: Number(kilobytes) / 1024, files: readdirSync(`/proc/${pid}/fd`).length };
  } catch {
    return null;
  }
}

/** Traces are left out, because they need an hour to reach their limit. Returns null if a folder disappears while it is read. */
function diskFigure(folder: string): number | null {
  try {
    const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
      (name) => name !== FILLER && !name.startsWith("trace/"),
    );
    const found = names.map((name) => statSync(join(folder, name), { throwIfNoEntry: false }));
    return found.reduce((sum, each) => sum + (each?.isFile() === true ? each.blocks * 512 : 0), 0) / 2 ** 20;
  } catch {
    return null;
  }
}
