import type { Digest, Principal } from "./ids.ts";

export interface MessageBase {
  readonly kind: string;
}

/** A message whose signature has been checked. */
export interface Signed<M extends MessageBase = MessageBase> {
  readonly kind: M["kind"];
  readonly signer: Principal;
  readonly message: M;
  /** The signed bytes, kept so that other replicas can check the signature too. */
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
  /** Unsigned bytes, such as a batch. The payload contains their digest. */
  readonly attachment: Uint8Array | null;
}

/** `Signed` for each member of a union, so that `switch (signed.kind)` also narrows `signed.message`. */
export type SignedOf<M extends MessageBase> = M extends MessageBase ? Signed<M> : never;

export type Decoded<M> = { readonly ok: true; readonly message: M } | { readonly ok: false; readonly error: DecodeError };

export interface DecodeError {
  readonly code:
    | "payload-truncated"
    | "payload-trailing-bytes"
    | "payload-forbidden-type"
    | "payload-too-deep"
    | "payload-too-many-items"
    | "payload-integer-too-large"
    | "payload-not-canonical"
    | "payload-bad-utf8"
    | "payload-unknown-kind"
    | "payload-bad-shape";
  /** What was expected, or where the error is. Never contains the peer's bytes. */
  readonly detail: string;
}

/** `decode` is safe for untrusted bytes and never throws. */
export interface Codec<M extends MessageBase = MessageBase> {
  encode(message: M): Uint8Array;
  decode(payload: Uint8Array): Decoded<M>;
}

/**
 * What a machine needs from its driver. `sign` and `verify` add a domain tag, the protocol version and the cluster id.
 */
export interface Ports {
  hash(bytes: Uint8Array): Digest;
  /** The same payload always gets the same 64 bytes (Ed25519). */
  sign(payload: Uint8Array): Uint8Array;
  verify(signer: Principal, payload: Uint8Array, signature: Uint8Array): boolean;
}
