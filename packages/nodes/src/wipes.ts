import { ascending, type QuorumSystem, stakeOf } from "@bft/core";
import { natural } from "@bft/modules";
import * as v from "valibot";
import type { NodeSystem } from "./interface.js";

/** A node can have one block more than bft has read, and can have voted on the block after that. */
const UNSEEN_HEIGHTS = 2;

export const wipeSchema = v.object({
  kind: v.literal("wiped"),
  replica: natural,
  /** It has voted at no greater height. */
  upTo: natural,
  /** True if it has kept its key, but lost what it signed. */
  hasForgotten: v.boolean(),
  usesStateSync: v.boolean(),
  /** True if it has made more faults than the protocol is safe with. */
  isTooMuch: v.boolean(),
});

/** The fact that a replica has lost its data. */
export type Wipe = v.InferOutput<typeof wipeSchema>;

/** The cluster at the moment of a wipe. `peak` is the greatest height that was read. */
type Moment = Readonly<{ system: Pick<NodeSystem, "tolerates" | "idles" | "wipe">; quorums: QuorumSystem; peak: number }>;

/**
 * Which replicas count as faulty because they have lost their data. Even with its last vote, a wiped validator has lost
 * its lock. So each counts until it has the blocks on which it might have voted.
 */
export class Wipes {
  /** The latest wipe that was too much. Up to its height, a correct system can fork, or lose requests. */
  excess: Wipe | null = null;
  readonly #pending = new Map<number, Wipe>();
  readonly #forgottenUpTo = new Map<number, number>();

  get faulty(): readonly number[] {
    return ascending(this.#pending.keys());
  }

  pendingOf(replica: number): Wipe | null {
    return this.#pending.get(replica) ?? null;
  }

  /** Whether a correct program can have signed twice at this height. */
  excuses(replica: number, height: number): boolean {
    return height <= (this.#forgottenUpTo.get(replica) ?? -1);
  }

  /** What it means if this replica is wiped now. */
  next(
    replica: number,
    how: Readonly<{ forgetsVotes?: boolean; stateSync?: boolean }>,
    liars: readonly number[],
    moment: Moment,
  ): Wipe {
    const { system, quorums, peak } = moment;
    const hasForgotten = how.forgetsVotes === true || system.wipe?.votes === undefined;
    const areTooMany = stakeOf(quorums, new Set([...this.faulty, ...liars, replica])) > quorums.faults;
    return {
      kind: "wiped",
      replica,
      // Without requests, an idle system would never get further.
      upTo: system.idles && !hasForgotten ? peak : peak + UNSEEN_HEIGHTS,
      hasForgotten,
      usesStateSync: how.stateSync === true,
      // Two majorities can have a single replica in common.
      isTooMuch: areTooMany || (hasForgotten && system.tolerates === "crashes"),
    };
  }

  add(wipe: Wipe): void {
    this.#pending.set(wipe.replica, wipe);
    if (wipe.hasForgotten) this.#forgottenUpTo.set(wipe.replica, wipe.upTo);
    if (wipe.isTooMuch) this.excess = wipe;
  }

  /** Returns whether the replica has counted as faulty. */
  end(replica: number): boolean {
    return this.#pending.delete(replica);
  }
}
