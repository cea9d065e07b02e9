import { readFileSync } from "node:fs";
import { inProject } from "./project.ts";

/** A line of README.md, without its comment. */
export interface ReadmeCommand {
  readonly line: string;
  /** The words after `./bft`, as the shell passes them on. */
  readonly words: readonly string[];
}

/** Returns the blocks of commands in README.md. */
export function readmeBlocks(): readonly (readonly ReadmeCommand[])[] {
  const blocks = readFileSync(inProject("README.md"), "utf8").matchAll(/^```\n(\.\/bft .*?)\n```$/gms);
  return Array.from(blocks, ([, block = ""]) => block.split("\n").map(commandOf));
}

/** Returns the commands of the film. README's first block has two more, which read the value back and stop the cluster. */
export function filmedCommands(): readonly ReadmeCommand[] {
  const [first = []] = readmeBlocks();
  return first.slice(0, -2);
}

function commandOf(text: string): ReadmeCommand {
  const line = text.replace(/ +#.*/, "");
  const [, ...words] = Array.from(line.matchAll(/"([^"]*)"|(\S+)/g), ([, quoted, plain]) => quoted ?? plain ?? "");
  return { line, words };
}
