import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { behavioursOf, CLIENT_BEHAVIOURS } from "@bft/lies";
import { loadCluster } from "@bft/replica";
import { allowCustomModules } from "@bft/testing/user-code/custom-code";
import type { Command } from "@oclif/core";
import { command } from "../command-line/command.ts";
import { optionalArg } from "../command-line/flags.ts";
import { writeRows } from "../command-line/output.ts";
import { questionScenarios, shippedScenarios } from "../scenario/load.ts";

/** `bft complete -- <words>` prints one completion per line: the word, a tab and its meaning. */
const SCRIPTS: Readonly<Record<string, string>> = {
  bash: `_bft() {
  local IFS=$'\\n'
  COMPREPLY=($(bft complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null | cut -f1))
}
complete -o default -F _bft bft`,
  zsh: `_bft() {
  local -a found=("\${(@f)$(bft complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  found=("\${(@)found//:/\\\\:}")
  found=("\${(@)found//$'\\t'/:}")
  _describe bft found || _files
}
compdef _bft bft`,
  fish: "complete -c bft -a '(bft complete -- (commandline -opc)[2..-1] (commandline -ct))'",
};
const SHELLS = Object.keys(SCRIPTS);

export default command({
  summary: "print a shell script that enables tab completion for bft",
  description: ["Load the script when your shell starts. Tab then completes commands, flags, replicas, lies and scenarios."],
  examples: [
    'eval "$(bft complete bash)" # add this line to ~/.bashrc',
    'eval "$(bft complete zsh)" # add this line to ~/.zshrc, after compinit',
    "bft complete fish > ~/.config/fish/completions/bft.fish # run this once",
  ],
  args: { shell: optionalArg("bash, zsh or fish") },
  strict: false,
  async run({ oclif }) {
    const [shell = "", ...words] = oclif.argv;
    if (shell !== "--") {
      const script = SCRIPTS[shell];
      if (script === undefined) throw misuse(`name your shell (${SHELLS.join(", ")}), such as: ${bft`complete bash`}`);
      return writeRows(`${script}\n`);
    }
    const found = completions(words, oclif.config.commands, await argumentValues());
    writeRows(found.map(({ word, about }) => `${word}\t${about}\n`).join(""));
  },
});

async function argumentValues(): Promise<Values> {
  allowCustomModules();
  const cluster = await loadCluster(process.env["BFT_DIR"] ?? ".bft").catch(() => null);
  const behaviours = [...behavioursOf(cluster?.protocol ?? DEFAULT_PROTOCOL), ...CLIENT_BEHAVIOURS];
  const scenarios = [...(await shippedScenarios()), ...(await questionScenarios())];
  const replicas = cluster?.replicas.map(({ id }) => `${id}`) ?? [];
  return {
    replica: replicas,
    from: replicas,
    to: replicas,
    behaviour: behaviours.map(({ name }) => name),
    scenario: scenarios.map(({ name }) => name),
    shell: SHELLS,
  };
}

export type Grammar = Pick<Command.Loadable, "id" | "summary" | "args" | "flags">;

type Completion = Readonly<Record<"word" | "about", string>>;

type Values = Readonly<Record<string, readonly string[]>>;

/** Completes the last word. `values` has the possible values of each argument. */
export function completions(words: readonly string[], commands: readonly Grammar[], values: Values): readonly Completion[] {
  const begun = words.at(-1) ?? "";
  return possible(words.slice(0, -1), begun.startsWith("-"), commands, values).filter(({ word }) => word.startsWith(begun));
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
