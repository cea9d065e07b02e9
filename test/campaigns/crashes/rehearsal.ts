import { reasonOf } from "@bft/basics/errors";
import { problemsOf } from "./judge.ts";
import { type Change, changesIn, filesIn, kindOf, writePlan } from "./plan.ts";
import { Scene } from "./scene.ts";
import type { Step } from "./step.ts";
import { closing, lastLine, type Outcome, restarted, settled } from "./trial.ts";

/**
 * One step without crashes. It lists all changes to the disk, and keeps a copy of the disk from before each kind of change. If everything ends at the
 * same moment, for example because the power fails, such a copy is what is left.
 */
export class Rehearsal {
  readonly changes: readonly Change[];
  /** What is wrong even without a crash. */
  readonly problems: readonly string[];
  readonly #scene: Scene;
  readonly #step: Step;

  private constructor(scene: Scene, step: Step, changes: readonly Change[], problems: readonly string[]) {
    this.#scene = scene;
    this.#step = step;
    this.changes = changes;
    this.problems = problems;
  }

  static async of(step: Step): Promise<Rehearsal> {
    const scene = await Scene.open();
    const found = await rehearse(scene, step).catch((error: unknown) => ({ changes: [], problems: [reasonOf(error)] }));
    // The copies use the same ports.
    await scene.killAll();
    return new Rehearsal(scene, step, found.changes, found.problems);
  }

  /** Continues after everything has ended just before the first change that `isMeant` chooses. Only one such cluster can run at a time. */
  async cutBefore(isMeant: (change: Change) => boolean): Promise<Outcome> {
    const change = this.changes.find(isMeant);
    const first = this.changes.findIndex((each) => change !== undefined && kindOf(each.text) === kindOf(change.text));
    if (change === undefined) return { crashes: [], problems: [], notes: [] };
    const scene = await this.#scene.before(first);
    return closing(
      scene,
      () => [change],
      () => restarted(scene, this.#step, "cut", []),
    );
  }

  close(): Promise<void> {
    return this.#scene.close();
  }
}

async function rehearse(scene: Scene, step: Step): Promise<Pick<Rehearsal, "changes" | "problems">> {
  await step.begin(scene);
  writePlan(scene.home, { kill: null, victims: "", points: [], at: 0, countsWrites: step.countsWrites ?? false });
  const { code, stderr } = await step.change(scene, null);
  await settled(scene);
  const changes = changesIn(filesIn(scene.home).changes);
  scene.calm();
  const problems = code === 0 ? [] : [`the command failed: ${lastLine(stderr)}`];
  return { changes, problems: [...problems, ...(await problemsOf(scene, step.data, []))] };
}
