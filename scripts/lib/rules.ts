import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { filesIn, inRoot } from "./paths.ts";

/** The folders of the core with the rules of a paper, and the one that runs the protocols of one file. */
const folders = {
  pbft: "protocols/pbft/",
  multipaxos: "protocols/multipaxos/",
  raft: "protocols/raft/",
  own: "runtime/one-file/",
};
/** Users' protocols see the objects of these files. */
const forModules = /^runtime.(?:one-file|earlier-releases.first-runtime)/;

type Declaration = { name: string; file: string; kind: string };

/**
 * Planted bugs (test/regression/mutants) replace functions and methods of the core by name, wherever they stand and whether or not they are
 * exported. So this function writes a copy of the core to build/rules in which everything is exported, and a list of the names
 * that each protocol can use.
 */
export function writeRules() {
  const folder = inRoot("build", "rules");
  const old = new Set(filesIn(folder).filter((file) => /(?<!\.d)\.[jt]s$/.test(file)));
  const write = (file: string, text: string) => {
    const target = path.join(folder, file);
    // The compiler has less to do if it finds the files unchanged.
    if (old.delete(file) && readFileSync(target, "utf8") === text) return;
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, text);
  };
  const declarations: Declaration[] = [];
  const source = inRoot("packages", "core", "src");
  for (const file of filesIn(source)) {
    const original = readFileSync(path.join(source, file), "utf8");
    // Protocols of users' own look at the fields of an object, so its private ones must stay private.
    const text = forModules.test(file) ? exported(original) : withPublicMembers(exported(original));
    write(path.join("core", file), text);
    // Bugs in a protocol of one file change its text instead.
    if (/^export default/m.test(text)) continue;
    for (const [, kind = "", name = ""] of text.matchAll(
      /^export (?:abstract )?(type|interface|class|function\*?|const) (\w+)/gm,
    ))
      declarations.push({ name, file: file.split(path.sep).join("/"), kind });
  }
  const files: Record<string, Record<string, string>> = {};
  for (const protocol of Object.keys(folders)) {
    const { text, found } = rulesOf(protocol, declarations);
    write(`${protocol}.ts`, text);
    files[protocol] = found;
  }
  writeFileSync(path.join(folder, "files.json"), JSON.stringify(files));
  for (const file of old) rmSync(path.join(folder, file));
}

/**
 * Exports all declarations. Ids become plain numbers, so that a planted bug can calculate with them. Nothing is frozen, because public
 * members could then no longer change.
 */
function exported(text: string) {
  return text
    .replace("= Base & { readonly [brand]: Name }", "= Base")
    .replace(/^(?=(?:declare |abstract )*(?:type|interface|class|function|const|let)\b)/gm, "export ")
    .replaceAll("Object.freeze(", "(");
}

/** Makes private members public: `#slots` becomes `_slots`. */
function withPublicMembers(text: string) {
  return text.replace(/(?<=[\s.*!(])#(?=[a-z])/g, "_");
}

/** A protocol can use the names in its own folder, and those that all protocols share. */
function rulesOf(protocol: string, declarations: readonly Declaration[]) {
  const own = new Map<string, Declaration[]>();
  const shared = new Map<string, Declaration[]>();
  for (const each of declarations) {
    const [folder] = Object.entries(folders).find(([, start]) => each.file.startsWith(start)) ?? [
      forModules.test(each.file) ? "own" : null,
    ];
    const names = folder === protocol ? own : shared;
    if (names === own || folder === null) names.set(each.name, [...(names.get(each.name) ?? []), each]);
  }
  const found: Record<string, string> = {};
  let text = "";
  for (const [name, places] of new Map([...shared, ...own])) {
    const [{ file, kind } = { file: "", kind: "type" }, ...others] = places;
    const isType = kind === "type" || kind === "interface";
    if (others.length === 0) {
      text += `export ${isType ? "type " : ""}{ ${name} } from "./core/${file}";\n`;
      if (!isType && kind !== "const") found[name] = file;
    } else if (!isType)
      text += `export const ${name} = "${places.map((each) => each.file).join(" and ")} both declare it; rename one";\n`;
  }
  return { text, found };
}
