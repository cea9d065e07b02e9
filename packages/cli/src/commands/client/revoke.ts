import { clusterCommand } from "../../command-line/command.ts";
import { requiredArg } from "../../command-line/flags.ts";
import { revokeClient } from "../../members/change.ts";

export default clusterCommand({
  summary: "end the rights of a program, for example because its file was stolen",
  description: [
    "From then on, the replicas refuse whoever has the file. All agree on the same moment, and it stays like that after restarts, reconfigurations and backups. The cluster keeps running, and other programs notice only a short pause.",
    "To let the program continue, give it a new file with bft client add. It can have the same name.",
    "With --json: {name, client, after}. `after` is the last sequence number at which the file could be used.",
  ],
  examples: ["bft client revoke web1", "bft client add web1 > web1.json # a new file for the program"],
  args: { name: requiredArg("the name from bft client add, such as web1") },
  async run({ args, cluster, output }) {
    const { name } = args;
    const { client, after } = await revokeClient(cluster, name);
    output.answer({ name, client, after }, `${name} (client ${client}) has no rights after sequence number ${after}`);
  },
});
