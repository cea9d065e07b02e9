import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * What ends. `one`: the first of the victims that gets to the chosen change. `all`: each replica before its own such change, and then the
 * command. `cut`: everything at the same moment (rehearsal.ts). `command`: only the operator's command.
 */
export const KILLS = ["one", "all", "cut", "command"] as const;
export type Kill = (typeof KILLS)[number];

/** When the processes of a trial end. */
export interface Plan {
  /** Null in a rehearsal. */
  readonly kill: Kill | null;
  /** A regular expression for the victims. Replicas from before the step are r0, r1, …, those that it starts n0, n1, …, and others `command`. */
  readonly victims: string;
  /** The kinds of changes that the victims make, in their order. */
  readonly points: readonly string[];
  /**
   * A victim ends before its first change of this kind. If all replicas must end, but one skips this kind, it ends before its next change. In a plan
   * without points, this is a regular expression for the change.
   */
  readonly at: number | string;
  /** True if writing to a log also counts as a change. */
  readonly countsWrites: boolean;
}

/** A change to the disk, by one process of the trial. */
export interface Change {
  readonly actor: string;
  readonly text: string;
  /** The process that ends before the change, if it does. */
  readonly pid: number;
}

/** The files through which a trial and its processes speak. */
export const filesIn = (home: string) => ({
  plan: join(home, "plan.json"),
  changes: join(home, "changes"),
  crashes: join(home, "crashes"),
});

/** From now on, the processes follow the plan. */
export function writePlan(home: string, plan: Plan): void {
  const file = filesIn(home).plan;
  writeFileSync(`${file}.new`, JSON.stringify(plan));
  renameSync(`${file}.new`, file);
}

export function changesIn(file: string): readonly Change[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, "utf8").trim().split("\n");
  return lines.map((line) => {
    const [actor = "", text = "", pid = ""] = line.split("\t");
    return { actor, text, pid: Number(pid) };
  });
}

/** Changes that differ only in numbers and keys are of the same kind. */
export function kindOf(text: string): string {
  return text.replaceAll(/[0-9a-f]{8,}/g, "H").replaceAll(/\d+/g, "N");
}

/** Returns the kinds of changes that these actors make, in their order. */
export function pointsOf(changes: readonly Change[], actors: string): readonly string[] {
  return [...new Set(changes.filter(({ actor }) => isAmong(actor, actors)).map(({ text }) => kindOf(text)))];
}

export function isChosen({ kill, points, at }: Plan, text: string): boolean {
  if (typeof at === "string") return new RegExp(at).test(text);
  const place = points.indexOf(kindOf(text));
  return place === at || (kill === "all" && place > at);
}

export function isAmong(actor: string, actors: string): boolean {
  return new RegExp(`^(?:${actors})$`).test(actor);
}
