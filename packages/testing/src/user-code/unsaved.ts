import { getOrCreate, isObject } from "@bft/core";

const DEPTH_MAX = 20;

/** Notices changes that look as if they were remembered, but that a restart loses. */
export class UnsavedChanges {
  readonly #replica: object;
  readonly #fields: ReadonlySet<string>;
  readonly #memories = new Set<object>();
  /** Each remembered list or object, as it was when it first appeared. */
  readonly #texts = new Map<object, string>();

  constructor(replica: object) {
    this.#replica = replica;
    this.#fields = new Set(Object.keys(replica));
  }

  /** @param memory from `remember`, or from the function of `rememberEach` */
  add<Memory extends object>(memory: Memory): Memory {
    if (!this.#memories.has(memory)) this.#changedIn(memory);
    this.#memories.add(memory);
    return memory;
  }

  /** Such as `replica.count`. */
  first(): string | null {
    const added = Object.keys(this.#replica).find((name) => !this.#fields.has(name));
    if (added !== undefined) return `replica.${added}`;
    const [changed] = [...this.#memories].flatMap((memory) => this.#changedIn(memory));
    return changed === undefined ? null : `${changed}, which it changes in place instead of assigning a new value`;
  }

  #changedIn(memory: object): readonly string[] {
    return Object.entries(memory).flatMap(([name, value]) => {
      if (typeof value !== "object" || value === null) return [];
      const text = textOf(value, 0);
      return getOrCreate(this.#texts, value, () => text) === text ? [] : name;
    });
  }
}

/** Batches and certificates never change, so their digest is enough. */
function textOf(value: unknown, depth: number): string {
  if (depth > DEPTH_MAX) return "";
  if (Array.isArray(value)) return `[${value.map((item) => textOf(item, depth + 1))}]`;
  if (!isObject(value)) return `${typeof value} ${String(value)}`;
  const isPlain = [Object.prototype, null].includes(Object.getPrototypeOf(value));
  return textOf(isPlain ? Object.entries(value) : value["digest"], depth + 1);
}
