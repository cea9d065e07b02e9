import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { CliError, misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { isPresent } from "@bft/basics/own-files";
import type { Output } from "../command-line/output.ts";
import { unpacked } from "../command-line/unpacked.ts";
import { span } from "../terminal/line.ts";

const LANGUAGES = {
  go: { name: "Go 1.27", mainFiles: ["adapter.go"], buildFolder: ".runtime" },
  rust: { name: "Rust", mainFiles: ["src/adapter.rs", "src/main.rs"], buildFolder: "target" },
} as const;

type Language = keyof typeof LANGUAGES;

/** The texts of the files in each folder of `adapters`. A skeleton has the name of its language. */
const ADAPTERS: Record<string, Record<string, string>> = JSON.parse(unpacked("adapters.json").toString());

export const ADAPTER_LANGUAGES = Object.keys(LANGUAGES) as Language[];
export const ENGINE_NAMES = Object.keys(ADAPTERS).filter((name) => !(name in LANGUAGES));

/** Writes a skeleton, or a copy of an engine's adapter, into a new folder (docs/engines/adapters.md). */
export function newAdapter(
  name: string,
  wanted: { readonly language?: Language | undefined; readonly like?: string | undefined },
  output: Output,
): void {
  const sources = ADAPTERS[wanted.like ?? wanted.language ?? "go"];
  if (sources === undefined) throw misuse(`${wanted.like} is a protocol; an adapter can be like: ${ENGINE_NAMES.join(", ")}`);
  const language = LANGUAGES["go.mod" in sources ? "go" : "rust"];
  if (wanted.language !== undefined && LANGUAGES[wanted.language] !== language)
    throw misuse(`the adapter for ${wanted.like} is in ${language.name}; omit --language or --like`);
  if (isPresent(name)) throw new CliError("file-exists", `${name} exists; choose another name, or delete it first`);
  // Without its slash, the line for the program would also hide the findings in bft-test/replica.
  const texts = { ...sources, ".gitignore": `${language.buildFolder}\n.bft-sim\n/replica\n` };
  for (const [file, text] of Object.entries(texts)) {
    mkdirSync(path.dirname(path.join(name, file)), { recursive: true });
    writeFileSync(path.join(name, file), text, { mode: file.endsWith(".sh") ? 0o777 : 0o666 });
  }
  const files = Object.keys(texts).map((file) => path.join(name, file));
  const main = path.join(name, language.mainFiles.find((file) => file in sources) ?? "");
  const next = [`cd ${name}`, "./build.sh", bft`test ./replica`.typed()];
  output.answer({ files, next }, [
    [span("wrote "), span(main, "strong"), span(`, and what it needs to run with ${language.name}`)],
    ...next.map((command, index) => [span(index === 0 ? "try   " : "      ", "dim"), span(command)]),
  ]);
}
