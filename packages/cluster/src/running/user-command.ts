import { spawn } from "node:child_process";
import { GUARDED, type Turn } from "@bft/nodes";

// The commands of `--load` and `--invariant`.

/** Where a command reaches each replica, and where that has its files. */
export type NodePlaces = Readonly<{ facts: Readonly<{ addresses: readonly string[] }>; homeOf(replica: number): string }>;

export function variablesOf(
  cluster: NodePlaces,
  replica: number,
  { client, count, seed }: Pick<Turn, "client" | "count" | "seed">,
): Readonly<Record<string, string>> {
  return {
    BFT_CLIENT: `${client}`,
    BFT_COUNT: `${count}`,
    BFT_SEED: `${seed}`,
    BFT_REPLICA: `${replica}`,
    BFT_ADDRESS: cluster.facts.addresses[replica] ?? "",
    BFT_HOME: cluster.homeOf(replica),
  };
}

/**
 * Runs a command in a shell. It ends at `signal` or `end`, and with this process, even after `kill -9`.
 * `ending` is its exit code, or else the name of a signal, or an error.
 */
export function startCommand(command: string, variables: Readonly<Record<string, string>>, signal: AbortSignal) {
  const child = spawn("/bin/sh", ["-c", GUARDED, "sh", "/bin/sh", "-c", command], {
    env: { ...process.env, ...variables },
    detached: true,
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  /** The guard then kills all processes of the command. */
  function end(): void {
    signal.removeEventListener("abort", end);
    child.stdio[3]?.destroy();
  }
  child.on("exit", end);
  signal.addEventListener("abort", end);
  const ending = new Promise<number | string>((resolve) => {
    child.on("error", ({ message }) => resolve(message));
    child.on("close", (code, name) => resolve(code ?? String(name)));
  });
  return { stdout: child.stdout, stderr: child.stderr, ending, end };
}
