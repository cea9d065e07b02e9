import type { ReplicaId, SeqNum, Timestamp } from "../../base/ids.ts";
import type { QuorumSystem } from "../../base/quorum.ts";
import { changeRulesIfAllAgree, markedSession, missingMarks, type Origin } from "../earlier-releases/upgrade.ts";
import type { ClientTable, Place } from "./client-table.ts";
import { joinerId } from "./epochs.ts";
import type { Request } from "./messages.ts";
import type { ReplicaBase } from "./replica-base.ts";
import type { ReplicatedState } from "./replicated-state.ts";

type Joiner = Pick<ReplicaBase<Request>, "self" | "session" | "state"> & {
  readonly config?: Origin;
};

/**
 * A replica that has lost its votes (standing.ts) joins again with this request. The cluster orders it like that of a
 * client, and executing it begins an epoch (epochs.ts).
 * Each process has a random session, so an old request cannot pass for a new one.
 * If the replica is behind, its `after` can be out of date. The others then ignore the request.
 */
export function joinRequest({ self, session, state, config = {} }: Joiner): Request {
  const client = joinerId(self);
  const after = state.clients.last(client).timestamp;
  const timestamp = (after + 1) as Request["timestamp"];
  const place = { client, session: markedSession(session, config), after, timestamp, previous: null };
  return { kind: "request", ...place, operations: ["join"], readOnly: false, oldest: timestamp, repliers: null };
}

function hasJoined({ self, session, state, config = {} }: Joiner): boolean {
  const last = state.clients.last(joinerId(self));
  return last.timestamp > 0 && last.session === markedSession(session, config);
}

/** The record that ends the standing `lost-votes`. Every protocol that can join again has it. */
export type TrustedAgain = Readonly<{ kind: "trusted-again" }>;
type Rejoining = Joiner &
  Pick<ReplicaBase<never, TrustedAgain>, "standing" | "changeStanding" | "lastExecuted" | "save" | "emit">;

/**
 * Gives a replica its vote back once it has executed its own request to join. Returns true if it has done so.
 * @param enterEpoch moves the replica to the first view of the new epoch, if it is not there yet
 */
export function regainVote(r: Rejoining, enterEpoch?: () => void): boolean {
  if (r.standing !== "lost-votes" || !hasJoined(r)) return false;
  r.changeStanding("joined");
  enterEpoch?.();
  // This record must follow the view that `enterEpoch` has saved.
  // Otherwise, a crash in between could let this replica vote in old views.
  r.save({ kind: "trusted-again" });
  r.emit({ kind: "votes-again", seq: r.lastExecuted });
  return true;
}

/** True if the replica has lost its votes, or if the change to the later rules needs its join (upgrade.ts). */
export function wantsToJoin({
  self,
  standing,
  state,
  config,
}: Pick<ReplicaBase<Request>, "self" | "standing" | "state" | "config">): boolean {
  if (standing === "lost-votes") return true;
  const missing = missingMarks({ config, state });
  if (missing === null || config.keepsEarlierRules === true) return false;
  // The last replica without a mark might have left the cluster. Then any join completes the change.
  const [first = 0, ...others] = missing;
  return first === self || others.includes(self);
}

/**
 * Begins a new epoch, unless the replica has joined only a short time ago.
 * A lying leader can propose its own join, so `JoinLimits` is not enough.
 */
export function executeJoin(
  { config, state, system }: Pick<ReplicaBase<Request>, "config" | "state" | "system">,
  seq: SeqNum,
  request: Place & Pick<Request, "oldest">,
): void {
  const { clients } = state;
  if (state.hasLaterRules && system.weakQuorum > 1 && isTooSoon(clients, system, seq, request)) return;
  clients.record(request, { timestamp: request.timestamp, seq, results: [] });
  state.beginEpoch(seq, system.replicas);
  changeRulesIfAllAgree({ config, state }, seq);
}

/**
 * Between two joins of a replica, there are enough batches for each replica to lead twice.
 * A correct replica keeps asking, and each of its requests is a batch. So it gets there even in an idle cluster.
 */
function isTooSoon(
  clients: ClientTable,
  { replicas }: QuorumSystem,
  seq: SeqNum,
  { client, session, timestamp }: Place,
): boolean {
  const last = clients.last(client);
  // With a lower timestamp, the table would not show this join as the latest one.
  if (session === last.session && (timestamp <= last.timestamp || clients.isUsedUp(client))) return true;
  const lastSeq = clients.lastSeq(client);
  // A restored cluster counts from 1 again, so `lastSeq` can be higher than `seq`.
  return lastSeq !== null && lastSeq <= seq && seq < lastSeq + 2 * replicas;
}

/** Each join discards the work in progress (epochs.ts), so a liar must not be able to join often. */
const INTERVALS_BETWEEN_JOINS = 32;

export class JoinLimits {
  /** Each replica's last request to join, and the status intervals until it can join again. */
  readonly #joined = new Map<ReplicaId, { readonly last: Timestamp; readonly intervals: number }>();

  /**
   * Whether the next batch can execute this request to join. Only one timestamp is allowed.
   * Otherwise, a liar could send one request to the leader and another to the backups.
   * The backups' request would never execute, so they would replace a correct leader.
   */
  allow({ clients }: ReplicatedState, joiner: ReplicaId, { client, after, timestamp }: Request): boolean {
    const last = clients.last(client).timestamp;
    const joined = this.#joined.get(joiner);
    return after === last && timestamp === last + 1 && joined?.last === last && joined.intervals === 0;
  }

  get isCounting(): boolean {
    return [...this.#joined.values()].some(({ intervals }) => intervals > 0);
  }

  onInterval({ clients }: ReplicatedState, replicas: number): void {
    for (let id = 0 as ReplicaId; id < replicas; id++) {
      const last = clients.last(joinerId(id)).timestamp;
      const earlier = this.#joined.get(id) ?? { last, intervals: 1 };
      const intervals = earlier.last === last ? Math.max(0, earlier.intervals - 1) : INTERVALS_BETWEEN_JOINS;
      this.#joined.set(id, { last, intervals });
    }
  }
}
