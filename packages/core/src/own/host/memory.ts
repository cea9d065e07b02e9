import { frozen } from "./values.js";

type Values = Record<string, unknown>;

/** Fields with their names on disk. */
export type Entries = readonly (readonly [string, unknown])[];

/** One field of one object. `saved` is its value on disk, or `UNSAVED`. */
interface Cell {
  readonly name: string;
  value: unknown;
  saved: unknown;
}

const UNSAVED = Symbol("unsaved");

/** Leads from an object of the protocol's code to its cells. */
const CELLS = Symbol("cells");
type Remembered = Readonly<{ [CELLS]: readonly Cell[] }>;

/** What the protocol's code remembers, in general and for each sequence number. Notes each change, so that it can be saved or undone. */
export class Memory {
  /** What was on disk at the start, until the protocol's code asks for it. */
  readonly #earlier: Map<string, unknown>;
  /** The cells of each sequence number, and with null, all others. */
  readonly #cells = new Map<number | null, readonly Cell[]>();
  /** For the first field of each object, the second, and so on. All objects share these, because functions of their own would be slow. */
  readonly #accessors: PropertyDescriptor[] = [];
  #changes: { readonly cell: Cell; readonly before: unknown }[] = [];
  #forgotten = 0;

  constructor(saved: Readonly<Values>) {
    this.#earlier = new Map(Object.entries(saved));
  }

  /** The number of changes since the event began. */
  get changes(): number {
    return this.#changes.length;
  }

  /** What is on disk. It can leave out what belongs to the numbers up to `after`. */
  saved(after = Number.NEGATIVE_INFINITY): Entries {
    const entries = [...this.#earlier];
    for (const [seq, cells] of this.#cells)
      if (seq === null || !(seq <= after))
        for (const { name, saved } of cells) if (saved !== UNSAVED) entries.push([name, saved]);
    return entries;
  }

  remember<T extends object>(initial: T, seq: number | null = null): T {
    const others = this.#cells.get(seq);
    const cells: Cell[] = [];
    const remembered = Object.defineProperty({}, CELLS, { value: cells }) as T;
    for (const field of Object.keys(initial)) {
      // On disk, the names of fields that belong to a sequence number begin with it.
      const name = seq === null ? field : `${seq} ${field}`;
      Object.defineProperty(remembered, field, this.#accessorOf(cells.length));
      cells.push(others?.find((cell) => cell.name === name) ?? this.#newCell(name, initial[field as keyof T]));
    }
    this.#cells.set(seq, others === undefined ? cells : [...new Set([...others, ...cells])]);
    return Object.seal(remembered);
  }

  #newCell(name: string, first: unknown): Cell {
    if (this.#earlier.size === 0 || !this.#earlier.has(name)) return { name, value: first, saved: UNSAVED };
    const saved = this.#earlier.get(name);
    this.#earlier.delete(name);
    return { name, value: saved, saved };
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

  /** Ends an event. Returns the latest values of what it has changed. */
  save(): Entries {
    const changed: [string, unknown][] = [];
    if (this.#changes.length === 0) return changed;
    for (const { cell } of this.#changes) {
      if (cell.saved !== cell.value) changed.push([cell.name, cell.value]);
      cell.saved = cell.value;
    }
    this.#changes = [];
    return changed;
  }

  undo(): void {
    for (const { cell, before } of this.#changes.reverse()) cell.value = before;
    this.#changes = [];
  }

  /** Forgets everything about the numbers up to this one. */
  forget(upTo: number): void {
    for (const name of this.#earlier.keys()) if (Number.parseInt(name, 10) <= upTo) this.#earlier.delete(name);
    for (const seq of this.#cells.keys()) if (seq !== null && seq <= upTo) this.#cells.delete(seq);
    this.#forgotten = upTo;
  }

  /** The fields that an event has changed, for people who must find out why it never ends. */
  changedNames(): readonly string[] {
    return this.#changes.map(({ cell }) => cell.name);
  }
}
