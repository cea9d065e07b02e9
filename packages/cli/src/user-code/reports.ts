import { BroadcastChannel, isMainThread } from "node:worker_threads";
import { CliError } from "@bft/cluster/base/errors";

type Report = Readonly<{ warning: string } | { failure: string }>;

/** Where the warnings about a module go. */
export type OnWarning = (warning: string) => void;

const NAME = "bft: reports about users' code";

/** A loop can produce any number of different warnings. */
const WARNINGS_MAX = 10;
const warned = new Set<string>();
let channel: BroadcastChannel | null = null;

/** The main thread must call this before it starts threads that run users' code. */
export function openReports(): BroadcastChannel {
  if (channel !== null) return channel;
  channel = new BroadcastChannel(NAME);
  if (isMainThread) channel.onmessage = (event) => show((event as { readonly data: Report }).data);
  channel.unref();
  return channel;
}

function show(report: Report): void {
  const clearLine = process.stderr.isTTY ? "\r\u001b[K" : "";
  process.stderr.write(clearLine);
  // main.ts prints the error, and ends the process.
  if ("failure" in report) process.emit("uncaughtException", new CliError("module-failed", report.failure, 2));
  else if (isNew(report.warning)) process.stderr.write(`warning: ${report.warning}\n`);
}

function isNew(warning: string): boolean {
  if (warned.has(warning) || warned.size >= WARNINGS_MAX) return false;
  warned.add(warning);
  return true;
}

/** Prints the warning once, however many threads find it. */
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
