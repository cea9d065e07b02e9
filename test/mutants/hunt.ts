import { type ChildProcess, fork } from "node:child_process";
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { type Pins, type Plan, parseTranscript } from "@bft/sim";
import { processorMs } from "../support/processor.js";
import { inProject } from "../support/project.js";
import type { Mutant } from "./mutant.js";

/** A seed that catches a mutant, and the violation that it finds. */
export interface Catch {
  readonly seed: number;
  /** The name of the checker, or `deadline` if the run did not end in time. */
  readonly checker: string;
  readonly what: string;
  /** In virtual time. Recorded catches do not have it. */
  readonly atMs?: number;
  /** True if `seed` is the number of a random run as in `bft sim explore`. */
  readonly isWalk?: boolean;
  /** True if `seed` is that of the search view by view. */
  readonly isSearch?: boolean;
  /** True if the run needs so much processor time that `npm test` does not repeat it. */
  readonly isLong?: boolean;
}

/** The runs in which a mutant is hunted: either random plans with these options pinned, or one plan that was written by hand. */
export interface Ground {
  readonly pins: Pins;
  /** The name of a transcript in packages/sim/test/scenarios, or null for random plans. */
  readonly script: string | null;
  /** The seeds are the numbers of random runs as in `bft sim explore`, not of random plans. */
  readonly isWalk?: boolean;
  /** The seeds are those of the search view by view. */
  readonly isSearch?: boolean;
}

/** An order for a child process: run these seeds with this mutant. */
export interface Order {
  /** The name of a mutant. Null means the unchanged core. */
  readonly mutant: string | null;
  readonly seeds: readonly number[];
  readonly pins: Pins;
  /** The plan to run. Null means a random plan for each seed. */
  readonly plan: Plan | null;
  readonly isWalk: boolean;
  readonly isSearch: boolean;
  /** Each run ends at this moment. */
  readonly endMs: number;
  /** Each run ends when the replicas have sent this many messages to each other. */
  readonly messagesMax: number;
  /** If not null, everything within so many views is tried instead, for so long. */
  readonly everything: { readonly views: number; readonly timeouts: number; readonly ms: number } | null;
}

/** A message from a child process. */
export type Report =
  | { readonly kind: "running"; readonly seed: number }
  | { readonly kind: "caught"; readonly by: Catch }
  | { readonly kind: "survived" }
  | { readonly kind: "failed"; readonly why: string };

/** Runs that need more processor time count as long. */
export const SHORT_MS = 300;
/** If a single run needs more processor time, it counts as an endless loop. */
const SEED_MS_MAX = 180_000;

const program = fileURLToPath(new URL("child.js", import.meta.url));

/** Processes that wait for an order. They are reused, because V8 has already optimized their code. */
const idle: ChildProcess[] = [];

/** Returns the first catch, or null if the mutant survives all seeds. If `mutant` is null, the unchanged core runs. */
export async function hunt(
  mutant: Mutant | null,
  seeds: readonly number[],
  { script, pins, isWalk = false, isSearch = false }: Ground,
  endMs = Number.MAX_VALUE,
  messagesMax = Number.MAX_VALUE,
  everything: Order["everything"] = null,
): Promise<Catch | null> {
  const plan = script === null ? null : await planIn(script);
  return inChild({
    mutant: mutant?.name ?? null,
    seeds: plan === null ? seeds : [plan.seed],
    pins,
    plan,
    isWalk,
    isSearch,
    endMs,
    messagesMax,
    everything,
  });
}

/** Ends the child processes, which would otherwise keep this process alive. */
export function endHunting(): void {
  for (const child of idle.splice(0)) child.disconnect();
}

async function planIn(script: string): Promise<Plan> {
  const path = inProject("packages", "sim", "test", "scenarios", `${script}.txt`);
  const parsed = parseTranscript(await readFile(path, "utf8"));
  if (!parsed.ok) throw new RangeError(`${path}, ${parsed.error}`);
  return parsed.transcript.plan;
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
