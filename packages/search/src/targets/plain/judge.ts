import type { Plan } from "@bft/sim";
import type { Try } from "../../driver/contract.ts";
import type { Confirmation, Finding } from "../../driver/finding.ts";
import type { Freedom } from "../../driver/freedoms.ts";
import { InvariantFindings } from "../../driver/invariants.ts";
import { countOf } from "./ballots.ts";
import type { Ending, Snapshot } from "./cluster.ts";
import { confirmEnding, confirmInvariant, hasHiddenState, inspect, unconfirmedScriptOf } from "./confirm.ts";

/** For a stall: its look (repeats.ts), and the correct replicas that have stopped for good, or its whole script. */
type StallDetails = Readonly<{ look?: string | undefined; down?: readonly number[]; script?: () => Plan }>;

/** Hands the runs that look wrong to the simulator, for all kinds of tries. */
export class Judge {
  /** Whether the protocol has been seen to keep something outside of `remember()`. */
  hasHiddenState = false;
  readonly #invariants = new InvariantFindings();
  #hasInspectedDoubleVote = false;

  ending(attempt: Try<Snapshot>, ending: Ending, end: Snapshot): Finding | null {
    return this.suspect(attempt, ending === "broke" ? "crash" : ending, end, () => confirmEnding(end, ending));
  }

  invariants(attempt: Try<Snapshot>, end: Snapshot): Finding | null {
    const confirm = (checker: string) => confirmInvariant(end, checker);
    return this.#invariants.first(end.brokenInvariants, attempt, confirm, () => unconfirmedScriptOf(end));
  }

  /**
   * The checkers see the first double vote after a restart at once, because the way from there to a fork can be long.
   */
  afterSmallSteps(attempt: Try<Snapshot>, end: Snapshot, hasRestarted: boolean): Finding | null {
    if (this.#hasInspectedDoubleVote || !hasRestarted || !countOf(end).hasDoubleVote) return this.invariants(attempt, end);
    this.#hasInspectedDoubleVote = true;
    return attempt.inspect(inspect(end));
  }

  suspect(
    attempt: Try<Snapshot>,
    kind: string,
    end: Snapshot,
    confirm: () => Confirmation,
    { look, down, script = () => unconfirmedScriptOf(end, down) }: StallDetails = {},
  ): Finding | null {
    const confirmOrProbe = () => this.#probeUnless(confirm(), end);
    return attempt.suspect(end.roles.restarts === true ? `${kind} after restarts` : kind, confirmOrProbe, { look, script });
  }

  *#probeUnless(confirmation: Confirmation, end: Snapshot): Confirmation {
    const found = yield* confirmation;
    if (found === null) this.hasHiddenState ||= hasHiddenState(end);
    return found;
  }
}

/** Reports the views that have led to this snapshot, and their faults. */
export function countViews(
  attempt: Try<Snapshot>,
  { history, roles: { liars, setting } }: Snapshot,
  used: Iterable<Freedom>,
  views = 1,
): void {
  attempt.played(views, { depth: history?.depth ?? 0, replicas: setting.plan.replicas });
  attempt.used([
    ...used,
    liars.length > 0 && "liars",
    liars.length > 1 && "liars-together",
    new Set(setting.plan.stakes).size > 1 && "uneven-stakes",
    setting.requests.length > 2 && "more-requests",
  ]);
}
