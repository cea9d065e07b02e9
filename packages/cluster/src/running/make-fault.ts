import { CliError } from "@bft/basics/cli-error";
import type { Fault } from "@bft/basics/faults";
import { replicasNamed } from "@bft/basics/format";
import type { RunningCluster } from "./interface.ts";

/**
 * Like `cause`, but throws if a change of links is incomplete.
 * @param tellsLater if true, it accepts that replicas which are down or paused learn of the change when they continue
 */
export async function makeFault(cluster: RunningCluster, fault: Fault, tellsLater = false): Promise<void> {
  if ("replicas" in fault) return void (await cluster.cause(fault));
  const { done, notTold } = await cluster.cause(fault);
  const missing = tellsLater ? notTold.filter(({ state }) => state !== "down" && state !== "paused") : notTold;
  if (!done && missing.length > 0) throw new CliError("no-answer", `${replicasNamed(missing)} could not be reached`);
}
