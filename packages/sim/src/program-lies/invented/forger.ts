// Turns the name of an invented lie into messages. A name is a list of steps, such as
// `branch(proposal/1/3/from-0)+plus-1(Block.QC.View)`, which docs/engines/lies.md explains. The steps change the tree
// of a true message, and the liar's adapter signs the result. So a replay needs only the name, and no random numbers.

import { distinct, getOrCreate, groupBy, isObject } from "@bft/core";
import {
  blocksIn,
  type FieldAdapter,
  type FieldGap,
  type LiarMemory,
  type LieDraft,
  TWICE,
  type WrappedField,
} from "../../program/invention.ts";
import { changedAt } from "../../program/json.ts";
import { canonical, type Json } from "../../program/lines.ts";
import { branched, FALSE_PROOFS, type ShownMessage, withInventedAncestors } from "./chain.ts";
import { FIELD_CHANGES } from "./changes.ts";
import { withoutPlaces } from "./field-names.ts";
import { gapsIn } from "./self-check.ts";
import { digitsOf, fieldNamed, fieldsOf, renamed, renaming, shifted, type TreeField, wrappedIn } from "./tree.ts";

/** Votes for the false versions of the block that the true vote is for. */
export const SUPPORT = "support()";
/** A last step, which leaves hashes and signatures as they were. */
export const UNSIGNED = "unsigned()";

const HASH = /^0x.|^\S{16}/;
const STEP = /^([\w-]+)\((.*)\)$/;
/** A transcript has room for a lie with a few steps of this length. */
const STEP_LENGTH_MAX = 400;
const INVENTED_BLOCKS_MAX = 8;
/** Of each type, the liar copies from the first message and from so many recent ones. */
const RECENT_DONORS = 3;
const COPIES_PER_FIELD = 3;
/** The elements of a list are alike, so the liar copies only from the first three. */
const LATER_ELEMENT = /(?:^|\.)(?:[3-9]|\d{2,})(?:\.|$)/;

/** A lie after some of its steps. */
interface Forgery extends ShownMessage {
  /** The names of the fields that the steps have set. */
  readonly changed: readonly string[];
  /** The messages that are sent before it. */
  readonly ancestors: readonly Json[];
}

/** Lies about one message. */
export class Forger implements LieDraft {
  /** Of the latest lie that `tell` has made. */
  wrapped: readonly WrappedField[] = [];
  readonly #body: Json;
  readonly #adapter: FieldAdapter;
  readonly #memory: LiarMemory;

  constructor(body: Json, adapter: FieldAdapter, memory: LiarMemory) {
    this.#body = body;
    this.#adapter = adapter;
    this.#memory = memory;
  }

