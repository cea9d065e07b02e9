import type { Command } from "@oclif/core";

export type Grammar = Pick<Command.Loadable, "id" | "summary" | "hidden" | "args" | "flags">;

type Completion = Readonly<Record<"word" | "about", string>>;

type Values = Readonly<Record<string, readonly string[]>>;

/** Completes the last word. `values` has the possible values of each argument. */
export function completions(words: readonly string[], commands: readonly Grammar[], values: Values): readonly Completion[] {
  const begun = words.at(-1) ?? "";
  const visible = commands.filter(({ hidden }) => hidden !== true);
  return possible(words.slice(0, -1), begun.startsWith("-"), visible, values).filter(({ word }) => word.startsWith(begun));
}

function possible(before: readonly string[], isFlag: boolean, commands: readonly Grammar[], values: Values) {
  // Prefer the longest match, because `evidence verify` is a different command from `evidence`.
  const [command] = commands.filter(({ id }) => startsWith(before, id.split(":"))).sort((a, b) => b.id.length - a.id.length);
  if (command === undefined) return nextWords(before, commands);
  const optionAt = (word = "") => {
    const flag = word.startsWith("--") ? command.flags[word.slice(2)] : undefined;
    return flag?.type === "option" ? flag : null;
  };
  const flag = optionAt(before.at(-1));
  if (flag !== null) return plain(flag.options ?? []);
  if (isFlag) return Object.entries(command.flags).map(([name, { summary = "" }]) => ({ word: `--${name}`, about: summary }));
  const given = before
    .slice(command.id.split(":").length)
    .filter((word, index, all) => !word.startsWith("-") && optionAt(all[index - 1]) === null);
  const argument = Object.keys(command.args)[given.length] ?? "";
  return [...nextWords(before, commands), ...plain(values[argument] ?? [])];
}

function nextWords(before: readonly string[], commands: readonly Grammar[]): readonly Completion[] {
  const found = new Map<string, string>();
  for (const { id, summary = "" } of commands) {
    const names = id.split(":");
    const word = names[before.length];
    if (word !== undefined && startsWith(names, before)) found.set(word, names.length === before.length + 1 ? summary : "");
  }
  return [...found].map(([word, about]) => ({ word, about }));
}

function startsWith(words: readonly string[], beginning: readonly string[]): boolean {
  return beginning.every((word, index) => words[index] === word);
}

function plain(words: readonly string[]): readonly Completion[] {
  return words.map((word) => ({ word, about: "" }));
}
