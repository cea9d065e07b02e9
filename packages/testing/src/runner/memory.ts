import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { CutShort, type WorkLimit } from "@bft/sim/work";

/** An ordinary run keeps a few megabytes. */
export const RUN_MEGABYTES_MAX = 512;
const RUN_BYTES_MAX = RUN_MEGABYTES_MAX * 2 ** 20;
const MEASURE_EVERY_MS = 50;
/** Collecting the garbage of a large heap takes a second. So the heap must first grow by this much again. */
const BYTES_BETWEEN_COLLECTIONS = RUN_BYTES_MAX / 4;

let measured = { atMs: Number.NEGATIVE_INFINITY, bytes: 0 };
let bytesAfterCollection = 0;
let collectGarbage: (() => void) | undefined;

/** The memory of this thread, with its garbage. */
function usedBytes(maxAgeMs = MEASURE_EVERY_MS): number {
  const atMs = performance.now();
  if (atMs - measured.atMs < maxAgeMs) return measured.bytes;
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  measured = { atMs, bytes: heap + buffers };
  bytesAfterCollection = Math.min(bytesAfterCollection, measured.bytes);
  return measured.bytes;
}

/** Garbage doesn't count, so this collects it before it says yes. */
function keepsMoreThan(bytes: number): boolean {
  if (usedBytes() <= Math.max(bytes, bytesAfterCollection + BYTES_BETWEEN_COLLECTIONS)) return false;
  if (collectGarbage === undefined) {
    setFlagsFromString("--expose-gc");
    collectGarbage = runInNewContext("gc") as () => void;
  }
  collectGarbage();
  bytesAfterCollection = usedBytes(0);
  return bytesAfterCollection > bytes;
}

/** Ends a piece of work once this thread keeps far more memory than at any time since the work began. */
export function memoryLimit(): WorkLimit {
  let leastBytes = usedBytes();
  return () => {
    leastBytes = Math.min(leastBytes, usedBytes());
    if (!keepsMoreThan(leastBytes + RUN_BYTES_MAX)) return null;
    return new CutShort("share of the memory");
  };
}
