import { natural } from "@bft/basics/decode";
import type { RestartOptions } from "@bft/basics/faults";
import { ascending, type QuorumSystem, stakeOf } from "@bft/core";
import * as v from "valibot";
import type { NodeSystem } from "./interface.ts";

/** A node can have one block more than bft has read, and can have voted on the block after that. */
const UNSEEN_HEIGHTS = 2;

const loss = {
  replica: natural,
  /** It has voted at no greater height. */
  upTo: natural,
  /** True if this has made more faults than the protocol is safe with. */
  isTooMuch: v.boolean(),
};

/** With `hasForgotten`, the replica has kept its key, but lost what it signed. */
export const wipeSchema = v.object({ kind: v.literal("wiped"), ...loss, hasForgotten: v.boolean(), usesStateSync: v.boolean() });
export const amnesiaSchema = v.object({ kind: v.literal("amnesia"), ...loss });

/** The fact that a process has ended which had its votes only in memory. */
export type Amnesia = v.InferOutput<typeof amnesiaSchema>;

/** The fact that a replica has lost its data. */
export type Wipe = v.InferOutput<typeof wipeSchema>;

/** The cluster at the moment of a loss. */
export interface Moment {
  readonly system: Pick<NodeSystem, "tolerates" | "idles" | "wipe">;
  readonly quorums: QuorumSystem;
  readonly liars: readonly number[];
  /** The greatest height that was read. */
  readonly peak: number;
}

/**
 * Which replicas count as faulty because they have lost their data. Even with its last vote, a wiped validator has lost
 * its lock. So each counts until it has the blocks on which it might have voted.
 */
export class Wipes {
  /** The latest loss that was too much. Up to its height, a correct system can fork, or lose requests. */
  excess: Wipe | Amnesia | null = null;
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
  wipeOf(replica: number, { forgetsVotes = false, stateSync = false }: RestartOptions, moment: Moment): Wipe {
    const { system, peak } = moment;
    const hasForgotten = forgetsVotes || system.wipe?.votes === undefined;
    // Without requests, an idle system would never get further.
    const upTo = system.idles && !hasForgotten ? peak : peak + UNSEEN_HEIGHTS;
    const isTooMuch = this.#isTooMuch(replica, hasForgotten, moment);
    return { kind: "wiped", replica, upTo, isTooMuch, hasForgotten, usesStateSync: stateSync };
  }

  /** What it means if this replica loses only its votes now. It can vote again at once, so this excuses no halt. */
  amnesiaOf(replica: number, moment: Moment): Amnesia {
    return { kind: "amnesia", replica, upTo: moment.peak + UNSEEN_HEIGHTS, isTooMuch: this.#isTooMuch(replica, true, moment) };
  }

  #isTooMuch(replica: number, hasForgotten: boolean, { system, quorums, liars, peak }: Moment): boolean {
    // Two majorities can have a single replica in common.
    if (hasForgotten && system.tolerates === "crashes") return true;
    const forgetful = [...this.#forgottenUpTo.keys()].filter((id) => this.excuses(id, peak));
    return stakeOf(quorums, [...this.faulty, ...forgetful, ...liars, replica]) > quorums.faults;
  }

  add(fact: Wipe | Amnesia): void {
    if (fact.kind === "wiped") this.#pending.set(fact.replica, fact);
    if (fact.kind === "amnesia" || fact.hasForgotten) this.#forgottenUpTo.set(fact.replica, fact.upTo);
    if (fact.isTooMuch) this.excess = fact;
  }

  /** Returns whether the replica has counted as faulty. */
  end(replica: number): boolean {
    return this.#pending.delete(replica);
  }
}
