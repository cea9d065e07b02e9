import type { Finding } from "@bft/search";
import { cpuTimeMs } from "../base/cpu-time.ts";
import type { SingleShotOptions } from "../single-shot/options.ts";
import { type SearchControl, type SingleShotResult, searchSingleShot } from "../single-shot/search.ts";

/** A search that has ended at its first finding. */
export interface FirstAttack extends SingleShotResult {
  readonly found: Finding | null;
  readonly interrupted: boolean;
  readonly elapsedMs: number;
  readonly processorMs: number;
}

/** Searches a single-shot protocol as `bft test` does, but only until its first finding. */
export async function exploreSingleShot(
  order: SingleShotOptions,
  control: Omit<SearchControl, "onFinding">,
): Promise<FirstAttack> {
  const began = { atMs: performance.now(), processorMs: cpuTimeMs() };
  const findings: Finding[] = [];
  const stopped = () => findings.length > 0 || control.stopped();
  const searched = await searchSingleShot(order, { ...control, stopped, onFinding: (finding) => findings.push(finding) });
  return {
    ...searched,
    found: findings[0] ?? null,
    interrupted: findings.length === 0 && !searched.coverage.isComplete && control.stopped(),
    elapsedMs: Math.round(performance.now() - began.atMs),
    processorMs: Math.round(cpuTimeMs() - began.processorMs),
  };
}
