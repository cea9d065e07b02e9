import { counted } from "@bft/basics/format";
import { groupBy, truthy } from "@bft/core";
import type { LiveCounts, LiveCoverage } from "@bft/testing/report/live-coverage";

export function faultsText({ faults, discardedBytes }: LiveCounts): string {
  const counts = truthy(Object.entries(faults).map(([name, count]) => count > 0 && `${count} ${name}`)).join(", ") || "none";
  const effect = discardedBytes === 0 ? "discarded no byte" : `discarded ${counted(discardedBytes, "unsynced byte")}`;
  return faults["power-failure"] ? `${counts}; the power failures ${effect}` : counts;
}

export function loadText({ requests, failedRequests, queries }: LiveCounts): string {
  const asked = queries > 0 ? `; ${queries} also went to one node as a query` : "";
  return `${counted(requests, "request")} got through, and ${counted(failedRequests, "attempt")} did not${asked}`;
}

/** One text for each reason. */
export function notTriedTexts(notTried: readonly string[], { whyNot }: LiveCoverage): readonly string[] {
  const byReason = groupBy(notTried, (name) => whyNot[name] ?? "no chance came within the budget");
  return [...byReason].map(([why, names]) => `${names.join(", ")}: ${why}`);
}
