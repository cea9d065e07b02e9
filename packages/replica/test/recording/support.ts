import {
  clientId,
  clientPrincipal,
  type Effect,
  type Input,
  type MessageBase,
  NOTHING_SAVED,
  type Ports,
  type ReplicaConfig,
  replicaId,
  replicaPrincipal,
  type SavedState,
  SERVICES,
  type Service,
  type SignedOf,
} from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { generateKeyPair, Keyring, portsOf, selectScheme } from "@bft/net";
import { type RecordingOptions, RecordingWriter } from "../../src/recording/recording.ts";
import { type ReadRecording, readParts } from "./parts.ts";

export const CLUSTER = "c0".repeat(16);
const scheme = selectScheme("auto");
const [replicaKey, clientKey] = [generateKeyPair(scheme), generateKeyPair(scheme)];
const keys = [
  { principal: replicaPrincipal(replicaId(0)), publicKey: replicaKey.publicKey },
  { principal: clientPrincipal(clientId(0)), publicKey: clientKey.publicKey },
];
const clusterId = new Uint8Array(16).fill(0xc0);

export const replicaPorts: Ports = portsOf(
  new Keyring({ scheme, clusterId, self: replicaPrincipal(replicaId(0)), seed: replicaKey.seed, keys }),
);
const clientPorts = portsOf(new Keyring({ scheme, clusterId, self: clientPrincipal(clientId(0)), seed: clientKey.seed, keys }));

export const kv = SERVICES.get("kv") as Service;
export const PBFT = protocolNamed("pbft");

/** With f = 0, a single replica is a whole cluster, so it executes each request immediately. */
export const config: ReplicaConfig = {
  self: replicaId(0),
  replicas: 1,
  faults: 0,
  clients: 1,
  checkpointInterval: 4,
  viewChangeTimeoutMs: 1_000,
  statusIntervalMs: 250,
  pipelineDepth: 2,
  batchOperationsMax: 8,
  batchBytesMax: 10_000,
  operationBytesMax: 1_000,
  clientWindow: 8,
};

/** Returns a signed request of client 0. */
export function request(timestamp: number): Input<MessageBase> {
  const message = {
    kind: "request",
    client: 0,
    session: 0,
    after: 0,
    timestamp,
    previous: null,
    operations: [`set key-${timestamp} v`],
    readOnly: false,
    oldest: timestamp,
    repliers: null,
  };
  const payload = PBFT.codec.encode(message as never);
  const signer = clientPrincipal(clientId(0));
  const signed = { kind: "request", signer, message, payload, signature: clientPorts.sign(payload), attachment: null };
  return { kind: "message", signed: signed as SignedOf<MessageBase>, via: signer };
}

interface RunOptions extends Partial<Pick<RecordingOptions, "bounds" | "onStopped">> {
  readonly saved?: SavedState;
}

/** Runs a replica with these inputs and writes its recording to `folder`. */
export async function recordRun(
  folder: string,
  inputs: readonly Input<MessageBase>[],
  { saved = NOTHING_SAVED, ...other }: RunOptions = {},
) {
  const writer = new RecordingWriter({
    folder,
    clusterId: CLUSTER,
    replica: 0,
    protocol: PBFT.name,
    base: { config, saved },
    onStopped: rethrow,
    ...other,
  });
  const machine = PBFT.replica(config, replicaPorts, kv, saved);
  const effects: Effect<MessageBase>[] = [];
  for (const input of [{ kind: "start" } as const, ...inputs]) {
    const honest = machine.step(input);
    writer.add(input, honest);
    effects.push(...honest);
  }
  await writer.close();
  return { effects, machine };
}

export function read(folder: string): ReadRecording {
  return readParts({ folder, clusterId: CLUSTER, replica: 0 });
}

function rethrow(error: unknown): void {
  throw error;
}
