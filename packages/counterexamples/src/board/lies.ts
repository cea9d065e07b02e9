import {
  distinct,
  EMPTY_DIGEST,
  type FieldType,
  groupBy,
  mapFields,
  range,
  stakeOf,
  truthy,
  viewInEpoch,
  votesNeeded,
} from "@bft/core";
import { rulesOf } from "@bft/observe/account";
import { type Content, contentOf, type Fields, NAME, Overheard, writeWording } from "@bft/sim";
import type { LieForm } from "./picture.ts";
import type { BoardMessage, BoardRun } from "./run.ts";

const OPTIONS_MAX = 24;
const BATCHES_MAX = 4;

/** A value in the words of a transcript, and for people. */
type Option<Value = unknown> = Readonly<{ text: string; value: Value }>;
type Question = Readonly<{ label: string; options: readonly Option<Fields>[] }>;
type Vote = Readonly<{ from: number; text: string; value: Fields }>;

/** What the liars can sign in one view. A certificate needs votes that correct replicas have sent in this run. */
export class PossibleLies {
  readonly #run: BoardRun;
  readonly #view: number;
  readonly #overheard: Overheard;
  readonly #said: readonly (BoardMessage & Readonly<{ content: Content }>)[];
  /** The certificates that are being built. A vote can contain a certificate of its own kind. */
  readonly #building = new Set<string>();

  constructor(run: BoardRun, view: number) {
    const { protocol, liars, recording } = run;
    this.#run = run;
    this.#view = viewInEpoch(view);
    this.#overheard = new Overheard(protocol, ({ role, id }) => role === "replica" && liars.includes(id));
    for (const signed of recording.sent.values()) this.#overheard.add(signed);
    for (const signed of recording.world?.scripted.told.values() ?? []) this.#overheard.add(signed);
    const known = run.shown.filter(({ letter, row }) => row <= view && [...letter.to].some((id) => id !== letter.from));
    this.#said = known.map((shown) => ({ ...shown, content: contentOf(protocol, shown.letter.signed) }));
  }

