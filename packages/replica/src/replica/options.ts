import type { Beginning, Identity, MessageBase, NamedLog, Ports, ReplicaConfig, ReplicaId, Service, Snapshot } from "@bft/core";
import type { Behaviour, EndedCluster, Keyring, PeerAddress } from "@bft/net";
import type { Logger } from "pino";
import type { ReplicaEvent } from "../admin/status.js";
import type { ClusterConfig } from "../cluster/config.js";
import type { ClusterPaths } from "../cluster/paths.js";
import type { ReplicaDisk } from "../disk/replica-disk.js";
import type { MetricsPlace } from "../metrics/server.js";
import type { OwnProcessFile } from "../processes/process-file.js";
import type { HeapWatch } from "./load.js";

export interface BehaviourContext {
  readonly protocol: string;
  readonly config: ReplicaConfig;
  /** Contains only this replica's key, so a liar can't forge the signatures of other replicas. */
  readonly ports: Ports;
  readonly service: Service;
  readonly state: Snapshot;
  /** All replicas that lie together, including this replica, in ascending order of id. */
  readonly accomplices: readonly ReplicaId[];
}

export interface ReplicaProcessOptions {
  readonly dir: string;
  readonly id: number;
  /** The caller supplies the behaviours, because this package has none. @throws Error with a user-facing message */
  readonly behaviour: (name: string, context: BehaviourContext) => Behaviour<MessageBase>;
  readonly local?: LocalSettings | undefined;
  readonly onEvent?: ((event: ReplicaEvent["event"]) => void) | undefined;
}

/** Settings that apply only to the machine of this replica. */
export interface LocalSettings {
  /** By default, the replica listens on all addresses. If its address in `cluster.json` is a loopback address, it listens only there. */
  readonly listen?: { readonly host: string | null; readonly port: number } | undefined;
  /** Addresses at which this machine finds other replicas, if the addresses in `cluster.json` don't work from this machine. */
  readonly peers?: ReadonlyMap<number, Omit<PeerAddress, "id">> | undefined;
  readonly metrics?: MetricsPlace | undefined;
}

/** The log that the replica's record names. */
export type ReplicaLog = NamedLog & { readonly identity: Identity; readonly disk: ReplicaDisk };

export interface ReplicaParts {
  readonly cluster: ClusterConfig;
  /** The earlier clusters of which this replica was a member. */
  readonly ended: readonly EndedCluster[];
  /** Null if the replica only asks the others whether it is new. */
  readonly log: ReplicaLog | null;
  readonly paths: ClusterPaths;
  readonly keyring: Keyring;
  readonly own: OwnProcessFile;
  readonly text: Logger;
  readonly heap: HeapWatch;
}

/** How the cluster has ended (docs/adr/0077). */
export interface Succeeded {
  readonly beginning: Beginning;
  /** The message that proves `beginning`. */
  readonly proof: Uint8Array;
}