  get blocks() {
    return blocksIn(this.#body);
  }

  get shape(): string {
    return distinct(fieldsOf(this.#adapter.show(this.#body)).map(({ key }) => key.replace(/^\d.*/, ""))).join();
  }

  gaps(): readonly FieldGap[] {
    return gapsIn(this.#body, this.#adapter);
  }

  changes(): readonly string[] {
    const tree = this.#adapter.show(this.#body);
    if (tree === null) return [];
    const fields = fieldsOf(tree);
    const byType = groupBy([...this.#memory.messages], ([, { type }]) => type);
    const donors = [...byType.values()].flatMap(([first, ...rest]) => [first, ...rest.slice(-RECENT_DONORS)]).reverse();
    const others = donors.filter(([, { body }]) => body !== this.#body);
    const parts = others.flatMap(([donor, { body }]) =>
      copyableIn(this.#adapter.show(body)).map((field) => ({ ...field, donor })),
    );
    const partsByKey = groupBy(parts, ({ key }) => key);
    const versionsOf = (key: string) => groupBy(partsByKey.get(key) ?? [], (part) => canonical(part.value));
    const versionsByKey = new Map<string, ReturnType<typeof versionsOf>>();
    const copiesInto = ({ name, key, value }: TreeField) => {
      const versions = new Map(getOrCreate(versionsByKey, key, () => versionsOf(key)));
      for (const useless of [value, null]) versions.delete(canonical(useless));
      return [...versions.values()].slice(0, COPIES_PER_FIELD).map(([part]) => `copy(${name},${part.donor},${part.name})`);
    };
    const whole = [TWICE, "shift(1)", "shift(-1)", ...others.map(([donor]) => `echo(${donor})`)];
    const appended = fields.flatMap((field) => falseAdditionsTo(field, fields));
    const all = [...whole, ...fields.flatMap(changesOf), ...appended, ...fields.flatMap(copiesInto), ...swapsAmong(fields)];
    return all.filter(({ length }) => length <= STEP_LENGTH_MAX);
  }

  knownFields() {
    const latest = new Map([...this.#memory.messages.values()].map(({ type, body }) => [type, body]));
    return [...latest].flatMap(([kind, body]) =>
      fieldsOf(this.#adapter.show(body)).map(({ name }) => ({ kind, field: withoutPlaces(name) })),
    );
  }

  /** The bodies to send. There are none if a step doesn't fit the message, or changes nothing. */
  tell(lie: string): readonly Json[] {
    this.wrapped = [];
    if (lie === TWICE) return [this.#body];
    const truth = this.#shown(this.#body);
    if (truth === null) return [];
    if (lie === SUPPORT) return this.#support(truth);
    let forgery: Forgery | null = { ...truth, changed: [], ancestors: [] };
    for (const step of lie.split("+")) forgery = forgery && this.#after(step, forgery);
    if (forgery === null) return [];
    const isEcho = forgery.body !== truth.body;
    if (!isEcho && canonical(forgery.tree) === canonical(truth.tree)) return [];
    const forged = lie.endsWith(UNSIGNED) ? this.#forged(forgery, false) : this.#signed(forgery);
    if (forged === null || canonical(forged.body) === canonical(this.#body)) return [];
    if (!isEcho) this.#noteRival(truth, forged);
    if (!isEcho) this.wrapped = wrappedIn(truth.tree, forgery.tree, forged.tree);
    return [...forgery.ancestors, forged.body];
  }

  #after(step: string, forgery: Forgery): Forgery | null {
    const [, verb = "", list = ""] = STEP.exec(step) ?? [];
    const [first, second, third] = list.split(",");
    const { tree } = forgery;
    const valueAt = (name: string | undefined, from = tree) => fieldNamed(from, name)?.value;
    switch (verb) {
      case "unsigned":
        return forgery;
      case "shift":
        return Number.isSafeInteger(Number(first)) ? { ...forgery, tree: shifted(tree, Number(first)) } : null;
      case "copy": {
        const value = valueAt(third, this.#donor(second)?.tree ?? null);
        const copied = withField(forgery, first, value);
        // A copied vote or block can have the message's signature inside it, which signing must be free to replace.
        return copied && isObject(value) ? { ...copied, changed: forgery.changed } : copied;
      }
      case "swap":
        return withField(withField(forgery, first, valueAt(second)), second, valueAt(first));
      case "echo":
      case "branch": {
        const donor = this.#donor(first);
        const message = donor !== null && verb === "branch" ? branched(forgery, donor) : donor;
        return message && { ...forgery, ...message };
      }
      case "invent":
        return this.#invent(forgery, Number(first), second);
      default:
        return withField(forgery, first, FIELD_CHANGES.get(verb)?.(valueAt(first) ?? null));
    }
  }

  #invent(forgery: Forgery, count: number, proofName: string | undefined): Forgery | null {
    const proof = FALSE_PROOFS.find((name) => name === proofName);
    if (proof === undefined || !Number.isInteger(count) || count > INVENTED_BLOCKS_MAX) return null;
    const isVote = (body: Json) => blocksIn(body).vote !== undefined && blocksIn(body).parent === undefined;
    const vote = this.#shown([...this.#memory.messages.values()].find(({ body }) => isVote(body))?.body ?? null);
    const chain = withInventedAncestors(this.#adapter, forgery, { count, proof, vote });
    return chain && { ...forgery, ...chain.proposal, ancestors: chain.ancestors };
  }

  /** Signing overwrites signatures, hashes and senders. So a lie about such a field sets it again afterwards. */
  #signed(forgery: Forgery): ShownMessage | null {
    const signed = this.#forged(forgery, true);
    if (signed === null) return null;
    let restored = { ...forgery, tree: signed.tree };
    for (const name of forgery.changed) restored = withField(restored, name, fieldNamed(forgery.tree, name)?.value) ?? restored;
    return canonical(restored.tree) === canonical(signed.tree) ? signed : this.#forged(restored, false);
  }

  /** A message that the liar's adapter can't decode again is not sent, because it would test only the adapter. */
  #forged({ body, tree }: ShownMessage, sign: boolean): ShownMessage | null {
    return this.#shown(this.#adapter.forge(body, tree, sign));
  }

  #shown(body: Json): ShownMessage | null {
    const tree = body === null ? null : this.#adapter.show(body);
    return tree === null ? null : { body, tree, blocks: blocksIn(body) };
  }

  #donor(name = ""): ShownMessage | null {
    return this.#shown(this.#memory.messages.get(name)?.body ?? null);
  }

  #noteRival(truth: ShownMessage, forged: ShownMessage): void {
    const [block, rival] = [truth.blocks.vote, forged.blocks.vote];
    if (block === undefined || rival === undefined || block === rival) return;
    const before = new Map(fieldsOf(truth.tree).map(({ name, value }) => [name, value]));
    const hashes = new Map(renaming(block, rival));
    for (const { name, value } of fieldsOf(forged.tree)) {
      const old = before.get(name);
      if (typeof old === "string" && typeof value === "string" && old !== value && HASH.test(old))
        hashes.set(digitsOf(old), digitsOf(value));
    }
    getOrCreate(this.#memory.rivals, block, () => new Map()).set(rival, hashes);
  }

  #support(vote: ShownMessage): readonly Json[] {
    const rivals = [...(this.#memory.rivals.get(vote.blocks.vote ?? "")?.values() ?? [])];
    const votes = rivals.flatMap((hashes) => this.#forged({ ...vote, tree: renamed(vote.tree, hashes) }, true) ?? []);
    return votes.filter(({ blocks }) => blocks.vote !== vote.blocks.vote).map(({ body }) => body);
  }
}

function withField(forgery: Forgery | null, name: string | undefined, value: Json | undefined): Forgery | null {
  const field = fieldNamed(forgery?.tree ?? null, name);
  if (forgery === null || field === undefined || value === undefined) return null;
  return { ...forgery, tree: changedAt(forgery.tree, field.path, value), changed: [...forgery.changed, field.name] };
}

function copyableIn(tree: Json): readonly TreeField[] {
  return fieldsOf(tree).filter(({ name }) => !LATER_ELEMENT.test(name));
}

/** One name for each different result. */
function changesOf({ name, value }: TreeField): readonly string[] {
  const results = new Set([JSON.stringify(value)]);
  return [...FIELD_CHANGES].flatMap(([verb, change]) => {
    const result = change(value);
    if (result === undefined || results.has(JSON.stringify(result))) return [];
    results.add(JSON.stringify(result));
    return `${verb}(${name})`;
  });
}

/** A proof that is complete, and then has a false vote: an engine might check only as many votes as it needs. */
function falseAdditionsTo({ name, value }: TreeField, fields: readonly TreeField[]): readonly string[] {
  if (!Array.isArray(value) || value.length === 0) return [];
  const first = `${name}.0`;
  const parts = fields.filter((part) => `${part.name}.`.startsWith(`${first}.`));
  const changes = parts.flatMap((part) =>
    changesOf({ ...part, name: `${name}.${value.length}${part.name.slice(first.length)}` }),
  );
  return changes.map((change) => `append-first(${name})+${change}`);
}

/** Two elements of a list exchange one field, such as their signers. */
function swapsAmong(fields: readonly TreeField[]): readonly string[] {
  const leaves = fields.filter(({ value }) => typeof value !== "object");
  const alike = groupBy(leaves, ({ name }) => name.replace(/\b\d+\b/g, ""));
  return [...alike.values()].flatMap(([one, other]) =>
    other === undefined || one.value === other.value ? [] : `swap(${one.name},${other.name})`,
  );
}
