import { reasonOf } from "@bft/basics/cli-error";
import { frozen, isObject, mapFields } from "@bft/core";
import { type Classic, isClassic, type Snapshot } from "@bft/core/classics";
import type { CustomProtocol } from "@bft/core/protocols";
import type { Crash } from "@bft/counterexamples";
import {
  BuiltIns,
  type Bundle,
  bundleOf,
  type Instrumented,
  type NamedFunction,
  type Position,
  Roots,
  refuseIgnoredFields,
  UserModule,
  whyIgnoredRules,
} from "@bft/modules";
import { tellSupervisor } from "@bft/modules/supervised";
import type { HasVariables, Interruptible } from "@bft/search";
import { warnOfDifferences } from "./differences.ts";
import { REPLACED, SimulatedGlobals, timerText } from "./globals.ts";
import { inspectable, type OutsideState, startWithRoots } from "./inspectable.ts";
import { parser } from "./parser.ts";
import { Slicer } from "./slicer.ts";
import { abandon, type OnWarning, warnOrAbandon } from "./warnings.ts";
import { CallWatch } from "./watch.ts";

/** The kinds of messages that no replica has sent, and the statements that have not run. */
export interface UnusedCode {
  readonly messages: readonly string[];
  readonly stretches: readonly (Instrumented["stretches"][number] & { readonly index: number })[];
  /**
   * Whether any replica has called `execute` or `commit`. Missing if the module has no table of certificates, or
   * `decides`.
   */
  readonly hasExecuted?: boolean | undefined;
}

/** The module in a form whose variables can be read. */
type ExposedModule = OutsideState & Readonly<{ code: string; module: UserModule }>;

/**
 * A user's protocol or lie in the simulator.
 *
 * Real replicas are processes, which share no variable and lose theirs in a crash. Simulated ones share a thread, so
 * each gets a new copy of the module at each start; otherwise a shared variable could hide a fork. The code is also
 * instrumented: it counts its steps for the `CallWatch`, and marks each stretch that has run, for the row "never ran".
 */
export class SimulatedModule {
  /** The default export of a copy that no replica runs. */
  readonly declared: unknown;
  readonly #module: UserModule;
  readonly #globals: SimulatedGlobals | null;
  readonly #built: string;
  /** The code that runs, with its counters and probes. */
  readonly #watched: string;
  #functions: readonly NamedFunction[] | null = null;
  readonly #watch: CallWatch;
  readonly #stretches: Instrumented["stretches"];
  /** The kinds of messages that replicas have sent. */
  readonly #told = new Set<unknown>();
  #hasExecuted = false;
  /** A single-shot protocol always runs in this form, and another protocol only in the exhaustive search. */
  readonly #exposed: () => ExposedModule;
  #instead: CustomProtocol["start"] | null = null;

