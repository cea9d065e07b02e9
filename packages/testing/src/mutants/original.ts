import { readFileSync, realpathSync } from "node:fs";
import { misuse, reasonOf } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { isCustomModule } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import { bundleOf } from "@bft/modules";
import { isProgram, loadOwnProtocol } from "../user-code/custom-code.ts";
import type { Recipes } from "./changes/recipes.ts";
import { KINDS, type Recipe } from "./mutant.ts";

/** The user's file, as it was when the command began. Its `source` has no byte order mark. */
export type OriginalFile = Recipes & Readonly<{ protocol: string; source: string }>;

/** @throws CliError unless this is a one-file protocol in which something can be changed */
export async function originalOf(protocol: string): Promise<OriginalFile> {
  if (isProgram(protocol) || !isCustomModule(protocol))
    throw misuse(
      `--mutants needs a one-file protocol such as ./mine.ts, not ${shellWord(protocol)}; bft new protocol writes one`,
    );
  loadOwnProtocol(protocol);
  if (protocolNamed(protocol).classic !== undefined)
    throw misuse(
      `--mutants measures the search for protocols with a log, but ${protocol} is a single-shot protocol; omit --mutants`,
    );
  const source = new TextDecoder().decode(readFileSync(protocol));
  const { recipes, notChanged, warnings } = await recipesIn(protocol, source);
  if (recipes.length === 0)
    throw misuse(`${protocol} has no check, threshold, memory or message to weaken; --mutants needs the file with the rules`);
  const imported = bundleOf(protocol).files.filter(({ path }) => realpathSync(path) !== realpathSync(protocol));
  return {
    protocol,
    source,
    recipes,
    warnings,
    notChanged: [...imported.map(({ path }) => `the imported file ${path}`), ...notChanged],
  };
}

async function recipesIn(protocol: string, source: string): Promise<Recipes> {
  // The parser is large, and only --mutants needs it.
  const { recipesFor } = await import("./changes/recipes.ts");
  try {
    return recipesFor(source, {
      isTypeScript: isTypeScript(protocol),
      hasStakes: protocolNamed(protocol).acceptsStakes === true,
    });
  } catch (error) {
    // The stack overflows if code is nested thousands of levels deep.
    const isUnreadable = error instanceof SyntaxError || error instanceof RangeError;
    throw isUnreadable ? misuse(`--mutants cannot read the syntax of ${protocol}: ${reasonOf(error)}`) : error;
  }
}

export function isTypeScript(protocol: string): boolean {
  return /\.[cm]?tsx?$/.test(protocol);
}

/** @param only ids, kinds, lines and ranges of lines, between commas. @throws CliError if one names nothing */
export function chosenIn({ protocol, recipes }: OriginalFile, only: string | undefined): readonly Recipe[] {
  if (only === undefined) return recipes;
  const words = only.split(",").map((word) => word.trim().toLowerCase());
  const unused = words.find((word) => !recipes.some((recipe) => isNamedBy(word, recipe)));
  if (unused === undefined) return recipes.filter((recipe) => words.some((word) => isNamedBy(word, recipe)));
  const list = bft`test ${protocol} --mutants --list`.typed();
  throw misuse(`"${unused}" is not the id, line or kind (${KINDS.join(", ")}) of any mutant; to see them all: ${list}`);
}

function isNamedBy(word: string, { mutant: { id, kind, location } }: Recipe): boolean {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(word) ?? [];
  if (from === undefined) return word === id || word === kind;
  return location.start.line <= Number(to) && location.end.line >= Number(from);
}
