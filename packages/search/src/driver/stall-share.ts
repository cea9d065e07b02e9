import { TUNING } from "../tuning/table.ts";

/**
 * Keeps one stall of a program from taking its whole search. An engine with ticks is as busy in a stall as at work, so
 * to wait out one deadline costs as much as hundreds of views, and a common stall ends every other run.
 *
 * Nothing is limited until a stall is confirmed. From then on, steps without a stall earn a credit, and steps with one
 * spend it. Runs wait for a recovery only while the credit covers a whole confirmation, so the share also holds in a
 * short search. It is exceeded only by a confirmation that takes longer than the one before it.
 *
 * A second bug should get that time rather than the first. So a suspicion that looks like a confirmed stall is dropped.
 * Two bugs can look alike, though, so one is examined whenever the dropped ones have cost as much as a confirmation.
 */
export class StallShare {
  /** The time of all steps with a suspected stall, including the first. */
  spentMs = 0;
  /** The time of the steps whose runs were not allowed to wait. */
  hurriedMs = 0;
  /** How many suspicions were dropped. */
  dropped = 0;
  readonly #confirmed = new Set<string>();
  /** What the latest confirmation has cost. */
  #confirmationMs: number | null = null;
  #creditMs = 0;
  #droppedMs = 0;
  /** Of the current step. */
  #suspicion: Readonly<{ look: string; isDropped: boolean }> | null = null;

  /** Whether the next run may wait for the cluster to recover. */
  get allowsWaiting(): boolean {
    return this.#creditMs >= (this.#confirmationMs ?? 0);
  }

  /** Notes that the run of this step seems to stall. Returns whether to confirm that. */
  suspect(look: string): boolean {
    const isDropped = this.#confirmed.has(look) && this.#droppedMs < (this.#confirmationMs ?? 0);
    this.#suspicion = { look, isDropped };
    if (isDropped) this.dropped += 1;
    return !isDropped;
  }

  /** Call this after each step of the search, with its time. */
  charge(ms: number, hasConfirmedStall: boolean): void {
    const suspicion = this.#suspicion;
    const isAboutStall = hasConfirmedStall || suspicion !== null;
    const share = TUNING.campaign.furtherStalls;
    this.#suspicion = null;
    if (!this.allowsWaiting) this.hurriedMs += ms;
    if (isAboutStall) this.spentMs += ms;
    if (this.#confirmationMs !== null) this.#creditMs += isAboutStall ? -ms : (ms * share) / (1 - share);
    if (suspicion?.isDropped === true) this.#droppedMs += ms;
    if (!hasConfirmedStall) return;
    this.#confirmationMs = ms;
    this.#droppedMs = 0;
    if (suspicion !== null) this.#confirmed.add(suspicion.look);
  }
}
