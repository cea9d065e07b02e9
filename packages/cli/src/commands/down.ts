import { CliError } from "@bft/basics/cli-error";
import { PROGRAM } from "@bft/basics/commands";
import { dirFlag } from "@bft/basics/errors";
import { replicasNamed } from "@bft/basics/format";
import { requestDown, waitUntilUpEnds } from "@bft/cluster/lifecycle/lock";
import { stopEverything } from "@bft/cluster/running/stop";
import { truthy } from "@bft/core";
import { replicaHere, replicaProcess } from "@bft/replica";
import { folderCommand } from "../command-line/command.ts";
import { running } from "../running/running.ts";

export default folderCommand({
  summary: "stop all replicas but keep their data",
  description: [
    "If bft up is running in another terminal, it ends too. The next bft up continues with the data.",
    "With --json: {dir, stopped: [ids]}. The list is empty if no replica was running.",
    "Exit codes: 0 if nothing of the cluster is running any more; otherwise 1, with a message that says what is left.",
  ],
  examples: ["bft down"],
  async run({ flags: { dir }, openAny, output }) {
    // The processes must stop even if the cluster's files are damaged or gone.
    const opened = await openAny().then(running, (error: Error) => error);
    const cluster = opened instanceof Error ? null : opened;
    const ids = cluster?.config.replicas.map(({ id }) => id) ?? [];
    if (cluster !== null && !ids.some((id) => cluster.isHere(id)))
      throw new CliError("other-machine", "the replicas run on other hosts, so stop each of them there");
    // Refuse before anything changes: `replicaHere` throws if a replica runs in another container.
    for (const id of ids) if (replicaProcess(dir, id)?.elsewhere) replicaHere(dir, id);
    await requestDown(dir);
    const { stopped, hadSupervisor, left } = await stopEverything({ dir });
    const survivor = await waitUntilUpEnds(dir);
    const hasEndedNodes = hadSupervisor && left.length === 0;
    const did = stopped.length > 0 ? `stopped ${replicasNamed(stopped)}` : hasEndedNodes && "stopped the nodes";
    const problems = truthy([...left, survivor?.isHarmful === true && survivor.text]);
    if (problems.length > 0) throw new CliError("still-running", truthy([did, problems.join("; ")]).join(", but "));
    output.warn(survivor?.text ?? null);
    if (cluster === null && !did) throw opened;
    if (cluster === null) return output.answer({ dir, stopped }, `${did}; the files in ${dir} are damaged or gone`);
    const [what, start] = cluster.facts.isSpread ? ["the replica", "run"] : ["the cluster", "up"];
    const up = `${PROGRAM} ${start}${dirFlag(dir)}`;
    const text = did
      ? `${did}; ${up} continues with the data in ${dir}`
      : `${what} in ${dir} is not running; start it with: ${up}`;
    output.answer({ dir, stopped }, text);
  },
});
