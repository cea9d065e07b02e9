import { dirFlag } from "@bft/basics/errors";
import type { Fault } from "@bft/basics/faults";
import type { RunningCluster } from "@bft/cluster/running/interface";
import type { Output } from "../command-line/output.ts";
import { type Meant, replicasIn } from "./roles.ts";
import { warnOfExcess } from "./warning.ts";

type Given = Readonly<{ args: { replica: string | string[] }; cluster: RunningCluster; output: Output }>;

/**
 * The steps of a command such as `bft pause`, which causes a fault at one replica after the other.
 * @param isMeant chooses the replicas for which the word `all` stands
 */
export function actingOn(faultAt: (replicas: readonly number[]) => Fault, did: string, undo: string | null, isMeant: Meant) {
  return async ({ args, cluster, output }: Given) => {
    for (const replica of await replicasIn(args.replica, cluster, isMeant)) {
      await cluster.cause(faultAt([replica]));
      output.answer(
        { replica, did },
        `${did} replica ${replica}${undo === null ? "" : `; ${howToUndo(cluster, undo, replica)}`}`,
      );
    }
    await warnOfExcess(cluster, output);
  };
}

/** @param undo the command that ends the fault */
export function howToUndo({ facts, dir }: RunningCluster, undo: string, replica: number): string {
  if (undo === "restart" && facts.isSpread) return "its host starts it again if systemd, Docker or Kubernetes runs it";
  return `${undo} it with: bft ${undo} ${replica}${dirFlag(dir)}`;
}
