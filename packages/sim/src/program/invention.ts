import { getOrCreate, isObject } from "@bft/core";
import type { Json } from "./lines.ts";
import type { Topic } from "./topic.ts";

/** The behaviour of a liar that tells invented lies, and their common name in statistics. */
export const INVENTED = "invented";

/** An invented lie is named by its steps, such as `drop(Block.QC)`. The name of an adapter's lie has no brackets. */
export function isInvented(lie: string): boolean {
  return lie.includes("(");
}

/** A number that a lie has pushed out of the range of its type, with the digits that the message really has. */
export type WrappedField = Readonly<{ field: string; value: string }>;

/** How an invented message came about. `topic` is that of the true message. */
export type InventedMessage<T = Topic> = Readonly<{ lie: string; topic: T; wrapped?: readonly WrappedField[] }>;

/** Sends the true message once more. */
export const TWICE = "twice()";

/** A repetition works even if the adapter can forge nothing, so it must not count as a test with invented lies. */
export function familyOf(lie: string): string {
  if (lie === TWICE) return "twice";
  return isInvented(lie) ? INVENTED : lie;
}

/** The process of a liar, which has the liar's key and no other. Both calls return null if the adapter fails. */
export interface FieldAdapter {
  /** The message as a tree of fields. */
  show(body: Json): Json;
  /** The message with these fields. */
  forge(body: Json, fields: Json, sign: boolean): Json;
}

/** The blocks that a message names (docs/engines/adapters.md). */
export type BlockNames = Readonly<Record<"vote" | "parent" | "certifies", string | undefined>>;

export function blocksIn(body: Json): BlockNames {
  const named = (field: string) => {
    const value = isObject(body) ? body[field] : undefined;
    return typeof value === "string" && value !== "" ? value : undefined;
  };
  return { vote: named("vote"), parent: named("parent"), certifies: named("certifies") };
}

/** Why some lies about a message can't be told. `fields` are paths in its tree. */
export type FieldGap = Readonly<{ kind: "no-fields" | "not-rebuilt" | "damaged" | "hidden"; fields: readonly string[] }>;

/** A message that a liar is about to send, for whoever chooses its lies. */
export interface LieDraft {
  readonly blocks: BlockNames;
  /** Equal for messages that have the same fields. */
  readonly shape: string;
  gaps(): readonly FieldGap[];
  /** The names of the small changes that fit this message. */
  changes(): readonly string[];
  /** The fields of the latest message of each type that the liars know, even those that no change fits. */
  knownFields(): readonly Readonly<{ kind: string; field: string }>[];
}

/** Makes a type or a field fit into the name of a lie, where punctuation has a meaning. */
export function escaped(name: string): string {
  return name.replace(/[^\w-]/g, (letter) => `%${letter.charCodeAt(0).toString(16)};`);
}

/** What the liars of one run know together. A lie can use nothing else, so it can't forge a correct replica's vote. */
export class LiarMemory {
  /** The messages that liars have sent or received, oldest first, by names such as `vote/1/4/from-2`. */
  readonly messages = new Map<string, Readonly<{ type: string; body: Json }>>();
  /** For each true block, how the hashes differ in each false version of it. */
  readonly rivals = new Map<string, Map<string, ReadonlyMap<string, string>>>();
  /** For each block, the name of a message with its certificate. A proposal is preferred, because it has more. */
  readonly certificates = new Map<string, string>();
  readonly #ids = new Map<string, Set<string>>();

  note(id: string, from: number, { type, height, round }: Topic, body: Json): void {
    const first = `${escaped(type)}/${height}/${round}/from-${from}`;
    const ids = getOrCreate(this.#ids, first, () => new Set());
    if (ids.has(id)) return;
    const name = ids.add(id).size === 1 ? first : `${first}/${ids.size}`;
    this.messages.set(name, { type, body });
    const { certifies, parent } = blocksIn(body);
    if (certifies !== undefined && (parent === certifies || !this.certificates.has(certifies)))
      this.certificates.set(certifies, name);
  }
}
