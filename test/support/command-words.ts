import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { inProject } from "./project.ts";

interface Word {
  readonly name: string;
  readonly char?: string;
  readonly hidden?: boolean;
  readonly type?: "boolean" | "option";
  readonly allowNo?: boolean;
  readonly options?: readonly string[];
}

interface Command {
  readonly id: string;
  readonly hidden?: boolean;
  readonly aliases: readonly string[];
  readonly args: Readonly<Record<string, Word>>;
  readonly flags: Readonly<Record<string, Word>>;
}

/** Returns all commands, arguments and flags that the manual documents, in lines such as `bft up --reads fast`. */
export function commandWords(file = inProject("packages", "cli", "oclif.manifest.json")): readonly string[] {
  const manifest = readFileSync(file, "utf8");
  const { commands } = JSON.parse(manifest) as { readonly commands: Readonly<Record<string, Command>> };
  return Object.values(commands)
    .filter(isDocumented)
    .flatMap(({ id, aliases, args, flags }) => {
      const rest = [
        "",
        ...Object.values(args).flatMap((arg, index) => valuesOf(arg).map((value) => ` ${index + 1}:${value}`)),
        ...Object.values(flags).filter(isDocumented).flatMap(flagWords).sort(),
      ];
      return [id, ...aliases].flatMap((name) => rest.map((words) => `bft ${name.replaceAll(":", " ")}${words}`));
    });
}

const isDocumented = ({ hidden }: Command | Word) => hidden !== true;

function flagWords(flag: Word): readonly string[] {
  const names = [` --${flag.name}`];
  if (flag.char !== undefined) names.push(` -${flag.char}`);
  if (flag.allowNo) names.push(` --no-${flag.name}`);
  return flag.type === "boolean" ? names : names.flatMap((name) => valuesOf(flag).map((value) => `${name} ${value}`));
}

function valuesOf({ options }: Word): readonly string[] {
  return options ?? ["<value>"];
}

// Prints the list for a new release (CONTRIBUTING.md#releases).
if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(commandWords(process.argv[2]).join("\n"));
