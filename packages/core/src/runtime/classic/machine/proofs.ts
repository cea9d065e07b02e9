import { replicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { Ports } from "../../../base/messages.ts";
import { encodeWire } from "../../../base/wire/cbor.ts";
import type { Signature, Value } from "../interface.ts";
import type { ClassicMessage } from "../run.ts";
import { distinctSignatures, signaturesIn, statementKey } from "../signatures.ts";
import type { Packet, ValueProof } from "./wire.ts";

/** The ports add the cluster's id. No message begins with a text, so none has the same bytes. */
function signedBytes(instance: number, value: Value): Uint8Array {
  return encodeWire(["value", String(instance), String(value)]);
}

function keyOf({ from, value }: Omit<ValueProof, "bytes">): string {
  return `${from} ${value}`;
}

function signaturesOf(messages: readonly ClassicMessage[]): readonly Signature[] {
  return distinctSignatures(messages.flatMap(signaturesIn));
}

/** The proofs of all signatures in the packet's `messages`. Null if one is missing or false. */
export function verifiedProofs(packet: Packet, messages: readonly ClassicMessage[], ports: Ports): readonly ValueProof[] | null {
  const proofs: ValueProof[] = [];
  for (const { from, ...statement } of signaturesOf(messages)) {
    const value = statementKey(statement);
    const proof = packet.proofs.find((each) => each.from === from && each.value === value);
    if (proof?.bytes.length !== 64) return null;
    if (!ports.verify(replicaPrincipal(replicaId(from)), signedBytes(packet.instance, value), proof.bytes)) return null;
    proofs.push(proof);
  }
  return proofs;
}

/** Signs for a replica. Null if its key is somebody else's. */
type SignerFor = (replica: number) => Pick<Ports, "sign"> | null;

/** The signatures that somebody can show in one instance: those that it has got, and those of its own keys. */
export class ValueProofs {
  readonly #instance: number;
  readonly #signerFor: SignerFor;
  readonly #known = new Map<string, ValueProof>();

  constructor(instance: number, signerFor: SignerFor) {
    this.#instance = instance;
    this.#signerFor = signerFor;
  }

  add(proofs: readonly ValueProof[]): void {
    for (const proof of proofs) this.#known.set(keyOf(proof), proof);
  }

  proofOf({ from, ...statement }: Signature): ValueProof | null {
    const value = statementKey(statement);
    const known = this.#known.get(keyOf({ from, value }));
    if (known !== undefined) return known;
    const signer = this.#signerFor(from);
    if (signer === null) return null;
    const proof = { from, value, bytes: signer.sign(signedBytes(this.#instance, value)) };
    this.add([proof]);
    return proof;
  }

  packetOf(round: number, messages: readonly ClassicMessage[]): Packet {
    const proofs = signaturesOf(messages).flatMap((signature) => this.proofOf(signature) ?? []);
    return { kind: "packet", instance: this.#instance, round, messages, proofs };
  }
}
