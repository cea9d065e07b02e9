import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { requireUtf8, TextError } from "@bft/basics/decode";
import { orNull, reasonOf } from "@bft/basics/errors";
import { objectOf } from "@bft/core";
import type { BuildFailure, BuildOptions, BuildResult, Message, Metafile, OutputFile, Plugin } from "esbuild";
import { isInLibrary, type Mappings, splitOrigin, withOrigin } from "./origin.ts";
import { noFileText, type PackageType, packageTypeOf } from "./package-type.ts";

/** A built module, with the user's own files of code. All paths are relative to the working directory. */
export type Bundle = Readonly<{ built: string; main: string; files: readonly SourceFile[] }>;

/** One of the user's own files in a bundle. */
export interface SourceFile {
  readonly path: string;
  readonly lines: readonly string[];
  readonly declared: PackageType;
  /** True for an ES module. */
  readonly isModule: boolean;
  readonly isTypeScript: boolean;
  /** By specifier: the file that the bundler has taken. */
  readonly imports: ReadonlyMap<string, string>;
  /** Only this file, as JavaScript. The variables of CommonJS have names such as `bft_commonjs_require`. */
  alone(): Readonly<{ code: string; map: Mappings }>;
}

/** Experiments save the digest of the code, so other options must not change the code of a module that worked. */
const OPTIONS = {
  bundle: true,
  write: false,
  platform: "node",
  format: "cjs",
  target: "node20",
  // A script can't call `import()`.
  supported: { "dynamic-import": false },
  outfile: "built.js",
  sourcemap: "external",
  sourcesContent: false,
  metafile: true,
  logLevel: "silent",
} satisfies BuildOptions;

/** Loads esbuild only on demand, because that is slow. */
const esbuild = () => createRequire(import.meta.url)("esbuild") as typeof import("esbuild");

/** Bundles a user's protocol or lie into a CommonJS script. @throws RangeError that says what is wrong, and where */
export function builtModule(name: string): string {
  return bundleOf(name).built;
}

/** The code that experiments and clusters of all releases have for this module, if it is unchanged. */
export function comparableCode(name: string): string {
  return splitOrigin(bundleOf(name, false).built).code;
}

/** The code without comments, and the same in each checkout and working directory. Null if it can't be built. */
export function portableCode(name: string): string | null {
  return orNull(() => {
    const file = realpathSync(name);
    const bare = { sourcemap: false, minifyWhitespace: true, legalComments: "none" } as const;
    const { outputFiles } = esbuild().buildSync({ ...OPTIONS, ...bare, absWorkingDir: dirname(file), entryPoints: [file] });
    return outputFiles?.[0]?.text ?? null;
  });
}

