import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { build, type Plugin, transformSync } from "esbuild";
import { requireBuild } from "../../support/built.ts";
import { inProject } from "../../support/project.ts";
import { type AnyBreak, type AnyClass, type AnyFunction, type Files, filesOf, replaceMember } from "./breaking.ts";
import { MUTANTS } from "./catalogue/index.ts";
import { UNJUDGED } from "./catalogue/unjudged.ts";
import { type Edit, type Mutant, OWN } from "./mutant.ts";
import { during } from "./tools.ts";

export type Simulator = typeof import("@bft/sim") & typeof import("@bft/search") & typeof import("@bft/observe");
type Exports = Readonly<Record<string, unknown>>;

/** A copy of the core in which everything is exported (scripts/lib/rules.ts). */
const core = (...parts: readonly string[]) => inProject("build", "rules", "core", ...parts);

/** Where the core's package leads its imports. */
const { exports: CORE_EXPORTS } = JSON.parse(readFileSync(inProject("packages", "core", "package.json"), "utf8"));

requireBuild();
export const FILES = JSON.parse(readFileSync(inProject("build", "rules", "files.json"), "utf8")) as Files;

/** Finds the dependencies of the core. The simulator has no others. */
const fromCore = createRequire(inProject("packages", "core", "package.json"));

/** A function or class that some mutant breaks. The core calls `current` instead of the function. */
interface Switch {
  readonly original: unknown;
  current: AnyFunction;
}

/**
 * Bundles the simulator and the core from their source files, with a switch in front of each function that a mutant breaks.
 * All mutants run in the same code, so V8 compiles and optimizes it only once.
 */
export class Modules {
  /** How often the core has called each broken function and method. */
  readonly calls = new Map<string, number>();
  /** By file and name. */
  readonly #switches = new Map<string, Switch>();
  readonly #simulator: Simulator;
  /** For each protocol, everything that its mutants can use. For a protocol in a single file, that file. */
  readonly #protocols: Readonly<Record<string, Exports>>;

  private constructor(code: string) {
    const switched = (key: string, original: AnyFunction, isClass: boolean) => {
      const made: Switch = { original, current: original };
      this.#switches.set(key, made);
      return isClass ? original : (...args: unknown[]) => made.current(...args);
    };
    const { simulator, addProtocol, ...protocols } = evaluated(code, "simulator.js", { require: fromCore, switched });
    this.#simulator = simulator as Simulator;
    this.#protocols = protocols as Record<string, Exports>;
    for (const path of OWN) (addProtocol as AnyFunction)(path, this.#protocols[path]?.["default"]);
  }

  static async read(): Promise<Modules> {
    const protocols = [...new Set(MUTANTS.map(({ protocol }) => protocol))];
    const contents = [
      ...["observe", "sim", "search"].map((name) => `import * as ${name} from "@bft/${name}";`),
      "export const simulator = { ...observe, ...sim, ...search };",
      'export { addProtocol } from "@bft/core/protocols";',
      ...protocols.map((name) => `export * as "${name}" from ${JSON.stringify(name in FILES ? `./${name}.ts` : fileOf(name))};`),
    ].join("\n");
    const stdin = { contents, resolveDir: inProject("build", "rules") };
    const { outputFiles } = await build({
      ...COMMON,
      stdin,
      bundle: true,
      packages: "external",
      plugins: [SOURCES],
      write: false,
    });
    return new Modules(outputFiles[0]?.text ?? "");
  }

  /** Calls `work` with a simulator that uses the mutated core. Null means the unchanged core. */
  with<T>(mutant: Mutant | null, work: (simulator: Simulator) => T): T {
    if (mutant?.edits !== undefined) {
      // The file exports an object, whose fields change for a while.
      const { edits, ...rest } = mutant;
      const path = fileOf(mutant.protocol);
      const changed = evaluated(edited(path, edits), path, {})["default"] as object;
      return during(this.#protocols[mutant.protocol]?.["default"] as object, changed, () => this.with(rest, work));
    }
    const repairs: (() => void)[] = [];
    try {
      for (const [name, file] of mutant === null ? [] : filesOf(mutant, FILES))
        this.#break(mutant as Mutant, name, this.#switches.get(`${file} ${name}`) as Switch, repairs);
      return work(this.#simulator);
    } finally {
      for (const repair of repairs) repair();
    }
  }

  #break({ protocol, breaks }: Mutant, name: string, target: Switch, repairs: (() => void)[]): void {
    const broken = (called: string, replace: AnyBreak) => (original: AnyFunction) => {
      const replacement = replace(original, this.#protocols[protocol]);
      return (...args: unknown[]) => {
        this.calls.set(called, (this.calls.get(called) ?? 0) + 1);
        return replacement(...args);
      };
    };
    const replacement = breaks[name] ?? {};
    if (typeof replacement === "function") {
      target.current = broken(name, replacement)(target.original as AnyFunction);
      repairs.push(() => Object.assign(target, { current: target.original }));
    } else
      for (const [member, each] of Object.entries(replacement))
        repairs.push(replaceMember(target.original as AnyClass, member, broken(`${name}.${member}`, each)));
  }
}

const COMMON = { format: "cjs", platform: "node", target: "node20" } as const;

/** Leads to the copy of the core, and adds the switches to the ends of the files. */
const SOURCES: Plugin = {
  name: "sources",
  setup({ onResolve, onLoad }) {
    // A failed invariant would stop the replica before the simulator's checkers see the mistake.
    const added = new Map([[core(FILES.pbft["invariant"] ?? ""), new Set(["invariant = () => {};"])]]);
    for (const mutant of [...MUTANTS, ...UNJUDGED])
      for (const [name, file] of filesOf(mutant, FILES)) {
        const path = file.startsWith("packages") ? inProject(file) : core(file);
        const line = `${name} = switched("${file} ${name}", ${name}, ${typeof mutant.breaks[name] !== "function"});`;
        added.set(path, (added.get(path) ?? new Set()).add(line));
      }
    onResolve({ filter: /^@bft\// }, ({ path }) => {
      const ofCore: string | undefined = CORE_EXPORTS[path.replace("@bft/core", ".")];
      return { path: ofCore === undefined ? fileURLToPath(import.meta.resolve(path)) : core(ofCore.replace("./src/", "")) };
    });
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const lines = added.get(path);
      return lines && { contents: [readFileSync(path, "utf8"), ...lines].join("\n"), loader: "ts" };
    });
  },
};

/** Where a protocol that consists of a single file is: among those of the search's benchmark, or else in the core. */
function fileOf(protocol: string): string {
  const name = basename(protocol, ".js");
  const ofBenchmark = inProject("test", "fixtures", "protocols", `${name}.js`);
  return existsSync(ofBenchmark) ? ofBenchmark : core("protocols", "one-file", `${name}.ts`);
}

/** Runs a CommonJS module with these variables, and returns its exports. */
export function evaluated(code: string, filename: string, variables: Readonly<Record<string, unknown>>): Exports {
  const module = { exports: {} };
  compileFunction(code, ["module", ...Object.keys(variables)], { filename })(module, ...Object.values(variables));
  return module.exports;
}

/** Returns the compiled code of a changed file. @throws RangeError if the text to change does not occur exactly once */
export function edited(file: string, edits: readonly Edit[]): string {
  let text = readFileSync(file, "utf8");
  for (const { find, replace } of edits) {
    const [before, after, ...others] = text.split(find);
    if (after === undefined || others.length > 0) throw new RangeError(`${file} must contain this text once: ${find}`);
    text = before + replace + after;
  }
  return transformSync(text, { ...COMMON, loader: "ts" }).code;
}
