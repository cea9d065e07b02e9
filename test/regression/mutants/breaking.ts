import type * as multipaxos from "../../../build/rules/multipaxos.ts";
import type * as own from "../../../build/rules/own.ts";
import type * as pbft from "../../../build/rules/pbft.ts";
import type * as raft from "../../../build/rules/raft.ts";
import type { simPorts } from "../../../packages/lies/src/base/keys.ts";
import type { Mutant } from "./mutant.ts";

/** Rules for the host of a machine. The simulator follows them, and so do real processes. */
interface DriverRules {
  readonly simPorts: typeof simPorts;
}

const DRIVER_FILES: Readonly<Record<string, string>> = {
  simPorts: "packages/lies/src/base/keys.ts",
} satisfies Record<keyof DriverRules, string>;

/** Everything that is declared in the folder of a protocol, or shared by all protocols, by its name. */
export interface Cores {
  readonly pbft: typeof pbft & DriverRules;
  readonly multipaxos: typeof multipaxos;
  readonly raft: typeof raft;
  /** What runs the protocols of one file. */
  readonly own: typeof own;
}

/** Returns what the mutated core calls instead of `original`. It can use everything else in the core by its name. */
type Break<Rule, Core> = (original: Rule, core: Core) => Rule;

/** A method or getter as a function whose first argument is the object. */
type Method<Self, Name extends keyof Self> = Self[Name] extends (...args: infer Args) => infer Result
  ? (self: Self, ...args: Args) => Result
  : (self: Self) => Self[Name];

/** What a mutant replaces: functions by their names, and methods by the names of their classes. */
export type Breaks<Core> = {
  readonly [Name in keyof Core]?: Core[Name] extends abstract new (
    ...args: never
  ) => infer Self
    ? { readonly [Member in keyof Self]?: Break<Method<Self, Member>, Core> }
    : Core[Name] extends (...args: never) => unknown
      ? Break<Core[Name], Core>
      : Core[Name];
};

/** For each protocol, the file that declares each function and class (scripts/lib/rules.ts). */
export type Files = Readonly<Record<keyof Cores, Readonly<Record<string, string>>>>;

/** Returns the file of each broken function or class. @throws RangeError if there is none */
export function filesOf({ name: mutant, protocol, breaks }: Mutant, files: Files): ReadonlyMap<string, string> {
  return new Map(
    Object.keys(breaks).map((name) => {
      const file = files[protocol in files ? (protocol as keyof Cores) : "own"][name] ?? DRIVER_FILES[name];
      if (file === undefined) throw new RangeError(`mutant ${mutant} breaks ${name}, which is no function or class`);
      return [name, file];
    }),
  );
}

export type AnyFunction = (...args: unknown[]) => unknown;
export type AnyClass = { readonly prototype: object };
export type AnyBreak = Break<AnyFunction, unknown>;

/**
 * Replaces a method or getter, and returns a function that undoes this.
 * `replace` gets and returns a function whose first argument is the object. @throws RangeError
 */
export function replaceMember(type: AnyClass, name: string, replace: (original: AnyFunction) => AnyFunction): () => void {
  const own = Object.getOwnPropertyDescriptor(type.prototype, name);
  const { get, value } = memberOf(type.prototype, name) ?? {};
  const member = (get ?? value) as AnyFunction | undefined;
  if (typeof member !== "function") throw new RangeError(`there is no method or getter ${name}`);
  const replacement = replace((self, ...args) => member.apply(self, args));
  const method = function (this: unknown, ...args: unknown[]) {
    return replacement(this, ...args);
  };
  Object.defineProperty(type.prototype, name, { configurable: true, [get === undefined ? "value" : "get"]: method });
  return () =>
    own === undefined ? Reflect.deleteProperty(type.prototype, name) : Object.defineProperty(type.prototype, name, own);
}

/** Also finds what a class inherits. */
function memberOf(prototype: object | null, name: string): PropertyDescriptor | undefined {
  if (prototype === null) return undefined;
  return Object.getOwnPropertyDescriptor(prototype, name) ?? memberOf(Object.getPrototypeOf(prototype), name);
}
