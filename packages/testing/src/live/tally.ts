import { counted } from "@bft/basics/format";
import { sparedText } from "@bft/cluster/folder/spared-text";
import { FAULT_NAMES, type FaultName } from "@bft/cluster/loop/rates";
import { objectOf, truthy } from "@bft/core";
import { UNUSED_RELAYS } from "@bft/nodes";
import { addedUp, type LiveCounts } from "../report/live-coverage.ts";
import { versionHintFor, withoutFolder } from "./logs.ts";
import type { ClusterRig } from "./one-run.ts";

const OTHER_VERSION = "the cometbft in the PATH might have another version than your chain's go.mod names";

const NO_MESSAGE = "no message has met the faulty links";
/** Under load, a partition holds back no byte only if it is very brief, or if the nodes talk beside the relays. */
const IDLE_PARTITIONS_MAX = 3;
const IDLE_RELAYS = "no partition has held back a byte, so the nodes talk beside the relays; let them dial only portTo()";

/** What the runs of a search have done, including those that are going on. */
export class FaultTally {
  clusters = 0;
  /** Why a fault was not drawn, or was refused. */
  readonly reasons = new Map<FaultName, string>();
  readonly #spared = new Set<string>();
  readonly #liarFailures: string[] = [];
  readonly #active = new Set<ClusterRig>();
  #invalidBlocks = 0;
  #idlePartitions = 0;
  #directConnection: string | null = null;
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
      const idle = rig.player.idleLinkFaults;
      for (const name of idle) if (!this.reasons.has(name)) this.reasons.set(name, NO_MESSAGE);
      this.#idlePartitions += idle.filter((name) => name === "partition").length;
      this.noteUntested(rig);
    }
  }

  /** For a replay too, although its faults are not counted. */
  noteUntested({ player, cluster }: ClusterRig): void {
    for (const file of player.spared) this.#spared.add(file);
    this.#liarFailures.push(...player.liarFailures.map((why) => withoutFolder(why, cluster.dir)));
    this.#invalidBlocks += player.invalidBlocks;
    this.#directConnection ??= player.bypass;
  }

  /** Why faults of links can't reach these nodes, or null. */
  get bypass(): string | null {
    if ([...this.reasons.values()].some((why) => why.includes(UNUSED_RELAYS))) return UNUSED_RELAYS;
    const isIdle = this.#idlePartitions >= IDLE_PARTITIONS_MAX && !this.counts.faults["partition"];
    return this.#directConnection ?? (isIdle ? IDLE_RELAYS : null);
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
