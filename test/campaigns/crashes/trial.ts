import { setTimeout } from "node:timers/promises";
import { reasonOf } from "@bft/basics/errors";
import { problemsOf } from "./judge.ts";
import { type Change, changesIn, filesIn, type Kill, type Plan, writePlan } from "./plan.ts";
import { Scene } from "./scene.ts";
import type { Step } from "./step.ts";

const LOOK_MS = 50;
/** The replicas can still be busy when the command has ended. */
const QUIET_MS = 1_000;
/** Replicas that need those that have crashed get no further. */
const STUCK_MS = 3_000;

export interface Outcome {
  /** The changes before which a process has crashed. */
  readonly crashes: readonly Change[];
  readonly problems: readonly string[];
  /** What is worth knowing, but no problem. */
  readonly notes: readonly string[];
}

/** Runs one step. Processes crash as planned. Then everything is restarted, and judged. */
export async function tryOut(step: Step, plan: Plan & { readonly kill: Kill }): Promise<Outcome> {
  const scene = await Scene.open();
  const found = () => changesIn(filesIn(scene.home).crashes);
  return closing(scene, found, async () => {
    await step.begin(scene);
    writePlan(scene.home, plan);
    const { code, stderr } = await changed(scene, step, plan.kill);
    await settled(scene);
    const crashes = found();
    if (crashes.length === 0) return { problems: [], notes: [] };
    const notes = code !== 0 && plan.kill === "one" ? [`the command failed: ${lastLine(stderr)}`] : [];
    scene.calm();
    const needed = plan.kill === "one" ? crashes.map(({ actor }) => Number(actor.slice(1))) : [];
    const judged = await restarted(scene, step, plan.kill, needed);
    return { ...judged, notes: [...notes, ...judged.notes] };
  });
}

/** Carries out a trial, and closes its scene. After a failure, the files stay, because they show the reason. */
export async function closing(
  scene: Scene,
  crashes: () => readonly Change[],
  trial: () => Promise<Omit<Outcome, "crashes">>,
): Promise<Outcome> {
  const { problems, notes } = await trial().catch((error: unknown) => ({ problems: [reasonOf(error)], notes: [] }));
  const outcome = { crashes: crashes(), problems };
  if (problems.length === 0) {
    await scene.close();
    return { ...outcome, notes };
  }
  await scene.leave();
  return { ...outcome, notes: [...notes, `files: ${scene.home}`] };
}

/** Restarts what is down, and judges the cluster. `needed` are replicas that must help. */
export async function restarted(
  scene: Scene,
  step: Step,
  kill: Kill,
  needed: readonly number[],
): Promise<Pick<Outcome, "problems" | "notes">> {
  const { code, stderr } = (await step.restart(scene, kill)) ?? { code: 0, stderr: "" };
  const failure = code === 0 ? [] : [`restart: ${lastLine(stderr)}`];
  const notes = stderr.split("\n").filter((line) => /\breplicas? \d/.test(line) && !failure.join().includes(line));
  return { problems: [...failure, ...(await problemsOf(scene, step.data, needed))], notes };
}

/** Carries out the step. If all replicas end, so does the command, because it would wait for them. */
async function changed(scene: Scene, step: Step, kill: Kill): ReturnType<Step["change"]> {
  let isOver = false;
  const change = step.change(scene, kill).finally(() => {
    isOver = true;
  });
  for (let sinceMs = 0; kill === "all" && !isOver && sinceMs < STUCK_MS; await setTimeout(LOOK_MS)) {
    if (!scene.hasCrashed) continue;
    sinceMs += LOOK_MS;
    if (scene.running().length === 0) break;
  }
  if (kill === "all") await scene.killAll();
  return change;
}

/** Resolves after a crash, or when no process changes anything any more. */
export async function settled(scene: Scene): Promise<void> {
  const count = () => changesIn(filesIn(scene.home).changes).length;
  for (let last = -1; !scene.hasCrashed && last !== count();) {
    last = count();
    await setTimeout(QUIET_MS);
  }
}

export function lastLine(text: string): string {
  return text.trim().split("\n").at(-1) ?? "";
}
