import { type Classic, DEFAULT_ROUND_MS, INSTANCES_KEPT, roundsOf, timingOf } from "@bft/core/classics";
import { Instances } from "@bft/observe";
import {
  type ClusterConfig,
  ClusterPaths,
  ClusterTrace,
  keptInstanceVerdict,
  quorumsOf,
  replicaProcess,
  TraceFollower,
  traceNow,
} from "@bft/replica";
import type { Cluster } from "../folder/cluster.ts";

/** Without a clock, a message counts as lost after the time of so many rounds. */
const OVERDUE_ROUNDS = 8;
/** Replicas write their traces a moment later. */
const WRITING_MS = 1_000;
/** A follower begins with at most this much of each trace. */
const PAST_BYTES = 1 << 20;

/** An instance in which nothing happens for this long has lost a message, or has a replica that sleeps. */
export function overdueMsOf(config: ClusterConfig, classic: Classic): number {
  const rounds = timingOf(classic) === "synchronous rounds" ? roundsOf(classic, quorumsOf(config)) + 2 : 0;
  return Math.max(rounds, OVERDUE_ROUNDS) * (config.roundMs ?? DEFAULT_ROUND_MS) + WRITING_MS;
}

function noInstances(config: ClusterConfig, classic: Classic): Instances {
  return new Instances(classic, quorumsOf(config), overdueMsOf(config, classic));
}

/** Each call of the result reads what the replicas have added to their traces, and returns the latest instances. */
export function followInstances({ dir, config }: Cluster, classic: Classic): () => Instances {
  const instances = noInstances(config, classic);
  const followers = config.replicas.map(({ id }) => new TraceFollower(new ClusterPaths(dir).trace(id), id, config.clusterId));
  let bytesMax = PAST_BYTES;
  return () => {
    instances.now = traceNow();
    for (const [id, follower] of followers.entries()) {
      const isDown = replicaProcess(dir, id) === null;
      const { events, skipped } = follower.read(bytesMax);
      if (skipped !== null && events[0] !== undefined) instances.omitBefore(events[0].at);
      for (const event of [...events, ...(isDown ? follower.ended() : [])]) instances.observe(event);
    }
    bytesMax = Number.POSITIVE_INFINITY;
    instances.keepLatest(2 * INSTANCES_KEPT);
    return instances;
  };
}

/** All instances in a cluster's traces. `trace` has been read to its end. */
export function readInstances(
  { dir, config }: Cluster,
  classic: Classic,
): Readonly<{ instances: Instances; trace: ClusterTrace }> {
  const instances = noInstances(config, classic);
  const down = config.replicas.filter(({ id }) => replicaProcess(dir, id) === null);
  const at = traceNow();
  const trace = new ClusterTrace(dir, config, at, { kind: "judged" });
  // No process records its own crash, so it gets the time of the replica's last event.
  const lastAt = new Map<number, number>();
  const crash = (replica: number) => instances.observe({ kind: "crashed", replica, at: lastAt.get(replica) ?? at });
  for (const event of trace.events()) {
    if (event.kind === "crashed") crash(event.replica);
    else instances.observe(event);
    if ("replica" in event) lastAt.set(event.replica, event.at);
  }
  for (const { id } of down) crash(id);
  for (const { since } of trace.cutTraces()) instances.omitBefore(since ?? at);
  for (const number of instances.numbers()) {
    const kept = keptInstanceVerdict(dir, number);
    if (kept !== null) instances.earlier.set(number, kept);
  }
  instances.now = at;
  return { instances, trace };
}
