import type { ReplicaId, Timestamp } from "../ids.js";
import { joinerId } from "./epochs.js";
import type { Request } from "./messages.js";
import type { ReplicaBase } from "./replica-base.js";
import type { ReplicatedState } from "./replicated-state.js";

type Joiner = Pick<ReplicaBase<Request>, "self" | "session" | "state">;

/**
 * A replica that lost its disk joins again with this request (epochs.ts).
 * Each process has a random session, so an old request cannot pass for a new one.
 * If the replica is behind, its `after` can be out of date. The others then ignore the request.
 */
export function joinRequest({ self, session, state }: Joiner): Request {
  const client = joinerId(self);
  const after = state.clients.last(client).timestamp;
  const timestamp = (after + 1) as Request["timestamp"];
  const place = { client, session, after, timestamp, previous: null };
  return { kind: "request", ...place, operations: ["join"], readOnly: false, oldest: timestamp, repliers: null };
}

export function hasJoined({ self, session, state }: Joiner): boolean {
  const last = state.clients.last(joinerId(self));
  return last.timestamp > 0 && last.session === session;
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

  onInterval({ clients }: ReplicatedState, replicas: number): void {
    for (let id = 0 as ReplicaId; id < replicas; id++) {
      const last = clients.last(joinerId(id)).timestamp;
      const earlier = this.#joined.get(id) ?? { last, intervals: 1 };
      const intervals = earlier.last === last ? Math.max(0, earlier.intervals - 1) : INTERVALS_BETWEEN_JOINS;
      this.#joined.set(id, { last, intervals });
    }
  }
}
