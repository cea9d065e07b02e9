import {
  type Digest,
  type Effect,
  encodeWire,
  type Principal,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  type SeqNum,
  type Signed,
} from "@bft/core";
import {
  type Accept,
  type Accepted,
  type Ballot,
  type Chosen,
  MULTIPAXOS,
  type PaxosDropReason,
  type PaxosMessage,
  type Prepare,
  type Promised,
  paxosCodec,
} from "@bft/core/multipaxos";
import { portsOf } from "../support/keys.ts";
import { effectsIn, LoneReplica, messagesIn } from "../support/lone-replica.ts";

export { requestOf } from "../support/client-messages.ts";
export { messagesIn };

/** A real Multi-Paxos replica. Replica 0 leads ballot 0. */
export class LonePaxos extends LoneReplica<PaxosMessage> {
  constructor(self: number, config?: Partial<ReplicaConfig>, saved?: SavedState) {
    super(MULTIPAXOS, self, config, saved);
  }
}

export function droppedIn(effects: readonly Effect<PaxosMessage>[]): PaxosDropReason[] {
  return effectsIn(effects, "dropped").map(({ reason }) => reason as PaxosDropReason);
}

export function executedIn(effects: readonly Effect<PaxosMessage>[]): Extract<Effect<PaxosMessage>, { kind: "executed" }>[] {
  return effectsIn(effects, "executed");
}

export const ports = portsOf(replicaPrincipal(0 as ReplicaId));

export function signAs<M extends PaxosMessage>(signer: Principal, message: M, attachment: Uint8Array | null = null): Signed<M> {
  const payload = paxosCodec.encode(message);
  return { kind: message.kind, signer, message, payload, signature: portsOf(signer).sign(payload), attachment };
}

export function byReplica<M extends PaxosMessage>(id: number, message: M, attachment: Uint8Array | null = null): Signed<M> {
  return signAs(replicaPrincipal(id as ReplicaId), message, attachment);
}

export interface TestValue {
  readonly bytes: Uint8Array;
  readonly digest: Digest;
}

export function valueOfBytes(bytes: Uint8Array): TestValue {
  return { bytes, digest: ports.hash(bytes) };
}

/** Returns a value with a single command. */
export function valueNamed(name: string, timestamp = 1, client = 0): TestValue {
  return valueOfRequest(`set ${name} 1`, client, timestamp);
}

export const NO_OP = valueOfBytes(encodeWire([]));

/** Returns the value that a leader builds from a single request. */
export function valueOfRequest(operation: string, client = 0, timestamp = 1, oldest = 0): TestValue {
  return valueOfBytes(encodeWire([[client, 0, 0, timestamp, null, [operation], oldest]]));
}

const at = (ballot: number, seq: number) => ({ ballot: ballot as Ballot, seq: seq as SeqNum });

export function prepareOf(ballot: number, from = 1, sender = ballot % 3): Signed<Prepare> {
  return byReplica<Prepare>(sender, { kind: "prepare", ballot: ballot as Ballot, from: from as SeqNum });
}

export interface PromiseParts {
  readonly from?: number;
  readonly low?: number;
  readonly executed?: number;
  readonly complete?: boolean;
}

export function promiseOf(
  acceptor: number,
  ballot: number,
  accepted: readonly (readonly [seq: number, ballot: number, value: TestValue])[] = [],
  { from = 1, low = 0, executed = low, complete = true }: PromiseParts = {},
): Signed<Promised> {
  return byReplica<Promised>(acceptor, {
    kind: "promise",
    ballot: ballot as Ballot,
    from: from as SeqNum,
    low: low as SeqNum,
    executed: executed as SeqNum,
    accepted: accepted.map(([seq, ballot, value]) => ({ ...at(ballot, seq), ...value })),
    complete,
  });
}

export function acceptOf(ballot: number, seq: number, value: TestValue, chosen = 0, sender = ballot % 3): Signed<Accept> {
  const message: Accept = { kind: "accept", ...at(ballot, seq), digest: value.digest, chosen: chosen as SeqNum };
  return byReplica(sender, message, value.bytes);
}

export function acceptedOf(acceptor: number, ballot: number, seq: number, value: TestValue): Signed<Accepted> {
  return byReplica<Accepted>(acceptor, { kind: "accepted", ...at(ballot, seq), digest: value.digest });
}

export function heartbeatOf(ballot: number, chosen: number, sender = ballot % 3) {
  return byReplica(sender, { kind: "heartbeat", ballot: ballot as Ballot, chosen: chosen as SeqNum });
}

export function chosenOf(sender: number, seq: number, value: TestValue, ballot = 0): Signed<Chosen> {
  return byReplica<Chosen>(sender, { kind: "chosen", ...at(ballot, seq), digest: value.digest, last: false }, value.bytes);
}

export function refusedOf(sender: number, ballot: number, promised: number, executed = 0) {
  return byReplica(sender, {
    kind: "refused",
    ballot: ballot as Ballot,
    promised: promised as Ballot,
    executed: executed as SeqNum,
  });
}

export function fetchOf(sender: number, from: number) {
  return byReplica(sender, { kind: "fetch", from: from as SeqNum });
}

/** Returns the instance and the digest of each value that a leader proposes. */
export function proposalsIn(effects: readonly Effect<PaxosMessage>[]): (readonly [number, Digest])[] {
  return messagesIn(effects, "accept").map(({ seq, digest }) => [seq, digest] as const);
}
