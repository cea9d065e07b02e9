import { isObject } from "../collections.js";
import { Batch } from "../replication/batch.js";
import { CLIENT_MESSAGES, type ClientMessage, claim } from "../replication/messages.js";
import { bytes, codecOf, list, type Message as Shaped, shape, struct, text } from "../wire/schema.js";
import type { Message, Proof } from "./interface.js";
import { fieldsIn } from "./json.js";

const own = {
  name: text(100),
  /** The other fields as JSON. Each batch or proof is replaced by its index in the lists below. */
  body: text(1 << 20),
  batches: list(bytes(1 << 23), 4096),
  proofs: list(struct(claim), 1000),
};

export type Own = Shaped<"own", typeof own>;
export type OwnMessage = ClientMessage | Own;

export const codec = codecOf<OwnMessage>({ ...CLIENT_MESSAGES, own: shape(20, own) }, { depthMax: 3, itemsMax: 10_000 });

const MAX = Number.MAX_SAFE_INTEGER;
const unlimited: typeof own = {
  name: text(MAX),
  body: text(MAX),
  batches: list(bytes(MAX), MAX),
  proofs: list(struct(claim), MAX),
};

/** Records are messages without size limits, because a replica trusts its own records. */
export const recordCodec = codecOf<Own>({ own: shape(20, unlimited) }, { depthMax: 3, itemsMax: MAX });

type SignedClaim = Own["proofs"][number];

export class SignedProof implements Proof {
  readonly from: number;
  readonly message: Message;
  readonly claim: SignedClaim;

  constructor(message: Message, claim: SignedClaim) {
    this.from = claim.signerId;
    this.message = message;
    this.claim = claim;
  }
}

const [BATCH, PROOF] = ["(batch)", "(proof)"];

export function packed({ kind, ...fields }: Message): Own {
  const batches: Uint8Array[] = [];
  const proofs: SignedClaim[] = [];
  const body = JSON.stringify(fields, (key, value) => {
    if (value instanceof Batch) return { [BATCH]: batches.push(value.bytes) - 1 };
    if (value instanceof SignedProof) return { [PROOF]: proofs.push(value.claim) - 1 };
    const reserved = reservedIn(key, value);
    if (reserved === undefined) return value;
    const why = reserved === "" ? "every field needs a name" : "only batches and proofs have one";
    throw new RangeError(`the field "${key}" of ${kind} cannot contain a field "${reserved}", because ${why}`);
  });
  return { kind: "own", name: kind, body, batches, proofs };
}

/** Both return null if the bytes or a signature is invalid. */
export interface Readers {
  batch(bytes: Uint8Array): Batch | null;
  proof(claim: SignedClaim): Proof | null;
}

/** Decodes untrusted input. Returns null if the input is not a message. */
export function unpacked({ name: kind, body, batches, proofs }: Own, read: Readers): Message | null {
  const parts: Readonly<Record<string, readonly (Batch | Proof | null)[]>> = {
    [BATCH]: batches.map(read.batch),
    [PROOF]: proofs.map(read.proof),
  };
  if (Object.values(parts).some((found) => found.includes(null))) return null;
  const fields = fieldsIn(body, (value, name) => {
    const key = [BATCH, PROOF].find((each) => each in value);
    const part = key === undefined ? value : parts[key]?.[Number(value[key])];
    if (part === undefined || reservedIn(name, value) !== undefined) throw new RangeError("this part is not valid");
    return part;
  });
  return fields && { ...fields, kind };
}

/**
 * Returns the name of a forbidden field in `value`. With `digest` or `from`, a nested object could imitate a batch or a proof.
 * An empty `name` stands for the message itself.
 */
function reservedIn(name: string, value: unknown): string | undefined {
  return isObject(value) ? (name === "" ? [""] : ["", "digest", "from"]).find((each) => each in value) : undefined;
}
