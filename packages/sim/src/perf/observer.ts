import { protocolNamed } from "@bft/core/protocols";
import { type Fault, faultText } from "../faults.js";
import { followedIn, type Statuses } from "../selector.js";
import { type MeasuredAnswer, type Observed, SLICES, SLICES_IN_STEP } from "./figures.js";
import { faultsOf, type Setting } from "./setting.js";

/** These times are multiples of the view-change timeout. */
const LOOK_EVERY = 1 / 16;
const LONGEST_TURN = 1 / 8;
const LONGEST_TAKEOVER = 5;
const CALM_AT_END = 1 / 2;

type Seen = Readonly<{ nowMs: number; statuses: Statuses }>;

/**
 * Collects a run's answers and faults, and extends the run until each crash has shown its whole cost. A leader's crash shows
 * until the replicas follow a new leader. If leaders take turns, a crash shows only at the dead replica's next turn.
 */
export class Observer {
  readonly #answers: MeasuredAnswer[] = [];
  readonly #caused: string[] = [];
  readonly #setting: Setting;
  readonly #takeTurns: boolean;
  /** For each dead replica, the leaders that the run must still see, in order. `another` is any running replica. */
  readonly #awaited = new Map<number, ("itself" | "another")[]>();
  /** The due time of the newest answered request. */
  #newestMs = Number.NEGATIVE_INFINITY;

  constructor(setting: Setting) {
    const protocol = protocolNamed(setting.protocol);
    const quorums = protocol.quorums(setting.replicas, faultsOf(setting.protocol, setting.replicas));
    this.#setting = setting;
    this.#takeTurns = protocol.clientRules(quorums, "ordered").asks === "all";
  }

  get needsStatuses(): boolean {
    return this.#awaited.size > 0;
  }

  /** A request that was due before time 0 belongs to the warm-up of real processes. */
  noteAnswer(answer: MeasuredAnswer): void {
    this.#newestMs = Math.max(this.#newestMs, answer.dueMs);
    if (answer.dueMs >= 0) this.#answers.push(answer);
  }

  noteFault(fault: Fault, atMs: number, before: Statuses): void {
    this.#caused.push(`${faultText(fault)} @${Math.round(atMs)}ms`);
    if (fault.kind === "restart" || fault.kind === "resume") for (const id of fault.replicas) this.#awaited.delete(id);
    if (fault.kind !== "kill" && fault.kind !== "pause") return;
    const leader = followedIn(before)?.replica;
    for (const id of fault.replicas) {
      if (this.#takeTurns) this.#awaited.set(id, ["another", "itself", "another"]);
      else if (id === leader) this.#awaited.set(id, ["another"]);
    }
  }

  /**
   * Yields the next time to look at the cluster, until the planned time is over and clients get answers again after each crash.
   * While `needsStatuses` is false, the caller can leave `statuses` empty.
   */
  *untilFelt(): Generator<number, Observed, Seen> {
    const { durationMs, replicas, viewChangeTimeoutMs: timeoutMs } = this.#setting;
    const latestMs = durationMs + timeoutMs * (LONGEST_TAKEOVER + replicas * LONGEST_TURN);
    let [nowMs, endMs, overMs] = [0, durationMs, Number.NEGATIVE_INFINITY];
    const isFelt = () => !this.needsStatuses && this.#newestMs >= overMs;
    while (nowMs < endMs) {
      const seen = yield Math.min(endMs, nowMs + timeoutMs * LOOK_EVERY);
      nowMs = seen.nowMs;
      if (this.needsStatuses) {
        this.#look(seen.statuses);
        overMs = nowMs;
      }
      if (!isFelt()) endMs = Math.min(latestMs, Math.max(durationMs, nowMs + timeoutMs * CALM_AT_END));
    }
    const stepMs = (durationMs / SLICES) * SLICES_IN_STEP;
    endMs = endMs <= durationMs ? durationMs : Math.ceil(endMs / stepMs) * stepMs;
    yield endMs;
    return { endMs, isFelt: isFelt(), caused: this.#caused, answers: this.#answers };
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
