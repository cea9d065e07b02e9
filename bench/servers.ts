import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sum } from "@bft/core";

/** Where clients find a cluster. */
export type Address = Readonly<
  { system: "bft"; clone: string; dir: string } | { system: "etcd" | "cometbft"; ports: readonly number[] }
>;

/** The running processes of one cluster. */
export interface Servers {
  readonly address: Address;
  readonly pids: readonly number[];
  close(): Promise<void>;
}

/** Writes each value to its key, and returns once the cluster has committed all of them. */
export type Write = (pairs: readonly (readonly [key: string, value: string])[]) => Promise<unknown>;

/** Connected clients, with one function for each. */
export interface Clients {
  readonly writes: readonly Write[];
  close(): unknown;
}

/** What a process has used so far, and the memory that it holds. */
export type Usage = Readonly<{ cpuMs: number; residentBytes: number }>;

/** The unit of the times in /proc. */
const TICK_MS = 10;

export function usageOf(pid: number): Usage {
  if (process.platform !== "linux") return usageIn(execFileSync("ps", ["-o", "rss=", "-o", "time=", "-p", `${pid}`]).toString());
  // On Linux, ps shows only whole seconds. In proc_pid_stat(5), utime and stime are the 12th and 13th field after the name.
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8")
    .replace(/^.*\) /, "")
    .split(" ");
  const kibibytes = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  if (kibibytes === undefined) throw new Error(`the server with the process id ${pid} has ended`);
  return { cpuMs: TICK_MS * sum(fields.slice(11, 13), Number), residentBytes: 1024 * Number(kibibytes) };
}

/** Reads a line of ps, such as `2048 1:02.50`. */
export function usageIn(line: string): Usage {
  const [kibibytes, time = ""] = line.trim().split(/\s+/);
  const seconds = time.split(":").reduce((total, part) => 60 * total + Number(part), 0);
  return { cpuMs: 1000 * seconds, residentBytes: 1024 * Number(kibibytes) };
}

/** Null if `program` does not run. */
export function versionOf(program: string, argument: string): string | null {
  const { stdout } = spawnSync(program, [argument], { encoding: "utf8" });
  return /\d+\.\d+\.\d+/.exec(stdout ?? "")?.[0] ?? null;
}

/** @param prepare gets a temporary folder, and returns the arguments of each server */
export async function startPeer(
  program: string,
  address: Address,
  variables: Readonly<Record<string, string>>,
  prepare: (dir: string) => readonly (readonly string[])[],
): Promise<Servers> {
  const dir = await mkdtemp(join(tmpdir(), `bft-${address.system}-`));
  // These variables could change the program's settings, such as its addresses.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(ETCD_|CMT|GOGC|GOMAXPROCS|GOMEMLIMIT)/.test(name));
  const env = { ...variables, ...Object.fromEntries(inherited) };
  try {
    const children = prepare(dir).map((args) => spawn(program, args, { stdio: "ignore", env }));
    const ended = Promise.all(children.map((child) => once(child, "exit")));
    const close = async () => {
      for (const child of children) child.kill("SIGKILL");
      await ended;
      await rm(dir, { recursive: true });
    };
    return { address, pids: children.flatMap(({ pid }) => pid ?? []), close };
  } catch (error) {
    await rm(dir, { recursive: true });
    throw error;
  }
}
