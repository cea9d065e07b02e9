import { isBuiltin } from "node:module";
import { objectOf } from "@bft/core";
import { unlistedAmong, unlistedText } from "@bft/modules";
import { abandon, type OnWarning } from "./warnings.ts";

const TIMERS = ["setTimeout", "setInterval", "setImmediate"];

/** Taken before a module can add its misspelt variables. */
export const BUILT_INS = Object.getOwnPropertyNames(globalThis);
const UNLISTED = unlistedAmong(BUILT_INS);

/** A module that mentions none of these needs no globals of its own. */
export const REPLACED = UNLISTED.union(
  new Set(["globalThis", "global", "process", "require", "console", "queueMicrotask", ...TIMERS]),
);

type Require = (id: string) => unknown;
type Globals = Record<string, unknown>;

/** Why a module with this timer is refused. */
export function timerText(name: string): string {
  return `only a real replica would run what ${name} calls back, so the simulator can't test it; remove it, and use replica.waited for a timeout`;
}

/** Gives each simulated replica its own global variables, as in a real process, but without the event loop. */
export class SimulatedGlobals {
  /** While this is true, `console` prints nothing. */
  isMuted = false;
  readonly #here: () => string;
  readonly #report: OnWarning;
  readonly #refuse: (failure: string) => void;
  readonly #timers = objectOf(TIMERS, (name) => this.#neverCalling(name));
  readonly #common: Globals = Object.create(globalThis);

  /**
   * @param here returns the place in the user's files that is running
   * @param refuse is called if the module sets a timer
   */
  constructor(here: () => string, report: OnWarning, refuse: (failure: string) => void = abandon) {
    this.#refuse = refuse;
    this.#report = report;
    this.#here = here;
    // Some getters, such as that of `crypto`, work only on the real global object.
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(globalThis)))
      if (get !== undefined) defineLazily(this.#common, name, () => Reflect.get(globalThis, name));
    for (const name of UNLISTED) defineLazily(this.#common, name, () => this.#refusing(name, Reflect.get(globalThis, name)));
    const replaced = { ...this.#timers, queueMicrotask: this.#neverCalling("queueMicrotask"), console: this.#console() };
    Object.assign(this.#common, replaced);
    defineLazily(this.#common, "process", (own) => this.#process(own));
  }

  create(require: Require): object {
    const own: Globals = Object.create(this.#common);
    return Object.assign(own, { globalThis: own, global: own, require: this.#requiring(own, require) });
  }

  /**
   * The source text doesn't show whether a package will use a global, or which one `globalThis[name]` means. Packages
   * test for many globals, so only a call or a write is refused.
   */
  #refusing(name: string, real: unknown): unknown {
    if (Object(real) !== real) return real;
    const refuse = (): never => {
      const refusal = `${this.#here()}: ${unlistedText(name)}`;
      this.#report(refusal, "unrepeatable");
      throw new RangeError(refusal);
    };
    const get = (target: object, key: PropertyKey): unknown => {
      const value: unknown = Reflect.get(target, key);
      return typeof value === "function" && !(key in Function.prototype) ? refuse : value;
    };
    return new Proxy(real as object, { apply: refuse, construct: refuse, set: refuse, get });
  }

  #console(): object {
    const methods = Object.entries(console).filter(([name, value]) => typeof value === "function" && name !== "Console");
    const muted = methods.map(([name, print]) => [name, (...args: unknown[]) => void (this.isMuted || print(...args))]);
    return { ...console, ...Object.fromEntries(muted) };
  }

  #process(own: Globals): object {
    const ending = (name: string) => () =>
      abandon(`${this.#here()} calls process.${name}, which would end a real replica; throw an error instead`);
    const replaced = {
      exit: ending("exit"),
      abort: ending("abort"),
      kill: (pid: number, signal?: string) => (pid === process.pid ? ending("kill")() : process.kill(pid, signal)),
      nextTick: this.#neverCalling("process.nextTick"),
      getBuiltinModule: (id: string) => (isBuiltin(id) ? (own["require"] as Require)(id) : undefined),
      // No signal reaches a simulated replica.
      on: () => copy,
      once: () => copy,
      addListener: () => copy,
    };
    const copy: Globals = Object.create(process, Object.getOwnPropertyDescriptors(replaced));
    defineLazily(copy, "env", () => ({ ...process.env }));
    return copy;
  }

  #requiring(own: Globals, require: Require): Require {
    const load = (id: string) => {
      const name = id.replace(/^node:/, "");
      if (name === "process" || name === "console") return own[name];
      const real = require(id) as Globals;
      if (name === "timers") return { ...real, ...this.#timers };
      if (name === "timers/promises") return { ...real, ...objectOf(TIMERS, (each) => this.#neverResolving(each)) };
      if (name === "module") {
        const createRequire = real["createRequire"] as (url: string) => Require;
        return { ...real, createRequire: (url: string) => this.#requiring(own, createRequire(url)) };
      }
      if (!isBuiltin(id) && !id.endsWith(".json"))
        this.#report(
          `${this.#here()}: require("${id}") loads a file at run time, so all simulated replicas share its variables; use import`,
          "untestable",
        );
      return real;
    };
    return Object.setPrototypeOf(load, require);
  }

  #neverCalling(name: string): () => object {
    const timer = { ref: () => timer, unref: () => timer, refresh: () => timer, hasRef: () => false };
    return () => {
      this.#refuse(`${this.#here()}: ${timerText(name)}`);
      return timer;
    };
  }

  #neverResolving(name: string): () => Promise<never> {
    const neverCalling = this.#neverCalling(name);
    return () => new Promise(neverCalling);
  }
}

/** Each object that inherits the field gets a value of its own at its first use. */
function defineLazily(owner: Globals, name: string, create: (user: Globals) => unknown): void {
  function set(this: Globals, value: unknown): unknown {
    Object.defineProperty(this, name, { value, writable: true, configurable: true, enumerable: true });
    return value;
  }
  function get(this: Globals): unknown {
    return set.call(this, create(this));
  }
  Object.defineProperty(owner, name, { get, set, configurable: true, enumerable: true });
}