  /** @throws RangeError if the module can't be loaded */
  constructor(name: string, report: OnWarning = warnOrAbandon, bundle: Bundle = bundleOf(name)) {
    this.#built = bundle.built;
    const { built: counting, stretches, globals: used, promise, timer, change } = instrumented(name, this.#built);
    if (promise !== null)
      throw new RangeError(
        `${promise}: only a real replica would wait for a promise, so the simulator can't test it; remove async, await, Promise and import()`,
      );
    if (timer !== null) throw new RangeError(`${timer.place}: ${timerText(timer.name)}`);
    if (change !== null)
      report(
        `${change.place}: all simulated replicas share the changes to ${change.name}, unlike real ones; use a variable`,
        "untestable",
      );
    const placesOf = (error: Error) => {
      const places = this.#module.places.of(error);
      return places.length === 0 ? [name] : places;
    };
    const here = () => placesOf(new Error())[0] ?? name;
    const globals = REPLACED.isDisjointFrom(used) ? null : new SimulatedGlobals(here, report);
    this.#globals = globals;
    this.#stretches = stretches;
    const warned = new Set<string>();
    const { built, probes } = parser().watchful({ ...bundle, built: counting }, (place, what, flaw) => {
      // A probe can fire in each step, and `here` is slow.
      if (!warned.has(`${place} ${what}`)) report(`${place ?? here()}: ${what}`, flaw);
      warned.add(`${place} ${what}`);
    });
    this.#watch = Object.assign(new CallWatch(placesOf, stretches.length), { probes });
    this.#watched = built;
    let hasStarted = false;
    const onRules = (rules: unknown) => {
      if (hasStarted || !isObject(rules)) return;
      hasStarted = true;
      const why = whyIgnoredRules(name, this.#built, this.declared, rules);
      if (why !== null) abandon(why);
    };
    const harness = { watch: this.#watch, onRules, globals: globals?.create.bind(globals) ?? null };
    this.#module = new UserModule(name, built, harness);
    if (loaded.length === 0) process.on("unhandledRejection", onRejection);
    loaded.push(this.#module);
    tellSupervisor({ kind: "runs", name });
    const builtIns = new BuiltIns();
    this.declared = this.#module.copy();
    refuseIgnoredFields(name, this.#built, this.declared);
    let exposed: ExposedModule | undefined;
    this.#exposed = () => {
      if (exposed !== undefined) return exposed;
      const { built: code, outside: use } = parser().exposed({ ...bundle, built });
      exposed = { code, module: new UserModule(name, code, harness), use, builtIns };
      return exposed;
    };
    if (isClassic(this.declared)) {
      this.#watched = this.#exposed().code;
      this.#module = this.#exposed().module;
      loaded.splice(-1, 1, this.#module);
      this.declared = this.#copy();
    }
    // The inspection would catch the error of a refusal.
    const differences: Parameters<OnWarning>[] = [];
    warnOfDifferences(name, { report: (...each) => differences.push(each), bundle });
    for (const each of differences) report(...each);
  }

  protocol(): CustomProtocol {
    const protocol = this.#module.asProtocol(this.declared, () => this.#copy());
    if (protocol === this.declared) return protocol;
    // The registry of protocols takes both kinds under one type.
    if (isClassic(this.declared))
      return inspectable(protocol as unknown as Classic, this.#watch, this.#exposed()) as unknown as CustomProtocol;
    const start: CustomProtocol["start"] = (replica) => {
      if (protocol.certificates !== undefined) {
        this.#noteCalls(replica);
        freezeInitialValues(replica);
      }
      return (this.#instead ?? protocol.start)(replica);
    };
    const asLiar: Interruptible["asLiar"] = (run) => this.#watch.briefly(run);
    const added: Record<string, unknown> = { start, asLiar, ...this.#variables() };
    return Object.create(
      protocol,
      mapFields(added, (value) => ({ value })),
    );
  }

  #variables(): HasVariables {
    let protocol: CustomProtocol | undefined;
    let lost: string | null = null;
    return {
      stateOutside: () => lost ?? this.#exposed().use ?? this.#exposed().builtIns.changed(),
      inspecting: (begin) => {
        const { module, builtIns } = this.#exposed();
        let read = (): Snapshot => ({ names: [], contents: [] });
        this.#instead = (replica) => {
          protocol ??= module.asProtocol(this.declared, () => this.#copy(module));
          const roots = new Roots(builtIns, replica);
          const { rules, unsaved } = startWithRoots(protocol, replica, this.#watch, roots);
          read = () => {
            lost ??= unsaved.first();
            return roots.snapshot(null);
          };
          return rules;
        };
        try {
          begin();
        } finally {
          this.#instead = null;
        }
        return read;
      },
    };
  }

  #noteCalls(replica: Parameters<CustomProtocol["start"]>[0] & { commit?(leader: unknown): void }): void {
    const { tell, execute, commit } = replica;
    replica.tell = (message, to) => {
      this.#told.add(message?.kind);
      tell.call(replica, message, to);
    };
    replica.execute = (batch, because) => {
      this.#told.add(because?.kind);
      this.#hasExecuted = true;
      execute.call(replica, batch, because);
    };
    if (commit === undefined) return;
    replica.commit = (leader) => {
      this.#hasExecuted = true;
      commit.call(replica, leader);
    };
  }

  /** What the replicas in this thread have not used so far. */
  get unused(): UnusedCode {
    const { messages, phases = [], certificates, decides } = this.declared as CustomProtocol;
    const kinds = certificates === undefined ? [] : messages === undefined ? phases : Object.keys(messages);
    return {
      messages: kinds.filter((kind) => !this.#told.has(kind)),
      stretches: this.#stretches.flatMap((each, index) => (this.#watch.ran[index] === 1 ? [] : { ...each, index })),
      ...(certificates !== undefined && !Array.isArray(decides) && { hasExecuted: this.#hasExecuted }),
    };
  }

  /** What a rule has thrown last in this thread. */
  get latestCrash(): Crash | null {
    const latest = this.#module.latestError;
    if (latest === null) return null;
    this.#functions ??= parser().namedFunctions(this.#watched);
    const functionAt = (at: Position) => this.#functions?.find(({ start, end }) => !isBefore(at, start) && isBefore(at, end));
    return { error: latest.text, calls: latest.stack.flatMap((position) => functionAt(position)?.name ?? []) };
  }

  /** While `run` runs, replicas follow copies in which each statement reports to a slicer, and which print nothing. */
  whileSliced(run: (slicer: Slicer) => void): void {
    const { name } = this.#module;
    const { built, statements } = parser().probed(this.#built);
    const slicer = new Slicer(statements);
    const watch = Object.assign(new CallWatch(() => [name]), { slicer });
    const globals = this.#globals;
    const module = new UserModule(name, parser().instrumented(built).built, {
      watch,
      globals: globals?.create.bind(globals) ?? null,
    });
    this.#instead = (replica) =>
      slicer.start(replica, () => {
        const copy = module.copy();
        return module.asProtocol(copy, () => copy);
      });
    if (globals !== null) globals.isMuted = true;
    try {
      run(slicer);
    } finally {
      this.#instead = null;
      if (globals !== null) globals.isMuted = false;
    }
  }

  lie(): unknown {
    return this.#module.asLie(this.#copy());
  }

  /** What the top level prints has already appeared once. */
  #copy(module = this.#module): unknown {
    const globals = this.#globals;
    if (globals === null) return module.copy();
    globals.isMuted = true;
    try {
      return module.copy();
    } finally {
      globals.isMuted = false;
    }
  }
}

function isBefore(a: Position, b: Position): boolean {
  return a.line < b.line || (a.line === b.line && a.column < b.column);
}

const loaded: UserModule[] = [];

function onRejection(error: unknown): void {
  // Only users' code throws values without a stack.
  const module = loaded.find(({ places }) => !(error instanceof Error) || places.of(error).length > 0);
  if (module === undefined) throw error;
  abandon(`a promise in ${module.name} has failed, which would end a real replica: ${module.describe(error)}`);
}

function instrumented(name: string, built: string): Instrumented {
  try {
    return parser().instrumented(built);
  } catch (error) {
    throw new RangeError(`${name} cannot be loaded: ${reasonOf(error)}`, { cause: error });
  }
}

/** A change in place would never reach the disk. The runtime itself freezes only the values that are assigned. */
function freezeInitialValues(replica: Parameters<CustomProtocol["start"]>[0]): void {
  const { remember, rememberEach } = replica;
  const fixed = <T extends object>(initial: T) => {
    for (const field in initial) frozen(initial[field]);
    return initial;
  };
  replica.remember = (initial) => remember.call(replica, fixed(initial)) as never;
  replica.rememberEach = (initial) => rememberEach.call(replica, fixed(initial)) as never;
}
