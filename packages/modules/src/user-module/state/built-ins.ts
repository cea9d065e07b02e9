import assert from "node:assert";
import path from "node:path";
import util from "node:util";

/** The modules of Node.js that keep nothing for their callers. */
export const STATELESS_MODULES = { assert, "assert/strict": assert.strict, path, util };

/** The objects of JavaScript itself, such as `Math` and `Array.prototype`. All copies of a module share them. */
export class BuiltIns {
  readonly #known = new Map<object, Readonly<{ name: string; fields: readonly unknown[] }>>();

  constructor() {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(globalThis))) {
      if (!/^[A-Z]/.test(name)) continue;
      this.#add(name, value);
      this.#add(`${name}.prototype`, value?.prototype);
    }
    for (const [name, module] of Object.entries(STATELESS_MODULES)) this.#add(`node:${name}`, module);
    const generatorFunction = Object.getPrototypeOf(function* () {});
    this.#add("GeneratorFunction.prototype", generatorFunction);
    this.#add("Generator.prototype", generatorFunction.prototype);
  }

  nameOf(object: object): string | undefined {
    return this.#known.get(object)?.name;
  }

  /** The name of one that has got other data since the beginning. A module can add methods, which hold none. */
  changed(): string | null {
    for (const [object, { name, fields }] of this.#known) {
      const now = dataIn(object);
      if (now.length !== fields.length || now.some((each, index) => !Object.is(each, fields[index]))) return name;
    }
    return null;
  }

  #add(name: string, value: unknown): void {
    if (value instanceof Object || value === Object.prototype)
      this.#known.set(value as object, { name, fields: dataIn(value as object) });
  }
}

function dataIn(object: object): readonly unknown[] {
  const keys = Reflect.ownKeys(object).filter((key) => key !== "stackTraceLimit");
  const values = keys.map((key) => Object.getOwnPropertyDescriptor(object, key)?.value);
  return values.filter((value) => value !== undefined && typeof value !== "function");
}
