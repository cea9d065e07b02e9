import { whyNever } from "@bft/cluster/loop/choices";
import type { Choices } from "@bft/cluster/loop/draw";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { whyUnwanted } from "./on-request.ts";
import { type ClusterSetup, liesOf } from "./system.ts";

/** What the user asks of a test on real processes. */
export interface LiveOptions {
  readonly setup: ClusterSetup;
  /** The faults that the flags allow. */
  readonly faults: readonly FaultName[];
  /** The faults that the flags name. Some come only then. */
  readonly requested: readonly FaultName[];
}

/**
 * What the loop may draw for this cluster.
 * @param reasons gets the reason for each fault that is left out
 * @throws Error if no fault is left
 */
export function choicesFor(cluster: RunningCluster, options: LiveOptions, reasons: Map<FaultName, string>): Choices {
  const { setup, faults: allowed, requested } = options;
  const choices = { system: cluster.quorums, faults: [] as FaultName[], lies: liesOf(setup.system), upgrade: setup.upgrade };
  for (const name of FAULT_NAMES) {
    const why = allowed.includes(name)
      ? (whyUnwanted(name, setup.system, requested) ?? whyNever(name, choices, cluster))
      : "left out by your flags";
    if (why === null) choices.faults.push(name);
    else reasons.set(name, why);
  }
  if (choices.faults.length > 0) return choices;
  throw new Error(`none of the faults is possible here (${allowed.map((name) => `${name}: ${reasons.get(name)}`).join("; ")})`);
}
