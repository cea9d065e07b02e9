import {
  type Effect,
  type MessageBase,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  type SavedState,
  type Signed,
} from "@bft/core";
import { addProtocol, type CustomProtocol, protocolNamed } from "@bft/core/protocols";
import type { Message, Replica, Rules } from "../../src/runtime/one-file/interface.ts";
import { codec, type ProtocolMessage, type RuntimeMessage } from "../../src/runtime/one-file/replica/messages.ts";
import { Certified, pack } from "../../src/runtime/one-file/replica/values.ts";
import { requestOf } from "./forge.ts";
import { portsOf } from "./keys.ts";
import { effectsIn, LoneReplica, messagesIn } from "./lone-replica.ts";

/** A message as replica `from` sends it, or as it would send it if it lied. */
export function saying(from: number, message: Message, epoch = 0): Signed<ProtocolMessage> {
  return signedBy<ProtocolMessage>(from, pack(message, epoch, null));
}

export function signedBy<M extends RuntimeMessage>(from: number, message: M): Signed<M> {
  const signer = replicaPrincipal(from as ReplicaId);
  const payload = codec.encode(message);
  return { kind: message.kind, signer, message, payload, signature: portsOf(signer).sign(payload), attachment: null };
}

/** A certificate from these replicas' votes. Without `voters`, it is valid in a cluster of four. */
export function certified(name: string, vote: Message, voters: readonly number[] = [0, 1, 2]): Certified {
  const { kind: _, ...common } = vote;
  const votes = voters.map((from) => ({ ...saying(from, vote), from, message: vote }));
  return new Certified(name, Object.keys(common), common, votes);
}

/** One real replica among four, and what its protocol says. */
export class OneFileReplica {
  readonly machine: LoneReplica<MessageBase>;

  constructor(protocol: string, self: number, saved?: SavedState, config: Partial<ReplicaConfig> = {}) {
    this.machine = new LoneReplica(protocolNamed(protocol), self, { replicas: 4, ...config }, saved);
  }

  /** Delivers the messages, and returns what the protocol says then, without the answers to late replicas. */
  hear(...messages: readonly (readonly [from: number, message: Message])[]): readonly Message[] {
    return said(this.machine.deliver(...messages.map(([from, message]) => saying(from, message))));
  }

  /** Delivers the answer to a question for a batch. */
  fetched(from: number, bytes: Uint8Array): readonly Message[] {
    return said(this.machine.deliver(signedBy(from, { kind: "batch", bytes })));
  }

  /** These replicas have taken the same checkpoint. */
  agree(checkpoint: MessageBase, ...others: readonly number[]): void {
    for (const from of others) this.machine.deliver(signedBy(from, checkpoint as RuntimeMessage));
  }

  ask(name: string, timestamp = 1): readonly Message[] {
    return said(this.machine.deliver(requestOf(`set ${name} 1`, 0, timestamp)));
  }

  fire(timer: string): readonly Message[] {
    return said(this.machine.fire(timer));
  }

  get executed(): number {
    return this.machine.status.lastExecuted;
  }
}

function said(effects: Parameters<typeof messagesIn>[0]): readonly Message[] {
  return (messagesIn(effects, "own") as unknown as ProtocolMessage[]).map(({ name, body }) => ({
    ...JSON.parse(body),
    kind: name,
  }));
}

let count = 0;

/** Replica 3 among four, with these rules. */
export function replicaWith(rules: (replica: Replica) => Rules, declared: Partial<CustomProtocol> = {}) {
  const name = `./host-${count++}.js`;
  const replicas: Replica[] = [];
  addProtocol(name, {
    tolerates: "lies",
    certificates: { qc: { of: "vote", same: ["view"] } },
    ...declared,
    start(replica) {
      replicas.push(replica);
      return rules(replica);
    },
  });
  return { name, replicas, hosted: new OneFileReplica(name, 3) };
}

export const vote = { kind: "vote", view: 1 };
export const reasonsIn = (effects: readonly Effect<MessageBase>[]) => effectsIn(effects, "dropped").map(({ reason }) => reason);
