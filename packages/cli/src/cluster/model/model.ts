import type { SlotStatus } from "@bft/core";
import { trustsLeader } from "@bft/core/protocols";
import { isSpread, type ReplayProgress, type ReplicaStatus } from "@bft/replica";
import { median } from "../../command-line/median.js";
import type { Tone } from "../../terminal/line.js";
import { type Cluster, quorumOf } from "../cluster.js";

export type ClusterFacts = Readonly<ReturnType<typeof factsOf>>;

export interface ObservedProcess {
  /** `elsewhere`: the replica belongs to another machine and does not answer, so this program cannot tell whether it runs. */
  readonly process: "unknown" | "starting" | "running" | "paused" | "down" | "elsewhere";
  readonly pid: number | null;
  readonly replay: ReplayProgress | null;
  readonly whyDown: string | null;
}

/** A replica's process and the latest status that the replica reported. All times are from this machine's clock. */
export interface Observation extends ObservedProcess {
  readonly id: number;
  /** Why nothing is known about a replica `elsewhere`, in one clause. */
  readonly whyUnknown: string | null;
  readonly stateSinceMs: number | null;
  readonly status: ReplicaStatus | null;
  readonly heardAtMs: number | null;
  /** A paused process does not answer, although its sockets stay open. */
  readonly answers: boolean;
  /** True if the process is running but did not answer in time. */
  readonly busy: boolean;
  /** True if the replica has ever told a lie, even if its process has restarted since. */
  readonly hasLied: boolean;
  /** The counters of the last two seconds. */
  readonly samples: readonly Sample[];
  readonly slots: readonly SlotStatus[];
}

export type Sample = Readonly<Record<"atMs" | "messages" | "operations", number>>;

export interface Past {
  readonly moments: readonly Moment[];
  /** The durations, in milliseconds, of the client round trips that ended after the newest `Moment`. */
  readonly roundTrips: readonly number[];
}

interface Moment {
  /** Unix time, in seconds, at the end of this second. */
  readonly second: number;
  readonly operations: number | null;
  /** The median client round trip in this second, or null if there were none. */
  readonly roundTripMs: number | null;
}

export interface FeedEntry {
  /** The time of the event, or of the first one if the entry combines several. */
  readonly atMs: number;
  readonly tone: Tone;
  /** Entries with equal keys report the same event. */
  readonly key: string;
  /** The replicas that reported the event. Empty for executions and for notes from this program. */
  readonly replicas: readonly number[];
  readonly text: string;
  readonly executed: ExecutedRange | null;
}

/** `untilMs` is the time of the latest batch. */
export type ExecutedRange = Readonly<Record<"from" | "to" | "view" | "operations" | "untilMs", number>>;

export interface Feed {
  readonly entries: readonly FeedEntry[];
  readonly executedTo: number;
  /** The first operation of each recent batch. The dashboard uses it as the batch's name. */
  readonly firsts: readonly { readonly seq: number; readonly operation: string }[];
}

export interface ClusterModel {
  readonly facts: ClusterFacts;
  readonly replicas: readonly Observation[];
  readonly feed: Feed;
  readonly nowMs: number;
  /** The time of the latest progress, or the time when requests started to wait, whichever is later. Null if no requests are waiting. */
  readonly waitingSinceMs: number | null;
  readonly changingSinceMs: number | null;
  readonly past: Past;
  /** The highest executed sequence number. While it grows, the cluster is making progress. */
  readonly executedTo: number;
}

export function factsOf({ dir, config }: Pick<Cluster, "dir" | "config">) {
  const { clusterId, protocol, service, faults, replicas, auth, crypto } = config;
  const addresses = replicas.map(({ host, port }) => `${host}:${port}`);
  const facts = { dir, clusterId, protocol, service, faults, quorum: quorumOf(config), addresses, auth, crypto };
  return { ...facts, isSpread: isSpread(config) };
}

export type Reporter = Observation & Readonly<{ status: ReplicaStatus; heardAtMs: number }>;

export function isHonest(replica: Observation): replica is Reporter {
  return replica.answers && replica.status?.behaviour === null;
}

export function isLying(replica: Observation): replica is Reporter {
  return replica.answers && replica.status !== null && replica.status.behaviour !== null;
}

export function credible(replicas: readonly Observation[]): readonly Reporter[] {
  const honest = replicas.filter(isHonest);
  return honest.length > 0 ? honest : replicas.filter(isLying);
}

/** True if the replica has no records, and is still asking the other replicas whether it has voted before. */
export function asks({ answers, status }: Observation): boolean {
  return answers && status?.asks === true;
}

export function votes(replica: Observation): replica is Reporter {
  return isHonest(replica) && replica.status.machine.abstaining === null && !asks(replica);
}

export function stateOf(replica: Observation) {
  if (replica.process === "paused" || replica.process === "down" || replica.process === "starting") return replica.process;
  if (replica.process === "elsewhere") return "unknown";
  if (replica.busy) return "busy";
  if (replica.status === null || asks(replica)) return "starting";
  if (isLying(replica)) return "lying";
  if (replica.status.machine.abstaining) return "abstaining";
  if (replica.status.machine.transfer) return "catching-up";
  return replica.status.machine.isPrimary ? "primary" : "backup";
}

export const LOST_DISK = "has no record of its earlier votes, so it does not vote until the others have let it join again";

export function hasNotReported({ process, status, busy }: Observation): boolean {
  return process === "unknown" || (process === "running" && status === null && !busy);
}

/** Maps each convicted replica to the honest replicas that hold proof against it. All ids are in ascending order. */
export type Convictions = ReadonlyMap<number, readonly number[]>;

export function convictionsOf(replicas: readonly Observation[]): Convictions {
  const honest = replicas.filter(isHonest);
  const proofs = replicas.map(({ id }) => {
    const holders = honest.filter(({ status }) => status.convicted.includes(id));
    return [id, holders.map((holder) => holder.id)] as const;
  });
  return new Map(proofs.filter(([, holders]) => holders.length > 0));
}

/** Returns how many messages or operations the replica handled per second, or null if it does not answer. */
export function rateOf({ samples }: Observation, counter: "messages" | "operations"): number | null {
  const [first, last] = [samples[0], samples.at(-1)];
  if (!first || !last || last.atMs <= first.atMs) return null;
  return ((last[counter] - first[counter]) * 1000) / (last.atMs - first.atMs);
}

/** Returns operations per second, as the median of the honest replicas. One outlier has no effect. */
export function throughput(replicas: readonly Observation[]): number | null {
  return median(replicas.filter(isHonest).flatMap((replica) => rateOf(replica, "operations") ?? []));
}

/** Returns the view that most honest replicas are in, or null. In PBFT, replicas in the middle of a view change do not count. */
export function currentView(replicas: readonly Observation[]): number | null {
  const views = replicas
    .filter(isHonest)
    .flatMap(({ status: { protocol, machine } }) => (trustsLeader(protocol) || machine.viewChange === null ? machine.view : []));
  const count = (view: number) => views.filter((each) => each === view).length;
  return views.toSorted((a, b) => count(b) - count(a) || b - a)[0] ?? null;
}

export function currentPrimary(replicas: readonly Observation[]): Observation | null {
  const view = currentView(replicas);
  const [leader] = replicas
    .filter(isHonest)
    .flatMap(({ status: { machine } }) => (machine.view === view ? (machine.primary ?? []) : []));
  return replicas[leader ?? -1] ?? null;
}
