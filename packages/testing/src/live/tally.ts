import { counted } from "@bft/basics/format";
import { sparedText } from "@bft/cluster/folder/spared-text";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import { objectOf, truthy } from "@bft/core";
import { addedUp, type LiveCounts } from "../report/live-coverage.js";
import { versionHintFor, withoutFolder } from "./logs.js";
import type { ClusterRig } from "./one-run.js";

const OTHER_VERSION = "the cometbft in the PATH might have another version than your chain's go.mod names";

/** What the runs of a search have done, including those that are going on. */
export class FaultTally {
  clusters = 0;
  /** Why a fault was not drawn, or was refused. */
  readonly reasons = new Map<FaultName, string>();
  readonly #spared = new Set<string>();
  readonly #liarFailures: string[] = [];
  readonly #active = new Set<ClusterRig>();
  #invalidBlocks = 0;
  #ended = addedUp([]);

  async during(rig: ClusterRig, play: () => Promise<void>): Promise<void> {
    this.clusters += 1;
    this.#active.add(rig);
    try {
      await play();
    } finally {
      this.#active.delete(rig);
      this.#ended = addedUp([this.#ended, countsOfRig(rig)]);
      for (const [name, why] of rig.player.refusals) this.reasons.set(name, withoutFolder(why, rig.cluster.dir));
      this.noteUntested(rig);
    }
  }

  /** For a replay too, although its faults are not counted. */
  noteUntested({ player, cluster }: ClusterRig): void {
    for (const file of player.spared) this.#spared.add(file);
    this.#liarFailures.push(...player.liarFailures.map((why) => withoutFolder(why, cluster.dir)));
    this.#invalidBlocks += player.invalidBlocks;
  }

  get spared(): readonly string[] {
    return [...this.#spared].sort();
  }

  get counts(): LiveCounts {
    return addedUp([this.#ended, ...[...this.#active].map(countsOfRig)]);
  }

  /** What the faults have left out, although they were caused. */
  get notTested(): readonly string[] {
    // If there was no power failure at all, `notTried` has the reason.
    const refusal = this.counts.faults["power-failure"] ? this.reasons.get("power-failure") : undefined;
    const [firstFailure] = this.#liarFailures;
    const failures = counted(this.#liarFailures.length, "failure");
    return truthy([
      this.#spared.size > 0 && sparedText(this.spared),
      refusal && `some of the power failures: ${refusal}`,
      firstFailure && `${failures} of a validator that had lied, perhaps because of its own lie; the first: ${firstFailure}`,
      versionHintFor(this.#liarFailures.join()),
      this.#invalidBlocks > 0 &&
        `${counted(this.#invalidBlocks, "false proposal")} that CometBFT itself found invalid, and so kept from the application; ${OTHER_VERSION}`,
    ]);
  }

  get notTried(): readonly FaultName[] {
    const { faults } = this.counts;
    return FAULT_NAMES.filter((name) => !faults[name]);
  }
}

function countsOfRig({ player, load }: ClusterRig): LiveCounts {
  const faults = objectOf(FAULT_NAMES, (name) => player.caused.filter((each) => each === name).length);
  const { judged, discardedBytes } = player;
  return { ...judged, discardedBytes, requests: load.served, failedRequests: load.failed, queries: load.queries, faults };
}

/** Why a search that has ended in order still cannot pass, or null. */
export function whyNoTest({ episodes, faults }: LiveCounts, unjudged: number): string | null {
  if (episodes === 0) return "no episode of faults has got a verdict";
  if (unjudged > episodes) return "most episodes have got no verdict";
  return Object.values(faults).some((count) => count > 0) ? null : "no fault could be caused";
}
