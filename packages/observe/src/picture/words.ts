import { distinct, truthy } from "@bft/core";
import {
  type Classic,
  type ClassicFields,
  type ClassicMessage,
  holdsSignatures,
  type Signature,
  type Value,
} from "@bft/core/classics";
import type { Names, Word } from "./model.ts";

/** The words for the values and messages of one protocol. */
export class Words {
  readonly #classic: Classic;
  readonly #names: Names;

  constructor(classic: Classic, names: Names) {
    this.#classic = classic;
    this.#names = names;
  }

  ofValue(value: Value | null): Word {
    return { text: this.#names.value(value), ...(value !== null && { colour: this.#classic.values.indexOf(value) }) };
  }

  /** What all these messages have in common, such as `order` and `via 0`. Signatures stay with their message. */
  sharedBy(messages: readonly ClassicMessage[]): readonly string[] {
    const [first] = messages;
    if (first === undefined || distinct(messages.map(({ kind }) => kind)).length > 1) return [];
    const all = messages.map((message) => this.#details(message, false));
    return [first.kind, ...this.#details(first, false).filter((detail) => all.every((each) => each.includes(detail)))];
  }

  /** Leaves out what is `shared`, because the row's label says that. */
  ofMessage(message: ClassicMessage, shared: readonly string[]): Word {
    const main = this.#mainField(message);
    const word = main === undefined ? null : this.#ofField(message, main);
    const details = this.#details(message, true).filter((detail) => !shared.includes(detail));
    const text = truthy([!shared.includes(message.kind) && message.kind, word?.text]).join(" ") || "✓";
    return { ...word, text, ...(details.length > 0 && { detail: details.join(" ") }) };
  }

  #typesOf({ kind }: ClassicMessage): Readonly<Record<string, keyof ClassicFields>> {
    return this.#classic.messages[kind] ?? {};
  }

  /** The field that needs no name: the only one, or else `value`. */
  #mainField(message: ClassicMessage): string | undefined {
    const fields = Object.keys(this.#typesOf(message));
    return fields.length === 1 ? fields[0] : fields.find((field) => field === "value");
  }

  #ofField(message: ClassicMessage, field: string): Word {
    const content = message[field];
    if (this.#typesOf(message)[field]?.startsWith("value")) return this.ofValue(content as Value | null);
    if (typeof content === "boolean") return { text: content ? "yes" : "no" };
    return { text: String(content) || "none" };
  }

  #details(message: ClassicMessage, hasSignatures: boolean): readonly string[] {
    const main = this.#mainField(message);
    const details = Object.entries(this.#typesOf(message)).map(([field, type]) => {
      if (holdsSignatures(type)) return hasSignatures && this.#signed(message[field] as readonly Signature[]);
      const isEmpty = String(message[field]) === "";
      return field !== main && !isEmpty && `${field} ${this.#ofField(message, field).text}`;
    });
    return truthy(details);
  }

  #signed(signatures: readonly Signature[]): string {
    return signatures.length === 0 ? "unsigned" : this.#names.signers(signatures.map(({ from }) => from));
  }
}
