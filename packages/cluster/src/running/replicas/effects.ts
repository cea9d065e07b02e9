import { type FaultEffects, LinkEffects } from "@bft/basics/pass/fault-watch";
import { range, sum } from "@bft/core";
import type { ReplicaStatus } from "@bft/replica";
import type { ClusterModel } from "../../model/model.ts";

/**
 * Adds up what the faults of replicas have done. Each process counts from 0, so those that have ended stay in the sum.
 */
export class ReplicaEffects {
  readonly #byPid = new Map<number, ReplicaStatus>();

  after({ replicas }: ClusterModel): FaultEffects {
    for (const { status } of replicas) if (status !== null) this.#byPid.set(status.pid, status);
    const statuses = [...this.#byPid.values()];
    const links = new LinkEffects();
    for (const status of statuses)
      for (const { replica, affected = {} } of status.links)
        for (const [kind, count] of Object.entries(affected)) links.add(status.id, replica, kind, count);
    const liesOf = (replica: number) => sum(statuses, ({ id, liesTold }) => (id === replica ? liesTold : 0));
    return { links: links.all, lies: range(replicas.length).map(liesOf) };
  }
}
