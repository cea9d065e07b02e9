import { bft } from "@bft/basics/commands";
import { programsElsewhere } from "@bft/replica";
import { clusterCommand } from "../../command-line/command.ts";
import { span } from "../../terminal/line.ts";

export default clusterCommand({
  summary: "list the programs that have an identity of their own",
  description: ["With --json: one object {name, client} per line."],
  examples: ["bft client list"],
  async run({ cluster, output }) {
    const clients = [...programsElsewhere(cluster.dir)];
    for (const [name, client] of clients) output.answer({ name, client }, [[span(`client ${client}  `, "dim"), span(name)]]);
    if (clients.length === 0) output.hint(`there is none; add one with: ${bft`client add <name>`}`);
  },
});
