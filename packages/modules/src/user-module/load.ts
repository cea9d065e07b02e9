import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { inspect, types } from "node:util";
import { compileFunction, Script } from "node:vm";
import { orNull } from "@bft/basics/errors";
import { distinct, isObject, mapFields, RULE_NAMES } from "@bft/core";
import { type Classic, isClassic } from "@bft/core/classics";
import type { CustomProtocol } from "@bft/core/protocols";
import { Places, type Position, splitOrigin } from "./origin.ts";
import type { Roots } from "./state/roots.ts";

/** What the simulator puts around a module, because all its replicas run in one process. */
export interface Harness {
  /** The object that the code from `instrumented` calls. */
  readonly watch: {
    /** Called whenever bft calls the module. */
    enter(): void;
    /** An error with the stack of the latest `throw` of this value. */
    traceOf(thrown: unknown): unknown;
    /** Collects the variables of a classic while it starts. */
    readonly roots?: Roots | null;
  };
  /** Gets what each call of `start` returns. */
  readonly onRules?: (rules: unknown) => void;
  /** Creates the global variables of one copy. Null if the module uses none that copies must not share. */
  readonly globals: ((require: NodeJS.Require) => object) | null;
}

type Call = (...args: unknown[]) => unknown;
type CertificateRule = NonNullable<CustomProtocol["certificates"]>[string];
type Exports = { readonly __esModule?: boolean; readonly default?: unknown };

const RULES = distinct([...RULE_NAMES.withCertificates, ...RULE_NAMES.withoutCertificates]);

/** A user's protocol or lie. Each copy has its own variables, and its errors name the user's file and line. */
export class UserModule {
  readonly name: string;
  readonly places: Places;
  readonly #harness: Harness | null;
  readonly #evaluate: () => Exports;
  #latest: { readonly thrown: unknown } | null = null;

