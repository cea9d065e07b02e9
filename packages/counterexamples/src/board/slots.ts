import { ADDED, evidenceKind, getOrCreate, type ProtocolMessage, type Signed, VIEWS_PER_EPOCH } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { kindOf, type Plan } from "@bft/sim";
import { certificatesIn, votesIn } from "../recording/certificates.ts";
import { MessageReader, NIL, type Saying } from "../recording/reading.ts";
import type { MessageSlot } from "./moves.ts";

/** Reads each message of a run once. */
export class Slots {
  readonly reader: MessageReader;
  readonly #read = new WeakMap<object, Saying | null>();
  /** The kinds that `bft` has added to the protocol's table. */
  readonly #added: readonly string[];
  readonly #kinds: readonly string[];

  constructor({ protocol, replicas }: Plan) {
    const named = protocolNamed(protocol);
    this.reader = new MessageReader(named, replicas);
    this.#added = named.plain?.module.addedKinds ?? [];
    this.#kinds = [...(named.plain?.table?.keys() ?? [])];
  }

  /** Null for the messages of clients and of the runtime. */
  sayingOf(signed: Signed): Saying | null {
    return signed.kind === "own" ? getOrCreate(this.#read, signed.message, () => this.reader.read(signed, 0)) : null;
  }

  /** The kind whose attached fields travel in messages of this kind. Null if they are no evidence. */
  ownerOf(kind: string): string | null {
    return this.#added.includes(kind) ? (this.#kinds.find((each) => evidenceKind(each) === kind) ?? null) : null;
  }

  /** The name of the certificate in a `forward` of `bft`. Null for any other message. */
  forwardedIn({ kind, details }: Saying): string | null {
    if (kind !== ADDED.forward || !this.#added.includes(kind)) return null;
    return Object.keys(details).find((name) => votesIn(details[name]) !== null) ?? null;
  }

  /** The view that a message names, or else that of its latest certificate, as in `decided`. */
  viewOf(signed: Signed): number | null {
    const saying = this.sayingOf(signed);
    if (saying === null) return null;
    // Evidence stays with its message, which has no certificate.
    if (saying.view !== null || this.ownerOf(saying.kind) !== null) return saying.view;
    const views = certificatesIn(saying.details).flatMap(({ fields }) => this.reader.viewIn(fields) ?? []);
    const { epoch = 0 } = signed.message as ProtocolMessage;
    return views.length === 0 ? null : epoch * VIEWS_PER_EPOCH + Math.max(...views);
  }

  slotOf(signed: Signed, to: number): MessageSlot {
    const saying = this.sayingOf(signed);
    const { view = null, seq = null, digest } = saying ?? {};
    const certificate = saying && this.forwardedIn(saying);
    return {
      message: kindOf(signed),
      view,
      seq,
      from: signed.signer.id,
      to,
      ...(digest === NIL && { isNil: true }),
      ...(certificate !== null && { certificate }),
    };
  }
}
