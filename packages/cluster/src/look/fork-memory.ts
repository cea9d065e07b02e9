import { isDeepStrictEqual } from "node:util";
import { reasonOf, whyUnwritable } from "@bft/basics/cli-error";
import { orNull } from "@bft/basics/errors";
import { classicNamed } from "@bft/core/protocols";
import {
  adoptLiar,
  ClusterPaths,
  type Fork,
  keepFork,
  keptFork,
  keptLiars,
  type Lineage,
  showsLie,
  showsLieBefore,
} from "@bft/replica";
import type { Cluster } from "../folder/cluster.ts";
import { modelNow } from "../model/clock.ts";
import { saysMore, wasCorrectAt } from "../model/fork.ts";
import type { WatchAction } from "../model/observe.ts";

export function recallLiars(cluster: Cluster): WatchAction<"liars"> {
  return { kind: "liars", atMs: modelNow(), liars: keptLiars(cluster) };
}

export function savedFork(cluster: Cluster): Fork | null {
  return rememberFork(cluster, null).fork;
}

/**
 * Saves the fork that a `ClusterWatch` has `seen`, and returns the one that the folder has then.
 * Never throws, because a damaged or read-only file must not keep anybody from looking at a cluster or stopping it.
 */
export function rememberFork(cluster: Cluster, seen: Fork | null): WatchAction<"fork"> {
  const known = (fork: Fork | null, problem: string | null = null) =>
    ({ kind: "fork", atMs: modelNow(), fork, problem }) as const;
  // Each instance of a classic has a verdict of its own.
  if (classicNamed(cluster.config.protocol) !== null) return known(null);
  let kept: Fork | null;
  try {
    kept = reviewedFork(cluster);
  } catch (error) {
    return known(seen, reasonOf(error));
  }
  if (seen === null || !saysMore(seen, kept)) return known(kept);
  const fork = withUnrecordedLies(cluster, seen);
  if (!saysMore(fork, kept)) return known(kept);
  try {
    keepFork(cluster, fork, saysMore);
    return known(keptFork(cluster) ?? fork);
  } catch (error) {
    return known(fork, `the fork could not be saved for later commands: ${whyUnwritable(error)}`);
  }
}

/** The forks that the traces have confirmed. A watch asks again and again, and traces are slow to read. */
const confirmed = new Set<string>();

/**
 * The fork that the folder has. Release 0.11.0 forgot a lie at the liar's restart, and then saved the liar's fork as
 * one of correct replicas. If a trace proves that, this corrects the file.
 * @throws ClusterError if the file is damaged
 */
export function reviewedFork(cluster: Lineage): Fork | null {
  const fork = keptFork(cluster);
  const key = JSON.stringify([cluster.dir, cluster.config.clusterId, fork]);
  if (fork === null || !fork.areCorrect || confirmed.has(key)) return fork;
  const hasLied = (id: number) => showsLieBefore(new ClusterPaths(cluster.dir).trace(id), cluster.config.clusterId, fork.seq);
  if (!fork.replicas.some(hasLied)) {
    confirmed.add(key);
    return fork;
  }
  const corrected = { ...fork, areCorrect: false };
  orNull(() => keepFork(cluster, corrected, (_, known) => isDeepStrictEqual(known, fork)));
  return corrected;
}

/** Only the traces show a lie under an earlier release. They are slow to read, so only a new fork leads here. */
function withUnrecordedLies(cluster: Cluster, fork: Fork): Fork {
  if (!fork.areCorrect) return fork;
  const recorded = keptLiars(cluster);
  const isTracedLiar = (id: number) => showsLie(new ClusterPaths(cluster.dir).trace(id), cluster.config.clusterId);
  const unrecorded = fork.replicas.filter((id) => !recorded.some((liar) => liar.id === id) && isTracedLiar(id));
  for (const id of unrecorded) adoptLiar(cluster, id);
  return { ...fork, areCorrect: unrecorded.length === 0 && fork.replicas.every((id) => wasCorrectAt(fork.seq, id, recorded)) };
}
