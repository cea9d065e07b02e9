import { manualPage } from "@bft/basics/manual";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import { filesNamed } from "@bft/cluster/running/power-failure";
import { objectOf } from "@bft/core";
import { addedUp, type LiveCounts } from "../report/live-coverage.js";
import type { ClusterRig } from "./one-run.js";

const SPARED_NAMED_MAX = 8;

/** What the runs of a search have done, including those that are going on. */
export class FaultTally {
  clusters = 0;
  /** Why a fault was not drawn, or was refused. */
  readonly reasons = new Map<FaultName, string>();
  readonly #spared = new Set<string>();
  readonly #active = new Set<ClusterRig>();
  #ended = addedUp([]);

  async during(rig: ClusterRig, play: () => Promise<void>): Promise<void> {
    this.clusters += 1;
    this.#active.add(rig);
    try {
      await play();
    } finally {
      this.#active.delete(rig);
      this.#ended = addedUp([this.#ended, countsOfRig(rig)]);
      for (const [name, why] of rig.player.refusals) this.reasons.set(name, why);
      for (const file of rig.player.spared) this.#spared.add(file);
    }
  }

  get counts(): LiveCounts {
    return addedUp([this.#ended, ...[...this.#active].map(countsOfRig)]);
  }

  /** What the faults have left out, although they were caused. */
  get notTested(): readonly string[] {
    if (this.#spared.size === 0) return [];
    const files = filesNamed([...this.#spared].sort(), SPARED_NAMED_MAX);
    return [`power failures in ${files}: bft could not always follow their writes (${manualPage("power-failures")})`];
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
