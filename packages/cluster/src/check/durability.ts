import { bft } from "@bft/basics/commands";
import { replicasNamed } from "@bft/basics/format";
import { getOrCreate, groupBy, itemAtStake, requestText, stakeOf, type TraceEvent, without } from "@bft/core";
import type { Acknowledged } from "@bft/replica";
import { heldBy } from "../folder/stakes.ts";
import { type ClusterFacts, type ClusterModel, isHonest, lastExecutedBy } from "../model/model.ts";
import { type CheckLine, line, orUnknown, unlessEmpty, violated } from "./report.ts";

// After a restart, each replica may lack what it had not synced (`monotone`). But together, the replicas must get back
// to all that clients were told. If they don't, nothing shows whose disk has failed, so no replica is accused.

/** Judges whether the cluster still has what it has acknowledged. Call `observe` with the whole trace first. */
export class Durability {
  readonly #facts: ClusterFacts;
  /** By sequence number: the requests that were answered there. */
  readonly #answered: ReadonlyMap<number, readonly Acknowledged[]>;
  /** The first request that got a sequence number which was already used. This shows even if the traces are gone. */
  readonly #reusing: Acknowledged | undefined;
  /** By replica: the highest sequence number at which it has ever executed a request. */
  readonly #highest = new Map<number, number>();
  /** By sequence number: the replicas that have executed a batch without a request that was answered there. */
  readonly #overwritten = new Map<number, Set<number>>();

  constructor(facts: ClusterFacts, acknowledged: readonly Acknowledged[]) {
    this.#facts = facts;
    this.#answered = groupBy(acknowledged, ({ seq }) => seq);
    this.#reusing = acknowledged.find(({ seq, after }) => seq <= after);
  }

  observe(event: TraceEvent): void {
    if (event.kind !== "executed") return;
    const { replica, seq, requests } = event;
    if (requests.length > 0) this.#highest.set(replica, Math.max(seq, this.#highest.get(replica) ?? 0));
    const executed = new Set(requests.map(requestText));
    if (this.#answered.get(seq)?.some((request) => !executed.has(requestText(request))))
      getOrCreate(this.#overwritten, seq, () => new Set()).add(replica);
  }

  /** What the records alone show: no other batch has taken the place of an answered request. */
  ofRecords(liars: readonly number[]): CheckLine {
    const last = this.#lastAcknowledged(liars);
    const checked = unlessEmpty(line("durability", `the answers up to sequence number ${last}`), last);
    // On several hosts, f traces could be forged.
    const forgeable = this.#facts.isSpread ? this.#facts.faults : 0;
    for (const [seq, replicas] of this.#overwritten) {
      const correct = without([...replicas], ...liars).sort((a, b) => a - b);
      if (stakeOf(this.#facts, correct) <= forgeable) continue;
      const why = `a request was answered at sequence number ${seq}, but ${replicasNamed(correct)} executed another batch there`;
      return violated(checked, why, { seq });
    }
    if (this.#reusing === undefined) return checked;
    const { seq, after } = this.#reusing;
    const why = `requests were answered up to sequence number ${after}, but the later request ${requestText(this.#reusing)} got ${seq} again`;
    return violated(checked, why, { seq });
  }

  /** In addition, each quorum must contain a replica that has executed all answered requests. Others can be behind. */
  ofReplicas({ replicas }: ClusterModel, liars: readonly number[]): CheckLine {
    const checked = this.ofRecords(liars);
    const last = this.#lastAcknowledged(liars);
    const honest = replicas.filter(isHonest);
    const holders = honest.filter((replica) => lastExecutedBy(replica) >= last);
    const isKept = last === 0 || heldBy(this.#facts, without(replicas, ...holders)) < this.#facts.quorum;
    if (isKept || checked.verdict === "violated") return checked;

    const told = `requests were answered up to sequence number ${last}`;
    if (holders.length > 0)
      return orUnknown(checked, `${told}, but that shows only at ${replicasNamed(holders)}; see: ${bft`status`}`);
    if (honest.length === 0) return orUnknown(checked, `no honest replica answers; see: ${bft`status`}`);
    const reached = Math.max(...honest.map(lastExecutedBy));
    const lacking = `${told}, but the state of ${replicasNamed(honest)} ends at ${reached}`;
    // A replica that has lost only unsynced records still has the proposal for which it has voted.
    const mightHave = replicas.filter(
      (replica) => !isHonest(replica) || replica.status.machine.slots.some(({ seq, prePrepared }) => seq >= last && prePrepared),
    );
    if (mightHave.length > 0)
      return orUnknown(checked, `${lacking}; ${replicasNamed(mightHave)} might still have the rest; see: ${bft`status`}`);
    return violated(checked, `${lacking}, so the later requests are lost`, { seq: reached + 1, mightRecover: true });
  }

  /** Some clients keep no history. They can have got an answer to whatever more than f replicas have executed. */
  #lastAcknowledged(liars: readonly number[]): number {
    const highestFirst = [...this.#highest].filter(([replica]) => !liars.includes(replica)).sort(([, a], [, b]) => b - a);
    const executed = itemAtStake(this.#facts, highestFirst, this.#facts.faults, ([replica]) => replica)?.[1] ?? 0;
    return [...this.#answered.keys()].reduce((a, b) => Math.max(a, b), executed);
  }
}
