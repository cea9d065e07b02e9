import { dirFlag } from "@bft/basics/errors";
import { planPartition } from "@bft/cluster/running/links";
import { listArg, switchFlag } from "../command-line/flags.ts";
import { concluded, partitionLines } from "../faults/link-faults.ts";
import { withLeader } from "../faults/roles.ts";
import { anyClusterCommand } from "../running/command.ts";

export default anyClusterCommand({
  summary: "split the cluster into groups that cannot reach each other",
  description: [
    "Replicas that you do not name form one more group. A new partition replaces the old one, and bft heal removes it. Clients still reach every replica. A replica that you restart can send to the other groups, but still receives nothing from them; to cut it off, run the command again. Nodes (bft up --node) stay partitioned.",
    "With --json: {groups, notNamed, oneWay, told, notTold: [{replica, state}], done}.",
    "Exit codes: 0 if the cluster is partitioned; 1 if a link could not be cut because a replica was down, paused or busy.",
  ],
  examples: [
    "bft partition 0,1 2,3 # two halves: neither has a quorum, so the cluster stops",
    "bft partition primary # cut off the primary, so that the others choose a new one",
    "bft partition 0 1,2,3 --one-way # replica 0 hears the others, but they do not hear it",
  ],
  args: { group: listArg("ids of replicas that can still reach each other, such as 0,1 or primary") },
  flags: { "one-way": switchFlag("drop only messages from the first group to the second") },
  async run({ args, flags, cluster, output }) {
    const plan = planPartition(await withLeader([args.group].flat(), cluster), flags["one-way"], cluster.config);
    const { groups, notNamed, oneWay } = plan;
    const result = await cluster.cause({ kind: "partition", groups, oneWay });
    output.object({ groups, notNamed, oneWay, ...result });
    if (result.told.length > 0) output.lines(partitionLines(plan, dirFlag(cluster.dir)));
    return concluded(output, result, cluster, false);
  },
});
