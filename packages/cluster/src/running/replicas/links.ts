import { CliError } from "@bft/basics/cli-error";
import { ClusterError } from "@bft/basics/errors";
import { idsOf } from "@bft/basics/format";
import { AdminClient, accessTo, type LinkChange, NotOperatorError, replicaProcess, UnreachableError } from "@bft/replica";
import { type Cluster, refuseIfStopped } from "../../folder/cluster.ts";
import { type LinkChangeResult, type LinkPlan, type Links, type NetworkFault, planLinks, type Unreachable } from "../links.ts";

/**
 * The link faults of our own replicas. Each replica applies those of its outgoing links, and its process forgets them
 * when it ends. So this object remembers what it has asked of each replica, and can tell it again.
 */
export class ReplicaLinks {
  readonly #cluster: Cluster;
  /** The changes of each sender from the latest `heal` on, oldest first. */
  readonly #changes = new Map<number, readonly LinkChange[]>();
  /** The senders that have missed a change. */
  readonly #behind = new Set<number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async change(fault: NetworkFault): Promise<LinkChangeResult> {
    const { dir, config } = this.#cluster;
    const plan = planLinks(fault, config);
    if (!plan.isRepair) refuseIfStopped(this.#cluster);
    const foreign = plan.changes.find(({ from }) => accessTo(dir, config, from) === "none");
    if (foreign !== undefined) throw new NotOperatorError(foreign.from);
    if (fault.kind === "heal") this.#changes.clear();
    for (const { from, change } of plan.changes) this.#remember(from, change);
    const outcomes = await Promise.all(
      plan.changes.map(async ({ from, change }) => ({ replica: from, state: await tell(dir, from, change) })),
    );
    const result = resultOf(plan, outcomes);
    for (const { replica } of result.notTold) this.#behind.add(replica);
    return result;
  }

  /** Gives a new process its link faults. What it has sent until now was not affected. */
  async afterStart(id: number): Promise<void> {
    const { dir, config } = this.#cluster;
    for (const change of this.#changes.get(id) ?? []) {
      // The cluster might have shrunk since.
      const towards = change.towards.filter((to) => to < config.replicas.length);
      const state = await tell(dir, id, { ...change, towards });
      if (state === "down" || state === "paused") return void this.#behind.add(id);
      if (state !== null) throw new CliError("no-answer", `replica ${id} could not be reached`);
    }
    this.#behind.delete(id);
  }

  async afterResume(id: number): Promise<void> {
    if (this.#behind.has(id)) await this.afterStart(id);
  }

  #remember(sender: number, change: LinkChange): void {
    const earlier = this.#changes.get(sender) ?? [];
    const kept = change.kind === "cut" ? earlier.filter(({ kind }) => kind !== "cut") : earlier;
    this.#changes.set(sender, [...kept, change]);
  }
}

type Outcome = Readonly<{ replica: number; state: Unreachable | null }>;

function resultOf({ links, isRepair }: LinkPlan, outcomes: readonly Outcome[]): LinkChangeResult {
  const told = idsOf(outcomes.filter(({ state }) => state === null));
  const notTold = outcomes.flatMap(({ replica, state }) => (state === null ? [] : [{ replica, state }]));
  // A replica that is down need not be told of a repair, because its link faults ended with its process.
  if (isRepair) return { told, notTold, done: notTold.every(({ state }) => state === "down") };
  const isBack = (link: Links[number]) => links.some(({ from, to }) => from === link.to && to === link.from);
  return { told, notTold, done: links.every((link) => told.includes(link.from) || (isBack(link) && told.includes(link.to))) };
}

async function tell(dir: string, id: number, change: LinkChange): Promise<Unreachable | null> {
  const found = replicaProcess(dir, id);
  const changesNothing = change.kind === "clear" && found?.hasLinkFaults === false;
  if (found?.state === "paused") return changesNothing ? null : "paused";
  try {
    await AdminClient.use(dir, id, (admin) => admin.ask("link", { change }));
    return null;
  } catch (error) {
    if (error instanceof UnreachableError) return "unknown";
    if (error instanceof ClusterError && error.code === "not-running") return "down";
    if (error instanceof ClusterError && error.code === "no-answer") return "silent";
    throw error;
  }
}
