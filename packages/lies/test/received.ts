import {
  type Input,
  principalName,
  type ReplicaConfig,
  type ReplicaId,
  replicaPrincipal,
  SERVICES,
  type Service,
  type SignedOf,
} from "@bft/core";
import { type PbftMessage, type PbftSigned, pbftCodec, pbftReplica } from "@bft/core/pbft";
import { expect } from "chai";
import * as fc from "fast-check";
import type { Envelope, PbftEffect, TestCluster } from "../../core/test/support/cluster.ts";
import { portsOf } from "../../core/test/support/keys.ts";
import { anyMessage } from "../../core/test/support/messages.ts";
import { clusterWith, contextOf, createPbftBehaviour, type LyingCluster, type LyingOptions, watched } from "./support.ts";

/** Decodes a message and checks its signature, as the receiver's host does. Returns an empty list if the host refuses it. */
export function received(envelope: Envelope): readonly Envelope[] {
  const { signer, payload, signature, attachment } = envelope.signed;
  const decoded = pbftCodec.decode(payload);
  if (!decoded.ok || !portsOf(signer).verify(signer, payload, signature)) return [];
  const { message } = decoded;
  return [{ ...envelope, signed: { kind: message.kind, signer, message, payload, signature, attachment } as PbftSigned }];
}

/** Adds another function that changes, delays or drops messages on their way. */
export function meddleAlso(cluster: TestCluster, meddle: TestCluster["meddle"]): void {
  const before = cluster.meddle;
  cluster.meddle = (envelope) => before(envelope).flatMap(meddle);
}

export interface ReceivedCluster extends LyingCluster {
  /** Number of the liar's messages that every host refuses. */
  readonly refused: { count: number };
}

/** A cluster with a liar, whose messages reach the others as they would over TCP. The correct replicas are watched. */
export function liarIn(liar: number, name: string, options: LyingOptions = {}): ReceivedCluster {
  const { cluster, sent } = clusterWith(liar, name, options);
  const refused = { count: 0 };
  meddleAlso(cluster, (envelope) => {
    if (envelope.from.role !== "replica" || envelope.from.id !== liar) return [envelope];
    const accepted = received(envelope);
    if (accepted.length === 0) refused.count += 1;
    return accepted;
  });
  watched(cluster);
  return { cluster, sent, refused };
}

/** Blocks all messages between these replicas and the others until `mended` becomes true. */
export function cutOff(cluster: TestCluster, ...replicas: readonly number[]): { mended: boolean } {
  const cut = { mended: false };
  const inside = ({ role, id }: Envelope["from"]) => role === "replica" && replicas.includes(id);
  meddleAlso(cluster, (envelope) => {
    if (cut.mended || envelope.from.role === "client" || envelope.to.role === "client") return [envelope];
    return inside(envelope.from) === inside(envelope.to) ? [envelope] : [];
  });
  return cut;
}

/** Writes and reads `count` times. Each answer must be right. */
export function served(cluster: TestCluster, count: number, limitMs = 60_000): void {
  for (let i = 1; i <= count; i++) {
    expect(cluster.ask(`set x ${i}`, 0, limitMs).results).to.deep.equal([{ ok: true, value: "ok" }]);
    expect(cluster.ask("get x", 0, limitMs).results).to.deep.equal([{ ok: true, value: String(i) }]);
  }
}

/** Writes this many keys, fifteen per batch. Fetching such a state takes more than one message. */
export function filled(cluster: TestCluster, keys: number): void {
  for (let i = 0; i < keys; i += 15) cluster.ask(Array.from({ length: 15 }, (_, j) => `set key${i + j} ${i}`));
}

const INPUTS = 500;
const ANY = await fc.sample(anyMessage, { numRuns: INPUTS });

/**
 * Gives a behaviour five hundred hostile inputs, and each time pretends that the honest replica sends the same message. The
 * behaviour must not throw. What it sends must have the liar's own signature, or be a message that the honest replica relays.
 */
export function survivesAnything(name: string): void {
  const config = clusterWith(0, name).cluster.configs[1] as ReplicaConfig;
  const principal = replicaPrincipal(config.self);
  const ports = portsOf(principal);
  const machine = pbftReplica(config, ports, SERVICES.get("kv") as Service);
  const behaviour = createPbftBehaviour(name, contextOf(config, [config.self], 1));
  let lies = 0;
  const give = (input: Input<PbftMessage>, more: readonly PbftEffect[]): void => {
    const honest = [...machine.step(input), ...more];
    const effects = behaviour(input, honest);
    if (effects.length !== honest.length || effects.some((effect, i) => effect !== honest[i])) lies += 1;
    for (const effect of effects) {
      if (effect.kind !== "send" && effect.kind !== "broadcast" && effect.kind !== "reply") continue;
      const { signer, payload, signature } = effect.signed;
      if (honest.includes(effect)) continue;
      expect(principalName(signer), `${name} speaks for itself`).to.equal(principalName(principal));
      expect(ports.verify(signer, payload, signature), `${name} signs what it sends`).to.equal(true);
    }
  };
  give({ kind: "start" }, []);
  for (const [i, message] of ANY.entries()) {
    const payload = pbftCodec.encode(message);
    const of = (id: number) => {
      const signer = message.kind === "request" ? ({ role: "client", id: 0 } as const) : replicaPrincipal(id as ReplicaId);
      const signature = portsOf(signer as typeof principal).sign(payload);
      return { kind: message.kind, signer, message, payload, signature, attachment: null } as unknown as SignedOf<PbftMessage>;
    };
    const from = of([0, 2, 3][i % 3] as number);
    const own = of(config.self);
    give({ kind: "message", signed: from, via: from.signer }, [
      { kind: "broadcast", signed: own },
      { kind: "send", to: 3 as ReplicaId, signed: own },
      ...(own.kind === "reply" ? [{ kind: "reply" as const, to: own.message.client, signed: own }] : []),
    ]);
    if (i % 10 === 0) give({ kind: "timer-fired", timer: i % 20 === 0 ? "status" : "view-change" }, []);
  }
  expect(lies, `inputs on which ${name} lies`).to.be.greaterThan(0);
}
