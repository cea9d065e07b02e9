import { appendFileSync, readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { workerData } from "node:worker_threads";
import { LIMITS, PLACES, REASONS } from "./grade/limits.js";

/**
 * A worker thread of `bft grade`. The main thread is blocked while it waits for a program.
 * So this thread ends programs that take too long, need too much memory, or write too much to stderr.
 */
const { shared, folder } = workerData as { readonly shared: SharedArrayBuffer; readonly folder: string };
const places = new BigInt64Array(shared);
const nobody = new Int32Array(new SharedArrayBuffer(4));
const LOOK_EVERY_MS = 25;
const LOOKS_UNTIL_OTHERS = 20;
const PAGE_BYTES = 4096;
/** On a busy machine, a program's deadline is extended by at most this much. */
const WAITED_MS_MAX = 20_000;

/** The program whose answer bft is waiting for. `waitedMs` is the result of `waitedFor` at the start of this wait. */
let latest = { process: 0, deadline: 0n, waitedMs: 0 };

for (let looks = 1; ; looks++) {
  Atomics.wait(nobody, 0, 0, LOOK_EVERY_MS);
  if (looks % LOOKS_UNTIL_OTHERS === 0) endHoarders();
  const process = Number(Atomics.load(places, PLACES.process));
  const reason = process === 0 ? "" : faultOf(process);
  if (reason === "" || Number(Atomics.load(places, PLACES.process)) !== process) continue;
  Atomics.store(places, PLACES.reason, BigInt(REASONS.indexOf(reason)));
  endGroup(process);
}

function faultOf(process: number): (typeof REASONS)[number] {
  const deadline = Atomics.load(places, PLACES.deadline);
  if (process !== latest.process || deadline !== latest.deadline) latest = { process, deadline, waitedMs: waitedFor(process) };
  const overdueMs = Date.now() - Number(deadline);
  // Time spent waiting for a processor does not count, so that a program loses no points on a busy machine.
  if (overdueMs > 0 && overdueMs > Math.min(waitedFor(process) - latest.waitedMs, WAITED_MS_MAX)) return "time";
  if (memoryOf(process) > LIMITS.memoryBytes) return "memory";
  const notes = statSync(path.join(folder, String(process)), { throwIfNoEntry: false });
  return (notes?.size ?? 0) > LIMITS.notesBytes ? "notes" : "";
}

/** Enforces the memory limit for the programs that bft is not waiting for. */
function endHoarders(): void {
  const asked = Number(Atomics.load(places, PLACES.process));
  // Each program has a file that is named after its process id.
  for (const process of numbersIn(folder)) {
    if (process === asked || memoryOf(process) <= LIMITS.memoryBytes) continue;
    const reason = `bft ended it, because it needed more than ${LIMITS.memoryBytes >> 20} MB of memory\n`;
    appendFileSync(path.join(folder, String(process)), reason);
    endGroup(process);
  }
}

function numbersIn(place: string): readonly number[] {
  try {
    return readdirSync(place)
      .filter((name) => /^\d+$/.test(name))
      .map(Number);
  } catch {
    // The folder can disappear at any time.
    return [];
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
  const threads = numbersIn(`/proc/${process}/task`);
  return sum(threads.map((thread) => Number(factsOf(process, `task/${thread}/schedstat`)[1] ?? 0))) / 1e6;
}

function familyOf(process: number): readonly number[] {
  const children = factsOf(process, `task/${process}/children`).filter((child) => child !== "");
  return [process, ...children.flatMap((child) => familyOf(Number(child)))];
}

/** Only Linux has /proc. Elsewhere, memory is not limited, and a busy machine does not extend the deadline. */
function factsOf(process: number, file: string): readonly string[] {
  try {
    return readFileSync(`/proc/${process}/${file}`, "utf8").trim().split(" ");
  } catch {
    return [];
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function endGroup(leader: number): void {
  try {
    globalThis.process.kill(-leader, "SIGKILL");
  } catch {
    // The process has already ended.
  }
}
