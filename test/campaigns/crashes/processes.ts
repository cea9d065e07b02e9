import { readdirSync, readFileSync } from "node:fs";

/** Every process of a trial inherits this variable with the trial's folder, even a replica in its own session. */
export const HOME = "BFT_SWEEP_HOME";
/** `bft run` gets the id of its replica in this variable. Other replicas have it among their arguments. */
export const REPLICA = "BFT_SWEEP_REPLICA";

interface Found {
  readonly pid: number;
  /** Null if it is a command. */
  readonly replica: number | null;
}

/** Returns all processes of a trial that have not ended. */
export function processesOf(home: string): readonly Found[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      const variables = wordsIn(`/proc/${name}/environ`);
      if (!variables.includes(`${HOME}=${home}`)) return [];
      return { pid: Number(name), replica: replicaOf(wordsIn(`/proc/${name}/cmdline`), variables) };
    });
}

export function replicaOf(args: readonly string[], variables: readonly string[]): number | null {
  const id = args[args.indexOf("--id") + 1];
  if (args.includes("--id")) return Number(id);
  const given = variables.find((each) => each.startsWith(`${REPLICA}=`));
  return given === undefined ? null : Number(given.slice(REPLICA.length + 1));
}

/** True if a process waits for something other than the processor, so on a busy machine, too, it has done what it could. */
export function isAsleep(pid: number): boolean {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    return threads.every((thread) => !/\) [RD] /.test(readFileSync(`/proc/${pid}/task/${thread}/stat`, "latin1")));
  } catch {
    // It has ended.
    return true;
  }
}

export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has just ended.
  }
}

function wordsIn(file: string): readonly string[] {
  try {
    return readFileSync(file, "latin1").split("\0");
  } catch {
    // The process has ended or belongs to another user.
    return [];
  }
}