  /** @param built the result of `builtModule(name)`. @throws RangeError if that is no script */
  constructor(name: string, built: string, harness: Harness | null = null) {
    const { origin } = splitOrigin(built);
    this.name = name;
    // Its lines are not those of the user's file, so it must not have that file's name.
    const filename = `built from ${name}`;
    this.places = new Places(filename, origin);
    this.#harness = harness;
    // `with` makes each use of a global slower, so most modules don't get it.
    const scope = harness?.globals ? "with (bftGlobals) " : "";
    const head = `(function (require, bftGlobals) { ${scope}return function (module, exports, bftMeta, bftWatch) {`;
    // A search makes many thousands of copies, and the bundler's way to export would take most of that time.
    const body = runnable(built).replace(/^(module\.exports = )__toCommonJS\((\w+)\);$/m, "$1$2; $2.__esModule = true;");
    const script = `${head}\n${body}\n}})`;
    const within = this.#loading(() => new Script(script, { filename, lineOffset: -1 }).runInThisContext());
    const require = createRequire(resolve(name));
    const meta = (file: string) => metaOf(resolve(origin?.root ?? "", file));
    this.#evaluate = () => {
      const module = { exports: {} };
      within(require, harness?.globals?.(require)).call(module.exports, module, module.exports, meta, harness?.watch);
      return module.exports;
    };
  }

  /** Runs the module's top level, and returns its default export. @throws RangeError if that fails */
  copy(): unknown {
    const exports = this.#loading(this.#evaluate);
    // In CommonJS, `module.exports` itself is the default export.
    return exports?.__esModule === true ? exports.default : (exports?.default ?? exports);
  }

  /** `next` returns the copy for each call of `start`. If `first` is no protocol, the caller must refuse the result. */
  asProtocol(first: unknown, next: () => unknown): CustomProtocol {
    if (!isProtocol(first)) return first as CustomProtocol;
    const names = isClassic(first) ? RULE_NAMES.singleShot : RULES;
    const start: CustomProtocol["start"] = (replica) => {
      const rules = this.#atOnce("start", this.#method(next() as object, "start")(replica)) as Record<string, unknown>;
      this.#harness?.onRules?.(rules);
      this.#harness?.watch.roots?.add("a field of the rules", () => rules);
      const located: Record<string, Call> = {};
      for (const name of names) if (typeof rules?.[name] === "function") located[name] = this.#method(rules, name);
      return Object.keys(located).length === 0 ? rules : located;
    };
    const { replicas, crashes, certificates, invariants, decides } = first as CustomProtocol;
    const { rounds, waitsFor, waitsForKind } = first as Classic;
    const counting = (rule: CertificateRule) => ({ ...rule, votes: this.#size(rule.votes) });
    const rules = () => mapFields(certificates ?? {}, (rule) => (typeof rule?.votes === "function" ? counting(rule) : rule));
    const checking = (each: unknown, name: string) => (typeof each === "function" ? this.#method({ [name]: each }, name) : each);
    const deciding = (rule: unknown) =>
      isObject(rule) && typeof rule["when"] === "function" ? { ...rule, when: this.#method(rule, "when") } : rule;
    const replaced = {
      start,
      ...(typeof replicas === "function" && { replicas: this.#size(replicas) }),
      ...(typeof crashes === "function" && { crashes: this.#size(crashes) }),
      ...(typeof rounds === "function" && { rounds: this.#size(rounds) }),
      ...(typeof waitsFor === "function" && { waitsFor: this.#size(waitsFor) }),
      ...(typeof waitsForKind === "function" && { waitsForKind: this.#size(waitsForKind) }),
      ...(isObject(certificates) && { certificates: rules() }),
      ...(Array.isArray(decides) && { decides: decides.map(deciding) }),
      ...(isObject(invariants) && { invariants: mapFields(invariants, checking) }),
    };
    return Object.create(first, { ...Object.getOwnPropertyDescriptors(first), ...Object.getOwnPropertyDescriptors(replaced) });
  }

  /** For the functions that say how many replicas, votes or rounds a protocol needs, and of which kind. */
  #size<Cluster>(size: ((cluster: Cluster) => number | string) | undefined) {
    return (cluster: Cluster) => this.#loading(() => size?.(cluster));
  }

  /** If `copy` is no lie, the caller must refuse the result. */
  asLie(copy: unknown): unknown {
    if (typeof copy !== "function") return copy;
    const lie = this.#method({ lie: copy }, "lie");
    return (...args: unknown[]) => this.#atOnce("a lie", lie(...args));
  }

  /** The error as text, with its place. */
  describe(thrown: unknown): string {
    const text = textOfThrown(thrown);
    const [place] = [...this.places.of(thrown), ...this.places.of(this.#harness?.watch.traceOf(thrown))];
    return place === undefined ? text : `${text} (${place})`;
  }

  /** What a rule has thrown last, and its stack within the user's own files. */
  get latestError(): Readonly<{ text: string; stack: readonly Position[] }> | null {
    if (this.#latest === null) return null;
    const { thrown } = this.#latest;
    const stack = [thrown, this.#harness?.watch.traceOf(thrown)].flatMap((each) => this.places.positionsOf(each));
    return { text: textOfThrown(thrown), stack: stack.filter((position) => this.places.lineAt(position) !== null) };
  }

  #method(owner: object, name: string): Call {
    const watch = this.#harness?.watch;
    return (...args) => {
      watch?.enter();
      try {
        return (owner as Record<string, Call>)[name]?.(...args);
      } catch (error) {
        this.#latest = { thrown: error };
        const located = new UserError(this.describe(error), { cause: error });
        // A real replica writes the stack to its log.
        if (watch === undefined) this.places.correct(error);
        throw located;
      }
    };
  }

  #atOnce(what: string, result: unknown): unknown {
    if (!(result instanceof Promise)) return result;
    result.catch(() => undefined);
    throw new UserError(`${what} must not be async, but the one in ${this.name} has returned a promise`);
  }

  #loading<T>(load: () => T): T {
    this.#harness?.watch.enter();
    try {
      return load();
    } catch (error) {
      const why = orNull(() => this.describe(error)) ?? "it throws an error";
      throw new RangeError(`${this.name} cannot be loaded: ${why}`, { cause: error });
    }
  }
}

const ONE_LINE = { breakLength: Number.POSITIVE_INFINITY, depth: 1 };

function textOfThrown(thrown: unknown): string {
  return types.isNativeError(thrown) || typeof thrown === "string" ? String(thrown) : inspect(thrown, ONE_LINE);
}

/** What a user's code has thrown. The message already begins with the kind of error. */
class UserError extends Error {
  override readonly name = "";
}

function isProtocol(exported: unknown): exported is object {
  return typeof (exported as Partial<CustomProtocol> | null)?.start === "function";
}

/** Removes a shebang, and gives each file its `import.meta` or `__dirname`, as the bundler doesn't. No line moves. */
export function runnable(built: string): string {
  const { code, origin } = splitOrigin(built);
  const withPaths = /__(dir|file)name/.test(code) ? (origin?.commonJs ?? []) : [];
  let file = "";
  // The bundler writes the path of each file above its code.
  const pathOrMeta = /^\/\/ (\S.*)$(?=(\nvar require_\S+ = .*__commonJS)?)|^( *(?:var )?import_meta\d* = )\{\};$/gm;
  return code.replace(/^#!/, "//!").replace(pathOrMeta, (line, path?: string, wrapper?: string, assignment?: string) => {
    file = path ?? file;
    const meta = `bftMeta(${JSON.stringify(file)})`;
    if (assignment !== undefined) return `${assignment}${meta};`;
    if (!withPaths.includes(file)) return line;
    const paths = "{ dirname: __dirname, filename: __filename }";
    // An imported file is a single statement. The loop gives that statement a scope, and needs no closing bracket.
    return wrapper === undefined ? `var ${paths} = ${meta};` : `for (let ${paths} of [${meta}])`;
  });
}

function metaOf(filename: string) {
  const url = pathToFileURL(filename).href;
  const isPath = (specifier: string) => /^(\.{0,2}\/|\w+:)/.test(specifier);
  const urlOf = (specifier: string) => (isPath(specifier) ? specifier : pathToFileURL(createRequire(url).resolve(specifier)));
  return { url, filename, dirname: dirname(filename), resolve: (specifier: string) => new URL(urlOf(specifier), url).href };
}

const loaded = new Map<string, Places>();

/** Node.js prints the stack of an error in a module's timer or promise. */
function correctStack(error: unknown): void {
  for (const places of loaded.values()) places.correct(error);
}

/**
 * Loads a protocol or a lie for a real cluster. As in the simulator, each later `start` gets a new copy of the module.
 * @throws RangeError if the module can't be loaded
 */
export function defaultExportOf(built: string, name: string): unknown {
  const module = new UserModule(name, built);
  if (loaded.size === 0) process.on("uncaughtExceptionMonitor", correctStack);
  loaded.set(name, module.places);
  const first = withoutExit(() => module.copy());
  if (!isProtocol(first)) return module.asLie(first);
  const unused = [first];
  return module.asProtocol(first, () => unused.pop() ?? module.copy());
}

/** Runs a module once, with all of Node.js, and leaves its exports as they are. Throws what the module throws. */
export function exportsInNode(built: string, name: string): Exports {
  const module = { exports: {} };
  const root = splitOrigin(built).origin?.root ?? "";
  const run = compileFunction(runnable(built), ["module", "exports", "require", "bftMeta"]);
  run(module, module.exports, createRequire(resolve(name)), (file: string) => metaOf(resolve(root, file)));
  return module.exports;
}

/** Commands load a cluster's protocol too, and must not end without a word. */
function withoutExit<T>(load: () => T): T {
  const { exit } = process;
  let isLoading = true;
  // The module can keep this function for later.
  process.exit = (code) => {
    if (isLoading) throw new Error("a module must not call process.exit while it is loaded");
    return exit(code);
  };
  try {
    return load();
  } finally {
    isLoading = false;
    process.exit = exit;
  }
}
