import { setTimeout as sleep } from "node:timers/promises";
import type { Fault } from "@bft/basics/faults";
import type { Parsed } from "@bft/basics/parsed";
import { BRIEFLY_MS } from "@bft/cluster/look/look";
import type { RunningCluster } from "@bft/cluster/running/interface";
import { faultAt, type Selector } from "@bft/sim/perf";

const POLL_MS = 50;

/**
 * Replaces words such as `primary` in `fault` by ids.
 * If no replica has that role now, it tries again until `isOver` returns true.
 * If the fault starts or ends a lie, it adds the replicas to `liars`, or removes them.
 */
export async function whenPossible(
  cluster: RunningCluster,
  fault: Fault<Selector>,
  liars: Set<number>,
  isOver: () => boolean,
): Promise<Parsed<Fault>> {
  for (;;) {
    const { replicas } = await cluster.look(BRIEFLY_MS);
    const statuses = replicas.map(({ status }) => status?.machine ?? null);
    const chosen = faultAt(fault, statuses, liars);
    if (chosen.ok || isOver()) return chosen;
    await sleep(POLL_MS);
  }
}
