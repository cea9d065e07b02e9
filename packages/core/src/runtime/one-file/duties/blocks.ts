import { objectOf } from "../../../base/collections.ts";
import type { Batch, Header, Message, Replica } from "../interface.ts";
import type { Fields } from "../json.ts";
import { ADDED, type Duties } from "./declaration.ts";
import { NONE } from "./pool.ts";

/** A replica keeps at most so many batches, and so many headers. If more come, the oldest go. */
const BLOCKS_MAX = 256;
/** The most headers in one question, or in one answer. */
export const WANTED_MAX = 8;

type Backed = Readonly<{ seq: number; batch: Batch }>;

/**
 * The batches for which a replica has voted, and in a chain the headers that it has used. They are on disk until their
 * number is executed, so a certificate proves that a correct replica can hand out its block.
 */
export class Blocks {
  readonly #duties: Duties;
  readonly #replica: Replica;
  readonly #kept: { "backed batches": readonly Backed[]; "known headers": readonly Header[] };
  /** The ids that the rules have missed since the last question. */
  #wanted: string[] = [];

  constructor(duties: Duties, replica: Replica) {
    this.#duties = duties;
    this.#replica = replica;
    this.#kept = replica.remember({ "backed batches": NONE, "known headers": NONE });
  }

  /** Call this for each own proposal and vote. */
  back(message: Message): void {
    const seq = this.#seqOf(message);
    const { digest, id } = message;
    if (typeof digest !== "string" || !(seq > this.#replica.executed)) return;
    if (message.kind === this.#duties.chain?.of) this.#keep(this.#headerIn(message));
    else if (this.#duties.chain !== null && typeof id === "string") this.#keep(this.#held(id));
    const backed = this.#kept["backed batches"];
    if (digest === this.#replica.nothing.digest || backed.some((each) => each.seq === seq && each.batch.digest === digest))
      return;
    const batch: Batch | null = message["batch"] ?? this.#replica.fetch(digest);
    if (batch !== null) this.#kept["backed batches"] = [...backed, { seq, batch }].slice(-BLOCKS_MAX);
  }

  idOf(block: Fields): string {
    return this.#replica.hash(objectOf(this.#duties.chain?.header ?? NONE, (field) => block[field]));
  }

  isGenuine(block: Fields): boolean {
    return block["id"] === this.idOf(block);
  }

  /** Null if this replica must ask the others. */
  header(id: string): Header | null {
    const header = this.#held(id) ?? this.#answered(id);
    this.#keep(header);
    if (header === null && !this.#wanted.includes(id)) this.#wanted.push(id);
    return header;
  }

  /**
   * The headers from the first number that is not executed up to this block.
   * Null while one is missing, and for ever if their numbers don't follow each other.
   */
  upTo(block: Fields): readonly Header[] | null {
    const { seqField } = this.#duties;
    if (typeof block[seqField] !== "number" || block["id"] === undefined)
      throw new RangeError(`batchesUpTo() needs the "id" and the "${seqField}" of a block, as its certificate has them`);
    const headers: Header[] = [];
    let id = block["id"] as string | null;
    for (let seq = this.#seqOf(block); seq > this.#replica.executed; seq--) {
      const header = id === null || headers.length === BLOCKS_MAX ? null : this.header(id);
      if (header === null || this.#seqOf(header) !== seq) return null;
      headers.push(header);
      id = header.parent;
    }
    return headers.reverse();
  }

  answer({ ids }: Message, asker: number): void {
    const headers = (ids as readonly string[]).flatMap((id) => this.#held(id) ?? []);
    if (headers.length > 0 && asker !== this.#replica.id) this.#replica.tell({ kind: ADDED.blocks, headers }, asker);
  }

  /** Call this at the end of each run of the rules. */
  askForMissing(): void {
    if (this.#wanted.length === 0) return;
    this.#replica.tell({ kind: ADDED.wanted, ids: this.#wanted.slice(0, WANTED_MAX) });
    this.#wanted = [];
  }

  /** Forgets the blocks of executed numbers. */
  tidy(): void {
    const { executed } = this.#replica;
    const open = <T>(all: readonly T[], isOpen: (each: T) => boolean) => {
      if (all.every(isOpen)) return all;
      return all.some(isOpen) ? all.filter(isOpen) : NONE;
    };
    this.#kept["backed batches"] = open(this.#kept["backed batches"], ({ seq }) => seq > executed);
    this.#kept["known headers"] = open(this.#kept["known headers"], (header) => this.#seqOf(header) > executed);
  }

  #held(id: string): Header | null {
    const known = this.#kept["known headers"].find((header) => header.id === id);
    if (known !== undefined) return known;
    const [block] = this.#replica.heard({ kind: this.#duties.chain?.of, id }).values();
    return block === undefined ? null : this.#headerIn(block);
  }

  #answered(id: string): Header | null {
    const answers = [...this.#replica.heard({ kind: ADDED.blocks }).values()];
    return answers.flatMap(({ headers }): readonly Header[] => headers).find((header) => header.id === id) ?? null;
  }

  #keep(header: Header | null): void {
    const known = this.#kept["known headers"];
    if (header === null || this.#seqOf(header) <= this.#replica.executed || known.some(({ id }) => id === header.id)) return;
    this.#kept["known headers"] = [...known, header].slice(-BLOCKS_MAX);
  }

  #headerIn(block: Message): Header {
    return objectOf([...(this.#duties.chain?.header ?? NONE), "id"], (field) => block[field]) as Header;
  }

  #seqOf(block: Fields): number {
    return Number(block[this.#duties.seqField]);
  }
}
