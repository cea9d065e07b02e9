import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { setTimeout } from "node:timers/promises";

/**
 * Every process inherits this variable from its parent, even a replica in its own session. The name is unique to this run, so a
 * nested run can end its own processes without ending ours.
 */
const mark = `BFT_RUN_${randomUUID().replaceAll("-", "")}`;
process.env[mark] = "1";

// After this module is loaded, a signal ends this process and, on systems with /proc, every process that it started.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
  process.on(signal, async () => {
    await endLeftovers();
    process.exit(128 + constants.signals[signal]);
  });

async function endLeftovers() {
  // A process can start another one before it ends, so look again until there are none.
  for (let left = marked(); left.length > 0; left = marked()) {
    for (const pid of left) kill(pid);
    await setTimeout(10);
  }
}

function marked(): number[] {
  if (!existsSync("/proc/self/environ")) return [];
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && isMarked(name))
    .map(Number);
}

function isMarked(pid: string) {
  try {
    // This file contains the variables that a process started with, so the current process is not marked.
    return readFileSync(`/proc/${pid}/environ`, "latin1").includes(`${mark}=`);
  } catch {
    // The process has ended or belongs to another user.
    return false;
  }
}

function kill(pid: number) {
  try {
    // A paused process does not react to other signals.
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already ended.
  }
}
