import { objectOf } from "../../../base/collections.ts";
import type { Message, Replica, Rules } from "../interface.ts";
import type { Fields } from "../json.ts";
import { areAlike } from "../replica/heard.ts";
import { type Duties, evidenceKind } from "./declaration.ts";

interface Parts {
  readonly attached: readonly string[];
  /** The attached fields of a message that has come without evidence. Null if it must have some. */
  readonly nothing: Fields | null;
}

/**
 * A message with attached fields travels as two: its signed fields alone, which is what certificates contain, and all
 * its fields as `<kind>-evidence`. The rules see the two as one, and only if `justifies` agrees.
 */
export class Evidence {
  readonly #replica: Replica;
  readonly #rules: () => Rules;
  readonly #parts = new Map<string, Parts>();
  /** For the kind of each evidence, the kind that it belongs to. */
  readonly #owners = new Map<string, string>();

  constructor({ messages }: Duties, replica: Replica, rules: () => Rules) {
    this.#replica = replica;
    this.#rules = rules;
    for (const [kind, { attached = {} }] of Object.entries(messages)) {
      const names = Object.keys(attached);
      if (names.length === 0) continue;
      const isOptional = Object.values(attached).every((type) => type.endsWith(" | null"));
      const nothing = isOptional ? objectOf(names, () => null) : null;
      this.#parts.set(kind, { attached: names, nothing });
      this.#owners.set(evidenceKind(kind), kind);
    }
  }

  /** Whether messages of this kind have attached fields. */
  isNeededBy(kind: unknown): boolean {
    return this.#parts.has(kind as string);
  }

  isEvidence({ kind }: Message): boolean {
    return this.#owners.has(kind);
  }

  tell(message: Message, to?: number): void {
    const { kind } = message;
    const { attached, nothing } = this.#parts.get(kind) as Parts;
    const isBare = nothing !== null && attached.every((field) => message[field] === null);
    if (!isBare) this.#replica.tell({ ...message, kind: evidenceKind(kind) }, to);
    this.#replica.tell(this.#signedPart(kind, message), to);
  }

  accepts(evidence: Message, from: number): boolean {
    const kind = this.#owners.get(evidence.kind) as string;
    const { accepts, justifies } = this.#rules();
    return accepts?.(this.#signedPart(kind, evidence), from) !== false && justifies?.({ ...evidence, kind }, from) !== false;
  }

  /** The whole message that has just become complete with this half. Null if the other half is missing. */
  completedBy(half: Message, from: number): Message | null {
    const kind = this.#owners.get(half.kind);
    if (kind === undefined) return this.whole(half, from);
    return this.#replica.heard(this.#signedPart(kind, half)).has(from) ? Object.freeze({ ...half, kind }) : null;
  }

  /** Null unless the signed part is justified, by the sender's evidence or without any. */
  whole(signedPart: Message, from: number): Message | null {
    const { kind } = signedPart;
    const evidence = this.#replica.heard({ ...signedPart, kind: evidenceKind(kind) }).get(from);
    if (evidence !== undefined) return Object.freeze({ ...evidence, kind });
    return this.bare(signedPart, from);
  }

  /** The whole message without evidence. Null if it needs some. */
  bare(signedPart: Message, from: number): Message | null {
    const { nothing } = this.#parts.get(signedPart.kind) as Parts;
    if (nothing === null) return null;
    const bare = Object.freeze({ ...signedPart, ...nothing });
    return this.#rules().justifies?.(bare, from) === false ? null : bare;
  }

  heard(fields: Fields): ReadonlyMap<number, Message> {
    const { attached } = this.#parts.get(fields["kind"] as string) as Parts;
    const names = Object.keys(fields);
    const signed = names.filter((name) => !attached.includes(name));
    const found = new Map<number, Message>();
    for (const [from, signedPart] of this.#replica.heard(objectOf(signed, (name) => fields[name]))) {
      const message = this.whole(signedPart, from);
      if (message !== null && areAlike(names, message, fields)) found.set(from, message);
    }
    return found;
  }

  /** Keeps undeclared fields, so that `tell` can complain about them. */
  #signedPart(kind: string, message: Message): Message {
    const { attached } = this.#parts.get(kind) as Parts;
    const names = Object.keys(message).filter((name) => !attached.includes(name));
    return { ...objectOf(names, (name) => message[name]), kind };
  }
}
