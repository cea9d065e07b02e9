import { type ReplicaConfig, replicaPrincipal, SERVICES, type Service, type Signed, type SignedOf } from "@bft/core";
import { type PbftMessage, type PrePrepare, type Prepare, pbftReplica } from "@bft/core/pbft";
import type { TestCluster } from "./cluster.ts";
import { batchOf, prePrepareOf, requestOf } from "./forge.ts";
import { portsOf } from "./keys.ts";
import { messagesIn } from "./lone.ts";

type Vote = PrePrepare | Prepare;

const slotName = ({ view, seq }: Vote) => `view ${view}, number ${seq}`;

/** Records every pre-prepare and prepare that a replica sends from now on, by view and sequence number. */
export function votesOf(cluster: TestCluster, id: number): Map<string, Vote> {
  const votes = new Map<string, Vote>();
  const before = cluster.observe;
  cluster.observe = (replica, effect) => {
    before(replica, effect);
    if (replica !== id || effect.kind !== "broadcast") return;
    const { message } = effect.signed;
    if (message.kind === "prepare" || message.kind === "pre-prepare") votes.set(slotName(message), message);
  };
  return votes;
}

/**
 * Rebuilds a dead replica from its disk. Offers it a null request for every slot in which it voted, and then a new request.
 * Throws if the replica contradicts an earlier vote.
 */
export function provokeDoubleVote(cluster: TestCluster, id: number, votes: ReadonlyMap<string, Vote>): void {
  const config = cluster.configs[id] as ReplicaConfig;
  const ports = portsOf(replicaPrincipal(config.self));
  const copy = pbftReplica(config, ports, SERVICES.get("kv") as Service, cluster.disks[id]);
  const offers: Signed<PbftMessage>[] = [...votes.values()].map(({ view, seq }) =>
    prePrepareOf(view, seq, batchOf(), view % config.replicas),
  );
  for (const signed of [...offers, requestOf("set other 1", 1, 5000)]) {
    const effects = copy.step({ kind: "message", signed: signed as SignedOf<PbftMessage>, via: signed.signer });
    for (const message of [...messagesIn(effects, "prepare"), ...messagesIn(effects, "pre-prepare")]) {
      const before = votes.get(slotName(message));
      if (before !== undefined && before.digest !== message.digest)
        throw new Error(`replica ${id} voted twice in ${slotName(message)}: ${before.digest}, then ${message.digest}`);
    }
  }
}
