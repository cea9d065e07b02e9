import { ascending, getOrCreate, type MachineStatus, type SlotStatus, type TraceEvent } from "@bft/core";
import { type VoteStatement, votesIn } from "@bft/observe";
import type { Plan } from "@bft/sim";
import type { Score } from "../../driver/archive.ts";
import type { Tuning } from "../../tuning/table.ts";

/** What the correct replicas have voted for in a run. Their statuses show only the votes of the latest view. */
export class VoteHistory {
  /**
   * The replicas that have rewritten their logs at a checkpoint while they had a later vote to keep, and whether that
   * vote was from an earlier view.
   */
  readonly compacted = new Map<number, boolean>();
  readonly #correct: readonly number[];
  readonly #hasLiars: boolean;
  /** The voters, by sequence number and digest. */
  readonly #voters = new Map<number, Map<string, Set<number>>>();
  readonly #latestVotes = new Map<number, VoteStatement>();
  readonly #views = new Map<number, number>();

  constructor({ heal, liars }: Plan) {
    this.#correct = heal.core;
    this.#hasLiars = liars.length > 0;
  }

  observe(event: TraceEvent): void {
    if (!("replica" in event) || !this.#correct.includes(event.replica)) return;
    const { replica } = event;
    if (event.kind === "view-change-started" || event.kind === "view-entered") this.#views.set(replica, event.view);
    if (event.kind === "checkpoint-stable") {
      const vote = this.#latestVotes.get(replica);
      if (vote !== undefined && vote.seq > event.seq) this.compacted.set(replica, vote.view < (this.#views.get(replica) ?? 0));
    }
    for (const vote of event.kind === "sent" ? votesIn(event.statement) : []) {
      const byDigest = getOrCreate(this.#voters, vote.seq, () => new Map<string, Set<number>>());
      getOrCreate(byDigest, vote.digest, () => new Set<number>()).add(replica);
      if (vote.kind === "commit") this.#latestVotes.set(replica, vote);
    }
  }

  /** The most replicas that have voted for one other batch with this number. Only a liar can use such old votes. */
  rivalVotesOf({ seq, digest }: SlotStatus): number {
    if (!this.#hasLiars) return 0;
    const rivals = [...(this.#voters.get(seq) ?? [])].filter(([other]) => other !== digest);
    return Math.max(0, ...rivals.map(([, voters]) => voters.size));
  }
}

/** Where a snapshot belongs in the archive, going by the logs and votes of the correct replicas. */
export function scoreOf(
  statuses: readonly MachineStatus[],
  history: VoteHistory,
  weights: Tuning["machines"]["score"],
): Omit<Score, "depth"> {
  const quorum = statuses[0]?.quorum ?? 0;
  const slots = statuses.flatMap(({ slots }) => slots).filter(({ digest }) => digest !== null);
  const copiesOf = (slot: SlotStatus) => slots.filter(({ seq, digest }) => seq === slot.seq && digest === slot.digest);
  const latestOf = (some: readonly SlotStatus[]) => Math.max(...some.map(({ view }) => view));
  // A rival from a later view usually wins the next view change.
  const isBeaten = (slot: SlotStatus, after: number) =>
    slots.some(({ seq, digest, view }) => seq === slot.seq && digest !== slot.digest && view > after);
  const isDecided = ({ seq }: SlotStatus) => slots.some((other) => other.seq === seq && other.executed);
  const open = slots.filter((slot) => !isDecided(slot) && isBeaten(slot, latestOf(copiesOf(slot))));
  const isOutranked = open.some((slot) => copiesOf(slot).length >= quorum);
  const done = slots.filter(({ executed }) => executed);
  const isUndermined = done.some((slot) => isBeaten(slot, latestOf(done)));
  const isAhead = new Set(statuses.map(({ lastExecuted }) => lastExecuted)).size > 1;
  const rivalVotes = Math.min(2, Math.max(0, ...done.map((slot) => history.rivalVotesOf(slot))));
  // A checkpoint is about to rewrite a log that has an undecided vote.
  const isCompactionDue = statuses.some(
    ({ checkpointVotes, slots }) => checkpointVotes.length > 0 && slots.some(({ prepared, executed }) => prepared && !executed),
  );
  const oldVotes = [...history.compacted.values()].filter((isOld) => isOld).length;
  const compaction = oldVotes > 0 ? `old votes ${oldVotes}` : isCompactionDue ? "due" : history.compacted.size > 0;
  const settled = Math.min(...statuses.map(({ lastExecuted }) => lastExecuted));
  const isUndecided = slots.some(({ seq }) => seq > settled);
  const isLocked = slots.some(({ seq, prepared }) => seq > settled && prepared);
  const name = [isUndecided, isLocked, open.length > 0, isOutranked, isUndermined, isAhead, rivalVotes, compaction].join(" ");
  const factors = [
    open.length > 0 ? weights.contested : 1,
    isUndecided ? weights.undecided : 1,
    isOutranked ? weights.outranked : 1,
    isUndermined ? weights.undermined : 1,
    weights.rivalled ** rivalVotes,
    weights.compacted ** (oldVotes + Number(isCompactionDue)),
  ];
  return { cell: cellOf(statuses), name, weight: factors.reduce((a, b) => a * b) };
}

/** The same for snapshots that differ only in the numbers of their views, and in the names of their batches. */
function cellOf(statuses: readonly MachineStatus[]): string {
  const settled = Math.min(...statuses.map(({ lastExecuted }) => lastExecuted));
  const logs = statuses.map(({ slots }) => slots.filter(({ seq }) => seq > settled));
  const views = ascending(new Set([...statuses, ...logs.flat()].map(({ view }) => view)));
  const digests = [...new Set(logs.flat().map(({ digest }) => digest))];
  const slotText = ({ seq, view, digest, prepared, executed }: SlotStatus) =>
    [seq - settled, views.indexOf(view), digests.indexOf(digest), prepared, executed].join();
  const replicaText = ({ view, isPrimary, lowWaterMark, abstaining }: MachineStatus, i: number) =>
    [views.indexOf(view), isPrimary, lowWaterMark, abstaining === null, logs[i]?.map(slotText)].join();
  return statuses.map(replicaText).join(";");
}
