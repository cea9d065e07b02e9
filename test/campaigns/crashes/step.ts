import type { CommandResult } from "../../support/warm-program.ts";
import type { Kill } from "./plan.ts";
import type { Scene } from "./scene.ts";

/** A step in the life of a cluster, during which processes crash. */
export interface Step {
  /** What happens before. Nothing crashes yet. */
  readonly begin: (scene: Scene) => Promise<unknown>;
  readonly change: (scene: Scene, kill: Kill | null) => Promise<CommandResult>;
  /** Starts everything that is down, as a user would. */
  readonly restart: (scene: Scene, kill: Kill) => Promise<CommandResult | null>;
  /** Operations, and their results after the step. */
  readonly data: Readonly<Record<string, string>>;
  /** Who crashes alone, each as a regular expression. */
  readonly alone: readonly string[];
  /** True if writing to a log counts as a change. */
  readonly countsWrites?: boolean;
}

export const DATA = { "get a": "1", "get b": "2" } as const;

export async function fill(scene: Scene): Promise<void> {
  await scene.submit("set a 1", "set b 2");
}
