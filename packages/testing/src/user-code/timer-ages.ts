/** Knows in which view each timer of a replica has begun. A timer ends if the rules stop asking for it. */
export class TimerAges {
  readonly #replica: Readonly<{ view: number }>;
  readonly #running = new Map<string, Readonly<{ round: unknown; view: number }>>();
  readonly #asked = new Set<string>();

  constructor(replica: Readonly<{ view: number }>) {
    this.#replica = replica;
  }

  /** Returns the view in which the timer has begun. */
  onAsked(timer: string, round: unknown): number {
    const known = this.#running.get(timer);
    const view = known !== undefined && known.round === round ? known.view : this.#replica.view;
    this.#running.set(timer, { round, view });
    this.#asked.add(timer);
    return view;
  }

  /** Only the last round of an event decides which timers run. */
  onRoundBegun(): void {
    this.#asked.clear();
  }

  onEventEnded(): void {
    for (const timer of this.#running.keys()) if (!this.#asked.has(timer)) this.#running.delete(timer);
  }
}
