import type { Assisted, Batch, Certificate, Header, Message, Replica } from "../interface.ts";
import type { Fields } from "../json.ts";
import type { Filter } from "../replica/heard.ts";
import type { Assistant } from "./assistant.ts";

/** What the rules get from the replica itself. */
const PASSED = {
  constants: ["id", "replicas", "faults", "crashes", "quorum", "totalStake", "origin", "timeout", "nothing"],
  variables: ["executed", "waiting", "isBusy", "oldest", "backlog", "leader", "view"],
  calls: ["remember", "stakeOf", "leaderAt", "waited", "hash", "take", "fetch"],
} as const;

/** The `replica` that a file with duties gets. */
export class AssistedReplica implements Assisted {
  readonly #replica: Replica;
  readonly #assistant: Assistant;
  readonly #hasChain: boolean;
  readonly #decides: boolean;

  constructor(replica: Replica, assistant: Assistant, has: Readonly<{ chain: boolean; decides: boolean }>) {
    this.#replica = replica;
    this.#assistant = assistant;
    this.#hasChain = has.chain;
    this.#decides = has.decides;
  }

  static {
    for (const name of [...PASSED.constants, ...PASSED.variables])
      Object.defineProperty(AssistedReplica.prototype, name, {
        get(this: AssistedReplica) {
          return this.#replica[name];
        },
        set(this: AssistedReplica, value: unknown) {
          Reflect.set(this.#replica, name, value);
        },
      });
    for (const name of PASSED.calls)
      Object.defineProperty(AssistedReplica.prototype, name, {
        writable: true,
        value(this: AssistedReplica, ...args: unknown[]) {
          return Reflect.apply(this.#replica[name], this.#replica, args);
        },
      });
  }

  tell(message: Message, to?: number): void {
    this.#assistant.tell(message, to);
  }

  heard(fields: Fields): ReadonlyMap<number, Message> {
    return this.#assistant.heard(fields);
  }

  certificate(name: string, fields: Fields, isUsable?: Filter): Certificate | null {
    return this.#assistant.certificate(name, fields, isUsable);
  }

  certificates(names: string | readonly string[], fields?: Fields): readonly Certificate[] {
    return this.#assistant.certificates(names, fields);
  }

  execute(batch: Batch | null, because?: Message): void {
    if (this.#decides)
      throw new RangeError(`execute() is for files without "decides"; bft executes what your certificates decide`);
    this.#replica.execute(batch, because);
  }

  rememberEach(): never {
    throw new RangeError("rememberEach() needs a window; use remember()");
  }

  get decision(): Certificate | null {
    return this.#assistant.pool.decision;
  }

  idOf(block: Fields): string {
    return this.#blocks("idOf()").idOf(block);
  }

  block(id: string): Header | null {
    if (typeof id !== "string") throw new RangeError(`block() needs the id of a block, not ${JSON.stringify(id)}`);
    return this.#blocks("block()").header(id);
  }

  batchesUpTo(block: Fields | null): readonly Batch[] | null {
    const headers = block === null ? [] : this.#blocks("batchesUpTo()").upTo(block);
    const batches = headers?.map(({ digest }) => this.#replica.fetch(digest));
    return batches?.every((batch) => batch !== null) ? batches : null;
  }

  #blocks(call: string) {
    if (!this.#hasChain) throw new RangeError(`${call} is for files with "chain"`);
    return this.#assistant.blocks;
  }
}
