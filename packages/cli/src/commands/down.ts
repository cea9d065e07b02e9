import { CliError } from "@bft/cluster/base/errors";
import { replicasNamed } from "@bft/cluster/base/text";
import { stopAll } from "@bft/cluster/running/stop";
import { dirFlag } from "@bft/modules";
import { replicaHere } from "@bft/replica";
import { anyClusterCommand } from "../running/command.js";
import { PROGRAM } from "../terminal/commands.js";
import { requestDown, waitUntilUpEnds } from "../up/lock.js";

export default anyClusterCommand({
  summary: "stop all replicas but keep their data",
  description: [
    "If bft up is running in another terminal, it ends too. The next bft up continues with the data.",
    "With --json: {dir, stopped: [ids]}. The list is empty if no replica was running.",
  ],
  examples: ["bft down"],
  async run({ cluster, output }) {
    const { dir, config } = cluster;
    if (!config.replicas.some(({ id }) => cluster.isHere(id)))
      throw new CliError("other-machine", "the replicas run on other machines, so stop each of them there");
    // Refuse before anything changes: `replicaHere` throws if a replica runs in another container.
    for (const { id } of config.replicas) replicaHere(dir, id);
    requestDown(dir);
    const stopped = await stopAll(cluster);
    await waitUntilUpEnds(dir);
    const [what, start] = cluster.facts.isSpread ? ["the replica", "run"] : ["the cluster", "up"];
    const up = `${PROGRAM} ${start}${dirFlag(dir)}`;
    const text =
      stopped.length === 0
        ? `${what} in ${dir} is not running; start it with: ${up}`
        : `stopped ${replicasNamed(stopped)}; ${up} continues with the data in ${dir}`;
    output.answer({ dir, stopped }, text);
  },
});
