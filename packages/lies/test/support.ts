import { Random } from "@bft/basics/random";
import { type ReplicaConfig, type ReplicaId, replicaPrincipal, SERVICES, type Service } from "@bft/core";
import type { PbftMessage, PbftSigned } from "@bft/core/pbft";
import { behaviourOf, type LiarContext } from "@bft/lies";
import { type Envelope, TestCluster } from "../../core/test/support/cluster.ts";
import type { Behaviour, ClusterOptions } from "../../core/test/support/cluster-types.ts";
import { portsOf } from "../../core/test/support/keys.ts";
import { Safety } from "../../core/test/support/safety.ts";

export interface LyingOptions extends Omit<ClusterOptions, "ports"> {
  /** Seed of the liars' random choices. */
  readonly seed?: number;
  readonly isWatched?: boolean;
}

export function contextOf(config: ReplicaConfig, accomplices: readonly number[] = [config.self], seed = 1): LiarContext {
  return {
    config,
    ports: portsOf(replicaPrincipal(config.self)),
    service: SERVICES.get("kv") as Service,
    state: null,
    random: new Random(seed),
    accomplices: accomplices as readonly ReplicaId[],
  };
}

/** Creates a liar whose messages have PBFT's types. */
export function createPbftBehaviour(name: string, context: LiarContext): Behaviour {
  return behaviourOf("pbft", name).create(context) as unknown as Behaviour;
}

export interface LyingCluster {
  readonly cluster: TestCluster;
  /** Everything that the liars send, in order. */
  readonly sent: Envelope[];
}

/** Creates a cluster with one liar or several accomplices. It has four replicas unless `options` say otherwise. */
export function clusterWith(liar: number | readonly number[], name: string, options: LyingOptions = {}): LyingCluster {
  const liars = typeof liar === "number" ? [liar] : liar;
  const { seed, isWatched = false, ...rest } = options;
  const cluster = new TestCluster(rest);
  for (const id of liars) {
    const context = contextOf(cluster.configs[id] as ReplicaConfig, liars, seed);
    cluster.behaviours.set(id, createPbftBehaviour(name, { ...context, isWatched }));
  }
  const sent: Envelope[] = [];
  cluster.meddle = (envelope) => {
    if (envelope.from.role === "replica" && liars.includes(envelope.from.id)) sent.push(envelope);
    return [envelope];
  };
  return { cluster, sent };
}

/** Watches the correct replicas, and throws at the first violation of safety. */
export function watched(cluster: TestCluster): Safety {
  return new Safety(
    cluster,
    cluster.configs.map(({ self }) => self).filter((id) => !cluster.behaviours.has(id)),
  );
}

export function ofKind<K extends PbftMessage["kind"]>(
  sent: readonly Envelope[],
  kind: K,
): { readonly to: number; readonly message: Extract<PbftMessage, { kind: K }>; readonly signed: PbftSigned }[] {
  return sent.flatMap(({ to, signed }) =>
    signed.kind === kind ? [{ to: to.id, message: signed.message as Extract<PbftMessage, { kind: K }>, signed }] : [],
  );
}

export function digestsOf(sent: readonly Envelope[], kind: "pre-prepare" | "prepare" | "commit", seq: number): Set<string> {
  return new Set(ofKind(sent, kind).flatMap(({ message }) => (message.seq === seq ? [message.digest] : [])));
}

/** Returns the batches that correct replicas executed, by sequence number. */
export function executedDigests(cluster: TestCluster): Map<number, Set<string>> {
  const executed = new Map<number, Set<string>>();
  for (const { self } of cluster.configs) {
    if (cluster.behaviours.has(self)) continue;
    for (const { seq, digest } of cluster.effectsOf(self, "executed"))
      executed.set(seq, (executed.get(seq) ?? new Set()).add(digest));
  }
  return executed;
}

export function refusals(cluster: TestCluster, id: number): Set<string> {
  return new Set(cluster.effectsOf(id, "dropped").map(({ reason }) => reason));
}
