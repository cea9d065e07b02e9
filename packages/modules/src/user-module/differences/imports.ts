import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { groupBy, jsonIn } from "@bft/core";
import type { ParsedFile } from "./formats.ts";
import type { Warn } from "./inspection.ts";

// The bundler finds files and exports that Node.js doesn't find. The rules are many, so this asks Node.js itself.

/** Links each import, but runs none of the user's code, because the module before it throws. */
const LINKER = `
import { readFileSync } from "node:fs";
const urlOf = (code) => "data:text/javascript," + encodeURIComponent(code);
const answers = [];
for (const { before, specifier, after } of JSON.parse(readFileSync(0, "utf8"))) {
  let url = null;
  try {
    url = import.meta.resolve(specifier);
    await import(urlOf('import "' + urlOf("throw " + answers.length) + '";' + before + JSON.stringify(url) + after));
  } catch (error) {
    answers.push({ url, code: error.code ?? error.name ?? null, message: error.message ?? "" });
  }
}
console.log(JSON.stringify(answers));
`;
const LINK_MS_MAX = 30_000;

/** `code` is null if Node.js accepts the import. */
type Answer = Readonly<{ url: string | null; code: string | null; message: string }>;

/** An import statement, cut at its specifier. `found` is the file that the bundler has taken. */
type Import = Readonly<
  Record<"place" | "before" | "specifier" | "after", string> & { file: ParsedFile; found: string | undefined }
>;

/** TypeScript has its own rules for imports, so it is left out. */
export function findInImports(files: readonly ParsedFile[], warn: Warn): void {
  const imports = files.filter(({ isTypeScript }) => !isTypeScript).flatMap(importsOf);
  const answers = new Map(
    [...groupBy(imports, ({ file }) => dirname(file.path))].flatMap(([folder, its]) => linked(folder, its)),
  );
  for (const [each, { url, code, message }] of answers) {
    const { place, specifier, found } = each;
    const isFurtherDown = [...answers].some(([{ file }, answer]) => file.path === found && answer.code !== null);
    const isSameFile = found === undefined || url === pathToFileURL(resolve(found)).href;
    if (code === "ERR_UNKNOWN_FILE_EXTENSION" && /\.[cm]?ts"/.test(message)) continue;
    if (!isSameFile)
      warn(place, `bft takes ${relative("", found)} for "${specifier}", but Node.js would not; name the file exactly`);
    else if (code !== null && !isFurtherDown)
      warn(place, `Node.js would refuse this import: ${shortened(message, url, specifier)}`);
    else if (hasOtherDefault(each))
      warn(place, "in Node.js, the default export of CommonJS is all of module.exports; let this file's name end with .mjs");
  }
}

function importsOf(file: ParsedFile): readonly Import[] {
  return file.script.all("ImportDeclaration", "ExportAllDeclaration", "ExportNamedDeclaration").flatMap(({ node, place }) => {
    if (!node.source) return [];
    const [text, specifier] = [file.script.textOf(node), String(node.source.value)];
    const [before, after] = [text.slice(0, node.source.start - node.start), text.slice(node.source.end - node.start)];
    return { file, place, before, specifier, after, found: file.imports.get(specifier) };
  });
}

function linked(folder: string, imports: readonly Import[]): readonly (readonly [Import, Answer])[] {
  const input = JSON.stringify(imports, ["before", "specifier", "after"]);
  const options = { cwd: folder, input, encoding: "utf8", timeout: LINK_MS_MAX } as const;
  const { stdout } = spawnSync(process.execPath, ["--input-type=module", "--eval", LINKER], options);
  const answers = (jsonIn(stdout ?? "") ?? []) as readonly Answer[];
  return answers.map((answer, index) => [imports[index] as Import, answer]);
}

/** The first sentence of Node's message. */
function shortened(message: string, url: string | null, specifier: string): string {
  return message.replaceAll(url ?? specifier, () => specifier).replace(/(\. |\n| imported from ).*/s, "");
}

/** Unless Node.js is told that a file is an ES module, the bundler gives it `exports.default`, as Babel does. */
function hasOtherDefault({ file, before, found }: Import): boolean {
  const takesDefault = /^import [^{]|\bdefault\b/.test(before);
  return (
    takesDefault &&
    file.declared !== "module" &&
    found !== undefined &&
    /exports(\.|, *["'])__esModule/.test(readFileSync(found, "utf8"))
  );
}
