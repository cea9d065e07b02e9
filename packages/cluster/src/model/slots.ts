import { idsOf } from "@bft/basics/format";
import { ascending, clamp, range, type SlotStatus } from "@bft/core";
import { trustsLeader } from "@bft/core/protocols";
import { type Account, deceivedIn, liesIn } from "@bft/observe/account";
import { isHonest, lastExecutedBy, type Observation } from "./model.ts";

export function executorsOf(replicas: readonly Observation[], seq: number): readonly number[] {
  return idsOf(replicas.filter((replica) => replica.answers && lastExecutedBy(replica) >= seq));
}

/** Returns the progress towards the next checkpoint (§4.3), or null if checkpoints need no votes. */
export function checkpointOf({ status }: Observation) {
  if (status === null || trustsLeader(status.protocol)) return null;
  const { lowWaterMark, highWaterMark, lastExecuted, checkpointVotes } = status.machine;
  // The water marks are two checkpoint intervals apart.
  const interval = Math.floor((highWaterMark - lowWaterMark) / 2);
  if (interval <= 0) return null;
  const seq = lowWaterMark + interval;
  const executed = clamp(lastExecuted, lowWaterMark, seq);
  return { seq, from: lowWaterMark, executed, votes: checkpointVotes.find((each) => each.seq === seq)?.replicas ?? [] };
}

export function clusterCheckpoint(replicas: readonly Observation[]) {
  const progress = replicas.filter(isHonest).flatMap((replica) => checkpointOf(replica) ?? []);
  const [furthest] = progress.toSorted((a, b) => b.seq - a.seq || b.executed - a.executed);
  if (furthest === undefined) return null;
  const votes = progress.flatMap((each) => (each.seq === furthest.seq ? each.votes : []));
  return { ...furthest, votes: ascending(new Set(votes)) };
}

/** `lied` and `deceived` come from the account of the number. The replicas report all other phases themselves. */
export type SlotPhase = "nothing" | "pre-prepared" | "prepared" | "committed" | "executed" | "lied" | "deceived";

export type GridRange = Readonly<Record<"first" | "last", number>>;

const BACK_MAX = 255;

export function selectableRange(replicas: readonly Observation[], quorum: number, columns: number): GridRange | null {
  const latestOf = (replica: Observation) => Math.max(lastExecutedBy(replica), replica.slots.at(-1)?.seq ?? 0);
  const latest = replicas.map(latestOf).sort((a, b) => b - a);
  const highest = latest[0] ?? 0;
  if (highest === 0) return null;
  // Replicas report at different times, so one can seem far ahead.
  // Slots that no quorum has reached get at most a quarter of the columns.
  const agreed = latest[quorum - 1] || highest;
  const last = Math.min(highest, agreed + Math.max(1, Math.floor(columns / 4)));
  return { first: Math.max(1, last - BACK_MAX), last };
}

export function rangeOf(reach: GridRange, columns: number, cursor: number | null): GridRange {
  const newest = Math.max(reach.first, reach.last - columns + 1);
  const first = cursor === null ? newest : clamp(cursor, reach.first, newest);
  return { first, last: Math.min(reach.last, first + columns - 1) };
}

export function gridRows(
  replicas: readonly Observation[],
  { first, last }: GridRange,
  accounts: readonly Account[],
): readonly (readonly SlotPhase[])[] {
  const seqs = range(last - first + 1, first);
  const parts = seqs.map((seq) => partsIn(accounts.find((account) => account.seq === seq)));
  return replicas.map((replica) => {
    const ownPhase = (seq: number) => (lastExecutedBy(replica) >= seq ? "executed" : phaseOf(slotIn(replica, seq)));
    return seqs.map((seq, index) => parts[index]?.get(replica.id) ?? ownPhase(seq));
  });
}

function partsIn(account: Account | undefined): ReadonlyMap<number, SlotPhase> {
  if (account === undefined || account.liars.size === 0) return new Map();
  const deceived = account.acts.flatMap((act) => deceivedIn(account, act)).map((id) => [id, "deceived"] as const);
  return new Map<number, SlotPhase>([...deceived, ...liesIn(account).map(({ replica }) => [replica, "lied"] as const)]);
}

function slotIn(replica: Observation | undefined, seq: number): SlotStatus | undefined {
  return replica?.slots.findLast((slot) => slot.seq === seq);
}

function phaseOf(slot: SlotStatus | undefined): SlotPhase {
  if (slot?.executed) return "executed";
  if (slot?.committed) return "committed";
  if (slot?.prepared && slot.prepares.length > 0) return "prepared";
  return slot?.prePrepared ? "pre-prepared" : "nothing";
}
