import { orNull } from "@bft/basics/errors";
import {
  ENGINE_ERROR,
  InvariantError,
  type OperationContext,
  OperationError,
  type OperationResult,
  range,
  refused,
  type Service,
  STORE_CALL_STEPS,
  STORE_ENTRY_STEPS,
  StepBudget,
  type Store,
  StoreError,
  succeeded,
} from "@bft/core";
import { Places, splitOrigin } from "../user-module/origin.ts";
import { Meter } from "./meter.ts";
import { Realm, SCRIPT_NAME } from "./realm.ts";

/** A line of the built code. Without it, a scan ends after `EARLIER_SCAN_LIMIT` entries, as the stored logs expect. */
export const WHOLE_SCANS = "// store.scan() returns all entries of its range.";
const EARLIER_SCAN_LIMIT = 10_000;
/** A line of the built code. Without it, built-in objects keep all their members, as the stored logs expect. */
export const LISTED_ONLY = "// Built-in objects have only the members that bft lists.";

/** The message completes a sentence that begins with the module's file name. */
export class ModuleError extends Error {
  override readonly name = "ModuleError";
  /** Where in the user's files it happened. It is no part of the message, which must be the same on every replica. */
  place: string | null = null;
}

interface UserServiceOptions {
  /** The result of build.ts: a function that takes the meter and returns the module's exports. */
  readonly code: string;
  readonly defaultName: string;
  /**
   * Gets the messages of the JavaScript engine's errors.
   * They differ between versions, so they can't be part of a result.
   */
  readonly onEngineError?: ((message: string) => void) | undefined;
}

type Module = Readonly<{ exports: unknown; self: unknown; execute: (...args: unknown[]) => unknown }>;

type Use<T> = (module: Module, store: object | null, realm: Realm) => T;
/** The result of one call to the store. */
type Answer = Readonly<{ value: unknown } | { error: unknown }>;

const HOW = "write: export default (store, operation, context) => …";
const ENGINE_FAILURE = " in the service; see replica.log in the folder of any replica";
const NO_ERROR = "the service threw something that is not an error";
const NAME = /^[\p{L}\p{N}][\p{L}\p{N} ._-]{0,39}$/u;
const USAGE_LENGTH_MAX = 400;
const EXAMPLES_MAX = 1000;

/** Evaluates the module again for each operation, so that only the store keeps state. */
export class UserService implements Service {
  readonly name: string;
  readonly usage: string;
  readonly examples: readonly string[];
  /** The names of its exports, and of the fields of its default export. */
  readonly fields: Readonly<Record<"exports" | "own", readonly string[]>>;
  readonly #meter = new Meter();
  readonly #realm: Realm;
  readonly #evaluate: (meter: Meter) => unknown;
  readonly #onEngineError: UserServiceOptions["onEngineError"];
  readonly #code: string;
  readonly #scanLimit: number;
  /** What the store has answered in the current operation. */
  readonly #answers: Answer[] = [];
  #locator: Locator | null = null;
  #view: { readonly of: Store; readonly view: object } | null = null;

  constructor({ code, defaultName, onEngineError }: UserServiceOptions) {
    this.#onEngineError = onEngineError;
    this.#code = code;
    this.#scanLimit = hasWholeScans(code) ? Number.POSITIVE_INFINITY : EARLIER_SCAN_LIMIT;
    this.#realm = realmFor(code, this.#meter, false);
    this.#evaluate = this.#realm.run(code);
    const { name = defaultName, usage = "", fields, examples } = this.#describe();
    this.name = name;
    this.usage = usage;
    this.fields = fields;
    this.examples = examples;
  }

