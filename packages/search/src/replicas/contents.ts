import {
  type Claimed,
  type MessageBase,
  mapFields,
  type PackedCertificate,
  type Protocol,
  type ProtocolMessage,
  type Signed,
  toHex,
} from "@bft/core";

/**
 * PBFT's lists of signed votes. For correct code, it makes no difference which replicas of a quorum have signed them.
 */
const PROOFS: ReadonlySet<string> = new Set(["prepares", "commits", "checkpoints", "viewChanges"]);

/**
 * Writes values as text, so that equal contents have equal texts. Signatures and encoded bytes don't count.
 * @param merges true gives certificates the same text if they differ only in their signers
 */
export function contentsOf({ plain, codec }: Protocol, merges = true): (value: unknown) => string {
  const known = new WeakMap<object, string>();

  function textOf(value: unknown): string {
    if (typeof value !== "object" || value === null) return typeof value === "function" ? "" : String(value);
    const isFixed = "payload" in value || Object.isFrozen(value);
    const before = isFixed ? known.get(value) : undefined;
    if (before !== undefined) return before;
    const text = write(value);
    if (isFixed) known.set(value, text);
    return text;
  }

  function write(value: object): string {
    if (value instanceof Uint8Array) return toHex(value);
    if (value instanceof Set) return unordered(new Set([...value].map(textOf)));
    if (value instanceof Map) return unordered([...value].map(([key, each]) => `${textOf(key)}=${textOf(each)}`));
    if (Array.isArray(value)) return `[${value.map(textOf).join()}]`;
    if ("payload" in value && "message" in value) return `<${signerOf(value)} ${messageIn(value as Signed)}>`;
    if (merges && "votes" in value && Array.isArray(value.votes)) {
      const { votes, ...common } = value;
      return `${fields(common)} proven by ${textOf(new Set(votes.map(({ message }) => message)))}`;
    }
    return "requests" in value && "digest" in value ? `batch ${value.digest}` : fields(value);
  }

  /**
   * Includes what the votes in the message's certificates say, because two votes for the same thing can carry different
   * proofs.
   */
  function messageIn({ message }: Signed): string {
    const { certificates = [] } = message as Partial<ProtocolMessage>;
    const votes = certificates.map(({ payloads }) => textOf(new Set(payloads.map(voteIn))));
    return `${fields(plain?.read(message) ?? message)}${votes.length === 0 ? "" : ` with ${votes.join(" and ")}`}`;
  }

  function voteIn(payload: Uint8Array): string {
    const decoded = codec.decode(payload);
    return decoded.ok ? messageIn({ message: decoded.message } as Signed) : "";
  }

  function fields(value: object): string {
    const shown = Object.entries(value).filter(([name, part]) => !(merges && PROOFS.has(name) && Array.isArray(part)));
    return `(${shown.map(([name, part]) => `${name}:${textOf(part)}`).join(" ")})`;
  }

  return textOf;
}

function unordered(texts: Iterable<string>): string {
  return `{${[...texts].sort().join()}}`;
}

/**
 * The signer is `signer` in a message, `signerId` in a certificate's vote, and `from` in a message that a protocol has
 * stored.
 */
function signerOf(value: object): unknown {
  const { signer, signerId = signer?.id, from = signerId } = value as Partial<Signed> & { signerId?: number; from?: number };
  return from;
}

export type Vote = Claimed<MessageBase>;

/**
 * The votes of a quorum. If `isQuorum` is false, it is a single message whose signer matters, such as a pre-prepare.
 */
export type Proof = { readonly votes: readonly Vote[]; readonly isQuorum: boolean };

type Packed = Pick<PackedCertificate, "payloads" | "votes">;

/** Returns a copy of the message in which `change` has replaced the votes of each outermost proof. */
export function withProofs({ codec }: Protocol, message: MessageBase, change: (proof: Proof) => readonly Vote[]): MessageBase {
  function copy(value: unknown, name = ""): unknown {
    if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
    if (Array.isArray(value))
      return PROOFS.has(name) ? change({ votes: value, isQuorum: true }) : value.map((each) => copy(each));
    if ("signerId" in value) return change({ votes: [value as Vote], isQuorum: false })[0];
    if ("payloads" in value) return { ...value, ...packed(change({ votes: unpacked(value as Packed), isQuorum: true })) };
    return mapFields({ ...value }, copy);
  }

  function unpacked({ payloads, votes }: Packed): readonly Vote[] {
    return votes.flatMap(({ signer: signerId, payload: index, signature }) => {
      const payload = payloads[index] as Uint8Array;
      const decoded = codec.decode(payload);
      return decoded.ok ? { signerId, payload, signature, message: decoded.message } : [];
    });
  }

  return copy(message) as MessageBase;
}

function packed(votes: readonly Vote[]): Packed {
  return {
    payloads: votes.map(({ payload }) => payload),
    votes: votes.map(({ signerId: signer, signature }, payload) => ({ signer, payload, signature })),
  };
}

export function proofsIn(protocol: Protocol, message: MessageBase): readonly Proof[] {
  const proofs: Proof[] = [];
  withProofs(protocol, message, (proof) => {
    proofs.push(proof);
    return proof.votes;
  });
  return proofs;
}
