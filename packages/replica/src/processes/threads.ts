// Linux counts threads against its limits on processes. Node.js aborts without a usable message if it gets no thread,
// and can do so long after its start. So bft checks for room before it starts replicas.

import { statSync } from "node:fs";
import { dirname } from "node:path";
import { ClusterError, orNull } from "@bft/basics/errors";
import { textIfThere } from "@bft/basics/files";
import { processIds, procText } from "@bft/basics/proc";
import { sum } from "@bft/core";

/** Node.js starts seven threads, and four more at its first asynchronous access to a file. */
const THREADS_PER_REPLICA = 11;

type Limit = Readonly<{ name: string; max: number; used: number; remedy: string }>;

const numberIn = (file: string) => Number.parseInt(orNull(() => textIfThere(file)) ?? "", 10);

function limitOfUser(needed: number): readonly Limit[] {
  const uid = process.getuid?.() ?? 0;
  const max = Number(/^Max processes\s+(\d+)/m.exec(procText("self", "limits"))?.[1]);
  const ofAllUsers = Number(/\/(\d+)/.exec(orNull(() => textIfThere("/proc/loadavg")) ?? "")?.[1]);
  // The limit doesn't apply to root. Usually it is so high that nobody needs to count.
  if (uid === 0 || Number.isNaN(max) || ofAllUsers + needed <= max) return [];
  const own = processIds().filter((pid) => statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid === uid);
  const used = sum(own, (pid) => Number(/^Threads:\s*(\d+)/m.exec(procText(pid, "status"))?.[1] ?? 0));
  return [{ name: "your limit on processes (ulimit -u)", max, used, remedy: "raise it" }];
}

/** Each control group above this process can have a limit, such as that of a container or of a login session. */
function limitsOfGroups(): readonly Limit[] {
  const groups = procText("self", "cgroup");
  const [, old] = /^\d+:pids:(\/.*)/m.exec(groups) ?? [];
  const root = old === undefined ? "/sys/fs/cgroup" : "/sys/fs/cgroup/pids";
  const limits: Limit[] = [];
  for (let group = old ?? /^0::(\/.*)/m.exec(groups)?.[1] ?? "/"; ; group = dirname(group)) {
    const [max, used] = [numberIn(`${root}${group}/pids.max`), numberIn(`${root}${group}/pids.current`)];
    const remedy = "raise it (--pids-limit in Docker, TasksMax in systemd)";
    limits.push({ name: "the limit on processes of this container or session", max, used, remedy });
    if (group === "/") return limits;
  }
}

/** Returns null if this many more replicas can run. */
export function whyNoThreads(replicas: number): string | null {
  const needed = replicas * THREADS_PER_REPLICA;
  const limit = [...limitOfUser(needed), ...limitsOfGroups()].find(({ max, used }) => used + needed > max);
  if (limit === undefined || replicas === 0) return null;
  const need = replicas === 1 ? "a replica needs" : `${replicas} replicas need`;
  const room = `${limit.name} allows ${limit.max}, and ${limit.used} are in use`;
  return `${need} ${needed} threads, but ${room}; ${limit.remedy}, or end other programs`;
}

export function requireThreads(replicas: number): void {
  const why = whyNoThreads(replicas);
  if (why !== null) throw new ClusterError("start-failed", why);
}
