import { setFlagsFromString } from "node:v8";
import { constants, createContext, runInContext } from "node:vm";
import { BASIC_MEMBERS, GENERATOR, LANGUAGE_GLOBALS, LANGUAGE_MEMBERS } from "../user-module/language.ts";
import { FORBIDDEN_IN_REALM, forbiddenSentence } from "./forbidden.ts";
import type { Meter } from "./meter.ts";

/** The name of a service's script in stack traces. */
export const SCRIPT_NAME = "bft-service.js";
const STACK_FRAMES = 20;

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** The value whose size determines the cost of a call. */
type Basis = "receiver" | "argument" | "result";

const TYPED_ARRAYS = "Object.getPrototypeOf(Uint8Array.prototype)";
/** Typed arrays have only some of these methods. */
const LIST_METHODS = `copyWithin every fill filter find findIndex findLast findLastIndex flatMap forEach includes indexOf join lastIndexOf
  map reduce reduceRight reverse set shift some sort splice toReversed toSorted toSpliced toString unshift with`;

/** Built-in functions whose work grows with their input. Callbacks are counted separately. */
const COSTS: readonly (readonly [owner: string, basis: Basis, names: string])[] = [
  ["Array.prototype", "result", "concat slice flat"],
  ["Array.prototype", "receiver", LIST_METHODS],
  [TYPED_ARRAYS, "result", "slice"],
  [TYPED_ARRAYS, "receiver", LIST_METHODS],
  ["String.prototype", "result", "repeat padStart padEnd concat"],
  [
    "String.prototype",
    "receiver",
    "split replace replaceAll match search normalize toLowerCase toUpperCase indexOf lastIndexOf includes",
  ],
  ["Array", "argument", "from"],
  ["RegExp.prototype", "argument", "test"],
  ["JSON", "argument", "parse"],
  ["JSON", "result", "stringify"],
  ["Object", "result", "keys values entries getOwnPropertyNames"],
  ["Object", "argument", "fromEntries"],
];

/** These built-in functions depend on the locale, or are asynchronous. */
const WITHHELD = {
  "String.prototype": "localeCompare toLocaleLowerCase toLocaleUpperCase",
  "Number.prototype": "toLocaleString",
  "BigInt.prototype": "toLocaleString",
  "Array.prototype": "toLocaleString",
  Array: "fromAsync",
};

/** These values lead to the built-in objects that have no name, such as the prototypes of iterators. */
const HIDDEN = `[
  function* () {}, async () => {}, async function* () {}, [].values(), new Map().keys(), new Set().keys(), ""[Symbol.iterator](),
  "".matchAll(/x/g), [].values().map?.((x) => x), globalThis.Iterator, globalThis.Iterator?.from({ next() {} }),
]`;

interface RealmOptions {
  /** Lets errors say where they happened. No result may come from such a realm. */
  readonly hasStacks: boolean;
  /** Removes the members of built-in objects that language.ts doesn't list. */
  readonly isListedOnly: boolean;
}

/**
 * A separate set of JavaScript globals, without anything that could differ between replicas.
 * It stops mistakes, but not attacks.
 */
export class Realm {
  readonly #global: typeof globalThis;
  readonly #throwers = new Set<unknown>();
  /** Call this before each operation, or `RegExp.$1` shows an earlier match. */
  readonly forgetMatch: () => void;

  constructor(meter: Meter, { hasStacks, isListedOnly }: RealmOptions) {
    // If a regular expression backtracks too much, the engine switches to a linear-time algorithm with the same result.
    setFlagsFromString("--enable-experimental-regexp-engine-on-excessive-backtracks");
    // Forbid `eval` and `new Function`, because the steps of such code would not be counted.
    const codeGeneration = { strings: false, wasm: false };
    this.#global = createContext(constants.DONT_CONTEXTIFY, { codeGeneration }) as typeof globalThis;
    this.forgetMatch = this.run(`() => /^/.exec("")`);
    const hidden = this.run<unknown[]>(HIDDEN);
    this.#forbid(hasStacks);
    if (isListedOnly) this.#removeUnlisted(hidden);
    this.#meter(meter);
    this.#close(hidden);
  }

