import { BroadcastChannel, isMainThread } from "node:worker_threads";
import { CliError } from "@bft/basics/cli-error";
import type { Flaw } from "@bft/modules";

type Report = Readonly<{ warning: string } | { failure: string }>;

/** Where the warnings about a module go. */
export type OnWarning = (warning: string, flaw?: Flaw) => void;

const NAME = "bft: reports about users' code";

/** A loop can produce any number of different warnings. */
const WARNINGS_MAX = 10;
const warned = new Set<string>();
let channel: BroadcastChannel | null = null;

/** Gets each line for the user. Null means that the command is about to end with an error. */
type LineListener = (line: string | null) => void;

let listener: LineListener = () => undefined;

/** Only the main thread needs a listener, because the other threads pass their warnings on to it. */
export function listenToUserCode(onLine: LineListener): void {
  listener = onLine;
}

/** The main thread must call this before it starts threads that run users' code. */
export function openReports(): BroadcastChannel {
  if (channel !== null) return channel;
  channel = new BroadcastChannel(NAME);
  if (isMainThread) channel.onmessage = (event) => show((event as { readonly data: Report }).data);
  channel.unref();
  return channel;
}

function show(report: Report): void {
  if ("failure" in report) {
    listener(null);
    // The command line prints the error, and ends the process.
    process.emit("uncaughtException", new CliError("module-failed", report.failure, 2));
  } else if (isNew(report.warning)) listener(`warning: ${report.warning}`);
}

function isNew(warning: string): boolean {
  if (warned.has(warning) || warned.size >= WARNINGS_MAX) return false;
  warned.add(warning);
  return true;
}

/** Reports the warning once, however many threads find it. */
export function warn(warning: string): void {
  if (isMainThread) show({ warning });
  else if (isNew(warning)) openReports().postMessage({ warning } satisfies Report);
}

/** Ends the command from any thread. The user's code or the simulator could catch an error. */
export function abandon(failure: string): never {
  if (isMainThread) show({ failure });
  else {
    openReports().postMessage({ failure } satisfies Report);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  }
  throw new RangeError(failure);
}

export const warnOrAbandon: OnWarning = (text, flaw) => (flaw === undefined ? warn(text) : abandon(text));
