import { orNull } from "@bft/basics/errors";
import { procText, statOf, threadsOf } from "@bft/basics/proc";
import { sum, truthy } from "@bft/core";

/** Linux counts these times in hundredths of a second. */
const TICK_MS = 10;

/** The CPU time of all threads so far. On Linux, it includes the programs that they have started. */
export function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000 + timesOf("self").descendantsMs;
}

function timesOf(id: string): Readonly<Record<"ownMs" | "descendantsMs", number>> {
  const { ticks = 0, endedTicks = 0 } = orNull(() => statOf(id)) ?? {};
  const children = truthy(threadsOf(id).flatMap((thread) => procText(id, `task/${thread}/children`).split(" "))).map(timesOf);
  const runningMs = sum(children, ({ ownMs, descendantsMs }) => ownMs + descendantsMs);
  return { ownMs: TICK_MS * ticks, descendantsMs: TICK_MS * endedTicks + runningMs };
}