  forms(): readonly LieForm[] {
    return [...(this.#run.protocol.plain?.table ?? [])].map(([message, { fields }]) => ({
      message,
      questions: this.#questions(fields, true).map(({ label, options }) => ({
        label,
        choices: options.map(({ text, value }) => ({ text, words: writeWording({ kind: "", fields: value }).slice(2, -1) })),
      })),
    }));
  }

  /** A batch and its digest are one question. */
  #questions(fields: ReadonlyMap<string, FieldType>, isMessage: boolean): readonly Question[] {
    const { words } = this.#run.protocol;
    const isPair = fields.has("digest") && fields.has("batch");
    return [...fields].flatMap(([label, type]): Question[] => {
      if (isPair && label === "batch") return [];
      if (isMessage && label === words.view)
        return [{ label, options: [{ text: `${this.#view}`, value: { [label]: this.#view } }] }];
      const options = this.#options(type, label).map(({ text, value }) => {
        const batch = isPair && label === "digest" ? { batch: batchFor(value) } : {};
        return { text, value: { [label]: value, ...batch } };
      });
      return [{ label: label === "digest" ? "for" : label, options: options.slice(0, OPTIONS_MAX) }];
    });
  }

  #options(type: FieldType, field: string): readonly Option[] {
    switch (type.is) {
      case "nullable": {
        const inner = this.#options(type.of, field);
        return field === "digest" ? [...inner, { text: "nil", value: null }] : [{ text: "none", value: null }, ...inner];
      }
      case "list":
        return [
          { text: "none", value: [] },
          ...this.#options(type.of, field).map(({ text, value }) => ({ text, value: [value] })),
        ];
      case "record":
        return this.#questions(type.fields, false).reduce<readonly Option<Fields>[]>(
          (all, { label, options }) => combined(all, options, type.fields.size > 1 ? `${label} ` : ""),
          [{ text: "", value: {} }],
        );
      case "batch":
        return this.#digests().map(({ text, value }) => ({ text, value: batchFor(value) }));
      case "certificate":
        return this.#certificates(type.name);
      case "simple":
        return field === "digest" ? this.#digests() : this.#simple(type.name, field);
    }
  }

  #digests(): readonly Option[] {
    const { batches, slots } = this.#run;
    const proposed = this.#said.flatMap(({ saying }) => saying.digest ?? []).filter((each) => slots.reader.batches.has(each));
    const digests = distinct([...batches.requested.slice(0, 2), ...proposed]).slice(0, BATCHES_MAX);
    return distinct([...digests, EMPTY_DIGEST]).flatMap((digest) => this.#named(digest) ?? []);
  }

  #named(digest: string): Option | null {
    const name = this.#overheard.names.nameFor(digest);
    if (name === undefined) return null;
    return {
      text: name.startsWith("digest of ") || digest === EMPTY_DIGEST ? this.#run.batches.nameOf(digest) : name,
      value: { [NAME]: name },
    };
  }

  #simple(name: string, field: string): readonly Option[] {
    const { protocol, plan, seq } = this.#run;
    const plain = (values: readonly unknown[]) => distinct(values).map((value) => ({ text: JSON.stringify(value), value }));
    const seen = this.#said.flatMap(({ content }) => content.fields[field] ?? []);
    if (name === "boolean") return plain([false, true]);
    if (name === "text") return plain([...seen, ""]);
    if (name === "digest") return distinct(seen).flatMap((value) => this.#named(String(value)) ?? []);
    if (field === protocol.words.view) return plain(range(this.#view + 1).toReversed());
    if (field === protocol.words.seq || field === "seq") return plain([seq, ...seen]);
    return plain([...(name === "integer" ? [-1] : []), ...range(Math.min(OPTIONS_MAX, Math.max(plan.replicas, this.#view + 1)))]);
  }

  #certificates(name: string): readonly Option[] {
    const { protocol, plan, batches } = this.#run;
    const rule = protocol.plain?.certificates[name];
    const type = protocol.plain?.table?.get(rule?.of ?? "");
    if (rule === undefined || type === undefined || this.#building.has(name)) return [];
    const { replicas, faults, stakes } = plan;
    const { quorum } = rulesOf(plan.protocol, replicas, faults, "ordered", stakes);
    const needs = votesNeeded(rule, { replicas, faults, stakes, quorum });
    const isUniform = [...type.fields.keys()].every((field) => rule.same.includes(field));
    this.#building.add(name);
    const blank = Object.assign({}, ...this.#questions(type.fields, false).map(({ options }) => options[0]?.value));
    this.#building.delete(name);
    const votes = this.#said.filter(({ saying }) => saying.kind === rule.of);
    const ballots = groupBy(votes, ({ content }) => JSON.stringify(rule.same.map((field) => content.fields[field])));
    return [...ballots.values()].toReversed().flatMap((alike) => {
      const [{ saying, content, row }] = alike;
      const words = this.#overheard.lieWordingOf(content).fields;
      const own = mapFields(blank as Fields, (value, field) => (rule.same.includes(field) ? words[field] : value));
      const made = this.#run.liars.map((from) => ({ from, text: `${from}`, value: { $kind: rule.of, $from: from, ...own } }));
      const cast = alike.map((each) => this.#voteOf(each, isUniform));
      const isCorrect = ({ from }: Vote) => Number(!this.#run.liars.includes(from));
      const all = [...groupBy([...cast, ...made], ({ value }) => JSON.stringify(value)).values()].map(([first]) => first);
      const sets = quorumsIn(
        all.sort((a, b) => isCorrect(b) - isCorrect(a) || a.from - b.from),
        (some) => stakeOf(plan, distinct(some.map(({ from }) => from))) >= needs,
        isUniform ? 1 : OPTIONS_MAX,
      );
      const subject = truthy([saying.digest && batches.nameOf(saying.digest), `${protocol.words.view} ${row}`]).join(", ");
      return sets.map((set) => ({
        text: `${subject}, signed by ${set.map(({ text }) => text).join(", ")}`,
        value: { $votes: set.map(({ value }) => value) },
      }));
    });
  }

  #voteOf({ content, saying, letter: { from } }: BoardMessage & Readonly<{ content: Content }>, isUniform: boolean): Vote {
    const isLiar = this.#run.liars.includes(from);
    const { fields, nth } = isLiar
      ? { ...this.#overheard.lieWordingOf(content), nth: 1 }
      : this.#overheard.sentWordingOf(content);
    const carried = isUniform ? "" : this.#run.says(saying).slice(saying.kind.length).trim();
    const value = { $kind: content.kind, $from: from, ...(nth > 1 && { $number: nth }), ...fields };
    return { from, text: carried === "" ? `${from}` : `${from} (${carried})`, value };
  }
}

function batchFor(digest: unknown): unknown {
  const name = (digest as Fields | null)?.[NAME];
  return typeof name === "string" ? { [NAME]: name.replace(/^digest /, "batch ") } : null;
}

function combined(all: readonly Option<Fields>[], options: readonly Option<Fields>[], label: string): readonly Option<Fields>[] {
  const pairs = all.flatMap((one) =>
    options.map((other) => ({
      text: truthy([one.text, label + other.text]).join(", "),
      value: { ...one.value, ...other.value },
    })),
  );
  return pairs.slice(0, OPTIONS_MAX);
}

/** Groups with one vote of each signer that are just large enough. */
function quorumsIn(votes: readonly Vote[], isEnough: (some: readonly Vote[]) => boolean, most: number): readonly Vote[][] {
  const found: Vote[][] = [];
  function extend(some: Vote[], rest: readonly Vote[]): void {
    if (isEnough(some)) return void found.push(some);
    for (const [index, vote] of rest.entries()) {
      if (found.length >= most || !isEnough([...some, ...rest.slice(index)])) return;
      const others = rest.slice(index + 1).filter(({ from }) => from !== vote.from);
      extend([...some, vote], others);
    }
  }
  extend([], votes);
  return found;
}
