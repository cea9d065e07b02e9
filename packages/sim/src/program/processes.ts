import { HangError, type Program, UnrunnableError } from "./program.js";

/** A process ends after so many starts, so that what a program leaks stays small. */
const STARTS_MAX = 200;

interface Process {
  readonly program: Program;
  starts: number;
  hasFailed: boolean;
}

/** The processes of one program. If it has declared `resets`, those of one run serve the next one too. */
export class Processes {
  /** While this is true, there is no adversary. So a hang needs no transcript, and would only recur in each run. */
  isMeasuring = false;
  readonly #start: () => Program;
  readonly #busy: Process[] = [];
  readonly #idle: Process[] = [];
  readonly #resets: boolean;
  #unrunnable: UnrunnableError | null = null;

  constructor(start: () => Program, resets: boolean) {
    this.#start = start;
    this.#resets = resets;
  }

  /** The first line must be `init`. */
  take(): Program["ask"] {
    const process = this.#idle.pop() ?? { program: this.#start(), starts: 0, hasFailed: false };
    process.starts += 1;
    this.#busy.push(process);
    return (line, onLog) => {
      if (this.#unrunnable !== null) throw this.#unrunnable;
      try {
        return process.program.ask(line, onLog);
      } catch (error) {
        process.hasFailed = true;
        if (error instanceof UnrunnableError) this.#unrunnable = error;
        if (error instanceof HangError && this.isMeasuring) this.#unrunnable = new UnrunnableError(error.message);
        throw error;
      }
    };
  }

  /** @throws UnrunnableError even that of a liar or a twin, whose other failures don't count */
  endRun(): void {
    for (const process of this.#busy.splice(0)) {
      if (this.#resets && !process.hasFailed && process.starts < STARTS_MAX) this.#idle.push(process);
      else process.program.end();
    }
    if (this.#unrunnable !== null) throw this.#unrunnable;
  }

  /** The next run gets new processes. */
  renew(): void {
    for (const { program } of this.#idle.splice(0)) program.end();
  }
}
