import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { Pins } from "@bft/sim";
import { processorMs } from "../../support/processor.ts";
import type { Mutant } from "./mutant.ts";

/** The searches of `bft sim explore` that sample. */
export type Search = "single-steps" | "view-by-view" | "crash-points";

/** A run that catches a mutant, and the violation in it. */
export interface Catch {
  /** Of the random plan, or of the search. */
  readonly seed: number;
  /** The name of the checker, or `deadline` if the run did not end in time. */
  readonly checker: string;
  readonly what: string;
  /** In virtual time. Recorded catches do not have it. */
  readonly atMs?: number;
  /** The search that has found the run, unless it is a random plan or a scenario. */
  readonly search?: Search;
  /** The run of a new catch. Its seed stands for another run as soon as a search, a lie or a fault changes. */
  readonly transcript?: string;
  /** Of a recorded random plan: its name in the folder `plans`. Mutants that the same plan catches share the file. */
  readonly plan?: string;
}

/** The runs in which a mutant is hunted. */
export type Ground = Readonly<
  | { kind: "random-plans" | Search; seeds: readonly number[]; pins: Pins }
  /** A `scenario` was written by hand, and a `transcript` by a hunt. */
  | { kind: "scenario" | "transcript"; text: string }
  /** Everything within so many views, for at most so much processor time. */
  | { kind: "complete"; pins: Pins; views: number; timeouts: number; ms: number }
>;

/** Where each run of a plan ends at the latest. */
export interface Limits {
  readonly endMs?: number | undefined;
  /** Counts the messages between replicas. */
  readonly messagesMax?: number | undefined;
}

/** An order for a child process. `mutant` is a name, or null for the unchanged core. */
export type Order = Readonly<{ mutant: string | null; ground: Ground; limits: Limits }>;

/** A message from a child process. */
export type Report =
  | { readonly kind: "running"; readonly seed: number }
  | { readonly kind: "caught"; readonly by: Catch }
  | { readonly kind: "survived" }
  | { readonly kind: "failed"; readonly why: string };

/** If a single run needs more processor time, it counts as an endless loop. */
const SEED_MS_MAX = 180_000;

const program = fileURLToPath(new URL("child.ts", import.meta.url));

/** Processes that wait for an order. They are reused, because V8 has already optimized their code. */
const idle: ChildProcess[] = [];

/** Returns the first catch, or null if the mutant survives all runs. If `mutant` is null, the unchanged core runs. */
export function hunt(mutant: Mutant | null, ground: Ground, limits: Limits = {}): Promise<Catch | null> {
  return inChild({ mutant: mutant?.name ?? null, ground, limits });
}

/** Ends the child processes, which would otherwise keep this process alive. */
export function endHunting(): void {
  for (const child of idle.splice(0)) child.disconnect();
}

function inChild(order: Order): Promise<Catch | null> {
  return new Promise((resolve, reject) => {
    const child = idle.pop() ?? fork(program, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    let seed = 0;
    let patience: NodeJS.Timeout | undefined;
    const end = () => {
      clearTimeout(patience);
      child.removeAllListeners();
    };
    let beganMs = 0;
    const giveUp = () => {
      // On a busy machine, a run can wait for most of the time.
      const leftMs = SEED_MS_MAX - (usedMs(child) - beganMs);
      if (leftMs > 0) {
        patience = setTimeout(giveUp, leftMs);
        return;
      }
      end();
      child.kill("SIGKILL");
      resolve({ seed, checker: "deadline", what: `The run did not end within ${SEED_MS_MAX / 1000} s.` });
    };
    child.on("message", (report: Report) => {
      clearTimeout(patience);
      if (report.kind === "running") {
        seed = report.seed;
        beganMs = usedMs(child);
        patience = setTimeout(giveUp, SEED_MS_MAX);
        return;
      }
      end();
      idle.push(child);
      if (report.kind === "failed") reject(new Error(`mutant ${order.mutant} cannot run: ${report.why}`));
      else resolve(report.kind === "caught" ? report.by : null);
    });
    child.on("error", reject);
    child.on("close", (code, signal) => {
      end();
      reject(new Error(`the process that ran seed ${seed} ended unexpectedly: ${signal ?? code}`));
    });
    child.send(order);
  });
}

/** How long the process has used a processor. Only Linux says so; elsewhere, this is the time that has passed. */
function usedMs({ pid }: ChildProcess): number {
  return processorMs(pid) ?? performance.now();
}

/** Calls `work` for all items, with at most `jobs` calls at a time. */
export async function inParallel<T>(items: readonly T[], jobs: number, work: (item: T) => Promise<void>): Promise<void> {
  const queue = [...items];
  const worker = async () => {
    for (let item = queue.shift(); item !== undefined; item = queue.shift()) await work(item);
  };
  await Promise.all(Array.from({ length: jobs }, worker));
}
