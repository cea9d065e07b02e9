import { distinct, getOrCreate } from "../../../base/collections.ts";
import type { ReplicaState } from "../interface.ts";
import { frozen } from "./values.ts";

/** With `rememberEach`, a field's name starts with its sequence number, as in `7 digest`. */
export type Entries = readonly (readonly [string, unknown])[];

/** A changed field. `before` is its value on disk, or `UNSAVED`. */
export type Change = readonly [name: string, value: unknown, before?: unknown];

/** One remembered field. `saved` is its value on disk, or `UNSAVED`. */
interface Cell {
  readonly name: string;
  readonly seq: number | null;
  value: unknown;
  saved: unknown;
}

const UNSAVED = Symbol("unsaved");

const CELLS = Symbol("cells");
type Remembered = Readonly<{ [CELLS]: readonly Cell[] }>;

export class Memory {
  /** The values from disk that the protocol's code has not asked for yet. */
  readonly #earlier: Map<string, unknown>;
  /** The cells of each sequence number. The key null is for `remember`. */
  readonly #cells = new Map<number | null, readonly Cell[]>();
  /**
   * The n-th field of every remembered object uses the n-th getter and setter, because new functions for each object
   * are slow.
   */
  readonly #accessors: PropertyDescriptor[] = [];
  #changes: { readonly cell: Cell; readonly before: unknown }[] = [];
  #forgotten = 0;
  #initialSlot = {};

  constructor(saved: Readonly<Record<string, unknown>>) {
    this.#earlier = new Map(Object.entries(saved));
  }

  get changes(): number {
    return this.#changes.length;
  }

  /** Returns the values that are on disk, except those of the sequence numbers up to `after`. */
  saved(after = Number.NEGATIVE_INFINITY): Entries {
    const entries = [...this.#earlier];
    for (const [seq, cells] of this.#cells)
      if (seq === null || !(seq <= after))
        for (const { name, saved } of cells) if (saved !== UNSAVED) entries.push([name, saved]);
    return entries;
  }

  /** All current values, including those that are not on disk yet. */
  *values(): Iterable<unknown> {
    yield* this.#earlier.values();
    for (const cells of this.#cells.values()) for (const { value } of cells) yield value;
  }

  /** A copy of all current values, in the objects that the protocol's code knows. */
  objects(): Pick<ReplicaState, "memory" | "slots"> {
    const memory: Record<string, unknown> = {};
    const slots = new Map<number, typeof memory>();
    const inUse = [...this.#cells.values()].flat().map(({ name, value }) => [name, value] as const);
    for (const [name, value] of [...this.#earlier, ...inUse]) {
      const [, seq, field = name] = /^(\d+) (.*)$/.exec(name) ?? [];
      const object: typeof memory =
        seq === undefined ? memory : getOrCreate(slots, Number(seq), () => ({ ...this.#initialSlot }));
      object[field] = value;
    }
    return { memory, slots };
  }

  remember<T extends object>(initial: T, seq: number | null = null): T {
    const others = this.#cells.get(seq);
    const cells: Cell[] = [];
    const remembered = Object.defineProperty({}, CELLS, { value: cells }) as T;
    for (const field of Object.keys(initial)) {
      const name = seq === null ? field : `${seq} ${field}`;
      Object.defineProperty(remembered, field, this.#accessorOf(cells.length));
      cells.push(others?.find((cell) => cell.name === name) ?? this.#newCell(name, seq, initial[field as keyof T]));
    }
    this.#cells.set(seq, others === undefined ? cells : distinct([...others, ...cells]));
    return Object.seal(remembered);
  }

  #newCell(name: string, seq: number | null, first: unknown): Cell {
    if (this.#earlier.size === 0 || !this.#earlier.has(name)) return { name, seq, value: first, saved: UNSAVED };
    const saved = this.#earlier.get(name);
    this.#earlier.delete(name);
    return { name, seq, value: saved, saved };
  }

  #accessorOf(position: number): PropertyDescriptor {
    const note = (cell: Cell) => this.#changes.push({ cell, before: cell.value });
    this.#accessors[position] ??= {
      enumerable: true,
      get(this: Remembered) {
        return (this[CELLS][position] as Cell).value;
      },
      set(this: Remembered, value: unknown) {
        const cell = this[CELLS][position] as Cell;
        if (value === cell.value) return;
        note(cell);
        cell.value = frozen(value);
      },
    };
    return this.#accessors[position];
  }

  rememberEach<T extends object>(initial: T): (seq: number) => T {
    Object.assign(this.#initialSlot, initial);
    const known = new Map<number, T>();
    let cleared = this.#forgotten;
    return (seq) => {
      const slot = known.get(seq);
      if (slot !== undefined) return slot;
      if (cleared < this.#forgotten) for (const each of known.keys()) if (each <= this.#forgotten) known.delete(each);
      cleared = this.#forgotten;
      const added = this.remember(initial, seq);
      known.set(seq, added);
      return added;
    };
  }

  /** Changes fields by the names that `saved` gives them, as the protocol's code would. */
  assign(values: Readonly<Record<string, unknown>>): void {
    for (const cell of [...this.#cells.values()].flat()) {
      if (!Object.hasOwn(values, cell.name)) continue;
      this.#changes.push({ cell, before: cell.value });
      cell.value = values[cell.name];
    }
  }

  /** Ends an event, and returns the fields that it has changed. */
  save(): readonly Change[] {
    const changed: Change[] = [];
    if (this.#changes.length === 0) return changed;
    for (const { cell } of this.#changes) {
      // The rules can still change a forgotten field, whose value a checkpoint has removed from the disk.
      const before = cell.seq === null || cell.seq > this.#forgotten ? cell.saved : UNSAVED;
      if (cell.saved !== cell.value) changed.push([cell.name, cell.value, before]);
      cell.saved = cell.value;
    }
    this.#changes = [];
    return changed;
  }

  undo(): void {
    for (const { cell, before } of this.#changes.reverse()) cell.value = before;
    this.#changes = [];
  }

  forget(upTo: number): void {
    for (const name of this.#earlier.keys()) if (Number.parseInt(name, 10) <= upTo) this.#earlier.delete(name);
    for (const seq of this.#cells.keys()) if (seq !== null && seq <= upTo) this.#cells.delete(seq);
    this.#forgotten = upTo;
  }

  changedNames(): readonly string[] {
    return this.#changes.map(({ cell }) => cell.name);
  }
}
