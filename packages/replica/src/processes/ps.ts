// Looks processes up on macOS, which has no /proc. Starting `ps` is slow, and commands ask for one replica after the
// other. So each start also asks for the processes that were found before, and its answer serves the next questions.
// The answer expires as soon as the caller awaits anything or sends a signal, and after a moment in any case.
import { spawnSync } from "node:child_process";
import { systemCode } from "@bft/basics/errors";

/** A process that exists. The format of `started` depends on the system. */
export type FoundProcess = Readonly<{ started: string; paused: boolean }>;

const FRESH_MS = 20;

let found = new Map<number, FoundProcess>();
let freshUntilMs = 0;

export function lookUpByPs(pid: number): FoundProcess | null {
  if (!exists(pid)) return null;
  const isFresh = pid === process.pid || performance.now() < freshUntilMs;
  if (!isFresh || !found.has(pid)) {
    found = askPs(new Set([pid, process.pid, ...found.keys()]));
    freshUntilMs = performance.now() + FRESH_MS;
    void Promise.resolve().then(expirePsAnswer);
  }
  return found.get(pid) ?? null;
}

export function expirePsAnswer(): void {
  freshUntilMs = 0;
}

function exists(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return systemCode(error) === "EPERM";
  }
}

function askPs(pids: ReadonlySet<number>): Map<number, FoundProcess> {
  // The format of the start time depends on the language and the time zone.
  const env = { ...process.env, LC_ALL: "C", TZ: "UTC" };
  const { stdout } = spawnSync("ps", ["-o", "pid=,state=,lstart=", "-p", [...pids].join()], { encoding: "utf8", env });
  const processes = new Map<number, FoundProcess>();
  for (const line of (stdout ?? "").split("\n")) {
    const [pid, state = "", ...started] = line.trim().split(/\s+/);
    if (state === "" || state.startsWith("Z")) continue;
    processes.set(Number(pid), { started: started.join(" "), paused: state.startsWith("T") });
  }
  return processes;
}
