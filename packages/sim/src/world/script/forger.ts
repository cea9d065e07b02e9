import {
  EMPTY_DIGEST,
  type FieldType,
  fromHex,
  getOrCreate,
  mapFields,
  type Ports,
  type Principal,
  type Protocol,
  type ReplicaId,
  readBatch,
  replicaPrincipal,
} from "@bft/core";
import { makeBatch } from "@bft/core/pbft";
import { HASH, nameIn, type Wording } from "../../plan/wording.ts";
import { Content, encoded, type Fields, hash, hashOfValue, isRecord, mapParts, Votes } from "./content.ts";
import { subjectOf } from "./names.ts";
import type { Overheard } from "./overheard.ts";

/** Why a line of the script can't be carried out in this run. */
export class Inapplicable extends Error {}

/** A message that the script wants from the liar `replica`. */
export type Lie = Readonly<{ replica: number; wording: Wording }>;

/** Null for a correct replica, whose key no liar has. */
export type KeyOf = (replica: number) => Readonly<{ signer: Principal; sign: Ports["sign"] }> | null;

const BLANKS = { number: 0, integer: 0, boolean: false, text: "", digest: EMPTY_DIGEST };

/** The longest chain of blocks that is made before the script tells them. It keeps the stack small. */
const AHEAD_MAX = 32;

/** Makes the liars' messages from their words, in the form that the protocol has today. */
export class Forger {
  /** The first field that the script doesn't know, so that its value is a guess. */
  guessed: string | null = null;
  readonly #protocol: Protocol;
  readonly #overheard: Overheard;
  readonly #keyOf: KeyOf;
  /** The script's lies that nobody has asked for yet, by their subjects. */
  readonly #ahead = new Map<string, Lie[]>();
  #depth = 0;
  /** A lie that is told twice must have the same guesses. */
  readonly #made = new Map<string, Fields>();

  constructor(protocol: Protocol, overheard: Overheard, keyOf: KeyOf, lies: readonly Lie[]) {
    this.#protocol = protocol;
    this.#overheard = overheard;
    this.#keyOf = keyOf;
    for (const lie of lies) getOrCreate(this.#ahead, subjectOf(lie.wording, lie.replica), () => []).push(lie);
  }

  /** @throws Inapplicable */
  make({ replica, wording }: Lie): Content {
    const { kind } = wording;
    const key = this.#keyOf(replica);
    if (key === null) throw new Inapplicable(`replica ${replica} is no liar`);
    const written = mapFields(wording.fields, (part) => this.#read(part));
    const fields = getOrCreate(this.#made, JSON.stringify([replica, wording]), () => this.#completed(kind, written));
    const unsigned = encoded(this.#protocol, key.signer, kind, fields);
    if (unsigned === null) throw new Inapplicable(`the protocol has no ${kind} with these fields`);
    return new Content({ ...unsigned, signature: key.sign(unsigned.payload) }, kind, fields);
  }

  /** Computes the hashes among these words, and leaves the rest as it is. @throws Inapplicable */
  withHashes(fields: Fields): Fields {
    const computed = (part: unknown): unknown => (isRecord(part) && HASH in part ? this.#read(part) : mapParts(part, computed));
    return mapFields(fields, computed);
  }

  #read(value: unknown): unknown {
    if (isRecord(value) && HASH in value) return hashOfValue(this.#protocol, this.#read(value[HASH]));
    const name = nameIn(value);
    if (name !== null) return this.#valueNamed(name);
    const { $votes, $bytes, $kind } = isRecord(value) ? value : ({} as Fields);
    if (Array.isArray($votes)) return new Votes($votes.flatMap(oneForEachSigner).map((vote) => this.#vote(vote)));
    if ($kind !== undefined) return this.#vote(value);
    if (typeof $bytes !== "string" || !/^[0-9a-f]*$/.test($bytes) || $bytes.length % 2 !== 0)
      return mapParts(value, (part) => this.#read(part));
    const bytes = fromHex($bytes);
    return readBatch(bytes, hash(bytes)) ?? bytes;
  }

  /** Liars sign their own votes. That of a correct replica must have been sent in this run. */
  #vote(value: unknown): Content {
    const { $kind: kind, $from: replica, $number: nth = 1, ...fields } = isRecord(value) ? value : ({} as Fields);
    if (typeof kind !== "string" || typeof replica !== "number" || typeof nth !== "number")
      throw new Inapplicable("a vote in this lie lacks its $kind or $from");
    if (this.#keyOf(replica) !== null) return this.make({ replica, wording: { kind, fields } });
    const signer = replicaPrincipal(replica as ReplicaId);
    const vote = this.#overheard.find({ signer, kind, fields: this.withHashes(fields), nth });
    if (vote === undefined) throw new Inapplicable(`replica ${replica} has not sent the ${kind} that this lie contains`);
    return vote;
  }

  /** A liar can refer to a block of its own before it shows that block to anybody. */
  #valueNamed(name: string): unknown {
    const { names } = this.#overheard;
    const ahead = this.#ahead.get(name.replace(/^id of | #\d+$/g, "")) ?? [];
    this.#depth += 1;
    try {
      while (names.valueNamed(name) === undefined) {
        const lie = this.#depth > AHEAD_MAX ? undefined : ahead.shift();
        if (lie === undefined) throw new Inapplicable(`this run has no <${name}>`);
        names.addBlock(this.make(lie));
      }
      return names.valueNamed(name);
    } finally {
      this.#depth -= 1;
    }
  }

  #completed(kind: string, fields: Fields): Fields {
    const type = this.#protocol.plain?.table?.get(kind);
    if (type === undefined) return fields;
    const { $epoch } = fields;
    const declared = this.#asDeclared(type, fields, this.#overheard.examples.get(kind), kind) as Fields;
    return $epoch === undefined ? declared : { ...declared, $epoch };
  }

  /** Drops the fields that are no longer declared. A new one is copied from the `example`, or else is blank. */
  #asDeclared(type: FieldType, value: unknown, example: unknown, path: string): unknown {
    if (value === undefined) {
      this.guessed ??= path;
      return type.is === "simple" && example !== undefined ? example : blankOf(type);
    }
    if (type.is === "nullable") return this.#asDeclared(type.of, value, example, path);
    const partOf = (whole: unknown, field: string) => Object.getOwnPropertyDescriptor(whole ?? {}, field)?.value;
    if (type.is === "list" && Array.isArray(value))
      return value.map((item) => this.#asDeclared(type.of, item, partOf(example, "0"), path));
    if (type.is !== "record" || !isRecord(value)) return value;
    return mapFields(Object.fromEntries(type.fields), (of, field) =>
      this.#asDeclared(of, partOf(value, field), partOf(example, field), `${path}.${field}`),
    );
  }
}

/** Votes that differ only in their signers can be written once, with a list in `$from`. */
function oneForEachSigner(vote: unknown): readonly unknown[] {
  const signers = isRecord(vote) ? vote["$from"] : null;
  return Array.isArray(signers) ? signers.map(($from) => ({ ...(vote as Fields), $from })) : [vote];
}

function blankOf(type: FieldType): unknown {
  if (type.is === "simple") return BLANKS[type.name];
  if (type.is === "batch") return makeBatch([], { hash });
  if (type.is === "record") return mapFields(Object.fromEntries(type.fields), blankOf);
  return type.is === "list" ? [] : null;
}
