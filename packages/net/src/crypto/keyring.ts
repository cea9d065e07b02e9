import { hash } from "node:crypto";
import { bytesEqual, copyBytes, type Digest, type Ports, type Principal, principalName, toHex } from "@bft/core";
import { vetPublicKey } from "./ed25519.ts";
import { cachedByKey, nameFor, type SignatureScheme } from "./scheme.ts";

/** Controls replicas over the network, but takes no part in the protocol. */
export const OPERATOR = { role: "operator", id: 0 } as const;

export type Member = Principal | typeof OPERATOR;

export function memberName(member: Member): string {
  return member.role === "operator" ? "the operator" : principalName(member);
}

/**
 * Every signature covers this byte. Never change it, or the signatures in existing logs and evidence become invalid.
 */
export const PROTOCOL_VERSION = 2;

export const CLUSTER_ID_BYTES = 16;

/**
 * All signed bytes begin with one of these tags, so a signature serves only one purpose. No tag is a prefix of another.
 */
type SigningDomain = "bft message" | "bft handshake" | "bft operator";

const vet = cachedByKey(vetPublicKey);

/** All keyrings share this buffer, because a program can have a thousand clients. */
const scratch = Buffer.alloc(1 << 16);

/** Idle replicas repeat a status or heartbeat. So each replica's latest signature of such a short message is kept. */
const REPEATED_BYTES_MAX = 64;

type SignedBytes = Readonly<{ payload: Uint8Array; signature: Uint8Array }>;

interface PublicKeysOptions {
  readonly scheme: SignatureScheme;
  readonly clusterId: Uint8Array;
  readonly keys: Iterable<{ readonly principal: Member; readonly publicKey: Uint8Array }>;
  /** Tells which messages carry a MAC instead of a signature (macs.ts). By default, all are signed. */
  readonly carriesMac?: (payload: Uint8Array) => boolean;
}

export class PublicKeys {
  readonly clusterId: Uint8Array;
  readonly scheme: SignatureScheme;
  readonly signatures = { made: 0, checked: 0 };
  readonly carriesMac: ((payload: Uint8Array) => boolean) | null;
  readonly #keys: Readonly<Record<Member["role"], Map<number, Uint8Array>>> = {
    replica: new Map(),
    client: new Map(),
    operator: new Map(),
  };
  readonly #prefixes: Partial<Record<SigningDomain, Uint8Array>> = {};
  readonly #lastChecked = new Map<number, SignedBytes>();

  /** Never accepts a MAC, because a MAC proves nothing to a third party. */
  readonly verifyMessage: Ports["verify"] = (signer, payload, signature) => {
    const isKept = signer.role === "replica" && payload.length <= REPEATED_BYTES_MAX;
    const last = isKept ? this.#lastChecked.get(signer.id) : undefined;
    if (last !== undefined && bytesEqual(last.signature, signature) && bytesEqual(last.payload, payload)) return true;
    const isValid = this.verify("bft message", signer, payload, signature);
    if (isValid && isKept) this.#lastChecked.set(signer.id, { payload: copyBytes(payload), signature: copyBytes(signature) });
    return isValid;
  };

  /** @throws TypeError if the cluster id or a key is invalid, or if a key or principal is listed twice */
  constructor({ scheme, clusterId, keys, carriesMac }: PublicKeysOptions) {
    if (clusterId.length !== CLUSTER_ID_BYTES)
      throw new TypeError(`a cluster id has ${CLUSTER_ID_BYTES} bytes, got ${clusterId.length}`);
    this.scheme = scheme;
    this.carriesMac = carriesMac ?? null;
    this.clusterId = clusterId.slice();
    const listed = new Set<string>();
    for (const { principal, publicKey } of keys) {
      const name = memberName(principal);
      const refusal = vet(publicKey);
      if (refusal !== null) throw new TypeError(`the public key of ${name} is invalid: ${refusal}`);
      if (this.knows(principal)) throw new TypeError(`${name} is listed twice in the cluster's keys`);
      // The owner of a shared key would have two votes.
      const hex = toHex(publicKey);
      if (listed.has(hex)) throw new TypeError(`two principals have the public key ${hex}`);
      listed.add(hex);
      this.#keys[principal.role].set(principal.id, publicKey.slice());
    }
  }

  publicKey({ role, id }: Member): Uint8Array | null {
    return this.#keys[role].get(id) ?? null;
  }

  knows({ role, id }: Member): boolean {
    return this.#keys[role].has(id);
  }

  get clientCount(): number {
    return this.#keys.client.size;
  }

  /** Never throws. */
  verify(domain: SigningDomain, signer: Member, payload: Uint8Array, signature: Uint8Array): boolean {
    const publicKey = this.publicKey(signer);
    this.signatures.checked += 1;
    return publicKey !== null && this.scheme.verify(publicKey, this.toSign(domain, payload), signature);
  }

  /** Binds a signature to its domain and cluster. Use the result at once, because the next call overwrites it. */
  protected toSign(domain: SigningDomain, payload: Uint8Array): Uint8Array {
    this.#prefixes[domain] ??= Buffer.concat([Buffer.from(domain), Uint8Array.of(PROTOCOL_VERSION), this.clusterId]);
    const prefix = this.#prefixes[domain];
    const length = prefix.length + payload.length;
    if (length > scratch.length) return Buffer.concat([prefix, payload]);
    scratch.set(prefix);
    scratch.set(payload, prefix.length);
    return scratch.subarray(0, length);
  }
}

type KeyringOptions = PublicKeysOptions & Readonly<{ self: Member; seed: Uint8Array }>;

export class Keyring extends PublicKeys {
  readonly self: Member;
  readonly #seed: Uint8Array;
  #lastMade: SignedBytes | null = null;

  constructor({ self, seed, ...options }: KeyringOptions) {
    super(options);
    this.self = self;
    this.#seed = seed.slice();
    const listed = this.publicKey(self);
    if (listed === null) throw new TypeError(`${memberName(self)} is not in the cluster's list of keys`);
    if (!bytesEqual(this.scheme.publicKey(seed), listed))
      throw new TypeError(`the secret key of ${memberName(self)} does not match its public key in the cluster's list`);
  }

  /**
   * If the message carries a MAC, returns a placeholder. Each connection later writes its own MAC into it (macs.ts).
   */
  signMessage(payload: Uint8Array): Uint8Array {
    if (this.carriesMac?.(payload) === true) return nameFor(this.publicKey(this.self) as Uint8Array, payload);
    if (payload.length > REPEATED_BYTES_MAX) return this.sign("bft message", payload);
    if (this.#lastMade === null || !bytesEqual(this.#lastMade.payload, payload))
      this.#lastMade = { payload: copyBytes(payload), signature: this.sign("bft message", payload) };
    return copyBytes(this.#lastMade.signature);
  }

  sign(domain: SigningDomain, payload: Uint8Array): Uint8Array {
    this.signatures.made += 1;
    return this.scheme.sign(this.#seed, this.toSign(domain, payload));
  }
}

export function sha256(bytes: Uint8Array): Digest {
  return hash("sha256", bytes, "hex") as Digest;
}

export function portsOf(keyring: Keyring): Ports {
  return { hash: sha256, sign: (payload) => keyring.signMessage(payload), verify: keyring.verifyMessage };
}
