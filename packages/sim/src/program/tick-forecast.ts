/** A replica counts as waiting after so many ticks without a decision, and without a new kind of input. */
const CALM_TICKS = 12;
const TICKS_MAX = 64;
/** A program with more kinds of inputs than this has no rhythm to find. */
const KINDS_MAX = 200;

const TIMER = /^(\{"type":"timer","name":"[^"]*")(?:,"now":(\d+))?(.*)$/s;
const KIND = /"(?:type|from|name)":[^,}]*/g;

/** The line of a timer, cut at its time. A program that doesn't use the time gets none. */
type TimerLine = Readonly<{ head: string; now: number | null; tail: string }>;

/** After which tick an input of one kind last came, and after how many further ticks the next one is expected. */
type Rhythm = { last: number; gap: number };

/**
 * Guesses how many ticks a replica will read before any other line. A tick is a timer that fires at even intervals.
 *
 * In a stall, each kind of input from each sender has a rhythm: heartbeats, resent votes, a client's retries. So the
 * next one is expected after the same number of ticks as last time. If it doesn't come then, it is expected after twice
 * as many, which fits both a backoff and an input that has ceased. A wrong guess only costs time (conversation.ts).
 */
export class TickForecast {
  #latest: TimerLine | null = null;
  #intervalMs = 0;
  #ticks = 0;
  #calmFrom = CALM_TICKS;
  #isAtTick = false;
  readonly #rhythms = new Map<string, Rhythm>();

  /** Call this with each line that the replica reads. */
  note(line: string): void {
    this.#isAtTick = this.#noteTimer(line);
    if (this.#isAtTick) this.#ticks += 1;
    else this.#noteOther(line.match(KIND)?.join() ?? "");
  }

  /** Call this when the replica gets on, because the rhythms then change. */
  unsettle(): void {
    this.#calmFrom = this.#ticks + CALM_TICKS;
  }

  /** The ticks that probably follow the latest line, with nothing in between. */
  get nextTicks(): readonly string[] {
    if (this.#latest === null || !this.#isAtTick || this.#ticks < this.#calmFrom) return [];
    let length = TICKS_MAX;
    for (const rhythm of this.#rhythms.values()) {
      while (rhythm.last + rhythm.gap < this.#ticks) rhythm.gap *= 2;
      length = Math.min(length, rhythm.last + rhythm.gap - this.#ticks);
    }
    const { head, now, tail } = this.#latest;
    const timeOf = (index: number) => (now === null ? "" : `,"now":${now + (index + 1) * this.#intervalMs}`);
    return Array.from({ length }, (_, index) => head + timeOf(index) + tail);
  }

  /** Returns whether the line is a tick. */
  #noteTimer(line: string): boolean {
    const [, head, time, tail = ""] = TIMER.exec(line) ?? [];
    if (head === undefined) return false;
    const now = time === undefined ? null : Number(time);
    const intervalMs = (now ?? 0) - (this.#latest?.now ?? 0);
    const isTick = head === this.#latest?.head && intervalMs === this.#intervalMs;
    this.#latest = { head, now, tail };
    this.#intervalMs = intervalMs;
    return isTick;
  }

  #noteOther(kind: string): void {
    const rhythm = this.#rhythms.get(kind);
    if (rhythm === undefined) {
      if (this.#rhythms.size < KINDS_MAX) this.#rhythms.set(kind, { last: this.#ticks, gap: 1 });
      this.unsettle();
    } else if (rhythm.last < this.#ticks) {
      rhythm.gap = this.#ticks - rhythm.last;
      rhythm.last = this.#ticks;
    }
  }
}
