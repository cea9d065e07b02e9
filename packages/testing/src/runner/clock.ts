import { getEnvironmentData, setEnvironmentData, Worker } from "node:worker_threads";
import { workSoFar } from "@bft/sim/work";

/**
 * How long each thread searches. `work` is an estimate of the CPU time from counted steps, so it is the same on
 * every machine. `cpu` is the time of the whole process, and suits only one thread. With `atMostMs`, a search that is
 * too short after `ms` goes on until it has done its minimum.
 */
export type SearchBudget = Readonly<{ unit: "clock" | "cpu" | "work"; ms: number; atMostMs?: number }>;

export const clockBudget = (ms: number): SearchBudget => ({ unit: "clock", ms });

const SLOW_HOST_FACTOR = 5;

/** The budget of a test for which the user has given none. It lets a slow host get a verdict too. */
export function defaultBudget(ms: number): Required<SearchBudget> {
  return { unit: "clock", ms, atMostMs: SLOW_HOST_FACTOR * ms };
}

/** Returns a function that tells the milliseconds since this call. */
export function stopwatch(unit: SearchBudget["unit"]): () => number {
  const read = MICROSECONDS[unit];
  const began = read();
  return () => (read() - began) / 1_000;
}

const MICROSECONDS: Readonly<Record<SearchBudget["unit"], () => number>> = {
  clock: () => 1_000 * wakingMs(),
  work: workSoFar,
  cpu() {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
};

/** A longer silence of the heartbeat means that the process was suspended. */
const SILENCE_MS = 1_000;
const [LAST_BEAT, SUSPENDED] = [0, 1];
const SHARED_AS = "bft: heartbeat";

/** A searching thread can't tell a suspension from a long step, and a frozen container gets no signal. */
const HEARTBEAT = `
  const times = require("node:worker_threads").workerData;
  setInterval(() => {
    const now = BigInt(Math.round(1000 * process.uptime()));
    const missed = now - times[${LAST_BEAT}] - ${SILENCE_MS}n;
    if (missed > 0n) Atomics.add(times, ${SUSPENDED}, missed);
    Atomics.store(times, ${LAST_BEAT}, now);
  }, ${SILENCE_MS / 5});`;

let times = getEnvironmentData(SHARED_AS) as BigInt64Array | undefined;
let latestMs = 0;

/** The clock of all threads. It leaves out the time in which the process was suspended, as by Ctrl+Z. */
export function wakingMs(): number {
  times ??= startHeartbeat();
  const awakeUntilMs = Math.min(1_000 * process.uptime(), Number(Atomics.load(times, LAST_BEAT)) + SILENCE_MS);
  // A beat between the two loads gives too early a time.
  latestMs = Math.max(latestMs, awakeUntilMs - Number(Atomics.load(times, SUSPENDED)));
  return latestMs;
}

function startHeartbeat(): BigInt64Array {
  const shared = new BigInt64Array(new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT));
  shared[LAST_BEAT] = BigInt(Math.round(1_000 * process.uptime()));
  setEnvironmentData(SHARED_AS, shared);
  new Worker(HEARTBEAT, { eval: true, workerData: shared, execArgv: [], env: {} }).unref();
  return shared;
}
