import { types } from "node:util";
import type { Snapshot } from "@bft/core/classics";
import type { BuiltIns } from "./built-ins.ts";

/** The kinds of objects whose fields show all of their state. */
const TRANSPARENT = /^\[object (Object|Array|Arguments|Error|\w+\d+\w*Array)\]$/;
const DEPTH_MAX = 200;

let unknowns = 0;

/** Stands for what nobody can look into, such as a generator. It equals nothing, not even its own earlier state. */
function unknown(): string {
  return `?${unknowns++}`;
}

/** The variables of one copy of a module, and of one call of its `start`. The code from `exposed` adds them. */
export class Roots {
  readonly #builtIns: BuiltIns;
  readonly #replica: object;
  readonly #names = ["the memory"];
  readonly #readers: (() => unknown)[] = [];
  readonly #privates: ((owner: object) => unknown)[] = [];
  /** The functions and symbols that existed at `seal`. A later function can have variables that nobody has added. */
  readonly #numbers = new Map<unknown, number>();
  #isSealed = false;
  readonly #shared: unknown[] = [];
  /** The objects of the current snapshot. */
  #seen = new Map<object, number>();

  constructor(builtIns: BuiltIns, replica: object) {
    this.#replica = replica;
    this.#builtIns = builtIns;
  }

  add(name: string, read: () => unknown): void {
    this.#names.push(name);
    this.#readers.push(read);
  }

  /** For a variable through which the rules can't change the replica. Its functions would take most of the time. */
  addUnlessReplica(name: string, read: () => unknown): void {
    this.add(name, () => (read() === this.#replica ? null : read()));
  }

  /** For an object whose state the runtime keeps. */
  leaveOut<Kept>(object: Kept): Kept {
    this.#shared.push(object);
    return object;
  }

  addPrivate(read: (owner: object) => unknown): void {
    this.#privates.push(read);
  }

  /** @param own the global object of this copy, which inherits from one that all copies share */
  addGlobals(own: typeof globalThis): void {
    this.#shared.push(Object.getPrototypeOf(own), Reflect.get(own, "require"), process, globalThis);
    this.add("a global variable", () => own);
  }

  /** Call this when `start` has returned. */
  seal(): void {
    this.snapshot(null);
    this.#isSealed = true;
  }

  /** Runs none of the user's code, not even a getter. */
  snapshot(memory: object | null): Snapshot {
    this.#seen = new Map();
    const contents = [this.#textOf(memory, 0)];
    for (const read of this.#readers) contents.push(this.#textOf(contentOf(read), 0));
    return { contents, names: this.#names };
  }

  #textOf(value: unknown, depth: number): string {
    switch (typeof value) {
      case "string":
        return `"${value.length} ${value}`;
      case "bigint":
        return `${value}n`;
      case "symbol":
        return this.#numberOf(value);
      case "function":
      case "object":
        return value === null ? "null" : this.#objectText(value, depth + 1);
      default:
        return Object.is(value, -0) ? "-0" : String(value);
    }
  }

  #numberOf(value: unknown): string {
    if (!this.#isSealed && !this.#numbers.has(value)) this.#numbers.set(value, this.#numbers.size);
    const number = this.#numbers.get(value);
    return number === undefined ? unknown() : `f${number}`;
  }

  #objectText(object: object, depth: number): string {
    const known = this.#builtIns.nameOf(object) ?? this.#seen.get(object);
    if (known !== undefined) return `@${known}`;
    if (this.#shared.includes(object)) return "shared";
    if (depth > DEPTH_MAX || types.isProxy(object)) return unknown();
    this.#seen.set(object, this.#seen.size);
    let text = `{${Object.isExtensible(object) ? "" : "!"}${this.#hiddenText(object, depth)}`;
    for (const key of Reflect.ownKeys(object)) {
      const { value, get, set, writable, enumerable } = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
      const content = writable === undefined ? [get, set] : value;
      text += `,${this.#textOf(key, depth)}${writable ? "=" : ":"}${enumerable ? "" : "~"}${this.#textOf(content, depth)}`;
    }
    for (const read of this.#privates) text += `#${this.#textOf(read(object), depth)}`;
    return `${text}^${this.#textOf(Object.getPrototypeOf(object), depth)}}`;
  }

  /** What the fields of an object don't show. */
  #hiddenText(object: object, depth: number): string {
    if (typeof object === "function") return this.#numberOf(object);
    if (Array.isArray(object) || Object.getPrototypeOf(object) === Object.prototype) return "";
    if (types.isMap(object)) return this.#textOf([...Map.prototype.entries.call(object)], depth);
    if (types.isSet(object)) return this.#textOf([...Set.prototype.values.call(object)], depth);
    if (types.isDate(object)) return String(Date.prototype.getTime.call(object));
    if (types.isRegExp(object)) return this.#textOf(String(object), depth);
    // The `prototype` of a generator function only looks like a generator.
    if (this.#builtIns.nameOf(Object.getPrototypeOf(object)) === "Generator.prototype" && !types.isGeneratorObject(object))
      return "";
    const isOwnGlobal = this.#shared.includes(Object.getPrototypeOf(object));
    return isOwnGlobal || TRANSPARENT.test(Object.prototype.toString.call(object)) ? "" : unknown();
  }
}

function contentOf(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    // Its function has returned before the declaration.
    return undefined;
  }
}