  run<Value>(code: string): Value {
    return runInContext(code, this.#global, SCRIPT_NAME);
  }

  error(message: string): Error {
    return new this.#global.Error(message);
  }

  list(items: readonly unknown[]): unknown[] {
    return this.#global.Array.of(...items);
  }

  frozen(properties: object): object {
    return Object.freeze(Object.assign(new this.#global.Object(), properties));
  }

  /**
   * The service must neither change our function nor reach our own globals through it.
   */
  adopt<T extends object>(ours: T): T {
    return Object.freeze(Object.setPrototypeOf(ours, this.#global.Function.prototype) as T);
  }

  #forbid(hasStacks: boolean): void {
    const global = this.#global;
    // Some Node.js options, such as --expose-gc, add functions that can't be deleted.
    for (const name of Object.getOwnPropertyNames(global))
      if (!LANGUAGE_GLOBALS.has(name) && !Reflect.deleteProperty(global, name)) Object.assign(global, { [name]: undefined });
    for (const [name, why] of FORBIDDEN_IN_REALM) define(global, name, this.#thrower(forbiddenSentence(name, why)));
    define(global.Math, "random", this.#thrower(forbiddenSentence("Math.random")));
    for (const [owner, names] of Object.entries(WITHHELD))
      for (const name of names.split(" ")) define(this.run(owner), name, this.#thrower(forbiddenSentence(name)));
    // Errors get no stack trace, because its depth can differ between replicas.
    Object.defineProperty(global.Error, "stackTraceLimit", {
      value: hasStacks ? STACK_FRAMES : 0,
      writable: false,
      configurable: false,
    });
  }

  /** A member that can't be deleted is a constant, such as a new well-known symbol. */
  #removeUnlisted(hidden: readonly unknown[]): void {
    const owners = this.run<object[]>(`[${[...LANGUAGE_MEMBERS.keys()]}]`);
    const listed = new Map([...LANGUAGE_MEMBERS.values()].map((names, index) => [owners[index], names]));
    const symbols = new Set([...(LANGUAGE_MEMBERS.get("Symbol") ?? [])].map((name): unknown => Reflect.get(Symbol, name)));
    for (const object of reachableFrom([this.#global, ...hidden]))
      for (const key of object === this.#global ? [] : Reflect.ownKeys(object)) {
        const isListed = typeof key === "symbol" ? symbols.has(key) : BASIC_MEMBERS.has(key) || listed.get(object)?.has(key);
        const isWithheld = this.#throwers.has(Object.getOwnPropertyDescriptor(object, key)?.value);
        if (!isListed && !isWithheld) Reflect.deleteProperty(object, key);
      }
  }

  #thrower(sentence: string): object {
    const refuse = (): never => {
      throw this.error(sentence);
    };
    function forbidden(): void {}
    // The default prototype would give the service access to our own realm.
    forbidden.prototype = null;
    const thrower = new Proxy(this.adopt(forbidden), { apply: refuse, construct: refuse, get: refuse, set: refuse, has: refuse });
    this.#throwers.add(thrower);
    return thrower;
  }

  #meter(meter: Meter): void {
    for (const [owner, basis, names] of COSTS) {
      const functions = this.run<Record<string, Method>>(owner);
      for (const name of names.split(/\s+/)) {
        const native = functions[name];
        if (native !== undefined) define(functions, name, this.adopt(charged(name, native, basis, meter)));
      }
    }
    const generator = this.run<Record<string, Method>>(GENERATOR);
    for (const name of ["next", "return", "throw"]) {
      const native = generator[name] as Method;
      const { metered } = {
        metered(this: unknown, ...args: unknown[]) {
          return meter.nested(() => Reflect.apply(native, this, args));
        },
      };
      define(generator, name, this.adopt(metered));
    }
  }

  /** Freezes all objects, so that a service can't keep state in them. */
  #close(hidden: readonly unknown[]): void {
    const found = reachableFrom([this.#global, ...hidden]);
    for (const object of found) {
      // Reading `object.prototype` could run a getter.
      const prototype: unknown = Object.getOwnPropertyDescriptor(object, "prototype")?.value;
      if (typeof object === "function" && isObject(prototype)) this.#allowOverrides(prototype);
    }
    for (const object of found) Object.freeze(object);
  }

  /** Adds setters, because an assignment such as `error.name = "Full"` fails if the inherited property is frozen. */
  #allowOverrides(prototype: object): void {
    // Use the realm's own function, so that its errors belong to the realm.
    const { defineProperty } = this.#global.Object;
    for (const name of Object.getOwnPropertyNames(prototype)) {
      const property = Object.getOwnPropertyDescriptor(prototype, name);
      if (!property?.writable || !property.configurable) continue;
      const { value, enumerable = false } = property;
      // Skip the `constructor` of arrays and regular expressions, because a setter there would slow them down in the
      // whole process.
      if (name === "constructor" && /Array|RegExp/.test((value as { readonly name: string }).name)) continue;
      const { get, set } = {
        get: () => value as unknown,
        set(this: object, own: unknown) {
          defineProperty(this, name, { value: own, writable: true, configurable: true, enumerable: true });
        },
      };
      Object.defineProperty(prototype, name, { get: this.adopt(get), set: this.adopt(set), enumerable, configurable: true });
    }
  }
}

function charged(name: string, native: Method, basis: Basis, meter: Meter): Method {
  // Sorting visits each element several times. Without a comparison function, nothing else counts that work.
  const costOfEach = /sort/i.test(name) ? 10 : 1;
  const { [name]: metered } = {
    [name](this: unknown, ...args: unknown[]): unknown {
      if (basis !== "result") meter.chargeElements(basis === "receiver" ? this : args[0], costOfEach);
      const result = Reflect.apply(native, this, args);
      if (basis === "result") meter.chargeElements(result, costOfEach);
      return result;
    },
  };
  return metered as Method;
}

function reachableFrom(roots: readonly unknown[]): ReadonlySet<object> {
  const found = new Set(roots.filter(isObject));
  // The loop also visits the objects that it adds.
  for (const object of found) {
    const properties = Reflect.ownKeys(object).map((key) => Object.getOwnPropertyDescriptor(object, key));
    const linked: unknown[] = properties.flatMap((property) => [property?.value, property?.get, property?.set]);
    for (const next of [Object.getPrototypeOf(object), ...linked]) if (isObject(next)) found.add(next);
  }
  return found;
}

function define(owner: object, name: string, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true, enumerable: false });
}

function isObject(value: unknown): value is object {
  return (typeof value === "object" && value !== null) || typeof value === "function";
}
