import { DEFAULT_PROTOCOL } from "@bft/core/protocols";
import { loadCluster } from "@bft/replica";
import { behavioursOf, CLIENT_BEHAVIOURS } from "@bft/sim/byzantine";
import { Args } from "@oclif/core";
import { command } from "../command-line/command.js";
import { misuse } from "../command-line/errors.js";
import { writeRows } from "../command-line/output.js";
import { allowOwnCode } from "../command-line/own-code.js";
import { completions } from "../complete/completions.js";
import { scenarioFolder } from "../scenario/command.js";
import { shippedScenarios } from "../scenario/load.js";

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
  args: { shell: Args.string({ description: "bash, zsh or fish" }) },
  strict: false,
  async run({ root, oclif }) {
    const [shell = "", ...words] = oclif.argv;
    if (shell !== "--") {
      const script = SCRIPTS[shell];
      if (script === undefined) throw misuse(`name your shell (${SHELLS.join(", ")}), such as: bft complete bash`);
      return writeRows(`${script}\n`);
    }
    const found = completions(words, oclif.config.commands, await values(root));
    writeRows(found.map(({ word, about }) => `${word}\t${about}\n`).join(""));
  },
});

async function values(root: string): Promise<Readonly<Record<string, readonly string[]>>> {
  allowOwnCode(root);
  const cluster = await loadCluster(process.env["BFT_DIR"] ?? ".bft").catch(() => null);
  const behaviours = [...behavioursOf(cluster?.protocol ?? DEFAULT_PROTOCOL), ...CLIENT_BEHAVIOURS];
  const scenarios = await shippedScenarios(scenarioFolder(root));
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
