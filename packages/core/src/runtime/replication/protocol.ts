import type { MessageBase, Ports, Signed } from "../../base/messages.ts";
import type { CertificateSize, QuorumSystem } from "../../base/quorum.ts";
import type { MessageCodec } from "../../base/wire/schema.ts";
import type { Service } from "../../state/service.ts";
import type { Classic } from "../classic/interface.ts";
import type { Machine } from "../machine.ts";
import type { RuntimeProtocol } from "../one-file/expanded.ts";
import type { MessageTable } from "../one-file/table/table.ts";
import type { Telling } from "../trace/telling.ts";
import type { ClientRules } from "./client-types.ts";
import type { BatchLimits, ReplicaConfig } from "./config.ts";
import type { Explanations, ProtocolWords } from "./explanations.ts";
import type { SavedState } from "./replica-base.ts";

export type ProtocolName = string;

/**
 * How a protocol is written and run. A package that decides by it has a table (`familyTable`).
 * - `machine`: a machine that does its own bookkeeping, such as PBFT, Raft, or a user's module without certificates.
 * - `oneFile`: rules with certificates, which the runtime runs, such as HotStuff.
 * - `dag`: such rules whose messages link to each other, such as Bullshark.
 * - `singleShot`: rules that decide once and have no log, such as phase king.
 * - `program`: a user's program in any language, which doesn't report its views.
 */
export type Family = "machine" | "oneFile" | "dag" | "singleShot" | "program";

/** Distinguishes the path of a user's own module from the name of a built-in protocol, service or lie. */
export function isCustomModule(name: string): boolean {
  return /[\\/]|\.[cm]?[jt]s$/.test(name);
}

/** The kinds of messages that carry a MAC instead of a signature, in a cluster with MACs. */
export function kindsWithMac({ macs = [] }: Pick<Protocol, "macs">): readonly string[] {
  return [...macs, "reply"];
}

export function macRule(protocol: Pick<Protocol, "codec" | "macs">): (payload: Uint8Array) => boolean {
  const kinds: ReadonlySet<string | null> = new Set(kindsWithMac(protocol));
  return (payload) => kinds.has(protocol.codec.kindOf(payload));
}

/** Null if the protocol accepts stakes. */
export function whyNoStakes({ name, title, acceptsStakes }: Pick<Protocol, "name" | "title" | "acceptsStakes">): string | null {
  if (acceptsStakes === true) return null;
  if (isCustomModule(name) || name === title)
    return `${name} does not declare that it accepts stakes; see docs/reference/runtime.md`;
  return `${title} gives each replica one vote, and accepts no stakes; choose a protocol that does, such as tendermint`;
}

/** `isUnproven`: the operations have another digest. They may name `digest` only while nothing else does. */
export type CarriedBatch = Readonly<{ seq: number; digest: string; operations: readonly string[]; isUnproven?: boolean }>;

export interface Protocol<M extends MessageBase = MessageBase> {
  readonly name: ProtocolName;
  readonly title: string;
  readonly family: Family;
  readonly words: ProtocolWords;
  readonly toleratesLies: boolean;
  /** True if replicas can answer reads without ordering them (TOCS '02 §6.1). */
  readonly hasFastReads: boolean;
  readonly codec: MessageCodec<M>;
  /** The messages that are never shown to a third replica. Like replies, they can carry MACs instead of signatures. */
  readonly macs?: readonly M["kind"][];
  /** The fewest replicas that tolerate so many faults, such as 3f+1. */
  replicasFor(faults: number): number;
  /** True if it tolerates lies with 3f+1 replicas, and can also run with fewer, to show what then breaks (sizes.ts). */
  readonly runsWithTooFew?: boolean;
  /** Null if the view does not determine the leader. */
  leaderOf(view: number, replicas: number): number | null;
  /** True if replicas can have different stakes. */
  readonly acceptsStakes?: boolean;
  /** f in a cluster with these stakes, if that is not the most stake below a third. */
  readonly faultyStake?: (stakes: readonly number[]) => number;
  /** For a cluster that might have stakes or too few replicas, call `quorumsIn` (sizes.ts). */
  quorums(replicas: number, faults: number, stakes?: readonly number[]): QuorumSystem;
  /** The largest checkpoint interval that keeps every message within its size limit. */
  checkpointIntervalMax(system: QuorumSystem): number;
  /** Names a kind of message that might not fit into a frame in this cluster. Null if all fit. */
  whyTooLarge?(system: QuorumSystem, limits: BatchLimits & Pick<ReplicaConfig, "checkpointInterval">): string | null;
  /** @throws RangeError if `reads` is `fast` without `hasFastReads` */
  clientRules(system: QuorumSystem, reads: "ordered" | "fast"): ClientRules;
  /** @throws RangeError on a bad configuration, RecoveryError or NewerError if the saved data cannot be read */
  replica(config: ReplicaConfig, ports: Ports, service: Service, saved: SavedState): Machine<M>;
  /** True if acknowledging a sequence number also acknowledges all lower ones. */
  readonly acknowledgesPrefix: boolean;
  readonly explanations: Explanations;
  readonly telling: Telling<M>;
  /** Set if the protocol solves a problem once in each instance. It then has no log, service or clients. */
  readonly classic?: Classic;
  /**
   * For users' own lies.
   * `read` converts a message to the form that the protocol's module uses, and `write` converts it back.
   */
  readonly plain?: {
    read(message: M): MessageBase;
    write(lie: MessageBase, truth: M): M;
    /** For each certificate, the kind of its votes, and the fields that they have in common. */
    readonly certificates: Readonly<Record<string, CertificateSize & { readonly of: string; readonly same: readonly string[] }>>;
    /** Null if the protocol does not declare its messages. */
    readonly table: MessageTable | null;
    /** The rules themselves, for a search that runs them without bytes and disks. */
    readonly module: RuntimeProtocol;
  };
  /** Lets diagrams name a batch before it is executed. */
  batchesIn?(signed: Signed<M>, ports: Pick<Ports, "hash">): readonly CarriedBatch[];
}
