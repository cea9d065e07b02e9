import { setFlagsFromString } from "node:v8";
import { constants, createContext, Script } from "node:vm";
import { ALLOWED_IN_REALM, FORBIDDEN_IN_REALM, forbiddenSentence } from "./forbidden.js";
import type { Meter } from "./meter.js";

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** The value whose size determines the cost of a call. */
type Basis = "receiver" | "argument" | "result";

/** Typed arrays have only some of these methods. */
const LIST_METHODS = `copyWithin every fill filter find findIndex findLast findLastIndex flatMap forEach includes indexOf join lastIndexOf
  map reduce reduceRight reverse set shift some sort splice toReversed toSorted toSpliced toString unshift with`;

/** Built-in functions whose work grows with their input. Callbacks are counted separately. */
const COSTS: readonly (readonly [owner: string, basis: Basis, names: string])[] = [
  ["Array.prototype", "result", "concat slice flat"],
  ["Array.prototype", "receiver", LIST_METHODS],
  ["TypedArray.prototype", "result", "slice"],
  ["TypedArray.prototype", "receiver", LIST_METHODS],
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

/**
 * This script returns the realm's built-in objects. `hidden` leads to those without a name, such as the prototypes of iterators.
 */
const INTRINSICS = `({
  global: globalThis, Object, Array, Error, Math, Function,
  hidden: [
    function* () {}, async () => {}, async function* () {}, [].values(), new Map().keys(), new Set().keys(), ""[Symbol.iterator](),
    "".matchAll(/x/g), [].values().map?.((x) => x), globalThis.Iterator, globalThis.Iterator?.from({ next() {} }),
  ],
  forgetMatch: () => /^/.exec(""),
  generator: Object.getPrototypeOf(function* () {}).prototype,
  owners: {
    Array, JSON, Object, "Array.prototype": Array.prototype, "String.prototype": String.prototype, "RegExp.prototype": RegExp.prototype,
    "TypedArray.prototype": Object.getPrototypeOf(Uint8Array.prototype),
  },
  withheld: [[String.prototype, "localeCompare"], [String.prototype, "toLocaleLowerCase"], [String.prototype, "toLocaleUpperCase"],
    [Number.prototype, "toLocaleString"], [BigInt.prototype, "toLocaleString"], [Array.prototype, "toLocaleString"], [Array, "fromAsync"]],
})`;

interface Intrinsics {
  readonly global: Record<string, unknown>;
  readonly Object: ObjectConstructor;
  readonly Array: ArrayConstructor;
  readonly Error: ErrorConstructor & { stackTraceLimit: number };
  readonly Math: Math;
  readonly Function: FunctionConstructor;
  readonly hidden: readonly unknown[];
  readonly forgetMatch: () => void;
  readonly generator: Record<string, Method>;
  readonly owners: Readonly<Record<string, object>>;
  readonly withheld: readonly (readonly [object, string])[];
}

/**
 * A separate set of JavaScript globals, without anything that could differ between replicas. It stops mistakes, but not attacks.
 */
export class Realm {
  readonly #context: ReturnType<typeof createContext>;
  readonly #intrinsics: Intrinsics;

  constructor(meter: Meter) {
    if (constants.DONT_CONTEXTIFY === undefined)
      throw new RangeError(`your own service needs Node 20.19, 22.8 or later; this is ${process.version}`);
    // If a regular expression backtracks too much, the engine switches to a linear-time algorithm with the same result.
    setFlagsFromString("--enable-experimental-regexp-engine-on-excessive-backtracks");
    // Forbid `eval` and `new Function`, because the steps of such code would not be counted.
    this.#context = createContext(constants.DONT_CONTEXTIFY, { codeGeneration: { strings: false, wasm: false } });
    this.#intrinsics = this.run(new Script(INTRINSICS)) as Intrinsics;
    this.#forbid();
    this.#meter(meter);
    this.#close();
  }

  run(script: Script): unknown {
    return script.runInContext(this.#context);
  }

  /** Call this before each operation, or `RegExp.$1` shows an earlier match. */
  forgetMatch(): void {
    this.#intrinsics.forgetMatch();
  }

  error(message: string): Error {
    return new this.#intrinsics.Error(message);
  }

  list(items: readonly unknown[]): unknown[] {
    return this.#intrinsics.Array.of(...items);
  }

  frozen(properties: object): object {
    return Object.freeze(Object.assign(new this.#intrinsics.Object(), properties));
  }

  /**
   * Prepares one of our functions for the service, which must neither change the function nor reach our own globals through it.
   */
  adopt<T extends object>(ours: T): T {
    return Object.freeze(Object.setPrototypeOf(ours, this.#intrinsics.Function.prototype) as T);
  }

  #forbid(): void {
    const { global, Math: math, withheld, Error: errors } = this.#intrinsics;
    // Some Node.js options, such as --expose-gc, add functions that can't be deleted.
    for (const name of Object.getOwnPropertyNames(global))
      if (!ALLOWED_IN_REALM.has(name) && !Reflect.deleteProperty(global, name)) global[name] = undefined;
    for (const [name, why] of FORBIDDEN_IN_REALM) define(global, name, this.#thrower(forbiddenSentence(name, why)));
    define(math, "random", this.#thrower(forbiddenSentence("Math.random")));
    for (const [owner, name] of withheld) define(owner, name, this.#thrower(forbiddenSentence(name)));
    // Errors get no stack trace, because its depth can differ between replicas.
    Object.defineProperty(errors, "stackTraceLimit", { value: 0, writable: false, configurable: false });
  }

  #thrower(sentence: string): object {
    const refuse = (): never => {
      throw this.error(sentence);
    };
    function forbidden(): void {}
    // The default prototype would give the service access to our own realm.
    forbidden.prototype = null;
    return new Proxy(this.adopt(forbidden), { apply: refuse, construct: refuse, get: refuse, set: refuse, has: refuse });
  }

  #meter(meter: Meter): void {
    const { generator, owners } = this.#intrinsics;
    for (const [owner, basis, names] of COSTS) {
      const functions = owners[owner] as Record<string, Method>;
      for (const name of names.split(/\s+/)) {
        const native = functions[name];
        if (native !== undefined) define(functions, name, this.adopt(charged(name, native, basis, meter)));
      }
    }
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
  #close(): void {
    const { global, hidden } = this.#intrinsics;
    const found = reachableFrom([global, ...hidden]);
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
    const { defineProperty } = this.#intrinsics.Object;
    for (const name of Object.getOwnPropertyNames(prototype)) {
      const property = Object.getOwnPropertyDescriptor(prototype, name);
      if (!property?.writable || !property.configurable) continue;
      const { value, enumerable = false } = property;
      // Skip the `constructor` of arrays and regular expressions, because a setter there would slow them down in the whole process.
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
