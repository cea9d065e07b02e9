import type { SlotStatus } from "@bft/core";
import type { ReplayProgress, ReplicaEvent, ReplicaStatus } from "@bft/replica";
import type { ClusterFacts, ClusterModel } from "../../src/model/model.ts";
import { newModel, observe, type WatchAction } from "../../src/model/observe.ts";

export const START_MS = 1_760_000_000_000;

export function facts(faults = 1): ClusterFacts {
  const addresses = Array.from({ length: 3 * faults + 1 }, (_, id) => `127.0.0.1:${40_000 + id}`);
  const common = {
    dir: ".bft",
    clusterId: "00".repeat(16),
    protocol: "pbft",
    service: "kv",
    auth: "signatures",
    crypto: "native",
    isSpread: false,
    isTraced: true,
  } as const;
  return { ...common, faults, quorum: 2 * faults + 1, addresses };
}

/** Three replicas of a protocol that trusts its leader. Replica 0 leads unless `other` says otherwise. */
export function crashTolerantCluster(
  protocol: "raft" | "multipaxos",
  other: Partial<ReplicaStatus["machine"]> = {},
  cuts: readonly Pair[] = [],
): ClusterModel {
  const addresses = [0, 1, 2].map((id) => `127.0.0.1:${40_000 + id}`);
  const model = newModel({ ...facts(), protocol, quorum: 2, addresses }, START_MS);
  return [0, 1, 2].reduce(
    (seen, id) => observe(seen, reported({ ...statusWithCuts(cuts, () => ({ quorum: 2, ...other }))(id, 3), protocol })),
    model,
  );
}

/** A slot that all `n` replicas have executed, unless `other` says otherwise. */
export function slot(seq: number, n = 4, other: Partial<SlotStatus> = {}): SlotStatus {
  const everybody = Array.from({ length: n }, (_, id) => id);
  return {
    seq,
    view: 0,
    digest: "ab".repeat(32),
    requests: 1,
    operations: 1,
    contains: [{ client: 0, timestamp: seq }],
    prePrepared: true,
    prepares: everybody,
    prepared: true,
    commits: everybody,
    committed: true,
    executed: true,
    contrary: [],
    ...other,
  };
}

export interface StatusOther extends Omit<Partial<ReplicaStatus>, "machine"> {
  readonly machine?: Partial<ReplicaStatus["machine"]>;
}

/** The status of an idle, honest replica in a cluster of `n`. */
export function status(id: number, n = 4, { machine, ...other }: StatusOther = {}): ReplicaStatus {
  return {
    id,
    pid: 1000 + id,
    protocol: "pbft",
    service: "kv",
    behaviour: null,
    uptimeMs: 5000,
    cpuMs: 400,
    diskMs: 50,
    signatures: { made: 100, checked: 100 },
    machine: {
      view: 0,
      primary: 0,
      isPrimary: id === 0,
      viewChange: null,
      lastExecuted: 0,
      lowWaterMark: 0,
      highWaterMark: 256,
      queued: 0,
      waiting: [],
      wants: [],
      checkpointVotes: [],
      checkpoint: { seq: 0, stateDigest: "00".repeat(32) },
      abstaining: null,
      transfer: null,
      slots: [],
      quorum: 2 * ((n - 1) / 3) + 1,
      retained: { slots: 0, votes: 0, requests: 0, batches: 0, viewChanges: 0, checkpointVotes: 0, snapshots: 1 },
      ...machine,
    },
    links: Array.from({ length: n }, (_, replica) => ({
      replica,
      connected: true,
      queuedBytes: 0,
      problem: null,
      fault: null,
      faultCounts: { cut: 0, dropped: 0, delayed: 0, duplicated: 0, reordered: 0, overflowed: 0 },
    })).filter(({ replica }) => replica !== id),
    clientsConnected: 0,
    messagesIn: 100,
    messagesOut: 100,
    bytesIn: 0,
    bytesOut: 0,
    refused: {},
    dropped: {},
    againstPeers: {},
    timers: [],
    convicted: [],
    metrics: null,
    asks: false,
    filtersKindLists: true,
    operationsExecuted: 0,
    liesTold: 0,
    // A replica reports since when it has lied.
    ...((other.liesTold ?? 0) > 0 && { lied: { afterSeq: 0, clusterId: facts().clusterId } }),
    memory: { residentBytes: 70_000_000, heapUsedBytes: 20_000_000, heapLimitBytes: 2 ** 32, heapAlmostFull: false },
    ...other,
  };
}

export function reported(of: ReplicaStatus, atMs = START_MS, events: readonly ReplicaEvent["event"][] = []): WatchAction {
  return { kind: "status", id: of.id, atMs, status: of, events: events.map((event) => ({ atMs, event })) };
}

export function runs(id: number, atMs = START_MS): WatchAction {
  return { kind: "process", id, atMs, process: "running", pid: 1000 + id, replay: null, whyDown: null };
}

export function isDown(id: number, atMs = START_MS, whyDown: string | null = null): WatchAction {
  return { kind: "process", id, atMs, process: "down", pid: null, replay: null, whyDown };
}

/** The process is running, but it did not answer a request for its status. */
export function isBusy(id: number): WatchAction {
  return { kind: "lost", id, atMs: START_MS };
}

export function starts(id: number, replay: ReplayProgress | null): WatchAction {
  return { kind: "process", id, atMs: START_MS, process: "starting", pid: 2000 + id, replay, whyDown: null };
}

export function isPaused(id: number): WatchAction {
  return { kind: "process", id, atMs: START_MS, process: "paused", pid: 1000 + id, replay: null, whyDown: null };
}

export function seen(actions: readonly WatchAction[], faults = 1): ClusterModel {
  return actions.reduce(observe, newModel(facts(faults), START_MS));
}

/** All 3f+1 replicas are running, and each reports what `of` returns for it. */
export function allUp(faults = 1, of: (id: number, n: number) => ReplicaStatus = status): WatchAction[] {
  const n = 3 * faults + 1;
  return Array.from({ length: n }, (_, id) => [runs(id), reported(of(id, n))]).flat();
}

type Pair = readonly [number, number];

/** The status of an honest replica. The links between these pairs of replicas are cut. */
export function statusWithCuts(cuts: readonly Pair[], machine: (id: number) => StatusOther["machine"] = () => ({})) {
  return (id: number, n: number): ReplicaStatus => {
    const { links, ...other } = status(id, n, { machine: machine(id) ?? {} });
    const isCut = (to: number) => cuts.some((pair) => pair.includes(id) && pair.includes(to));
    return { ...other, links: links.map((link) => ({ ...link, fault: isCut(link.replica) ? CUT : null })) };
  };
}

const CUT = { cut: true, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };

export function unauthenticated<M extends { readonly facts: ClusterFacts }>(model: M): M {
  return { ...model, facts: { ...model.facts, auth: "none" } };
}
