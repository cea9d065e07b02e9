import type { Fields } from "./envelopes.ts";
import type { NodeState } from "./node-state.ts";

type Remembered = Record<string, unknown>;

/** The object that the rules change, and what it was at the last `save`: as a copy, and as a list of its values. */
type Tracked = { readonly key: string; readonly initial: Fields; readonly now: Remembered; saved: Fields; values: unknown[] };

/** This runs several times in each step. A list is quicker to read than a second object by the names of its fields. */
function hasValues(object: Fields, values: readonly unknown[]): boolean {
  let place = 0;
  for (const field in object) if (object[field] !== values[place++]) return false;
  return true;
}

/** What a twin reads from a remembered field, instead of its true `value`. */
export type Misreading = (field: string, value: unknown, initial: unknown) => unknown;

/** The objects that a node's rules have got from `remember` and `rememberEach`. They are plain, which is fast. */
export class NodeMemory {
  readonly #objects: Tracked[] = [];
  #saved: NodeState["memory"];
  #isSaved = true;
  #falsified: Readonly<{ now: Remembered; field: string; truth: unknown; lie: unknown }>[] = [];

  constructor(saved: NodeState["memory"]) {
    this.#saved = saved;
  }

  /** The values at the last call of `save`. The result never changes. */
  get saved(): NodeState["memory"] {
    if (this.#isSaved) return this.#saved;
    const memory = new Map(this.#saved);
    for (const { key, saved } of this.#objects) memory.set(key, saved);
    this.#saved = memory;
    this.#isSaved = true;
    return memory;
  }

  /** Includes what the rules have assigned since the last `save`. */
  get all(): readonly Fields[] {
    return [...this.#objects.map(({ now }) => now), ...this.saved.values()];
  }

  remember<T extends object>(key: string, first: T): T {
    const initial = { ...first } as Fields;
    const saved = this.#saved.get(key) ?? initial;
    const now = { ...saved };
    this.#objects.push({ key, initial, now, saved, values: Object.values(now) });
    if (saved === initial) this.#isSaved = false;
    return now as T;
  }

  /** Returns whether the rules have changed anything. */
  save(): boolean {
    if (this.#falsified.length > 0) this.#restoreTruth();
    let hasChanged = false;
    for (const each of this.#objects) {
      if (hasValues(each.now, each.values)) continue;
      each.saved = { ...each.now };
      each.values = Object.values(each.now);
      hasChanged = true;
    }
    if (hasChanged) this.#isSaved = false;
    return hasChanged;
  }

  /** The rules keep their objects, but find these values in them. */
  load(memory: NodeState["memory"]): void {
    this.#saved = memory;
    this.#isSaved = true;
    this.#falsified = [];
    for (const each of this.#objects) {
      const saved = memory.get(each.key) ?? each.initial;
      if (saved === each.saved && hasValues(each.now, each.values)) continue;
      each.saved = saved;
      each.values = Object.values(Object.assign(each.now, saved));
    }
  }

  /** The rules read false values until the next `save`. What they assign in the meantime stays. */
  falsify(misread: Misreading): void {
    for (const { now, initial } of this.#objects)
      for (const field in now) {
        const truth = now[field];
        const lie = misread(field, truth, initial[field]);
        if (lie !== truth) this.#falsified.push({ now, field, truth, lie });
        now[field] = lie;
      }
  }

  #restoreTruth(): void {
    for (const { now, field, truth, lie } of this.#falsified.splice(0)) if (now[field] === lie) now[field] = truth;
  }
}
