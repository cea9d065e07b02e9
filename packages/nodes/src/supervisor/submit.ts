import { setTimeout } from "node:timers/promises";
import { ClusterError } from "@bft/basics/errors";
import { manualPage } from "@bft/basics/manual";
import { type Answers, oneLine } from "../answers.ts";
import { digestOf } from "../history.ts";
import { CallError } from "./call-error.ts";
import { servingNode } from "./load.ts";
import type { NodeProcess } from "./node-process.ts";
import type { Supervisor } from "./supervisor.ts";

const RETRY_MS = 200;
/** The next block might have been proposed before the request came. */
const OVERDUE_BLOCKS = 2;

/** One operation, for the replica `to` or any. With `awaitsReplica`, it also waits while all are down or paused. */
export type SubmitRequest = Readonly<{ operation: string; withinMs: number; awaitsReplica?: boolean; to?: number | undefined }>;

/** Tries again only if the node's file allows that, because a second attempt could execute the operation twice. */
export async function submit(cluster: Supervisor, request: SubmitRequest, signal: AbortSignal) {
  const { operation, withinMs } = request;
  if (cluster.system.submit === undefined)
    throw new ClusterError("refused", `the file for ${cluster.system.title} has no submit(); see ${manualPage("node-files")}`);
  const deadline = performance.now() + withinMs;
  const leftMs = () => deadline - performance.now();
  const firstHeight = cluster.top;
  let why = "no replica can take a request";
  let isIgnored = false;
  for (; leftMs() > 0 && !signal.aborted && mightServe(cluster, request); await setTimeout(RETRY_MS)) {
    const node = request.to === undefined ? choose(cluster) : servingNode(cluster, request.to);
    if (node === undefined) continue;
    const answer = await node.submit(operation, leftMs()).catch((error: Error) => error);
    if (!(answer instanceof Error)) return acknowledge(cluster, node, operation, answer);
    const isLate = answer instanceof CallError && answer.isLate;
    const reason = isLate ? `no answer within ${withinMs / 1000} s` : answer.message;
    why = `${node.name} has not acknowledged "${oneLine(operation)}": ${reason}`;
    isIgnored = answer instanceof CallError && !answer.isLost && !answer.isRefusal;
    if (!(answer instanceof CallError && answer.canRetry)) break;
  }
  if (isIgnored && cluster.top >= firstHeight + OVERDUE_BLOCKS)
    cluster.record({ kind: "overdue", operation: oneLine(operation), digest: digestOf(operation) });
  throw new ClusterError("no-answer", why);
}

function mightServe({ connected, replicas }: Supervisor, { awaitsReplica }: SubmitRequest): boolean {
  return (awaitsReplica ? replicas : connected).some(({ hasHalted }) => !hasHalted);
}

function choose({ connected, isHonest }: Supervisor): NodeProcess | undefined {
  const newestFirst = connected.filter(({ takesRequests }) => takesRequests).sort((a, b) => (b.height ?? 0) - (a.height ?? 0));
  return newestFirst.find(isHonest) ?? newestFirst[0];
}

function acknowledge(cluster: Supervisor, node: NodeProcess, operation: string, { listedAs, ...receipt }: Answers["submit"]) {
  const { replica } = node.node;
  if (receipt.valueRead === undefined) {
    const request = { height: receipt.height, digest: digestOf(listedAs ?? operation) };
    cluster.record({ kind: "acknowledged", replica, operation: oneLine(operation), ...request });
    for (const fact of cluster.history.lookUp(request)) cluster.record(fact);
    // The nodes might prune that block soon.
    void cluster.read();
  }
  return { ...receipt, replica };
}