const READS_NAME = /\.name\b|"name"|\{ (?:[^\n;]*, )?name\b[^\n;]*\}(?: =|\)| of)/;
const NAMED = /\b(?:class|function\*?) ([\w$]+)|(?<![\w$])([\w$]+) = (?:async )?(?=class\b|function\b|\()/g;

/**
 * True if the code might read the name of a class or function that the bundler has renamed, to `_Vote` or `Vote2`.
 * Only such code is built with `keepNames`, which slows down the making of every closure.
 */
export function mightMissNames(outputFiles: readonly OutputFile[] = []): boolean {
  const text = (ending: string) => outputFiles.find(({ path }) => path.endsWith(ending))?.text;
  const code = text(".js") ?? "";
  if (!READS_NAME.test(code)) return false;
  // The source map lists only the names that have changed.
  const { names = [] } = JSON.parse(text(".js.map") ?? "{}") as { readonly names?: readonly string[] };
  const isRenamed = (name: string) =>
    /^_|_default\d*$/.test(name) || names.some((each) => name.startsWith(each) && /^\d+$/.test(name.slice(each.length)));
  return [...code.matchAll(NAMED)].some(
    ([, declared, assigned = ""]) => !assigned.startsWith("__") && isRenamed(declared ?? assigned),
  );
}

/** The built module, with the files that it consists of. */
export function bundleOf(name: string, keepsNames = true): Bundle {
  const root = process.cwd();
  try {
    requireUtf8File(resolve(name), name);
    const build = (keepNames: boolean) =>
      esbuild().buildSync({ ...OPTIONS, keepNames, absWorkingDir: root, entryPoints: [resolve(name)] });
    const first = build(false);
    return bundleFrom(name, root, keepsNames && mightMissNames(first.outputFiles) ? build(true) : first);
  } catch (error) {
    return refuse(name, error);
  }
}

/** The same, as if the file had this text. The bundle is plain data, so it lists no `files`. */
export async function bundleWith(name: string, contents: string): Promise<Bundle> {
  const root = process.cwd();
  const file = realpathSync(name);
  const replacing: Plugin = {
    name: "replacing",
    setup: ({ onLoad }) =>
      onLoad({ filter: /./, namespace: "file" }, ({ path }) => (path === file ? { contents, loader: "default" } : null)),
  };
  const build = (keepNames: boolean) =>
    esbuild().build({ ...OPTIONS, keepNames, absWorkingDir: root, entryPoints: [file], plugins: [replacing] });
  const first = await build(false).catch((error: unknown) => refuse(name, error));
  return { ...bundleFrom(name, root, mightMissNames(first.outputFiles) ? await build(true) : first), files: [] };
}

function bundleFrom(name: string, root: string, { outputFiles, metafile }: BuildResult): Bundle {
  for (const path of Object.keys(metafile?.inputs ?? {})) requireUtf8File(path);
  const text = (ending: string) => outputFiles?.find(({ path }) => path.endsWith(ending))?.text;
  const map = text(".js.map");
  if (map === undefined) throw new RangeError(`${name} is not JavaScript or TypeScript; name a module, such as ./mine.js`);
  const inputs = Object.entries(metafile?.inputs ?? {}).filter(([path]) => /\.[cm]?[jt]s$/.test(path) && existsSync(path));
  const commonJs = inputs.filter(([, { format }]) => format === "cjs").map(([path]) => path);
  return {
    built: withOrigin(text(".js") ?? "", { root, commonJs, maps: [JSON.parse(map) as Mappings] }),
    main: relative(root, name),
    files: inputs.filter(([path]) => !isInLibrary(path)).map(([path, input]) => sourceFile(path, input)),
  };
}

function refuse(name: string, error: unknown): never {
  if (error instanceof TextError) throw new RangeError(error.message, { cause: error });
  const [first] = (error as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) throw error;
  if (first.location === null && first.text.startsWith("Could not resolve"))
    throw new RangeError(noFileText(name, "name a module, such as ./mine.js"));
  throw new RangeError(sentenceOf(first, name, (file) => (resolve(file) === resolve(name) ? name : file)));
}

const COMMONJS_MARKS = objectOf(["require", "module", "exports"], (name) => `bft_commonjs_${name}`);

function sourceFile(path: string, { format, imports }: Metafile["inputs"][string]): SourceFile {
  const text = readFileSync(path, "utf8");
  const declared = packageTypeOf(resolve(path));
  const isTypeScript = path.endsWith("ts");
  const bundled = imports.filter(({ external }) => !external);
  return {
    path,
    lines: text.split(/\r\n|[\n\r\u2028\u2029]/),
    declared,
    isModule: format === "esm" || declared === "module",
    isTypeScript,
    imports: new Map(bundled.map((each) => [each.original ?? each.path, each.path.replace(/ with \{.*\}$/, "")])),
    alone() {
      const { code, map } = esbuild().transformSync(text, {
        loader: isTypeScript ? "ts" : "js",
        supported: { decorators: false, "import-assertions": false },
        define: COMMONJS_MARKS,
        sourcefile: path,
        sourcemap: "external",
      });
      return { code, map: JSON.parse(map) as Mappings };
    },
  };
}

/** The bundler's messages that speak of its own options, and what they mean for a user. */
const PLAINER: readonly (readonly [RegExp, string])[] = [
  [/^Top-level await .*/, "top-level await is not supported, because bft loads a module without waiting; use import instead"],
  [/^No loader is configured for "(.*)" files.*/, 'a module can import JavaScript, TypeScript and JSON, but no "$1" files'],
  [/^Could not resolve "(bft-cli.*)"$/, '"$1" cannot be imported; a module can import only types from bft, with: import type'],
];

/** Says what the bundler has refused in the module `name`, and where. */
export function sentenceOf({ text, location }: Message, name: string, shown: (file: string) => string): string {
  const plain = PLAINER.reduce((sentence, [pattern, meaning]) => sentence.replace(pattern, meaning), text);
  if (location === null) return `${name}: ${plain}`;
  const file = shown(location.file);
  try {
    // A file in UTF-16 is full of syntax errors.
    requireUtf8File(file);
  } catch (error) {
    return reasonOf(error);
  }
  // The bundler counts bytes, but editors count characters, and don't show a byte order mark.
  const before = new TextDecoder().decode(Buffer.from(location.lineText).subarray(0, location.column));
  return `${file}:${location.line}:${before.length + 1}: ${plain}`;
}

const FILE_MEGABYTES_MAX = 64;

/**
 * Call this before bundling a file, because the bundler silently replaces bytes that are not UTF-8.
 * @throws TextError for such a file, and for one that is too large
 */
export function requireUtf8File(path: string, shown = path): void {
  const found = statSync(path, { throwIfNoEntry: false });
  if (!found?.isFile()) return;
  if (found.size > FILE_MEGABYTES_MAX << 20)
    throw new TextError(`${shown} is too large for a module (the limit is ${FILE_MEGABYTES_MAX} MB); name a file of source code`);
  try {
    requireUtf8(readFileSync(path));
  } catch (error) {
    throw error instanceof TextError ? new TextError(`${shown}: ${error.message}`) : error;
  }
}
