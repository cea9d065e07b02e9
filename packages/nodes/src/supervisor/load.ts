import { ClusterError } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import type { Turn } from "../interface.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Supervisor } from "./supervisor.ts";

/** A node's file can run programs to sign a transaction. */
const LOAD_MS = 60_000;

export function servingNode({ replicas }: Supervisor, replica: number): NodeProcess {
  const node = replicas[replica];
  if (node?.takesRequests) return node;
  throw new ClusterError("no-answer", `replica ${replica} takes no requests now`);
}

/** The next operation of a client. */
export async function operationFor(cluster: Supervisor, replica: number, turn: Turn): Promise<string> {
  const { reader } = servingNode(cluster, replica);
  if (cluster.system.load !== undefined)
    return reader.call("load", [turn], LOAD_MS).catch(({ message }: Error) => {
      throw new ClusterError("refused", `load() fails: ${message}`);
    });
  const sample = cluster.sample();
  if (sample === null) throw new ClusterError("refused", `the node's file has no load(); see ${manualPage("node-files")}`);
  return sample;
}

/** False if the node's file has no queries. */
export async function query(cluster: Supervisor, replica: number, operation: string): Promise<boolean> {
  if (cluster.system.query === undefined) return false;
  await servingNode(cluster, replica).reader.call("query", [operation]);
  return true;
}
