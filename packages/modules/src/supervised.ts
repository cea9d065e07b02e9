import { readSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { Writable } from "node:stream";
import { isatty, WriteStream } from "node:tty";
import { ignoring } from "@bft/basics/errors";

/** What a command tells its supervisor (cli/src/command-line/supervisor.ts). */
export type SupervisorMessage =
  | { readonly kind: "runs"; readonly name: string }
  /** Null when the search has ended. */
  | { readonly kind: "budget"; readonly ms: number | null }
  /** The user's code has returned many times. */
  | { readonly kind: "progress" };

/** Set in the environment of a supervised command. */
export const SUPERVISED = "BFT_SUPERVISED";
/** The supervisor's own standard error. Descriptor 2 gets only what Node.js prints when it crashes. */
const STDERR_FD = 3;
/** The supervisor writes to this pipe when the command shall stop. */
export const STOP_FD = 5;
const LOOK_EVERY_MS = 50;

/** start.ts and the commands are bundled apart, so each has its own copy of this module's variables. */
const IS_SUPERVISED = Symbol.for("bft.isSupervised");

export function hasSupervisor(): boolean {
  return IS_SUPERVISED in process;
}

export function acceptSupervisor(): void {
  Reflect.set(process, IS_SUPERVISED, true);
  delete process.env[SUPERVISED];
  const stderr = isatty(STDERR_FD) ? new WriteStream(STDERR_FD) : new Writable({ write });
  Object.defineProperty(process, "stderr", { value: stderr, configurable: true });
  process.on("disconnect", () => process.exit(1));
  process.channel?.unref();
}

/** Like Node's own standard error, this has written everything when it returns. */
function write(chunk: Buffer, _: unknown, done: (error?: Error) => void): void {
  for (let written = 0; written < chunk.length;) {
    try {
      written += writeSync(STDERR_FD, chunk, written);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") break;
    }
  }
  done();
}

let isStopPipeOpen = false;
let lookedAtMs = Number.NEGATIVE_INFINITY;
let isToldToStop = false;

/**
 * Whether the supervisor has got a signal. Node.js delivers signals only between two tasks, and one run of the
 * simulator can be a task of minutes. This answers in the middle of a task.
 */
export function hasSupervisorStopped(): boolean {
  if (!hasSupervisor() || isToldToStop || performance.now() - lookedAtMs < LOOK_EVERY_MS) return isToldToStop;
  lookedAtMs = performance.now();
  // A socket makes its descriptor non-blocking.
  if (!isStopPipeOpen) new Socket({ fd: STOP_FD, readable: false, writable: true }).unref();
  isStopPipeOpen = true;
  const bytes = ignoring(["EAGAIN"], () => readSync(STOP_FD, Buffer.alloc(1)));
  // The user has killed the supervisor, and takes it for the whole command.
  if (bytes === 0) process.exit(1);
  isToldToStop = bytes !== null;
  return isToldToStop;
}

/** Only the main thread reaches the supervisor. */
export function tellSupervisor(message: SupervisorMessage): void {
  if (hasSupervisor()) process.send?.(message, () => undefined);
}

/** Lets the supervisor end the command if a user's code keeps `search` from ending at its budget. */
export function withinBudget<T>(ms: number, search: () => Promise<T>): Promise<T> {
  tellSupervisor({ kind: "budget", ms });
  return search().finally(() => tellSupervisor({ kind: "budget", ms: null }));
}
