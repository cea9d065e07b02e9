import { dirFlag, isSpread, replicaHere } from "@bft/replica";
import { isHere } from "../cluster/cluster.js";
import { stopAll } from "../cluster/replicas.js";
import { clusterCommand } from "../command-line/command.js";
import { CliError } from "../command-line/errors.js";
import { replicasNamed } from "../terminal/text.js";
import { requestDown, waitUntilUpEnds } from "../up/lock.js";

export default clusterCommand({
  summary: "stop all replicas but keep their data",
  description: [
    "If bft up is running in another terminal, it ends too. The next bft up continues with the data.",
    "With --json: {dir, stopped: [ids]}. The list is empty if no replica was running.",
  ],
  examples: ["bft down"],
  async run({ cluster, output }) {
    if (!cluster.config.replicas.some(({ id }) => isHere(cluster, id)))
      throw new CliError("other-machine", "the replicas run on other machines, so stop each of them there");
    // If the replicas run in another container, refuse before anything changes.
    for (const { id } of cluster.config.replicas) replicaHere(cluster.dir, id);
    requestDown(cluster.dir);
    const stopped = await stopAll(cluster);
    await waitUntilUpEnds(cluster.dir);
    const up = `bft ${isSpread(cluster.config) ? "run" : "up"}${dirFlag(cluster.dir)}`;
    const text =
      stopped.length === 0
        ? `${isSpread(cluster.config) ? "the replica" : "the cluster"} in ${cluster.dir} is not running; start it with: ${up}`
        : `stopped ${replicasNamed(stopped)}; ${up} continues with the data in ${cluster.dir}`;
    output.answer({ dir: cluster.dir, stopped }, text);
  },
});
