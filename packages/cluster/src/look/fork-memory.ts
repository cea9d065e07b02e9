import { reasonOf, whyUnwritable } from "@bft/basics/cli-error";
import { classicNamed } from "@bft/core/protocols";
import type { Account } from "@bft/observe/account";
import { type Fork, isSpread, keepFork, keptFork } from "@bft/replica";
import type { Cluster } from "../folder/cluster.js";
import { forkInAccount, saysMore } from "../model/fork.js";
import type { WatchAction } from "../model/observe.js";

/**
 * Saves the fork that this program has `seen`, and returns the one that the folder has then.
 * Never throws, because a damaged or read-only file must not keep anybody from looking at a cluster or stopping it.
 */
export function rememberFork(cluster: Cluster, seen: Fork | null): WatchAction<"fork"> {
  const known = (fork: Fork | null, problem: string | null = null) =>
    ({ kind: "fork", atMs: Date.now(), fork, problem }) as const;
  // Each instance of a classic has a verdict of its own.
  if (classicNamed(cluster.config.protocol) !== null) return known(null);
  let kept: Fork | null;
  try {
    kept = keptFork(cluster);
  } catch (error) {
    return known(seen, reasonOf(error));
  }
  if (seen === null || !saysMore(seen, kept)) return known(kept);
  try {
    keepFork(cluster, seen);
    return known(seen);
  } catch (error) {
    return known(seen, `the fork could not be saved for later commands: ${whyUnwritable(error)}`);
  }
}

/** Saves the first fork in these accounts. A lying host can forge its trace, so only `bft check` judges those. */
export function rememberForkIn(cluster: Cluster, accounts: readonly Account[]): void {
  const [fork] = accounts.flatMap((account) => forkInAccount(account, Date.now()) ?? []);
  if (fork !== undefined && !isSpread(cluster.config)) rememberFork(cluster, fork);
}
