import { distinct, isObject, type Request, type Signed } from "@bft/core";
import { claimOf, makeBatch } from "@bft/core/pbft";
import { protocolNamed } from "@bft/core/protocols";
import { operationsName } from "@bft/observe/account";
import { clipped, hash, type Plan, valueText } from "@bft/sim";
import { type MessageReader, NIL, operationsOf, type Saying } from "../recording/reading.ts";
import type { BoardBatch } from "./picture.ts";

const NAME_MAX = 8;
const EMPTY = "empty";
const EMPTY_PROPOSAL = "an empty proposal";
const SPARE_LETTERS = "CDEFGHJKLMNPQRSTUVWXYZ";

/** The value of a single `set`, such as `Alice`. */
function wordFor(operations: readonly string[]): string | undefined {
  return operations.length === 0 ? EMPTY : /^set \S+ (\S+)$/.exec(operations.join("; "))?.[1];
}

/** Names the batches of one run. Those with one request of the script come first, so that their colours stay. */
export class Batches {
  readonly names: BoardBatch[] = [];
  /** The digests of the batches that have only one request of the script. */
  readonly requested: string[] = [];
  readonly #digests: string[] = [];
  readonly #reader: MessageReader;
  readonly #isShown: (seq: number) => boolean;
  readonly #letters: ReadonlyMap<string, string>;

  /** @param letters those of the report, if it has no room for the operations */
  constructor(
    { actions, protocol }: Plan,
    sent: Iterable<Signed>,
    reader: MessageReader,
    seq: number,
    letters: ReadonlyMap<string, string>,
  ) {
    this.#letters = letters;
    this.#reader = reader;
    // In a chain, a later block decides an earlier one. In a window, the numbers are independent.
    const hasWindow = protocolNamed(protocol).plain?.module.window === true;
    this.#isShown = (other) => other === seq || (other > seq && !hasWindow);
    const submitted = actions.flatMap((action) => (action.kind === "submit" ? action.operations.join("; ") : []));
    for (const signed of sent) {
      if (signed.kind !== "request" || !submitted.includes((signed.message as Request).operations.join("; "))) continue;
      const { digest, commands } = makeBatch([claimOf(signed as Signed<Request>)], { hash });
      reader.batches.set(digest, operationsOf(commands));
      if (!this.requested.includes(digest)) this.requested.push(digest);
    }
    if (letters.size === 0 && seq === 1) for (const digest of this.requested.slice(0, 2)) this.indexOf(digest);
  }

  indexOf(digest: string): number {
    const known = this.#digests.indexOf(digest);
    if (known >= 0) return known;
    const operations = this.#reader.batches.get(digest);
    const word = operations && wordFor(operations);
    const isFree = (name: string) =>
      this.names.every((each) => each.name !== name) && ![...this.#letters.values()].includes(name);
    const isFitting = word !== undefined && word.length <= NAME_MAX && /^[a-z]/i.test(word) && isFree(word);
    const name = this.#letters.get(digest) ?? (isFitting ? word : ([...SPARE_LETTERS].find(isFree) ?? "?"));
    const content = operations === undefined ? `an unknown batch, ${digest.slice(0, 8)}` : operations.join("; ");
    this.names.push({ name, operations: clipped(content) || EMPTY_PROPOSAL, isEmpty: content === "" });
    return this.#digests.push(digest) - 1;
  }

  /** Unlike `indexOf`, this names no new batch. */
  isAt(digest: string, index: number | null): boolean {
    return this.#digests[index ?? -1] === digest;
  }

  /** The name as a part of a sentence. */
  nameOf(digest: string): string {
    if (digest === NIL) return NIL;
    const { name = "?", isEmpty } = this.names[this.indexOf(digest)] ?? {};
    return name === EMPTY && isEmpty ? EMPTY_PROPOSAL : name;
  }

  /** A letter that only the board uses gets its operations, as in `C ("get x")`. */
  longNameOf(digest: string): string {
    const name = this.nameOf(digest);
    const operations = this.#reader.batches.get(digest);
    const isPlain = this.#letters.has(digest) || operations === undefined || [EMPTY_PROPOSAL, wordFor(operations)].includes(name);
    return isPlain ? name : `${name} (${operationsName(operations, operations.length) || EMPTY_PROPOSAL})`;
  }

  /** Any value of the protocol's code. */
  textOf(value: unknown): string {
    return valueText(value, (part) => {
      if (typeof part !== "string" || !/^[0-9a-f]{64}$/.test(part)) return null;
      return this.#reader.batches.has(part) ? this.nameOf(part) : part.slice(0, 8);
    });
  }

  /** The batch that a message proposes or votes for, or else the first that it carries. */
  about({ digest, details }: Saying): string | null {
    return digest === NIL ? null : (digest ?? this.#carried(details)[0]?.digest ?? null);
  }

  /** For example `prepare for Alice`, or `view-change with Alice of view 0`. */
  says({ kind, digest, details }: Saying, viewWord: string): string {
    const carried = this.#carried(details).filter((each) => each.digest !== digest || each.view !== null);
    const texts = carried.map((each) => this.nameOf(each.digest) + (each.view === null ? "" : ` of ${viewWord} ${each.view}`));
    const subject = digest === null ? kind : `${kind} for ${this.nameOf(digest)}`;
    return texts.length === 0 ? subject : `${subject} with ${distinct(texts).join(" and ")}`;
  }

  #carried(value: unknown): readonly Readonly<{ digest: string; view: number | null }>[] {
    if (Array.isArray(value)) return value.flatMap((item) => this.#carried(item));
    if (!isObject(value)) return [];
    const seq = this.#reader.seqIn(value);
    if (seq !== null && !this.#isShown(seq)) return [];
    const view = this.#reader.viewIn(value);
    const digest = value["digest"] ?? (view !== null && isObject(value["batch"]) ? value["batch"]["digest"] : null);
    return typeof digest === "string" ? [{ digest, view }] : this.#carried(Object.values(value));
  }
}
