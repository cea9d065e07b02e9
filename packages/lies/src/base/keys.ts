import {
  bytesEqual,
  type Codec,
  type Digest,
  getOrCreate,
  type MessageBase,
  type Ports,
  type Principal,
  principalName,
  type Signed,
} from "@bft/core";
import { sha256 } from "#sha256";

const SIGNATURE_BYTES = 64;

/**
 * Provides real SHA-256, but checksums instead of signatures, because checksums are hundreds of times as fast as
 * Ed25519.
 * A signature is valid only in the cluster with the number `cluster`.
 */
export function simPorts(self: Principal, cluster = 0, carriesMac: MacRule = null): Ports {
  // Unlike a real MAC, this MAC is the same for all receivers. It only has to differ from a signature.
  const mac = (payload: Uint8Array) => signature(self, cluster, payload).with(-1, 2);
  return {
    hash: (bytes) => sha256(bytes) as Digest,
    sign: (payload) => (carriesMac?.(payload) === true ? mac(payload) : signature(self, cluster, payload)),
    verify: (signer, payload, claimed) => bytesEqual(claimed, signature(signer, cluster, payload)),
  };
}

export function signAs<M extends MessageBase>(signer: Principal, ports: Ports, message: M, payload: Uint8Array): Signed<M> {
  return { kind: message.kind, signer, message, payload, signature: ports.sign(payload), attachment: null };
}

/** Null if all messages are signed. */
export type MacRule = ((payload: Uint8Array) => boolean) | null;

/** Decodes and verifies a liar's message as a real receiver would. A string is the reason to reject the message. */
export function asReceived(
  sent: Signed,
  from: Principal,
  codec: Codec,
  cluster = 0,
  carriesMac: MacRule = null,
): Signed | string {
  const { signer, payload, signature: claimed } = sent;
  const decoded = codec.decode(payload);
  if (!decoded.ok) return decoded.error.code;
  // Only the two ends of a connection know its keys, so nobody can pass on a message with a MAC.
  const hasMac = carriesMac?.(payload) === true && principalName(from) === principalName(signer);
  const { sign, verify } = simPorts(signer, cluster, carriesMac);
  const isGenuine = hasMac ? bytesEqual(claimed, sign(payload)) : verify(signer, payload, claimed);
  if (!isGenuine) return hasMac ? "mac-invalid" : "signature-invalid";
  return { ...sent, kind: decoded.message.kind, message: decoded.message };
}

const secrets = new Map<string, number>();

function signature(signer: Principal, cluster: number, payload: Uint8Array): Uint8Array {
  const name = `${principalName(signer)}${cluster === 0 ? "" : ` in cluster ${cluster}`}`;
  const secret = getOrCreate(secrets, name, () => Number.parseInt(sha256(`secret of ${name}`).slice(0, 8), 16) | 0);
  let a = secret ^ payload.length;
  let b = a ^ 0x5bd1e995;
  for (let i = 0; i < payload.length; i++) {
    a = Math.imul(a ^ (payload[i] as number), 0x01000193);
    b = Math.imul(b + (payload[i] as number), 0x85ebca6b) ^ (b >>> 13);
  }
  const bytes = new Uint8Array(SIGNATURE_BYTES);
  a ^= a >>> 15;
  b ^= b >>> 16;
  for (let i = 0; i < 4; i++) {
    bytes[i] = a >>> (8 * i);
    bytes[4 + i] = b >>> (8 * i);
  }
  return bytes;
}
