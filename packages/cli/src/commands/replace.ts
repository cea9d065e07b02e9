import { clusterCommand } from "../command-line/command.ts";
import { replicaArg, textFlag } from "../command-line/flags.ts";
import { replicaIn } from "../faults/roles.ts";
import { ABOUT_CHANGE, changeMembers } from "../members/change.ts";
import { running } from "../running/running.ts";

export default clusterCommand({
  summary: "replace a replica by a new one with a new key",
  description: [
    "Use this if a host is gone for good, a replica lies, or others might know its key. After a crash or a lost disk, use bft restart. The old replica can be down. The new one has the same id, but another key, and copies the data from the others.",
    ...ABOUT_CHANGE,
  ],
  examples: ["bft replace 2 # a new replica 2 takes the place of the old one"],
  args: { replica: replicaArg },
  flags: { host: textFlag("where the new replica runs, if the cluster runs on several hosts", "<host[:port]>") },
  async run({ args, flags, cluster, output }) {
    const replicas = [await replicaIn(args.replica, running(cluster))];
    await changeMembers(cluster, { kind: "replace", replicas }, output, flags.host);
  },
});
