import { readFileSync } from "node:fs";
import { type Change, KILLS, type Kill, type Plan, pointsOf } from "./plan.ts";
import type { Step } from "./step.ts";
import type { Outcome } from "./trial.ts";

/** One kill at each of several points. */
export interface Series extends Pick<Plan, "victims" | "points"> {
  readonly step: string;
  readonly kill: Kill;
}

export interface Trial extends Series {
  readonly at: number;
}

/** Returns all trials of a step, after a dry run. Leaves out most changes to temporary files, unless `every` is true. */
export function seriesOf(name: string, { alone }: Step, changes: readonly Change[], every: boolean): readonly Series[] {
  const series = [
    ...alone.map((victims) => ({ kill: "one", victims }) as const),
    { kill: "all", victims: String.raw`[rn]\d+` },
    { kill: "cut", victims: ".+" },
    // If no replica has run before, the command works alone, and its end is the end of everything.
    ...(changes.some(({ actor }) => actor.startsWith("r")) ? [{ kill: "command", victims: "command" } as const] : []),
  ] as const;
  return series
    .map((each) => {
      const points = pointsOf(changes, each.victims);
      return { step: name, ...each, points: every ? points : withoutTemporary(points) };
    })
    .filter(({ points }) => points.length > 0);
}

/**
 * Many files and folders first have a longer name, such as `state.new`, and get the final one when they are complete. Before that, they are only a leftover
 * after a crash. So one crash suffices, just before the file is renamed.
 */
function withoutTemporary(points: readonly string[]): readonly string[] {
  const temporary = points.flatMap((point) => {
    const [, from = "", to = ""] = /^rename (\S+) -> (\S+)$/.exec(point) ?? [];
    return from !== to && from.startsWith(to) ? from : [];
  });
  return points.filter((point) => {
    const path = point.split(" ").at(-1) ?? "";
    return !temporary.some((each) => path === each || path.startsWith(`${each}/`));
  });
}

/** The parts of a line are separated by two spaces, because the paths of changes contain single ones. */
const GAP = "  ";
const BAR = " | ";

export function nameOf({ step, kill, victims, points, at }: Trial): string {
  return [step, kill, victims, points[at]].join(GAP);
}

export function planLine({ step, kill, victims, points }: Series): string {
  return ["plan", step, kill, victims, points.join(BAR)].join(GAP);
}

export function resultLine(trial: Trial, { crashes, problems, notes }: Outcome, seconds: number): string {
  const verdict = problems.length > 0 ? "FAIL" : crashes.length > 0 ? "ok" : "none";
  const [first] = crashes;
  return [
    verdict,
    nameOf(trial),
    `${seconds.toFixed(1)} s`,
    first === undefined ? "" : `${first.actor}: ${first.text}`,
    problems.join(BAR),
    notes.length === 0 ? "" : `(${notes.join(BAR)})`,
  ]
    .filter((part) => part !== "")
    .join(GAP);
}

/** What an earlier run has printed. */
export interface Log {
  readonly series: readonly Series[];
  /** The names of all trials, with their verdicts. */
  readonly verdicts: ReadonlyMap<string, string>;
}

export function readLog(files: string): Log {
  const lines = files.split(",").flatMap((file) => readFileSync(file, "utf8").split("\n"));
  const parts = lines.map((line) => line.split(GAP));
  const series = parts.flatMap(([verdict, step = "", kill, victims = "", points = ""]) =>
    verdict === "plan" ? [{ step, kill: KILLS.find((each) => each === kill) ?? "one", victims, points: points.split(BAR) }] : [],
  );
  const results = parts.filter(([verdict = ""]) => ["ok", "FAIL", "none"].includes(verdict));
  return { series, verdicts: new Map(results.map(([verdict = "", ...rest]) => [rest.slice(0, 4).join(GAP), verdict])) };
}
