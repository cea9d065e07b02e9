// A round trip through the pipe costs several times as much as the engine and the simulator together, and a stall has
// tens of thousands. So the simulator often gets an answer that is already known:
//
//   - Ticks go to a waiting replica in one batch, before they are due (tick-forecast.ts).
//   - A long run is repeated for its id and its report. As long as a replica reads the same lines, it needs no process.
//
// Each answer is still the program's own, to exactly the lines that the replica has read, so no run changes. If another
// line comes than expected, a new start of the program reads the replica's whole history in one batch, and takes over.
// That needs a deterministic program. So its first histories are tried on a second process, and after any difference,
// each line gets its own round trip again. If the difference comes in a takeover, that one run has no verdict.
import { sum } from "@bft/core";
import type { Processes, TakenProcess } from "./processes.ts";
import { type Program, ProgramError } from "./program.ts";
import { TickForecast } from "./tick-forecast.ts";

type Turn = Readonly<{ line: string; answer: string }>;

/** How many histories a program must repeat. */
const TRIALS = 5;
/**
 * Only long histories are remembered, and only the latest ones. A much shorter one doesn't replace a history with the
 * same `init`, because it is usually a variation, after which the whole run is needed again.
 */
const REMEMBERED = { linesMin: 1_000, charactersMax: 64_000_000, shareToReplace: 1 / 4 };
/** In round trips. Forecasts pause while they have cost more than they have saved, apart from a small allowance. */
const ACCOUNT = { atFirst: 2_000, most: 20_000, perLine: 0.01, perRepeatedLine: 0.5 };

const NO_TAKEOVER = "did not repeat its answers in a second process";

/** What all starts of one program share. */
export class Shortcuts {
  readonly processes: Processes;
  /** While this is set, nothing is answered from an earlier run. */
  needsProcesses = false;
  #isTrusted = true;
  #trials = 0;
  #savedTrips = ACCOUNT.atFirst;
  /** By their `init` lines, the latest last. */
  readonly #histories = new Map<string, Readonly<{ turns: readonly Turn[]; characters: number }>>();
  readonly #longInThisRun: (readonly Turn[])[] = [];

  constructor(processes: Processes) {
    this.processes = processes;
  }

  get areForecastsUseful(): boolean {
    return this.#isTrusted && this.#savedTrips > 0;
  }

  account(savedTrips: number): void {
    this.#savedTrips = Math.min(ACCOUNT.most, this.#savedTrips + savedTrips);
  }

  distrust(): void {
    this.#isTrusted = false;
  }

  /** Whether the program seems deterministic. */
  isTrustedWith(history: readonly Turn[]): boolean {
    if (this.#isTrusted && this.#trials++ < TRIALS) this.processAfter(history)?.release();
    return this.#isTrusted;
  }

  /** A new start that has read these lines. Null if it has answered them differently. */
  processAfter(history: readonly Turn[]): TakenProcess | null {
    const process = this.processes.take();
    const answers = history.length === 0 ? [] : process.askAll(history.map(({ line }) => line));
    if (history.every(({ answer }, index) => answer === answers?.[index])) return process;
    this.distrust();
    return null;
  }

  /** The history grows until its run ends. */
  remember(history: readonly Turn[]): void {
    if (this.isTrustedWith(history)) this.#longInThisRun.push(history);
  }

  recall(init: string): readonly Turn[] {
    return this.#isTrusted && !this.needsProcesses ? (this.#histories.get(init)?.turns ?? []) : [];
  }

  endRun(): void {
    this.needsProcesses = false;
    for (const turns of this.#longInThisRun.splice(0)) {
      const init = turns[0]?.line ?? "";
      if (turns.length < REMEMBERED.shareToReplace * this.recall(init).length) continue;
      this.#histories.delete(init);
      this.#histories.set(init, { turns, characters: sum(turns, ({ line, answer }) => line.length + answer.length) });
    }
    let excess = sum([...this.#histories.values()], ({ characters }) => characters) - REMEMBERED.charactersMax;
    for (const [init, { characters }] of this.#histories) {
      if (excess > 0) this.#histories.delete(init);
      excess -= characters;
    }
  }
}

/** The lines of one replica, from its `init` until it crashes or its run ends. */
export class Conversation {
  readonly #shortcuts: Shortcuts;
  readonly #mayForecast: () => boolean;
  readonly #onSpoiled: (why: string) => void;
  readonly #history: Turn[] = [];
  /** Null once a batch of ticks has failed. */
  #forecast: TickForecast | null = new TickForecast();
  /** Null while the answers come from an earlier run. */
  #process: TakenProcess | null = null;
  /** The turns that are known in advance, the next one last. */
  #ahead: Turn[] = [];

  /**
   * @param mayForecast false while faults can break the rhythm
   * @param onSpoiled hears why the run counts for nothing
   */
  constructor(shortcuts: Shortcuts, mayForecast: () => boolean, onSpoiled: (why: string) => void) {
    this.#onSpoiled = onSpoiled;
    this.#shortcuts = shortcuts;
    this.#mayForecast = mayForecast;
  }

  readonly ask: Program["ask"] = (line) => {
    const history = this.#history;
    if (history.length === 0) this.#ahead = this.#shortcuts.recall(line).toReversed();
    if (this.#process !== null && this.#mayForecast()) this.#forecast?.note(line);
    const turn = this.#knownTurn(line) ?? this.#turnWithTicks(line) ?? { line, answer: this.#currentProcess().ask(line) };
    if (turn.answer.includes('"decide"')) this.#forecast?.unsettle();
    if (history.push(turn) === REMEMBERED.linesMin) this.#shortcuts.remember(history);
    this.#shortcuts.account(ACCOUNT.perLine);
    return turn.answer;
  };

  #knownTurn(line: string): Turn | null {
    const expected = this.#ahead.pop();
    if (expected === undefined) return null;
    if (expected.line !== line) {
      this.#discardProcess();
      return null;
    }
    if (this.#process !== null) this.#shortcuts.account(1);
    return expected;
  }

  #turnWithTicks(line: string): Turn | null {
    const ticks = this.#shortcuts.areForecastsUseful ? (this.#forecast?.nextTicks ?? []) : [];
    if (ticks.length === 0 || !this.#shortcuts.isTrustedWith(this.#history)) return null;
    const lines = [line, ...ticks];
    const answers = this.#currentProcess().askAll(lines);
    if (answers === null) {
      // The program might have failed at a tick that never comes. If it does come, the failure repeats there.
      this.#forecast = null;
      this.#discardProcess();
      return null;
    }
    this.#ahead = lines.map((each, index) => ({ line: each, answer: answers[index] as string })).reverse();
    return this.#ahead.pop() ?? null;
  }

  /** The process has read lines that the replica never gets. */
  #discardProcess(): void {
    if (this.#process !== null) this.#shortcuts.account(-ACCOUNT.perRepeatedLine * this.#history.length);
    this.#process?.release();
    this.#process = null;
    this.#ahead = [];
  }

  #currentProcess(): TakenProcess {
    this.#process ??= this.#shortcuts.processAfter(this.#history);
    if (this.#process !== null) return this.#process;
    this.#onSpoiled(`The program ${NO_TAKEOVER}, so bft could not finish this run.`);
    throw new ProgramError(NO_TAKEOVER);
  }
}
