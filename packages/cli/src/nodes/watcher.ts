import { orNull } from "@bft/replica";
import { type NodeCluster, nodesIn } from "@bft/replica/nodes";
import { factsOf } from "../cluster/model/model.js";
import type { WatchAction } from "../cluster/model/observe.js";
import { reasonOf } from "../command-line/errors.js";
import { lookAtNodes } from "../status/status.js";

/** Like `watchCluster`, for nodes. */
export function watchNodes(given: NodeCluster, tickMs: number, report: (action: WatchAction) => void) {
  const cluster = { ...given };
  let isStopped = false;
  let isLooking = false;

  async function look(): Promise<readonly WatchAction[]> {
    const { config } = orNull(() => nodesIn(cluster.dir)) ?? cluster;
    if (config.clusterId === cluster.config.clusterId) return [await lookAtNodes(cluster), { kind: "tick", atMs: Date.now() }];
    cluster.config = config;
    return [{ kind: "replaced", atMs: Date.now(), facts: factsOf(cluster) }, ...(await look())];
  }

  async function check(): Promise<void> {
    if (isLooking) return;
    isLooking = true;
    const actions = await look().catch((error: unknown): readonly WatchAction[] => [
      { kind: "note", atMs: Date.now(), text: reasonOf(error), tone: "bad" },
      { kind: "tick", atMs: Date.now() },
    ]);
    isLooking = false;
    if (!isStopped) actions.forEach(report);
  }

  const timer = setInterval(check, tickMs);
  void check();
  return {
    cluster,
    check: () => void check(),
    stop(): void {
      isStopped = true;
      clearInterval(timer);
    },
  };
}
