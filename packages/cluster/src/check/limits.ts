import { getHeapStatistics } from "node:v8";
import { timeSpan } from "@bft/basics/format";
import { STEPS_MAX, type Watch } from "@bft/observe";

/** The processor time of one search, unless the user gives it another `--budget`. */
export const SEARCH_MS = 30_000;
const SEARCH_BYTES = 1 << 30;

/** The limits of a search that begins now. They count processor time, so a busy computer gives the same verdict. */
export function searchLimits(searchMs = SEARCH_MS): { readonly budget: number; readonly watch: Watch } {
  const began = process.cpuUsage();
  const { used_heap_size: usedBytes, total_available_size: freeBytes } = getHeapStatistics();
  // Node.js crashes before its heap is quite full.
  const bytesMax = Math.min(SEARCH_BYTES, freeBytes / 3);
  function watch(): string | null {
    const { user, system } = process.cpuUsage(began);
    if ((user + system) / 1_000 > searchMs) return `${timeSpan(searchMs)} of CPU time`;
    const bytes = getHeapStatistics().used_heap_size - usedBytes;
    return bytes > bytesMax ? `${Math.round(bytesMax / 2 ** 20)} MiB of memory` : null;
  }
  return { budget: STEPS_MAX * Math.max(1, searchMs / SEARCH_MS), watch };
}
