import { readdirSync, readFileSync } from "node:fs";
import { orNull } from "@bft/basics/errors";
import { sum, truthy } from "@bft/core";

/** Linux counts these times in hundredths of a second. */
const TICK_MS = 10;

/** The CPU time of all threads so far. On Linux, it includes the programs that they have started. */
export function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000 + timesOf("self").descendantsMs;
}

function timesOf(id: string): Readonly<Record<"ownMs" | "descendantsMs", number>> {
  const read = (file: string) => orNull(() => readFileSync(`/proc/${id}/${file}`, "utf8")) ?? "";
  // The fields follow the name, which can contain spaces. The last two are about children that have ended.
  const fields = read("stat")
    .replace(/^.*\) /s, "")
    .split(" ");
  const [user = 0, system = 0, endedUser = 0, endedSystem = 0] = fields.slice(11, 15).map(Number);
  const threads = orNull(() => readdirSync(`/proc/${id}/task`)) ?? [];
  const children = truthy(threads.flatMap((thread) => read(`task/${thread}/children`).split(" "))).map(timesOf);
  const runningMs = sum(children, ({ ownMs, descendantsMs }) => ownMs + descendantsMs);
  return { ownMs: TICK_MS * (user + system), descendantsMs: TICK_MS * (endedUser + endedSystem) + runningMs };
}
