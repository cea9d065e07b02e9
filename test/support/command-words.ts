import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { inProject } from "./project.js";

interface Word {
  readonly name: string;
  readonly char?: string;
  readonly aliases?: readonly string[];
  readonly type?: "boolean" | "option";
  readonly allowNo?: boolean;
  readonly options?: readonly string[];
}

interface Command {
  readonly id: string;
  readonly aliases: readonly string[];
  readonly args: Readonly<Record<string, Word>>;
  readonly flags: Readonly<Record<string, Word>>;
}

/** Returns all commands, arguments and flags that this version accepts, in lines such as `bft up --reads fast`. */
export function commandWords(): readonly string[] {
  const manifest = readFileSync(inProject("packages", "cli", "oclif.manifest.json"), "utf8");
  const { commands } = JSON.parse(manifest) as { readonly commands: Readonly<Record<string, Command>> };
  return Object.values(commands).flatMap(({ id, aliases, args, flags }) => {
    const rest = [
      "",
      ...Object.values(args).flatMap((arg, index) => valuesOf(arg).map((value) => ` ${index + 1}:${value}`)),
      ...Object.values(flags).flatMap(flagWords).sort(),
    ];
    return [id, ...aliases].flatMap((name) => rest.map((words) => `bft ${name.replaceAll(":", " ")}${words}`));
  });
}

function flagWords(flag: Word): readonly string[] {
  const names = [flag.name, ...(flag.aliases ?? [])].map((name) => ` --${name}`);
  if (flag.char !== undefined) names.push(` -${flag.char}`);
  if (flag.allowNo) names.push(` --no-${flag.name}`);
  return flag.type === "boolean" ? names : names.flatMap((name) => valuesOf(flag).map((value) => `${name} ${value}`));
}

function valuesOf({ options }: Word): readonly string[] {
  return options ?? ["<value>"];
}

// Prints the list for a new release (docs/maintainers/release.md).
if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(commandWords().join("\n"));
