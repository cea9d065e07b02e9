import type { AnyNode } from "acorn";
import MagicString from "magic-string";
import type { SourceFile } from "../build.ts";
import { type Origin, splitOrigin, withOrigin } from "../origin.ts";
import { type Located, Script } from "./script.ts";

/** A function that the user's code calls while it runs. */
export type Probe = (...args: never[]) => unknown;

/**
 * A flaw for which a module is refused. The simulator refuses both kinds, because it would not test what the file says.
 * A new cluster refuses an "unrepeatable" module, whose recordings would not replay.
 */
export type Flaw = "untestable" | "unrepeatable";

/** Shows a warning about a place. Null stands for the line of the user's files that is running. */
export type Warn = (place: string | null, what: string, flaw?: Flaw) => void;

/** A built module under inspection. What only a run can show needs a probe, which must not change that run. */
export class Inspection extends Script {
  readonly text: MagicString;
  /** The code expects these in `bftWatch.probes`. */
  readonly probes: Probe[];
  readonly warn: Warn;
  readonly #origin: Origin | null;
  readonly #files: readonly SourceFile[];

  constructor(built: string, files: readonly SourceFile[], warn: Warn, probes: Probe[], inPackages: RegExp | null) {
    const { code, origin } = splitOrigin(built);
    super(code, origin, inPackages);
    this.text = new MagicString(code);
    this.probes = probes;
    this.warn = warn;
    this.#origin = origin;
    this.#files = files;
  }

  /** Undefined for code of a package, or of the bundler. */
  sourceOf({ file }: Located): SourceFile | undefined {
    return this.#files.find(({ path }) => path === file);
  }

  /** The name that the user has written at this place. The bundler might have chosen another one. */
  wordAt(located: Located): string {
    const [line = 0, column = 0] = located.place.split(":").slice(-2).map(Number);
    const rest = this.sourceOf(located)?.lines[line - 1]?.slice(column - 1) ?? "";
    return /^[$\p{ID_Continue}]*/u.exec(rest)?.[0] ?? "";
  }

  /** Returns the code that names the probe. */
  add(probe: Probe): string {
    return `bftWatch.probes[${this.probes.push(probe) - 1}]`;
  }

  around({ start, end }: AnyNode, before: string, after: string): void {
    this.text.prependRight(start, before).appendLeft(end, after);
  }

  /** The module with its probes. */
  get built(): string {
    const maps = [this.text.generateMap({ source: "built" }), ...(this.#origin?.maps ?? [])];
    return withOrigin(this.text.toString(), { ...this.#origin, maps });
  }
}
