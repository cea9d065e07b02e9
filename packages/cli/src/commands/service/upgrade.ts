import { fromHere } from "@bft/basics/files";
import { manualPage } from "@bft/basics/manual";
import { refuseIfStopped } from "@bft/cluster/folder/cluster";
import { changeAlone } from "@bft/cluster/lifecycle/lock";
import { changeServiceCode } from "@bft/replica";
import { inspectedService } from "@bft/testing/user-code/differences";
import { clusterCommand } from "../../command-line/command.ts";
import { requiredArg, switchFlag } from "../../command-line/flags.ts";
import { presentIn } from "../../members/present.ts";

export default clusterCommand({
  summary: "change the code of the replicated service, and keep its data",
  description: [
    `The cluster keeps running. All replicas switch to the new code at the same point between two requests, and code that cannot be loaded changes nothing. If the module exports the service's first migrate(store), that first converts the data; if that fails, the old code stays. An unchanged migrate() doesn't run again, and for any other you choose with --migrate or --no-migrate (${manualPage("services")}).`,
    "With --json: {version, seq}. The new code executes everything after the sequence number seq.",
  ],
  examples: ["bft service upgrade ./shop.js"],
  args: { module: requiredArg("the new module, such as ./shop.js") },
  flags: {
    migrate: switchFlag("run or skip migrate(); needed if it differs from that of the earlier code", { allowNo: true }),
  },
  async run({ args, flags, cluster, output }) {
    refuseIfStopped(cluster);
    const built = await inspectedService(args.module);
    const { version, seq, isNew, isSkipped } = await changeAlone(cluster, async (present) => {
      await presentIn(present);
      return changeServiceCode(present.dir, built, flags.migrate);
    });
    const file = fromHere(args.module);
    const text = isNew ? `uses ${file} after sequence number ${seq}` : `already uses this version of ${file}`;
    output.answer({ version, seq }, `the cluster ${text}`);
    if (isSkipped && flags.migrate === undefined) output.hint("migrate() is unchanged, so it has not run again");
  },
});
