import { CliError } from "@bft/basics/cli-error";
import { allowCode, clusterExists } from "@bft/replica";
import { folderCommand } from "../command-line/command.ts";

export default folderCommand({
  summary: "let bft run the code in another user's cluster folder",
  description: [
    "A cluster's folder can contain a protocol, a service and lies that somebody has written. They run with your rights, so bft refuses them if they belong to another user. After this command, it runs all code in the folder, also if it changes later.",
    "With --json: {allowed: <folder>}.",
  ],
  examples: ["bft allow --dir /data/.bft"],
  async run({ flags, output }) {
    if (!clusterExists(flags.dir)) throw new CliError("no-cluster", `there is no cluster in ${flags.dir}`);
    allowCode(flags.dir);
    output.answer({ allowed: flags.dir }, `the code in ${flags.dir} can now run`);
  },
});
