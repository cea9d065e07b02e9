import { hasFullScan, type OperationResult, SCANNED_MAX } from "@bft/core";
import type { ClusterConfig } from "../cluster/config.ts";

/** The result of an operation, as a client hands it to a program or a person. */
export interface ClientResult extends OperationResult {
  /** Set if the answer has reached a limit, so that it can be incomplete. The replicas don't send this. */
  readonly mayBeCut?: true;
}

export const CUT_ADVICE = `scan returns only the first ${SCANNED_MAX} keys, so there can be more; use a longer prefix, or the operation keys <limit> <after>`;

/** Every answer passes through here, so that each interface can say that it is cut. */
export function withCutsMarked(
  { service, module }: Pick<ClusterConfig, "service" | "module">,
  operations: readonly string[],
  results: readonly OperationResult[],
): readonly ClientResult[] {
  if (service !== "kv" || module !== null) return results;
  const isCut = ({ ok, value }: OperationResult, i: number) => ok && hasFullScan(operations[i] ?? "", value);
  return results.some(isCut) ? results.map((result, i) => (isCut(result, i) ? { ...result, mayBeCut: true } : result)) : results;
}
