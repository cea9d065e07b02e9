import { bytesEqual } from "../bytes.js";
import type { Principal } from "../ids.js";
import type { Ports } from "../machine.js";

/** Votes are much shorter. A liar could otherwise fill the memory with long messages that it has signed. */
const PAYLOAD_BYTES_MAX = 1024;

type Known = Readonly<{ signer: Principal; payload: Uint8Array; signature: Uint8Array }>;

/**
 * Remembers up to `max` valid signatures. The view-changes of all replicas contain mostly the same votes. With 32 replicas, a view change would
 * take each of them more than a second if it checked every signature again.
 */
export class KnownSignatures {
  readonly #known = new Map<number, Known>();
  readonly #max: number;

  constructor(max: number) {
    this.#max = max;
  }

  add(signer: Principal, payload: Uint8Array, signature: Uint8Array): void {
    if (payload.length > PAYLOAD_BYTES_MAX) return;
    if (this.#known.size >= this.#max) this.#known.clear();
    this.#known.set(keyOf(signature), { signer, payload, signature });
  }

  /** Returns a `verify` that calls the given one only for unknown signatures. */
  before(verify: Ports["verify"]): Ports["verify"] {
    return (signer, payload, signature) => {
      const known = this.#known.get(keyOf(signature));
      const isSameSigner = known?.signer.role === signer.role && known.signer.id === signer.id;
      if (isSameSigner && bytesEqual(known.signature, signature) && bytesEqual(known.payload, payload)) return true;
      const isValid = verify(signer, payload, signature);
      if (isValid) this.add(signer, payload, signature);
      return isValid;
    };
  }
}

/** If two signatures have the same key, one of them is only checked again. */
function keyOf(signature: Uint8Array): number {
  let key = 0;
  for (let i = 0; i < signature.length; i++) key = (key * 31 + (signature[i] as number)) & 0x3fff_ffff;
  return key;
}
