import { fromHex, messageIdOf, type Principal, type Protocol, principalName, type ReplicaId, type Signed } from "@bft/core";
import { simTraits } from "../../families.ts";
import type { Delivery, Plan, Telling, UntimedAction } from "../../plan/plan.ts";
import { KIND, type Wording } from "../../plan/wording.ts";
import { type Content, contentOf } from "./content.ts";
import { Forger, Inapplicable, type KeyOf } from "./forger.ts";
import { Overheard, unknownFields } from "./overheard.ts";

export const NEEDS_DROP = 'a script can deliver messages only with "drop: 1"';

/** A message that has been sent, and how to deliver it. */
export type Sent = Readonly<{ signed: Signed; deliver: (receiver: ReplicaId) => void }>;

const WHOLE_KIND = new RegExp(`^${KIND.source}$`);

/**
 * Finds the messages of a script's `deliver` lines, and makes those of its `tell` lines.
 * Searches and earlier releases name messages by their bytes, and transcripts by their words.
 */
export class ScriptedMessages {
  /** The lines that could not be carried out, each with the reason. */
  readonly missed = new Map<UntimedAction, string>();
  /** The message of each lie that has been told. */
  readonly told = new Map<Telling, Signed>();
  /** The first lie that lacks a field of today's messages. `completed` is the same lie, with the guessed values. */
  incomplete: Readonly<{ action: Telling; field: string; completed: Telling }> | null = null;
  /** The lines that name a field which their message doesn't have, each with the first such field. */
  readonly ignored = new Map<UntimedAction, string>();
  /** True if a line can refer to the messages of the run. Then `add` must get them all. */
  readonly needsMessages: boolean;
  /** Only a script whose network loses everything delivers messages itself. */
  readonly #canDeliver: boolean;
  readonly #protocol: Protocol;
  readonly #keyOf: KeyOf;
  readonly #overheard: Overheard;
  readonly #forger: Forger;
  readonly #sent = new Map<string, Sent>();
  /** Reading takes time, so it waits until a line needs words. */
  readonly #unread: Signed[] = [];

  constructor({ actions, network, heal }: Plan, protocol: Protocol, keyOf: KeyOf) {
    this.#canDeliver = network.drop === 1;
    this.needsMessages = this.#canDeliver || heal.moves !== undefined || actions.some(({ kind }) => kind === "tell");
    this.#protocol = protocol;
    this.#keyOf = keyOf;
    this.#overheard = new Overheard(protocol, ({ role, id }: Principal) => role === "replica" && keyOf(id) !== null);
    const lies = actions.flatMap((action) => (action.kind === "tell" && "wording" in action ? [action] : []));
    this.#forger = new Forger(protocol, this.#overheard, keyOf, lies);
  }

  add(signed: Signed, deliver: Sent["deliver"]): void {
    const id = messageIdOf(signed);
    if (this.#sent.has(id)) return;
    this.#sent.set(id, { signed, deliver });
    this.#unread.push(signed);
  }

  #read(): Overheard {
    for (const signed of this.#unread.splice(0)) this.#overheard.add(signed);
    return this.#overheard;
  }

  sentFor(action: Delivery): Sent | null {
    const { message } = action;
    if (!this.#canDeliver) return this.#miss(action, NEEDS_DROP);
    if (typeof message === "string")
      return this.#sent.get(message) ?? this.#miss(action, "nobody has sent a message with exactly these bytes");
    return this.#attempt(action, () => {
      const found = this.#read().find({ ...message, fields: this.#forger.withHashes(message.fields) });
      const sent = found && this.#sent.get(messageIdOf(found.signed));
      if (!sent) throw new Inapplicable(`${principalName(message.signer)} has not sent this ${message.kind}`);
      this.#noteIgnored(action, message, found);
      return sent;
    });
  }

  #noteIgnored(action: UntimedAction, { kind, fields }: Wording, content: Content): void {
    const [field] = unknownFields(fields, content.fields, kind);
    if (field !== undefined) this.ignored.set(action, field);
  }

  tell(action: Telling): Signed | null {
    const signed = this.#lieFor(action);
    if (signed === null) return null;
    const field = this.#forger.guessed;
    if (field !== null) this.incomplete ??= { action, field, completed: this.#lieInWords(action, signed) };
    this.#unread.push(signed);
    this.told.set(action, signed);
    return signed;
  }

  #lieFor(action: Telling): Signed | null {
    return this.#attempt(action, () => {
      if (!("wording" in action)) return this.#fromBytes(action);
      this.#read();
      const lie = this.#forger.make(action);
      this.#noteIgnored(action, action.wording, lie);
      return lie.signed;
    });
  }

  #attempt<Result>(action: UntimedAction, carryOut: () => Result): Result | null {
    try {
      return carryOut();
    } catch (error) {
      if (!(error instanceof Inapplicable)) throw error;
      return this.#miss(action, error.message);
    }
  }

  #fromBytes(action: Extract<Telling, { payload: string }>): Signed {
    const payload = fromHex(action.payload);
    const attachment = action.attachment === "" ? null : fromHex(action.attachment);
    const decoded = this.#protocol.codec.decode(payload);
    const key = this.#keyOf(action.replica);
    if (key === null) throw new Inapplicable(`replica ${action.replica} is no liar`);
    if (!decoded.ok) throw new Inapplicable("these bytes are no message of the protocol");
    const { message } = decoded;
    return { kind: message.kind, signer: key.signer, message, payload, signature: key.sign(payload), attachment };
  }

  #miss(action: UntimedAction, why: string): null {
    this.missed.set(action, why);
    return null;
  }

  /** A field that correct replicas put into such a message, but this lie lacks. Only a table would rule that out. */
  fieldMissingIn(lie: Signed): string | null {
    const { kind, fields } = contentOf(this.#protocol, lie);
    const usual = Object.keys(this.#read().examples.get(kind) ?? {});
    const missing = usual.find((field) => !field.startsWith("$") && !Object.hasOwn(fields, field));
    return missing === undefined ? null : `${kind}.${missing}`;
  }

  /** Names the blocks of liars in advance, because an earlier line can refer to them. */
  foresee(lies: Iterable<Signed>): void {
    for (const lie of lies) this.#overheard.names.addBlock(contentOf(this.#protocol, lie));
  }

  /** Call this just before the line is carried out. Null if it will do nothing. */
  inWords(action: Delivery | Telling): Delivery | Telling | null {
    const signed = action.kind === "tell" ? this.#lieFor(action) : this.sentFor(action)?.signed;
    if (!signed) return null;
    if (action.kind === "tell") return this.#lieInWords(action, signed);
    const content = contentOf(this.#protocol, signed);
    return WHOLE_KIND.test(content.kind) ? { ...action, message: this.#read().sentWordingOf(content) } : action;
  }

  #lieInWords(action: Telling, signed: Signed): Telling {
    const content = contentOf(this.#protocol, signed);
    if (!WHOLE_KIND.test(content.kind)) return action;
    // The forger doesn't know the proofs of a protocol that declares no certificates.
    if (signed.kind === "own" && !simTraits(this.#protocol).hasOwnKinds) return action;
    return { kind: "tell", replica: action.replica, receiver: action.receiver, wording: this.#read().lieWordingOf(content) };
  }
}
