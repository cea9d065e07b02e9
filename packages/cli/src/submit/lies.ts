import { setTimeout } from "node:timers/promises";
import { idsOf } from "@bft/basics/format";
import { followHistories } from "@bft/cluster/account/histories";
import { LiveAccounts } from "@bft/cluster/account/live-accounts";
import type { Cluster } from "@bft/cluster/folder/cluster";
import { collectFiles } from "@bft/cluster/folder/collect";
import { BRIEFLY_MS, lookAt } from "@bft/cluster/look/look";
import { dagOf, isDag } from "@bft/cluster/model/dag";
import { faultsOf } from "@bft/cluster/model/fault-count";
import { forkOf } from "@bft/cluster/model/fork";
import { type Finding, isComplete, liesShownBy } from "@bft/observe/account";
import { ClusterPaths, type Fork, type SubmitOutcome } from "@bft/replica";

/** A deceived replica needs a moment to learn the decision, and its trace another one to show that. */
const WAIT_MS_MAX = 2500;
const POLL_MS = 100;

/** Who is set to lie, and who is down. The client cannot know that, but the user wants to. */
export interface Standing {
  readonly liars: readonly number[];
  readonly down: readonly number[];
  readonly paused?: readonly number[];
  readonly cutOff?: readonly number[];
  readonly fork?: Fork | null;
}

export const ALL_WELL: Standing = { liars: [], down: [] };

/** Never throws. */
export async function standingOf(cluster: Cluster): Promise<Standing> {
  const looking = lookAt(cluster, BRIEFLY_MS).catch(() => null);
  const model = await Promise.race([looking, setTimeout(BRIEFLY_MS, null, { ref: false })]);
  if (model === null) return ALL_WELL;
  const faults = faultsOf(model);
  const having = (fault: string) => idsOf(model.replicas.filter((replica) => faults.get(replica) === fault));
  return {
    liars: having("lying"),
    down: having("down"),
    paused: having("paused"),
    cutOff: having("cut off"),
    fork: forkOf(model),
  };
}

/** What the traces say about the lies on a request's number. Waits until all correct replicas have executed it. */
export async function findingsAbout(cluster: Cluster, { seq, ordered }: SubmitOutcome, { down }: Standing) {
  if (!ordered || cluster.config.trace !== "full") return [];
  const accounts = new LiveAccounts(cluster);
  const histories = followHistories(new ClusterPaths(cluster.dir).history);
  const deadline = performance.now() + WAIT_MS_MAX;
  let findings: readonly Finding[] = [];
  for (let isLast = false; performance.now() < deadline; ) {
    await setTimeout(POLL_MS);
    await collectFiles(cluster, { wanted: ["events"], timeoutMs: WAIT_MS_MAX }).catch(() => []);
    accounts.hear(await histories());
    accounts.look(down);
    const account = accounts.accountOf(seq);
    if (account === null) continue;
    findings = liesShownBy(account);
    if (isLast) break;
    // Look once more, because the liars' own events might be the last.
    isLast = isComplete(account);
  }
  const model = isDag(cluster.config.protocol) ? await lookAt(cluster, BRIEFLY_MS).catch(() => null) : null;
  const rivals = model && dagOf(model).rivalsText();
  return rivals === null ? findings : [{ kind: "lied", lead: rivals, text: rivals } as const, ...findings];
}
