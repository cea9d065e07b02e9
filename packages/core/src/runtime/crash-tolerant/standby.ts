import type { Signed } from "../../base/messages.js";
import type { ReplicaConfig } from "../replication/config.js";
import type { Request } from "../replication/messages.js";
import { RequestPool, requestKey } from "../replication/request-pool.js";

// A client that gets no answer sends its request to all replicas, and followers forward it to their leader. If that
// leader is dead, the request is lost. Unlike in the papers (Raft §8), a follower also keeps the request for a while,
// because the client would otherwise learn of a new leader only when it resends the request, up to two seconds later.

export const STANDBY_TIMER = "standby";

/** The requests that a follower would propose if it became the leader now. Each stays for one or two periods. */
export class Standby {
  /** Longer than the pause between a client's resends, which renew a request. */
  readonly periodMs: number;
  #recent: RequestPool;
  #older: RequestPool;

  constructor(config: ReplicaConfig) {
    this.periodMs = 2 * config.viewChangeTimeoutMs;
    this.#recent = new RequestPool(config);
    this.#older = new RequestPool(config);
  }

  get isEmpty(): boolean {
    return this.#recent.size + this.#older.size === 0;
  }

  keep(request: Signed<Request>): void {
    const isKept = this.#recent.get(requestKey(request.message)) !== undefined;
    if (!isKept && !this.#recent.full(request, null)) this.#recent.add(request, null);
  }

  endPeriod(): void {
    this.#older.clear();
    [this.#recent, this.#older] = [this.#older, this.#recent];
  }

  /** Oldest first. A request can occur twice. */
  takeAll(): readonly Signed<Request>[] {
    const requests = [...this.#older.requests(), ...this.#recent.requests()];
    this.#older.clear();
    this.#recent.clear();
    return requests;
  }
}
