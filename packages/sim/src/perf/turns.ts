import { protocolNamed } from "@bft/core/protocols";
import type { Fault } from "../faults.js";
import { followedIn, type Statuses } from "../selector.js";
import { wholeSteps } from "./figures.js";
import { faultsOf, type Setting } from "./setting.js";

/** In timeouts: how often to check who leads, the longest turn of a leader, and how long the cluster needs to replace a crashed leader. */
const LOOK_TIMEOUTS = 1 / 16;
const TURN_TIMEOUTS = 1 / 8;
const SUCCESSION_TIMEOUTS = 5;
/** In timeouts: how long a run continues after clients get answers again. */
const CALM_TIMEOUTS = 1 / 2;

/** The cluster at time `nowMs`. `newestMs` is the due time of the newest request that has been answered. */
type Seen = Readonly<{ nowMs: number; newestMs: number; statuses: Statuses }>;

/**
 * Watches whether the crash of a replica has had its effect. If the leaders take turns, clients notice a crash only at the dead replica's
 * next turn. Otherwise, clients notice a leader's crash until the replicas follow a new leader.
 */
export class Turns {
  readonly #setting: Setting;
  readonly #takeTurns: boolean;
  /** For each dead replica, the leaders that must still be seen, in order: the dead replica (`itself`), or a running one (`another`). */
  readonly #awaited = new Map<number, ("itself" | "another")[]>();

  constructor(setting: Setting) {
    const protocol = protocolNamed(setting.protocol);
    const quorums = protocol.quorums(setting.replicas, faultsOf(setting.protocol, setting.replicas));
    this.#setting = setting;
    this.#takeTurns = protocol.clientRules(quorums, "ordered").asks === "all";
  }

  get areOver(): boolean {
    return this.#awaited.size === 0;
  }

  /** Records a fault that has happened. @param before the replicas' statuses before the fault */
  note(fault: Fault, before: Statuses): void {
    if (fault.kind === "restart" || fault.kind === "resume") for (const id of fault.replicas) this.#awaited.delete(id);
    if (fault.kind !== "kill" && fault.kind !== "pause") return;
    const leader = followedIn(before)?.replica;
    for (const id of fault.replicas) {
      if (this.#takeTurns) this.#awaited.set(id, ["another", "itself", "another"]);
      else if (id === leader) this.#awaited.set(id, ["another"]);
    }
  }

  /**
   * Yields the next time to look at the cluster, until the planned time is over, each crash has had its effect, and clients get answers again.
   * Returns when the run ends, and whether all that happened in time. While `areOver` is true, the caller can leave `statuses` empty.
   */
  *untilFelt(): Generator<number, { readonly endMs: number; readonly isFelt: boolean }, Seen> {
    const { durationMs, replicas, viewChangeTimeoutMs: timeoutMs } = this.#setting;
    const latestMs = durationMs + timeoutMs * (SUCCESSION_TIMEOUTS + replicas * TURN_TIMEOUTS);
    let [nowMs, endMs, overMs] = [0, durationMs, Number.NEGATIVE_INFINITY];
    const isFelt = ({ newestMs }: Seen) => this.areOver && newestMs >= overMs;
    while (nowMs < endMs) {
      const seen = yield Math.min(endMs, nowMs + timeoutMs * LOOK_TIMEOUTS);
      nowMs = seen.nowMs;
      if (!this.areOver) {
        this.#look(seen.statuses);
        overMs = nowMs;
      }
      if (!isFelt(seen)) endMs = Math.min(latestMs, Math.max(durationMs, nowMs + timeoutMs * CALM_TIMEOUTS));
    }
    endMs = wholeSteps(endMs, durationMs);
    return { endMs, isFelt: isFelt(yield endMs) };
  }

  #look(statuses: Statuses): void {
    const leader = followedIn(statuses)?.replica;
    if (leader === undefined) return;
    for (const [id, awaited] of this.#awaited) {
      const isNext = awaited[0] === "itself" ? leader === id : statuses[leader] !== null;
      if (isNext) awaited.shift();
      if (awaited.length === 0) this.#awaited.delete(id);
    }
  }
}
