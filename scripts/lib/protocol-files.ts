import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { lessons } from "./lessons.ts";
import { inRoot, root } from "./paths.ts";

/** `bft new protocol` copies the protocols of one file, the classics, and those of `bft flaws`. */
const findSources = () =>
  new Map(
    ["one-file", "classics", "flaws"].flatMap((folder) =>
      readdirSync(inRoot("packages", "core", "src", "protocols", folder))
        .filter((file) => file.endsWith(".ts") && !file.startsWith(".") && file !== "index.ts")
        .map((file) => [path.basename(file, ".ts"), `src/protocols/${folder}/${file}`]),
    ),
  );

/** The compiler drops empty lines, but keeps comments. */
const EMPTY_LINE = "// (empty line)";

/**
 * The files of the bundle for people who write a protocol: the types, and each protocol in TypeScript and JavaScript.
 * @returns the texts by file name
 */
export function protocolFiles(): Record<string, string> {
  const read = (file: string) => readFileSync(inRoot("packages", "core", file), "utf8");
  const [rules = "", classic, declared = ""] = declarationsOf(
    ["one-file/interface", "classic/interface", "one-file/declared"].map((name) => `core/src/runtime/${name}.ts`),
  );
  const files: Record<string, string> = {
    "protocol.d.ts": rules.replace(/^export \{\};\n/m, "") + classic + declared.replace(/^.* from "\.\/interface\.ts";\n/gm, ""),
  };
  const folder = mkdtempSync(path.join(folderForBiome(), "bft-protocols-"));
  const sources = new Map([...findSources()].map(([name, file]) => [name, read(file)]));
  for (const { name, source, change } of lessons()) {
    sources.set(name, source);
    files[`${name}.diff`] = change;
  }
  const all = [...sources.keys()];
  try {
    for (const [name, text] of sources) {
      // The shipped protocols use only the public interface, so only their import path changes.
      const source = text.replace(/\.\.\/\.\.\/runtime\/[\w/-]+\.ts/, "bft-cli/protocol");
      files[`protocols/${name}.ts`] = source;
      // The compiler would drop the first comment together with the import.
      const marked = source.replace(/^import type .*\n/m, "").replace(/^$/gm, EMPTY_LINE);
      writeFileSync(path.join(folder, `${name}.ts`), marked);
    }
    const options = ["--ignoreConfig", "--noCheck", "--noResolve", "--target", "esnext", "--module", "preserve"];
    tool("typescript/bin/tsc", [...options, ...all.map((name) => path.join(folder, `${name}.ts`))]);
    const compiled = all.map((name) => path.join(folder, `${name}.js`));
    for (const file of compiled) writeFileSync(file, withTypes(readFileSync(file, "utf8")));
    // The project's own settings exclude folders such as `build`, and TMPDIR can be in one of them.
    const { formatter, javascript } = JSON.parse(readFileSync(inRoot("biome.json"), "utf8"));
    writeFileSync(path.join(folder, "biome.json"), JSON.stringify({ formatter, javascript }));
    tool("@biomejs/biome/bin/biome", ["format", "--write", ...compiled.map((file) => path.basename(file))], folder);
    for (const file of compiled) files[`protocols/${path.basename(file)}`] = readFileSync(file, "utf8");
    return files;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * The public types. Each of these files must declare them in full, because the compiler reads no other file.
 * @param files within `packages`
 */
export function declarationsOf(files: readonly string[]): string[] {
  const outDir = mkdtempSync(path.join(tmpdir(), "bft-types-"));
  try {
    const options = [
      "--ignoreConfig",
      "--noCheck",
      "--noResolve",
      "--declaration",
      "--emitDeclarationOnly",
      "--isolatedDeclarations",
    ];
    tool("typescript/bin/tsc", [...options, "--rootDir", ".", "--outDir", outDir, ...files], inRoot("packages"));
    return files.map((file) => readFileSync(path.join(outDir, file.replace(/\.ts$/, ".d.ts")), "utf8"));
  } finally {
    rmSync(outDir, { recursive: true, force: true });
  }
}

/** Biome ignores all files in node_modules, and that is where pnpm puts TMPDIR if it runs as root. */
function folderForBiome() {
  return realpathSync(tmpdir()).split(path.sep).includes("node_modules") ? "/tmp" : tmpdir();
}

/** Restores the empty lines in the compiler's output, and tells editors the types. */
function withTypes(compiled: string) {
  const type = /^ +problem: /m.test(compiled) ? "Classic<typeof messages>" : "Declared<typeof table>";
  return compiled
    .replaceAll(EMPTY_LINE, "")
    .replace(/^const (\w+) = (\{.*\}|\{\n[\s\S]*?^\});$/gm, "const $1 = /** @type {const} */ ($2);")
    .replace(/^export function protocol/m, '/** @returns {import("bft-cli/protocol").Declared<typeof table>} */\n$&')
    .replace(/^export default \{/m, `/** @type {import("bft-cli/protocol").${type}} */\n$&`);
}

/** @param entry in node_modules */
function tool(entry: string, args: readonly string[], cwd = root) {
  execFileSync(process.execPath, [inRoot("node_modules", entry), ...args], { cwd, encoding: "utf8", stdio: "pipe" });
}
