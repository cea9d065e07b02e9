import { fork } from "node:child_process";
import { once } from "node:events";
import { timeSpan } from "@bft/cluster/base/text";
import { bundled } from "../command-line/bundled.js";
import type { News } from "../command-line/supervised.js";
import { type Fate, UNTESTED } from "./report.js";
import type { Flaw, TrialNews, TrialOrder } from "./trial.js";

const TICK_MS = 100;
/** A loop in the copy's own code ends after 4 s. This limit is for code that blocks in a library or a system call. */
const SILENCE_MS = 45_000;
/** A run that has begun gets this long after the copy's time, because it might confirm a stall. */
const OVERTIME_MS = 90_000;
const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"];

/** Who follows the search of a copy. */
export interface Listener {
  isWanted(): boolean;
  onFlaw(flaw: Flaw): void;
}

/** Searches a copy in a process of its own, which can loop, block or run out of memory without harm to the others. */
export async function tryInProcess(order: TrialOrder, { isWanted, onFlaw }: Listener): Promise<Fate> {
  const child = fork(bundled("mutant-main.js"), {
    stdio: ["ignore", "ignore", "ignore", "pipe", "ipc"],
    serialization: "advanced",
  });
  // A supervised process prints to this descriptor.
  child.stdio[3]?.on("data", () => undefined);
  let fate = UNTESTED;
  let isOver = false;
  // Ticks count instead of the clock, which goes on while a computer sleeps.
  let usedMs = 0;
  let heardMs = 0;

  function end(last: Fate = fate): void {
    if (!isOver) fate = last;
    isOver = true;
    child.kill("SIGKILL");
  }

  const hang = (reason: string) => end({ ...fate, state: "hangs", reason });

  /** A copy that is only slow stays a survivor. To count it apart would raise the score. */
  function giveUp(): void {
    if (order.isFirst && fate === UNTESTED) hang(`its first runs have not ended within ${timeSpan(usedMs)}`);
    else end({ ...fate, searched: { ...fate.searched, unfinished: 1 } });
  }

  const ticks = setInterval(() => {
    usedMs += TICK_MS;
    if (!isWanted()) end();
    else if (usedMs - heardMs > SILENCE_MS) hang(`its code has blocked for ${timeSpan(SILENCE_MS)}`);
    else if (usedMs > order.ms + OVERTIME_MS) giveUp();
  }, TICK_MS);
  child.on("message", (news: TrialNews | News) => {
    heardMs = usedMs;
    if (news.kind === "flaw") onFlaw(news.flaw);
    else if (news.kind === "finished") end();
    else if (news.kind === "fate" && !isOver) fate = news.fate;
  });
  child.send(order, () => undefined);
  const [code, signal] = await once(child, "close").finally(() => clearInterval(ticks));
  // Ctrl-C reaches this process too.
  if (!STOP_SIGNALS.includes(signal)) hang(`its process has ended with ${signal ?? `code ${code}`}, perhaps for lack of memory`);
  return fate;
}