  execute(store: Store, operation: string, { client, seq, steps }: OperationContext): OperationResult {
    return this.#run(steps, store, ({ self, execute }, view, realm) => {
      const args = [view, operation, realm.frozen({ client, seq })];
      return resultOf(Reflect.apply(execute, self, args));
    });
  }

  migrate(store: Store, steps: StepBudget): void {
    this.#run(steps, store, (module, view, realm) => {
      const owner = ownerOf("migrate", module);
      if (owner === undefined) return;
      const migrate = owner["migrate"];
      if (typeof migrate !== "function") throw realm.error("migrate is not a function");
      Reflect.apply(migrate, owner, [view]);
    });
  }

  /** The code of `migrate`, or null if the module has no such function. */
  migrationText(): string | null {
    return this.#run(new StepBudget(), null, (module) => {
      const migrate = ownerOf("migrate", module)?.["migrate"];
      return typeof migrate === "function" ? Function.prototype.toString.call(migrate) : null;
    });
  }

  #describe() {
    try {
      return this.#run(new StepBudget(), null, descriptionOf);
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      if (error.cause instanceof ModuleError) throw error.cause;
      throw Object.assign(new ModuleError(`cannot be loaded: ${error.message}`), { place: this.#locate(descriptionOf) });
    }
  }

  /** @throws OperationError, whose message is the same on every replica */
  #run<T>(steps: StepBudget, store: Store | null, use: Use<T>): T {
    this.#answers.length = 0;
    this.#meter.begin(steps);
    this.#realm.forgetMatch();
    let value: T;
    try {
      value = use(moduleOf(this.#evaluate(this.#meter)), store && this.#viewOf(store), this.#realm);
    } catch (error) {
      const failure = new OperationError(this.#reasonOf(error, use), { cause: error });
      throw this.#meter.end(error) ?? failure;
    }
    const stopped = this.#meter.end(null);
    if (stopped !== null) throw stopped;
    return value;
  }

  #viewOf(store: Store): object {
    if (this.#view?.of !== store)
      this.#view = { of: store, view: storeView(store, this.#realm, this.#meter, this.#answers, this.#scanLimit) };
    return this.#view.view;
  }

  #locate(use: Use<unknown>): string | null {
    // The operation's result must not depend on whether this succeeds.
    return orNull(() => {
      this.#locator ??= new Locator(this.#code);
      return this.#locator.placeOfError(use, this.#answers);
    });
  }

  #reasonOf(error: unknown, use: Use<unknown>): string {
    try {
      if (typeof error === "string") return error;
      const { name, message } = error as Error;
      if (typeof name !== "string" || typeof message !== "string") return NO_ERROR;
      if (ENGINE_ERROR.test(name)) {
        this.#onEngineError?.(withPlace(`${name}: ${message}`, this.#locate(use)));
        return name + ENGINE_FAILURE;
      }
      return name === "Error" ? message : `${name}: ${message}`;
    } catch {
      // Reading an error can run the service's code.
      return NO_ERROR;
    }
  }
}

export function hasWholeScans(code: string): boolean {
  return code.includes(`\n${WHOLE_SCANS}\n(function (`);
}

function realmFor(code: string, meter: Meter, hasStacks: boolean): Realm {
  return new Realm(meter, { hasStacks, isListedOnly: code.includes(`\n${LISTED_ONLY}\n`) });
}

/** A service's errors have no stack. So this repeats a failed operation, without the store, in a realm with stacks. */
class Locator {
  readonly #meter = new Meter();
  readonly #realm: Realm;
  readonly #evaluate: (meter: Meter) => unknown;
  readonly #places: Places;

  constructor(code: string) {
    this.#realm = realmFor(code, this.#meter, true);
    this.#evaluate = this.#realm.run(code);
    this.#places = new Places(SCRIPT_NAME, splitOrigin(code).origin);
  }

