import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { timeSpan } from "@bft/basics/format";
import type { SupervisorMessage } from "@bft/modules/supervised";
import type { Plan } from "@bft/sim";
import { bundled } from "../base/bundled.ts";
import { stopwatch } from "../runner/clock.ts";
import { GRACE_MS } from "../runner/search.ts";
import { type MutantFate, UNTESTED } from "./report.ts";
import type { BaselineFinding, TrialMessage, TrialOrder } from "./trial.ts";

const TICK_MS = 100;
/** A loop in the mutant's own code ends after 4 s. This limit is for code that blocks in a library or a system call. */
const SILENCE_MS = 45_000;
/** A trial keeps to its timetable. This is how long after the mutant's time the process is ended if it doesn't. */
const OVERTIME_MS = 40_000;
/** A process keeps each mutant that it has loaded. */
const TRIALS_MAX = 100;
const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"];

/** Who follows the search of a mutant. */
export interface TrialListener {
  isWanted(): boolean;
  onBaselineFinding(finding: BaselineFinding): void;
  onCatch(plan: Plan): void;
}

/**
 * Searches mutants in a process that can loop, block or run out of memory without harm to the command. It keeps that
 * process for the next mutant, because V8 needs seconds to compile the search.
 */
export class TrialProcess {
  #child: ChildProcess | null = null;
  #trials = 0;

  async try(order: TrialOrder, listener: TrialListener): Promise<Tried> {
    if (this.#child?.connected !== true) this.#child = startProcess();
    const tried = await follow(this.#child, order, listener);
    this.#trials += 1;
    if (tried.isSpoiled || this.#trials % TRIALS_MAX === 0) await this.close();
    return tried;
  }

  async close(): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child?.kill("SIGKILL") === true) await once(child, "exit");
  }
}

/** The end of a trial. A process that `isSpoiled` can't search another mutant. */
type Tried = Readonly<{ fate: MutantFate; isSpoiled: boolean }>;

function startProcess(): ChildProcess {
  const child = fork(bundled("mutant-main.js"), {
    stdio: ["ignore", "ignore", "ignore", "pipe", "ipc"],
    serialization: "advanced",
  });
  // A supervised process prints to this descriptor.
  child.stdio[3]?.on("data", () => undefined);
  return child;
}

function follow(child: ChildProcess, order: TrialOrder, { isWanted, onBaselineFinding, onCatch }: TrialListener): Promise<Tried> {
  const usedMs = stopwatch("clock");
  let fate = UNTESTED;
  let heardMs = 0;
  let steppedMs = 0;
  // Work has no end on the clock, so only a single step can take too long.
  const limitMs = () => (order.budget.unit === "work" ? steppedMs + GRACE_MS : order.budget.ms + OVERTIME_MS);

  return new Promise((resolve, reject) => {
    function end(last: MutantFate, isSpoiled = true): void {
      clearInterval(ticks);
      child.off("message", onMessage).off("close", onClose).off("error", reject);
      resolve({ fate: last, isSpoiled });
    }

    const hang = (reason: string) => end({ ...fate, state: "hangs", reason });

    /** A mutant that is only slow stays a survivor. To count it apart would raise the score. */
    function giveUp(): void {
      if (order.isFirst && fate === UNTESTED) hang(`its first runs have not ended within ${timeSpan(usedMs())}`);
      else end({ ...fate, searched: { ...fate.searched, unfinished: 1 } });
    }

    function onMessage(message: TrialMessage | SupervisorMessage): void {
      heardMs = usedMs();
      if (message.kind === "baseline finding") onBaselineFinding(message.finding);
      else if (message.kind === "catch") onCatch(message.plan);
      else if (message.kind === "finished") end(fate, message.isSpoiled);
      else if (message.kind === "fate") {
        fate = message.fate;
        steppedMs = heardMs;
      }
    }

    function onClose(code: number | null, signal: string | null): void {
      // Ctrl-C reaches this process too.
      if (STOP_SIGNALS.includes(signal ?? "")) end(fate);
      else hang(`its process has ended with ${signal ?? `code ${code}`}, perhaps for lack of memory`);
    }

    const ticks = setInterval(() => {
      if (!isWanted()) end(fate);
      else if (usedMs() - heardMs > SILENCE_MS) hang(`its code has blocked for ${timeSpan(SILENCE_MS)}`);
      else if (usedMs() > limitMs()) giveUp();
    }, TICK_MS);
    child.on("message", onMessage).on("close", onClose).on("error", reject);
    child.send(order, () => undefined);
  });
}
