import path from "node:path";
import { Worker } from "node:worker_threads";
import type { Cluster } from "../cluster/cluster.js";
import { reasonOf } from "../command-line/errors.js";
import { answerOf } from "../command-line/worker.js";
import type { Command, DrawnChart } from "./state.js";

type ChartCommand = Omit<Extract<Command, { kind: "chart" }>, "kind">;
export type ChartRequest = ChartCommand & { readonly dir: string };

export type ChartAnswer = DrawnChart["result"];

/** The thread's memory limit. Even the largest cluster's traces need less. */
const MEGABYTES_MAX = 1024;
/** The thread ends after this much idle time, to free its memory. */
const IDLE_MS = 15_000;

/** Draws charts in a separate thread. Call `draw` again only after the previous chart is ready. */
export function chartDrawer({ dir, replicaCommand }: Cluster) {
  const [program = ""] = replicaCommand;
  const file = path.join(path.dirname(program), "chart-worker.js");
  let thread: Worker | null = null;
  let idle: NodeJS.Timeout | undefined;

  /** Stops the thread. Otherwise, the thread would keep the process alive. */
  async function close(): Promise<void> {
    clearTimeout(idle);
    const ending = thread;
    thread = null;
    await ending?.terminate();
  }

  /** Never rejects. */
  async function draw({ seq, newest, columns }: ChartCommand): Promise<DrawnChart> {
    const beganMs = Date.now();
    clearTimeout(idle);
    thread ??= new Worker(file, { resourceLimits: { maxOldGenerationSizeMb: MEGABYTES_MAX } });
    const result = await answerOf<ChartAnswer>(thread, { dir, seq, newest, columns } satisfies ChartRequest).catch((error) => {
      thread = null;
      return { ok: false, why: `the chart cannot be drawn: ${reasonOf(error)}` } as const;
    });
    idle = setTimeout(() => void close(), IDLE_MS);
    return { seq, columns, atMs: Date.now(), tookMs: Date.now() - beganMs, result };
  }

  return { draw, close };
}
