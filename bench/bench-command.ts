import { Lab } from "../test/support/lab.ts";

/** The part of the output of `bft bench --json` that the sections use. */
export interface BenchResult {
  readonly clients: {
    readonly operationsPerSecond: number;
    readonly timeline: { readonly sliceMs: number; readonly operationsPerSecond: readonly number[] };
  };
  readonly faults: readonly { readonly text: string; readonly failed: string | null }[];
}

/** Runs `bft bench` on the lab's cluster. */
export async function bench(lab: Lab, ...flags: readonly string[]): Promise<BenchResult> {
  const { code, stdout, stderr } = await lab.run("bench", "--json", ...flags);
  // Exit code 2 means that a fault was not injected. The report contains the reason.
  if (code !== 0 && (code !== 2 || stdout === "")) throw new Error(`bft bench failed with exit code ${code}: ${stdout}${stderr}`);
  return JSON.parse(stdout) as BenchResult;
}

export const throughput = ({ clients }: BenchResult): number => clients.operationsPerSecond;

/** Returns the flags for a load by this number of clients, with this number of operations per request. */
export function load(clients: number, operations: number, ...more: readonly string[]): readonly string[] {
  return ["--clients", `${clients}`, "--ops-per-request", `${operations}`, "--keys", "10000", ...more];
}

/** Commands take as long as for a user, who starts a new process for each of them. */
export async function openLab(): Promise<Lab> {
  const lab = await Lab.open();
  lab.reusesProcesses = false;
  return lab;
}

/** Starts a new cluster with `bft up` and these flags, and deletes it after `work`. */
export async function withCluster<T>(flags: readonly string[], work: (lab: Lab) => Promise<T>): Promise<T> {
  const lab = await openLab();
  try {
    await lab.ok("up", "--detach", ...flags);
    return await work(lab);
  } finally {
    await lab.close();
  }
}
