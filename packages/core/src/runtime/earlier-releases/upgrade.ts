import { range } from "../../base/collections.ts";
import type { ReplicaId, SeqNum, SessionId } from "../../base/ids.ts";
import type { QuorumSystem } from "../../base/quorum.ts";
import type { ClientTable } from "../replication/client-table.ts";
import type { ReplicaConfig } from "../replication/config.ts";
import { joinerId } from "../replication/epochs.ts";
import type { ReplicatedState } from "../replication/replicated-state.ts";

// Some rules decide what replicas execute, and earlier releases don't have them. These are the later rules:
// - The replicas of a protocol of one file change seats in each epoch (one-file/replica/seats.ts).
// - A replica can join only once in a number of batches (joining.ts).
// - A client whose timestamps are used up starts over (client-table.ts).
// - After a long epoch, the next one gets a higher number (epochs.ts).
//
// A cluster that an earlier release has created must change to them at one point, and only once all its replicas have
// them. So each upgraded replica joins once, with a session that earlier releases never choose. Those releases execute
// this request like any other join, and get the same state. The join that completes the marks begins the later rules.
//
// A liar can keep back its mark, and nobody can tell it from a correct replica that awaits its upgrade. So the earlier
// rules can last, and must be safe to live with: see earlier-forms.ts and repeated-joins.ts in one-file/replica.
//
// In release 0.6.0, leaders took turns by head, whatever their stakes. Its clusters change to leaders by stake in the
// same way, with a mark of their own. No block or vote outlasts its epoch, so each is judged by one order of leaders.

/** Earlier releases choose sessions below this number. */
const MARK = 2 ** 48;
/** Release 0.6.0 chooses sessions below this number. */
const STAKE_MARK = 2 * MARK;

/** How a cluster began, and whether this replica asks for a change. */
export type Origin = Pick<ReplicaConfig, "beganEarlier" | "beganByHead" | "keepsEarlierRules">;

type Replica = Readonly<{ config: ReplicaConfig; state: ReplicatedState }>;

export function leadsByHead({ config, state }: Replica): boolean {
  return config.beganByHead === true && !state.hasAdoptedLeadersByStake;
}

/** The replicas whose marks a change of the rules waits for. Null if the cluster has today's rules. */
export function missingMarks(r: Replica): readonly ReplicaId[] | null {
  const { clients, hasLaterRules } = r.state;
  if (!hasLaterRules) return notUpgraded(clients, r.config.replicas);
  if (!leadsByHead(r)) return null;
  return (range(r.config.replicas) as ReplicaId[]).filter((id) => clients.last(joinerId(id)).session < STAKE_MARK);
}

/** Call this when a join has begun an epoch at `seq`. */
export function changeRulesIfAllAgree(r: Replica, seq: SeqNum): void {
  if (missingMarks(r)?.length !== 0) return;
  if (r.state.hasLaterRules) r.state.adoptLeadersByStake();
  else r.state.adoptLaterRules(seq);
}

/** A single replica has nobody to agree with. */
export function beginsWithLaterRules({ beganEarlier, replicas }: ReplicaConfig): boolean {
  return beganEarlier !== true || replicas === 1;
}

/** The session with which a process asks to join. */
export function markedSession(session: SessionId, { beganEarlier, beganByHead, keepsEarlierRules }: Origin): SessionId {
  if (keepsEarlierRules === true) return session;
  if (beganByHead === true) return (STAKE_MARK + session) as SessionId;
  return beganEarlier === true ? ((MARK + session) as SessionId) : session;
}

/** True if a process of a later release has signed this request to join. */
export function isMarked({ session }: { readonly session: SessionId }): boolean {
  return session >= MARK;
}

/**
 * The replicas that have not said yet that they have the later rules.
 * A replica whose timestamps a liar has used up can't join until those rules hold, so nobody waits for it.
 */
export function notUpgraded(clients: ClientTable, replicas: number): readonly ReplicaId[] {
  const hasMark = (id: ReplicaId) => isMarked(clients.last(joinerId(id))) || clients.isUsedUp(joinerId(id));
  return (range(replicas) as ReplicaId[]).filter((id) => !hasMark(id));
}

/** True once at most f marks are missing, which might all be those of liars. */
export function isMostlyUpgraded(clients: ClientTable, { replicas, faults }: QuorumSystem): boolean {
  return notUpgraded(clients, replicas).length <= faults;
}
