import { dirname } from "node:path";
import type { SourceFile } from "../build.ts";
import type { Warn } from "./inspection.ts";
import { fieldOf, isStrict, type Located, ownerOf, type Script } from "./script.ts";

// The bundler lets a file mix ES modules and CommonJS, and imitates only a part of CommonJS.

/** One of the user's files, parsed without the others. */
export type ParsedFile = SourceFile & Readonly<{ script: Script }>;

/** The uses of `require`, `module` and their like, which `SourceFile.alone` has marked. */
function commonJsIn({ script }: ParsedFile) {
  return script.all("Identifier").flatMap((each) => {
    const [, name] = /^bft_commonjs_(.*)/.exec(each.node.name) ?? [];
    return name === undefined ? [] : { ...each, name };
  });
}

export function findInModule(file: ParsedFile, warn: Warn): void {
  for (const { name, place } of commonJsIn(file))
    warn(place, `in Node.js, an ES module has no "${name}"; use import, export and import.meta`);
  const [first] = file.script.all(
    "ImportDeclaration",
    "ExportAllDeclaration",
    "ExportDefaultDeclaration",
    "ExportNamedDeclaration",
  );
  if (first !== undefined && file.declared === "commonjs" && !file.isTypeScript)
    warn(first.place, "Node.js takes this file for CommonJS, and would refuse import and export; let its name end with .mjs");
}

/** @param main the path of the module's first file */
export function findInCommonJs(file: ParsedFile, main: string, warn: Warn): void {
  for (const { name, place, parents } of commonJsIn(file)) {
    const [parent] = parents;
    const used = `${name}.${fieldOf(parent) ?? ""}`;
    const isComputed = name === "require" && parent?.type === "CallExpression" && parent.arguments[0]?.type !== "Literal";
    if (/^(module\.(?!exports$|require$).|require\.cache$)/.test(used))
      warn(place, `${used} is not as in Node.js, because bft bundles all files into one`);
    else if ((isComputed || used === "require.resolve") && dirname(file.path) !== dirname(main))
      warn(place, `unlike in Node.js, this can look for files next to ${main}; give require a string literal`);
  }
}

/** For CommonJS in a script that is strict as a whole. The other differences end in an error, unless it is caught. */
export function findStrictness({ script }: ParsedFile, warn: Warn): void {
  const isInFunction = (each: Located) => ownerOf(each) !== undefined;
  const first = [
    ...script.all("ThisExpression").filter(isInFunction),
    ...script.all("Identifier").filter(({ node }) => node.name === "arguments"),
    ...script.all("TryStatement"),
  ].find((each) => !isStrict(each));
  if (first !== undefined) warn(first.place, 'this runs in strict mode, unlike in Node.js; begin the file with "use strict"');
}
