import { existsSync, writeFileSync } from "node:fs";
import { workerData } from "node:worker_threads";
import { namesIn, numbersIn } from "@bft/basics/files";
import { procText, threadsOf } from "@bft/basics/proc";
import { filesOf, LIMITS, PLACES, type Reason } from "./limits.ts";
import { cutIfLong } from "./notes.ts";

/**
 * A worker thread of `bft grade`. The main thread is blocked while it waits for a program.
 * So this thread ends programs that take too long or need too much memory, and cuts their stderr.
 */
const { shared, folder, hearsObstacles } = workerData as Readonly<{
  shared: SharedArrayBuffer;
  folder: string;
  hearsObstacles: boolean;
}>;
const places = new BigInt64Array(shared);
const nobody = new Int32Array(new SharedArrayBuffer(4));
const LOOK_EVERY_MS = 25;
const LOOKS_UNTIL_OTHERS = 20;
/** If a look comes later than this, bft was suspended or the computer slept. That time doesn't count. */
const LOOK_MS_MAX = 250;
const PAGE_BYTES = 4096;
/** On a busy host, a program's deadline is extended by at most this much. */
const WAITED_MS_MAX = 20_000;
/** So long before its deadline, an adapter is asked where it hangs. Other programs ignore that signal. */
const WARNING_MS = 500;

/** The answer for which bft is waiting. `waitedMs` is the result of `waitedFor` at the start of this wait. */
let latest = { question: -1n, passedMs: 0, lookedAt: 0, waitedMs: 0 };
let seen = -1n;
let warned = -1n;

for (let looks = 1; ; looks++) {
  Atomics.wait(nobody, 0, 0, LOOK_EVERY_MS);
  // Each program has a file that is named after its process id.
  if (looks % LOOKS_UNTIL_OTHERS === 0) for (const process of numbersIn(namesIn(folder), /^(\d+)$/)) limitSpace(process);
  const question = Atomics.load(places, PLACES.question);
  const process = Number(Atomics.load(places, PLACES.process));
  if (process === 0) continue;
  // Most answers come at once. They are not worth reading some dozen files of /proc.
  const isNew = question !== seen;
  seen = question;
  if (isNew) continue;
  limitSpace(process);
  const isWaiting = () => Atomics.load(places, PLACES.question) === question && Atomics.load(places, PLACES.process) !== 0n;
  const leftMs = timeLeft(process, question);
  if (leftMs < 0 && isWaiting()) end(process, "time");
  else if (hearsObstacles && leftMs < WARNING_MS && warned !== question && isWaiting()) {
    warned = question;
    unlessGone(() => globalThis.process.kill(-process, "SIGWINCH"));
  }
}

function timeLeft(process: number, question: bigint): number {
  const now = performance.now();
  if (question !== latest.question) latest = { question, passedMs: 0, lookedAt: now, waitedMs: waitedFor(process) };
  latest.passedMs += Math.min(now - latest.lookedAt, LOOK_MS_MAX);
  latest.lookedAt = now;
  const leftMs = Number(Atomics.load(places, PLACES.limitMs)) - latest.passedMs;
  if (leftMs >= WARNING_MS) return leftMs;
  // Time spent waiting for a processor does not count, so that a program loses no points on a busy host.
  return leftMs + Math.min(Math.max(0, waitedFor(process) - latest.waitedMs), WAITED_MS_MAX);
}

function limitSpace(process: number): void {
  if (memoryOf(process) > LIMITS.memoryBytes) end(process, "memory");
  unlessGone(() => cutIfLong(filesOf(folder, process)));
}

function end(process: number, reason: Reason): void {
  unlessGone(() => writeFileSync(filesOf(folder, process).reason, reason));
  unlessGone(() => globalThis.process.kill(-process, "SIGKILL"));
}

/** A program and its files can disappear at any time. */
function unlessGone(act: () => void): void {
  try {
    act();
  } catch {
    // There is nothing left to limit.
  }
}

/** How long a program and bft have waited for a free processor since they started. */
function waitedFor(program: number): number {
  return sum([globalThis.process.pid, ...familyOf(program)].map(waitedMs));
}

function memoryOf(program: number): number {
  return sum(familyOf(program).map((process) => PAGE_BYTES * Number(factsOf(process, "statm")[1] ?? 0)));
}

function waitedMs(process: number): number {
  return sum(threadsOf(process).map((thread) => Number(factsOf(process, `task/${thread}/schedstat`)[1] ?? 0))) / 1e6;
}

function familyOf(process: number): readonly number[] {
  const children = factsOf(process, `task/${process}/children`).filter((child) => child !== "");
  // The children of a fork server are programs, each with limits of its own.
  const helpers = children.filter((child) => !existsSync(filesOf(folder, Number(child)).notes));
  return [process, ...helpers.flatMap((child) => familyOf(Number(child)))];
}

/** Only Linux has /proc. Elsewhere, memory is not limited, and a busy host does not extend the deadline. */
function factsOf(process: number, file: string): readonly string[] {
  return procText(process, file).trim().split(" ");
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
