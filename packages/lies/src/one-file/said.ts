import {
  type Digest,
  isObject,
  type MessageBase,
  mapFields,
  objectOf,
  type PackedCertificate,
  type Ports,
  type Protocol,
  type ProtocolMessage,
  type ReplicaId,
} from "@bft/core";
import { Batch, readBatch } from "@bft/core/pbft";

export type Fields = Readonly<Record<string, unknown>>;

/** A message as the author of the protocol sees it, with batches and certificates as values. */
export type Said = Fields & MessageBase;

/** What to say to each replica instead of a message. Undefined stands for the truth. */
export type Instead = (to: ReplicaId) => readonly Said[] | undefined;

/** Returns null to tell all replicas the truth. */
export type Deceit = (truth: Said, toAll: boolean) => Instead | null;

export function say(...said: readonly Said[]): Instead {
  return () => said;
}

export function sayTo(deceived: readonly ReplicaId[], ...said: readonly Said[]): Instead {
  return (to) => (deceived.includes(to) ? said : undefined);
}

export class Certificate {
  readonly proof: PackedCertificate;
  /** The fields that all votes have in common. */
  readonly common: Fields;
  /** Certificates about the same thing have the same topic. */
  readonly topic: string;

  constructor(proof: PackedCertificate, common: Fields) {
    this.proof = proof;
    this.common = common;
    this.topic = `${proof.name} ${JSON.stringify(common)}`;
  }
}

export const [BATCH, CERTIFICATE] = ["(batch)", "(certificate)"];

export function read(own: ProtocolMessage, { plain, codec }: Protocol, ports: Ports): Said {
  const batches = own.batches.map((bytes) => readBatch(bytes, ports.hash(bytes)));
  // A protocol doesn't declare which fields the votes for a checkpoint share.
  // Those votes are identical, so use the first one's fields.
  const checkpointIn = ({ payloads: [payload] }: PackedCertificate): Fields => {
    const vote = payload && codec.decode(payload);
    return vote?.ok ? { ...vote.message } : {};
  };
  const parts = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(parts);
    if (!isObject(value)) return value;
    const { [BATCH]: digest, [CERTIFICATE]: index, ...rest } = value;
    if (digest !== undefined) return batches.find((batch) => batch?.digest === digest) ?? null;
    const proof = own.certificates[Number(index)];
    if (proof === undefined) return mapFields(value, parts);
    return new Certificate(proof, proof.name in (plain?.certificates ?? {}) ? rest : checkpointIn(proof));
  };
  return { ...mapFields({ ...plain?.read(own) }, parts), kind: own.name };
}

export function write({ kind: name, ...fields }: Said, truth: ProtocolMessage): ProtocolMessage {
  const batches = new Map<string, Uint8Array>();
  const certificates: PackedCertificate[] = [];
  const body = JSON.stringify(fields, (_, part: unknown) => {
    if (part instanceof Batch) {
      batches.set(part.digest, part.bytes);
      return { [BATCH]: part.digest };
    }
    return part instanceof Certificate ? { [CERTIFICATE]: certificates.push(part.proof) - 1 } : part;
  });
  return { ...truth, name, body, batches: [...batches.values()], certificates };
}

export function isOwn(message: MessageBase): message is ProtocolMessage {
  return message.kind === "own" && "certificates" in message;
}

export function isHash(value: unknown): value is Digest {
  return typeof value === "string" && /^[0-9a-f]{64}$/.test(value);
}

export function batchOf({ batch }: Said): Batch | null {
  return batch instanceof Batch ? batch : null;
}

export function withFields(said: Said, names: readonly string[], change: (name: string) => unknown): Said {
  return { ...said, ...objectOf(names, change) };
}

export function fieldsWith(fields: Fields, isWanted: (value: unknown, name: string) => boolean): readonly string[] {
  return Object.keys(fields).filter((name) => isWanted(fields[name], name));
}

export const listsIn = (said: Said) => fieldsWith(said, Array.isArray);
export const numbersIn = (said: Said) => fieldsWith(said, (value) => typeof value === "number");
export const certificatesIn = (fields: Fields) => fieldsWith(fields, (value) => value instanceof Certificate);
