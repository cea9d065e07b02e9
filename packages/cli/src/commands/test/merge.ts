import { command } from "../../command-line/command.js";
import { requiredArg } from "../../command-line/flags.js";
import { isFolder } from "../../sim/regression.js";
import { announce, junitFlag } from "../../test/announce.js";
import { folderFor } from "../../test/folder.js";
import { knownIn } from "../../test/known.js";
import { gather, saveFindings } from "../../test/shards.js";
import { verdictOf } from "../../test/verdict.js";

export default command({
  summary: "give one verdict for the shards of bft test",
  description: [
    "All shards can write to the same folder. If they ran on machines with separate disks, copy their folders to one machine, and name them all. The first one has known.txt, and gets the findings. The merge runs no protocol.",
    "A shard is missing if it has not finished, or if it had other code, flags or another --seed than the one that has finished last.",
    "With --json: see bft test.",
    "Exit codes: 0 if all shards have found nothing new; 1 for a finding that is not marked as known; otherwise 2 if a shard is missing or could not test.",
  ],
  examples: ["bft test merge ./mine.ts", "bft test merge bft-test/replica from-host-2 from-host-3 --junit report.xml"],
  strict: false,
  givesVerdict: true,
  args: { folder: requiredArg("the protocol or its folder, and any further folders with shards") },
  flags: { junit: junitFlag },
  run: ({ args, argv, flags, output }) =>
    announce(args.folder, flags.junit, output, async () => {
      const folder = isFolder(args.folder) ? args.folder : folderFor(args.folder);
      const others = argv.slice(1);
      const gathered = gather([folder, ...others], (text) => output.warn(text));
      saveFindings(folder, gathered.reports);
      return verdictOf(gathered, knownIn(folder), folder);
    }),
});
