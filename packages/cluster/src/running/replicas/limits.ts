import { CliError, misuse } from "@bft/basics/cli-error";
import { type Fault, firstRefusal, kindsOf, ONLY_NEEDS_NODES, type RestartOptions } from "@bft/basics/faults";
import { whyNoMessageKinds } from "@bft/core";
import { noLogText } from "@bft/core/classics";
import { classicNamed, protocolNamed } from "@bft/core/protocols";
import { whyNoPowerFailure, whyNoSlowDisk } from "@bft/nodes/faults";
import { isSpread } from "@bft/replica";
import { type Cluster, isHere } from "../../folder/cluster.ts";

/** The error for a fault that these replicas can never have, or null. */
export function refusalOfReplicas(cluster: Cluster, fault: Fault): CliError | null {
  switch (fault.kind) {
    case "restart":
      return startedByRun(cluster, fault.replicas) ?? elsewhere(cluster, fault.replicas, fault.kind) ?? refusedOption(fault);
    case "pause":
    case "resume":
      return elsewhere(cluster, fault.replicas, fault.kind);
    case "kill":
      if (fault.only !== undefined) return new CliError("refused", ONLY_NEEDS_NODES);
      if (fault.at?.kind === "height" && classicNamed(cluster.config.protocol) !== null)
        return new CliError("no-log", `--at-height: ${noLogText(cluster.config.protocol)}; omit --at-height`);
      if (fault.powerFailure) return elsewhere(cluster, fault.replicas, "kill --power-failure");
      return fault.at === undefined ? null : elsewhere(cluster, fault.replicas, `kill --at-${fault.at.kind}`);
    case "link":
      return refusedKinds(cluster, fault.impairment && kindsOf(fault.impairment));
    case "byzantine":
    case "partition":
    case "heal":
      return null;
  }
}

function refusedKinds({ config }: Cluster, kinds: readonly string[] | null): CliError | null {
  const why = kinds && whyNoMessageKinds(protocolNamed(config.protocol), kinds);
  return why === null ? null : misuse(why);
}

function refusedOption(options: RestartOptions): CliError | null {
  const why = firstRefusal(options, {
    program: () => "--program works only for nodes; to run another version of bft, use bft restart of that version",
    app: () => "--app works only for nodes; to change the code of a service, use bft service upgrade",
    slowDiskMs: whyNoSlowDisk,
    only: () => ONLY_NEEDS_NODES,
    tracksWrites: whyNoPowerFailure,
    wipe: null,
    // A wiped replica always loses its votes and fetches the state, and no restart waits until it has caught up.
    stateSync: null,
    forgetsVotes: null,
    noWait: null,
  });
  return why === null ? null : new CliError("refused", why);
}

/** In a cluster on several hosts, only the terminal or tool that started `bft run` can start a replica again. */
function startedByRun({ config }: Cluster, [id]: readonly number[]): CliError | null {
  if (id === undefined || !isSpread(config)) return null;
  const how = "end it there and start it again, for example with: systemctl restart bft";
  return new CliError("other-machine", `replica ${id} was started by bft run on ${config.replicas[id]?.host}; ${how}`);
}

/** For a command that works only on the replica's host. */
function elsewhere(cluster: Cluster, replicas: readonly number[], command: string): CliError | null {
  const id = replicas.find((each) => !isHere(cluster, each));
  if (id === undefined) return null;
  const what = `replica ${id} runs on another host, and bft ${command} works only there`;
  return new CliError("other-machine", `${what}: use it on ${cluster.config.replicas[id]?.host}, in the replica's folder`);
}
