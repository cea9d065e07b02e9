import type { ClientId, ReplicaId, SeqNum, SessionId, Timestamp, View } from "../ids.js";
import type { OperationResult, Ports, Signed, SignedOf } from "../machine.js";
import type { ClientMessage } from "./messages.js";
import type { Beginning, Successor } from "./succession-messages.js";

export interface ClientRules {
  /** Number of matching replies that confirm a result: a quorum if reads are fast, else f+1 if f replicas can lie, else 1. */
  readonly answers: number;
  /** Number of replicas that can lie. If more replicas than this say the same thing, at least one of them is correct. */
  readonly liars: number;
  /** At least this many replicas eventually answer. */
  readonly quorum: number;
  /** Who gets a request first: the primary of the latest known view, the last replica that answered (the leader), or all replicas. */
  readonly asks: "primary-of-view" | "who-answered" | "all";
}

export interface ClientConfig extends ClientRules {
  readonly self: ClientId;
  readonly replicas: number;
  /** How many requests can be outstanding. This must equal the replicas' `clientWindow`. */
  readonly window: number;
  /** How long to wait for the primary before the request goes to all replicas (§4.1). The wait doubles with each attempt. */
  readonly retryMs: number;
  /** A random number that is different for each program that uses this client's key. */
  readonly session: SessionId;
  /** The client's last executed timestamp: 0 in a new cluster, null if the client must ask the replicas. */
  readonly after: Timestamp | null;
  /**
   * `ordered`: reads are ordered like writes (§4.1). `fast`: a read asks all replicas for their current state. Unlike in
   * TOCS '02 §5.1.3, writes then also need a quorum of matching replies. Otherwise, a later read could miss a write (Berger, Reiser,
   * Bessani, SRDS '21). So all clients of a cluster must use the same setting.
   */
  readonly reads: "ordered" | "fast";
}

export type ClientInput =
  /** `readOnly`: the operations change nothing. `replies`: if this is `enough`, not all replicas have to reply. */
  | {
      readonly kind: "submit";
      readonly operations: readonly string[];
      readonly readOnly?: boolean;
      readonly replies?: "all" | "enough";
      readonly inOrder?: boolean;
    }
  | { readonly kind: "message"; readonly signed: SignedOf<ClientMessage | Successor> }
  | { readonly kind: "timer-fired"; readonly timer: string }
  /** Switches the client to the cluster that has succeeded its old cluster. The client has no links to the new replicas yet. */
  | { readonly kind: "succeed"; readonly rules: ClientRules; readonly replicas: number; readonly ports: Ports }
  /** `hint` is the view that the replica reports. It helps the client to guess the primary. */
  | { readonly kind: "link"; readonly replica: ReplicaId; readonly up: boolean; readonly hint: number | null };

export type ClientEffect =
  | { readonly kind: "send"; readonly to: ReplicaId; readonly signed: SignedOf<ClientMessage> }
  | { readonly kind: "start-timer"; readonly timer: string; readonly delayMs: number }
  | { readonly kind: "cancel-timer"; readonly timer: string }
  | { readonly kind: "submitted"; readonly timestamp: Timestamp }
  /** Enough replicas gave matching replies, so the result is correct (§4.1). This happens once per request. */
  | { readonly kind: "accepted"; readonly outcome: Outcome }
  /** The request was submitted again, because a read got no quorum, or another program with this key began its session first. */
  | { readonly kind: "fell-back"; readonly from: Timestamp; readonly to: Timestamp }
  /** The client's cluster has ended, and another one continues. The host must answer with `succeed`. */
  | ({ readonly kind: "succeeded"; readonly proof: Signed } & Beginning)
  /** `complete` is true once all expected replicas have answered. */
  | { readonly kind: "answered"; readonly timestamp: Timestamp; readonly replica: ReplicaId; readonly complete: boolean }
  | { readonly kind: "dropped"; readonly from: ReplicaId; readonly reason: ClientDropReason };

export interface Outcome {
  readonly timestamp: Timestamp;
  readonly operations: readonly string[];
  readonly results: readonly OperationResult[];
  readonly seq: SeqNum;
  /** False for an unordered read. In that case, `seq` says when the data last changed. */
  readonly ordered: boolean;
  readonly view: View;
  readonly agreed: readonly ReplicaId[];
  readonly disagreed: readonly Readonly<{ replica: ReplicaId; results: readonly OperationResult[]; seq: SeqNum }>[];
  readonly silent: readonly ReplicaId[];
}

export type ClientDropReason =
  | "not-a-reply"
  | "not-for-this-client"
  | "not-outstanding"
  | "other-session"
  | "results-count"
  | "successor-not-proven"
  | "duplicate";
