import { Socket } from "node:net";
import timers from "node:timers";
import { MessageChannel } from "node:worker_threads";
import { clamp } from "@bft/core";

// The client runs in users' tests, which can fake all timers, even before they import it. The replicas go on in real
// time, so code that the client runs uses these functions instead of the global ones.

/** A function that cancels a timer. */
export type Cancel = () => void;

/** With `ref: false`, a timer doesn't keep the process running. */
type TimerOptions = Readonly<{ ref: boolean }>;

/** With a longer delay, setTimeout would fire immediately. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

const { setTimeout, clearTimeout, setImmediate, clearImmediate } = timers;
const hasRealTimers = areRealTimers();

function areRealTimers(): boolean {
  const timeout = setTimeout(() => {});
  const immediate = setImmediate(() => {});
  clearTimeout(timeout);
  clearImmediate(immediate);
  return "_onTimeout" in Object(timeout) && "_onImmediate" in Object(immediate);
}

export function setRealTimer(fn: () => void, ms: number, options: TimerOptions = { ref: true }): Cancel {
  const delayMs = clamp(ms, 1, TIMEOUT_MS_MAX);
  if (!hasRealTimers) return setSocketTimer(fn, delayMs, options);
  const timeout = setTimeout(fn, delayMs);
  if (!options.ref) timeout.unref();
  return () => clearTimeout(timeout);
}

/** No library fakes the timeout of a socket. It doesn't keep the process running, but an open message port does. */
function setSocketTimer(fn: () => void, ms: number, { ref }: TimerOptions): Cancel {
  const socket = new Socket();
  const port = ref ? new MessageChannel().port1 : null;
  port?.ref();
  function cancel(): void {
    socket.destroy();
    port?.close();
  }
  socket.setTimeout(ms, () => {
    cancel();
    fn();
  });
  return cancel;
}

export function setRealImmediate(fn: () => void): Cancel {
  if (!hasRealTimers) return setRealTimer(fn, 0);
  const immediate = setImmediate(fn);
  return () => clearImmediate(immediate);
}

/** Like `setRealTimer`, but a test can also fire it by advancing its fake timers. For the user's timeouts. */
export function setDeadline(fn: () => void, ms: number): Cancel {
  const { setTimeout: setFake, clearTimeout: clearFake } = globalThis;
  if (hasRealTimers && setFake === setTimeout) return setRealTimer(fn, ms);
  let isOver = false;
  const fake = setFake(fire, ms);
  const cancelReal = setRealTimer(fire, ms);
  function cancel(): void {
    if (isOver) return;
    isOver = true;
    cancelReal();
    // After a reset, node:test would remove another timer in place of this one.
    if (globalThis.setTimeout === setFake) clearFake(fake);
    else fake?.unref?.();
  }
  function fire(): void {
    if (isOver) return;
    cancel();
    fn();
  }
  return cancel;
}

/** Jest, Vitest and Sinon share one library of fakes, in which each fake leads to the function that it has replaced. */
function original<Name extends "nextTick" | "hrtime">(name: Name): NodeJS.Process[Name] {
  return Object(process[name]).clock?.[`_${name}`] ?? process[name];
}

export const realNextTick = original("nextTick");
export const realHrtime = original("hrtime").bigint;
