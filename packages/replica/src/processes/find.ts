// Finds the processes of a cluster without its files, which can be deleted, or belong to another user.

import { realpathSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { orNull } from "@bft/basics/errors";
import { linkAt } from "@bft/basics/files";
import { processIds, procText } from "@bft/basics/proc";
import { lookUpProcess } from "./lock.ts";

/** A replica, or the supervisor of nodes. */
export interface ClusterProcess {
  readonly pid: number;
  readonly started: string;
  readonly paused: boolean;
  readonly uid: number;
  /** Null for the supervisor. */
  readonly replica: number | null;
}

/** The command line that `spawnDetached` gives a process. Each word ends with a zero byte. */
const COMMAND = /^[^\0]+\0[^\0]*\/(?:replica|supervisor)-main\.c?js\0--dir\0([^\0]+)\0(?:--id\0(\d+)\0)?$/;

const realOf = (path: string) => orNull(() => realpathSync.native(path)) ?? resolve(path);

/** The processes that were started for this folder. The list is empty on systems without /proc, such as macOS. */
export function processesOf(dir: string): readonly ClusterProcess[] {
  const real = realOf(dir);
  return processIds().flatMap((pid) => {
    const [, folder, id] = COMMAND.exec(procText(pid, "cmdline")) ?? [];
    if (folder === undefined || realOf(folder) !== real || !seesOurFiles(pid) || hasMovedOut(pid, real)) return [];
    const found = lookUpProcess(pid);
    const uid = statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid;
    if (found === null || uid === undefined) return [];
    return { pid, ...found, uid, replica: id === undefined ? null : Number(id) };
  });
}

/** In a container, the same path means another folder. Of another user's process, only the depth can be read. */
function seesOurFiles(pid: number): boolean {
  const mounts = linkAt(`/proc/${pid}/ns/mnt`);
  if (mounts !== null) return mounts === linkAt("/proc/self/ns/mnt");
  const depthOf = (each: number | "self") => /^NSpid:(.*)/m.exec(procText(each, "status"))?.[1]?.split("\t").length;
  return depthOf(pid) === depthOf("self");
}

/** The output of a process is its log, so it shows where the process's folder is now. */
function hasMovedOut(pid: number, dir: string): boolean {
  const log = linkAt(`/proc/${pid}/fd/1`);
  return log !== null && !log.endsWith(" (deleted)") && !log.startsWith(`${dir}/`);
}
