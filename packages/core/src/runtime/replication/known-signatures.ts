import { bytesEqual } from "../../base/bytes.ts";
import { isSamePrincipal, type Principal } from "../../base/ids.ts";
import type { Ports } from "../../base/messages.ts";

type Known = Readonly<{ signer: Principal; payload: Uint8Array; signature: Uint8Array }>;

/**
 * The view-changes of all replicas contain mostly the same votes. With 32 replicas, checking
 * every signature again would cost each replica more than a second per view change.
 */
export class KnownSignatures {
  readonly #known = new Map<number, Known>();
  readonly #max: number;
  readonly #payloadBytesMax: number;

  /** Longer messages are not remembered, so a liar cannot fill the memory. */
  constructor(max: number, payloadBytesMax: number) {
    this.#max = max;
    this.#payloadBytesMax = payloadBytesMax;
  }

  add(signer: Principal, payload: Uint8Array, signature: Uint8Array): void {
    if (payload.length > this.#payloadBytesMax) return;
    if (this.#known.size >= this.#max) this.#known.clear();
    this.#known.set(keyOf(signature), { signer, payload, signature });
  }

  /** Returns a function that calls `verify` only for signatures that are not known yet. */
  before(verify: Ports["verify"]): Ports["verify"] {
    return (signer, payload, signature) => {
      const known = this.#known.get(keyOf(signature));
      const isSameSigner = known !== undefined && isSamePrincipal(known.signer, signer);
      if (isSameSigner && bytesEqual(known.signature, signature) && bytesEqual(known.payload, payload)) return true;
      const isValid = verify(signer, payload, signature);
      if (isValid) this.add(signer, payload, signature);
      return isValid;
    };
  }
}

/** A collision does no harm: one of the two signatures is just checked again. */
function keyOf(signature: Uint8Array): number {
  let key = 0;
  for (let i = 0; i < signature.length; i++) key = (key * 31 + (signature[i] as number)) & 0x3fff_ffff;
  return key;
}
