import { HangError, type Program, ProgramError, UnrunnableError } from "./program.ts";

/** A process ends after so many starts, so that what a program leaks stays small. */
const STARTS_MAX = 200;

interface Process {
  readonly program: Program;
  starts: number;
  hasFailed: boolean;
}

/** A process while it serves one start of a replica. Its first line must be `init`. */
export interface TakenProcess extends Pick<Program, "ask"> {
  /** Null if the program fails. That is no finding, because these lines might never come. */
  askAll(lines: readonly string[]): readonly string[] | null;
  /** Gives the process back before its run ends. */
  release(): void;
}

/** The processes of one program. If it has declared `resets`, those of one run serve the next one too. */
export class Processes {
  /** While this is true, there is no adversary. So a hang needs no transcript, and would only recur in each run. */
  isMeasuring = false;
  readonly #start: () => Program;
  readonly #busy = new Set<Process>();
  readonly #idle: Process[] = [];
  readonly #resets: boolean;
  #unrunnable: UnrunnableError | null = null;

  constructor(start: () => Program, resets: boolean) {
    this.#start = start;
    this.#resets = resets;
  }

  take(): TakenProcess {
    const process = this.#idle.pop() ?? { program: this.#start(), starts: 0, hasFailed: false };
    process.starts += 1;
    this.#busy.add(process);
    const ask: Program["ask"] = (line, onLog) => {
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
    return { ask, askAll: (lines) => this.#askAll(process, lines), release: () => this.#release(process) };
  }

  #askAll(process: Process, lines: readonly string[]): readonly string[] | null {
    try {
      return process.program.askAll?.(lines) ?? null;
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      process.hasFailed = true;
      return null;
    }
  }

  #release(process: Process): void {
    this.#busy.delete(process);
    if (this.#resets && !process.hasFailed && process.starts < STARTS_MAX) this.#idle.push(process);
    else process.program.end();
  }

  /** @throws UnrunnableError even that of a liar or a twin, whose other failures don't count */
  endRun(): void {
    for (const process of this.#busy) this.#release(process);
    if (this.#unrunnable !== null) throw this.#unrunnable;
  }

  /** The next run gets new processes. */
  renew(): void {
    for (const { program } of this.#idle.splice(0)) program.end();
  }
}