  placeOfError(use: Use<unknown>, answers: readonly Answer[]): string | null {
    const left = answers.values();
    const answer = () => {
      const { value: next = { value: undefined } } = left.next();
      if ("error" in next) throw next.error;
      return next.value;
    };
    const store = { get: answer, put: answer, delete: answer, scan: answer } as unknown as Store;
    this.#meter.begin(new StepBudget());
    try {
      use(moduleOf(this.#evaluate(this.#meter)), storeView(store, this.#realm, this.#meter, []), this.#realm);
      return null;
    } catch (error) {
      return this.#places.of(error)[0] ?? null;
    }
  }
}

export function withPlace(text: string, place: string | null): string {
  return place === null ? text : `${text} (${place})`;
}

function descriptionOf(module: Module) {
  const { name, usage }: Partial<Service> = isRecord(module.self) ? module.self : {};
  if (name !== undefined && (typeof name !== "string" || !NAME.test(name)))
    throw new ModuleError("has an invalid name; use up to 40 letters, digits, spaces, dots, underscores and dashes");
  if (usage !== undefined && (typeof usage !== "string" || usage.length > USAGE_LENGTH_MAX))
    throw new ModuleError(`has an invalid usage; it must be a string of at most ${USAGE_LENGTH_MAX} characters`);
  const fields = { exports: Object.keys(module.exports ?? {}), own: Object.keys(module.self ?? {}) };
  const given = ownerOf("examples", module)?.["examples"];
  if (given === undefined) return { name, usage, fields, examples: [] };
  const examples = Array.isArray(given) ? range(Math.min(given.length, EXAMPLES_MAX)).map((i): unknown => given[i]) : [];
  if (examples.length === 0 || !examples.every((each) => typeof each === "string"))
    throw new ModuleError('has invalid examples; write a list of operations: export const examples = ["vote ann"]');
  return { name, usage, fields, examples };
}

/** `field` can be an export of the module, or a field of its default export. */
function ownerOf(field: string, { exports, self }: Module): Record<string, unknown> | undefined {
  return [exports, self].filter(isRecord).find((each) => each[field] !== undefined);
}

function moduleOf(exports: unknown): Module {
  const self = isRecord(exports) && "default" in exports ? exports["default"] : exports;
  if (typeof self === "function") return { exports, self, execute: self as Module["execute"] };
  if (!isRecord(self) || (self === exports && !("execute" in self))) throw new ModuleError(`has no default export; ${HOW}`);
  const { execute } = self;
  if (typeof execute !== "function") throw new ModuleError(`has a default export without an execute function; ${HOW}`);
  return { exports, self, execute: execute as Module["execute"] };
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

function storeView(store: Store, realm: Realm, meter: Meter, answers: Answer[], scanLimit = EARLIER_SCAN_LIMIT): object {
  function called<T>(call: () => T): T {
    meter.charge(STORE_CALL_STEPS);
    try {
      const value = call();
      answers.push({ value });
      return value;
    } catch (error) {
      answers.push({ error });
      if (error instanceof StoreError) throw realm.error(error.message);
      // The state itself is damaged, so the service must not catch this error.
      if (error instanceof InvariantError) return meter.fail(error);
      throw error;
    }
  }
  function text(what: string, value: unknown): string {
    if (typeof value === "string") return value;
    throw realm.error(`${what} must be a string, got ${value === null ? "null" : typeof value}; convert it with String(x)`);
  }
  const scan = (from: unknown = "", to: unknown = null, limit: unknown = Number.MAX_SAFE_INTEGER): object => {
    const end = to === null ? null : text("the end of a scan", to);
    const start = text("the start of a scan", from);
    if (typeof limit !== "number" || !Number.isSafeInteger(limit) || limit < 0)
      throw realm.error("the limit of a scan must be an integer >= 0");
    // One entry more than the steps can pay for stops the operation.
    const affordable = () => Math.max(EARLIER_SCAN_LIMIT, Math.floor(meter.fuel / STORE_ENTRY_STEPS) + 1);
    const entries = called(() => store.scan(start, end, Math.min(limit, scanLimit, affordable())));
    meter.charge(entries.length * STORE_ENTRY_STEPS);
    return realm.list(entries.map(([key, value]) => realm.list([key, value])));
  };
  return realm.frozen({
    get: realm.adopt((key: unknown) => called(() => store.get(text("a key", key)))),
    put: realm.adopt((key: unknown, value: unknown) => called(() => store.put(text("a key", key), text("a value", value)))),
    delete: realm.adopt((key: unknown) => called(() => store.delete(text("a key", key)))),
    scan: realm.adopt(scan),
  });
}

/** Can run the service's code, because values can have getters. */
function resultOf(returned: unknown): OperationResult {
  const text = textOf(returned);
  if (text !== undefined) return succeeded(text);
  if (!isRecord(returned)) return notAResult(returned);
  if (typeof returned["then"] === "function")
    return refused("execute returned a promise, but a service must return its result immediately");
  const { ok, value } = returned;
  if (typeof ok !== "boolean") return notAResult(returned);
  const valueText = textOf(value);
  return valueText === undefined ? notAResult(value) : { ok, value: valueText };
}

/** Returns null for "no value", and undefined if the value can't be a result. */
function textOf(value: unknown): string | null | undefined {
  if (value === null || value === undefined) return null;
  return ["string", "number", "boolean", "bigint"].includes(typeof value) ? String(value) : undefined;
}

function notAResult(value: unknown): OperationResult {
  const type = Array.isArray(value) ? "array" : typeof value;
  const what = type === "array" || type === "object" ? `an ${type}` : `a ${type}`;
  return refused(
    `execute returned ${what}, but it must return a string, a number, a boolean, null or { ok, value }; convert other values with JSON.stringify`,
  );
}

/**
 * Whether this result of a failed operation stands for an error of JavaScript, and not for one that the service meant.
 */
export function isEngineFailure(result: string): boolean {
  return result.endsWith(ENGINE_FAILURE);
}
