import { type LogEntry, type SavedState, type SeqNum, treeOf } from "@bft/core";
import type { Durability } from "../../src/disk/durable-log.ts";
import { Storage } from "../../src/disk/storage.ts";

/** About eight records are an eighth as large as the state. Storage then saves the state at the next checkpoint. */
const PADDING = " ".repeat(1000);
const STATE_PADDING = " ".repeat(64_000);

/**
 * A log entry of a machine that counts. Record n says that the machine has counted to n. A checkpoint at n saves n as the state
 * and adds the record "up to n". That record is valid only if the machine had already counted to n.
 */
export function counted(n: number): LogEntry {
  return { kind: "persist", record: Buffer.from(`${n}${PADDING}`), sync: n % 3 !== 0 };
}

export function checkpoint(n: number, isFetched = false): LogEntry {
  const state = treeOf([
    ["n", `${n}`],
    ["padding", STATE_PADDING],
  ]);
  const records = [Buffer.from(`up to ${n}`)];
  return { kind: "checkpoint-stable", seq: n as SeqNum, stateDigest: "" as never, state, records, isFetched };
}

/** Returns how far a replica had counted, according to its files. @throws Error if something in between is missing */
export function recounted({ state, records, lost }: SavedState): number {
  if (lost) throw new Error("its memory is lost");
  let n = state?.root?.kind === "leaf" ? Number(state.root.values[0]) : 0;
  for (const record of records) {
    const text = Buffer.from(record).toString().trimEnd();
    const next = Number(text.replace("up to ", ""));
    if (next > (text === `${next}` ? n + 1 : n)) throw new Error(`a hole: after ${n} the log says "${text}"`);
    n = Math.max(n, next);
  }
  return n;
}

export function openStorage(folder: string, durability: Durability, executedMs = () => 0) {
  const onError = (error: unknown) => {
    throw error;
  };
  return Storage.open({ folder, durability, executedMs, onError, initial: () => null, start: 0, lost: false }, (saved) => saved);
}
