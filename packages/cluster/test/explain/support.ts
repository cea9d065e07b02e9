import type { ProtocolName, SlotStatus } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { LinkFault } from "@bft/net";
import type { ClusterConfig, ReplicaStatus } from "@bft/replica";
import { type Explanation, explainSlot } from "../../src/explain/explain.ts";
import { type ExplainKind, situationOf } from "../../src/explain/situation.ts";
import type { Subject } from "../../src/explain/subject.ts";
import { noTrace, type TraceFacts } from "../../src/explain/trace-search.ts";
import { ONLY_OPERATOR } from "../../src/model/links.ts";
import { newModel, observe, type WatchAction } from "../../src/model/observe.ts";
import { facts, isDown, isPaused, reported, runs, START_MS, type StatusOther, slot, status } from "../support/fixtures.ts";

export const SEQ: Subject = { kind: "seq", seq: 12 };
export const REQUEST: Subject = { kind: "request", client: 3, timestamp: 17 };

/** The status that a replica reports, unless it is down, paused or on another machine. */
export type Reported = StatusOther | "down" | "paused" | "elsewhere";

export interface Setting {
  readonly protocol?: ProtocolName;
  readonly replicas: readonly Reported[];
  readonly trace?: Partial<TraceFacts>;
}

/** Only the parts of a configuration that explanations use. */
function configOf(protocol: ProtocolName, n: number): ClusterConfig {
  const config = {
    protocol,
    replicas: Array.from({ length: n }),
    faults: Math.floor((n - 1) / (protocol === "pbft" ? 3 : 2)),
    clients: Array.from({ length: 16 }),
    limits: { checkpointInterval: 128, pipelineDepth: 8 },
    reads: "ordered",
    auth: "signatures",
  };
  return config as unknown as ClusterConfig;
}

/** Explains `subject` in a cluster with these replicas. The traces are empty unless `trace` says otherwise. */
export function explained(subject: Subject, { protocol = "pbft", replicas, trace = {} }: Setting): Explanation {
  const n = replicas.length;
  const config = configOf(protocol, n);
  const { quorum } = protocolNamed(protocol).quorums(n, config.faults);
  const actions = replicas.flatMap((each, id): WatchAction[] => {
    if (each === "down") return [isDown(id)];
    if (each === "elsewhere") return [{ kind: "unreached", id, atMs: START_MS, why: ONLY_OPERATOR, isNews: false }];
    if (each === "paused") return [runs(id), reported({ ...status(id, n), protocol }), isPaused(id)];
    const { machine, ...other } = each;
    return [runs(id), reported({ ...status(id, n, { ...other, machine: { quorum, ...machine } }), protocol })];
  });
  const addresses = replicas.map((_, id) => `127.0.0.1:${40_000 + id}`);
  const isSpread = replicas.includes("elsewhere");
  const model = actions.reduce(
    observe,
    newModel({ ...facts(), protocol, quorum, faults: config.faults, addresses, isSpread }, START_MS),
  );
  return explainSlot(situationOf(config, model, subject, { ...noTrace(null), ...trace }));
}

/** A replica that has executed everything up to `lastExecuted` and reports these slots. */
export function at(lastExecuted: number, slots: readonly SlotStatus[] = [], other: StatusOther = {}): StatusOther {
  return { ...other, machine: { lastExecuted, slots, ...other.machine } };
}

/** Slot 12 with a pre-prepare but no votes, unless `other` says otherwise. */
export function open(other: Partial<SlotStatus>): SlotStatus {
  return slot(12, 4, {
    contains: [{ client: 3, timestamp: 17 }],
    prePrepared: true,
    prepares: [],
    prepared: false,
    commits: [],
    committed: false,
    executed: false,
    ...other,
  });
}

/** The links of replica `id` in a cluster of `n`. Those to `towards` have this fault. */
export function faulty(id: number, n: number, towards: readonly number[], fault: Partial<LinkFault>): ReplicaStatus["links"] {
  const sound: LinkFault = { cut: false, delayMs: 0, jitterMs: 0, drop: 0, duplicate: 0, reorder: 0 };
  return status(id, n).links.map((link) => (towards.includes(link.replica) ? { ...link, fault: { ...sound, ...fault } } : link));
}

/** A situation and its expected explanation. */
export interface Case extends Setting {
  readonly title: string;
  readonly subject: Subject;
  readonly kind: ExplainKind;
  readonly section: string | null;
  /** The complete sentence. */
  readonly verdict: string;
  /** A sentence that must be among the causes. */
  readonly cause?: string;
  /** A sentence that must be among the next events. */
  readonly next?: string;
  readonly advice?: string | null;
}

export function allFour(each: Reported): readonly Reported[] {
  return [each, each, each, each];
}

/** A replica that has executed everything up to 12 and still reports slot 12. */
export const executed = at(12, [slot(12)]);

/** A replica at which the request is waiting. */
export const waits = { machine: { waiting: [{ client: 3, timestamp: 17 }], queued: 1, lastExecuted: 11 } };

/** The digest of another batch. */
export const other = "cd".repeat(32);

export const timer = (dueInMs: number) => [{ timer: "view-change", dueInMs }];
