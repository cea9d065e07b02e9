import { replicasNamed } from "@bft/basics/format";
import { type CheckLine, line, orUnknown, violated } from "../report.ts";

/** The exit code by which the command of `--invariant` says that the state is wrong. */
export const BROKEN = 1;

/** One run of the user's command. `ending` is an exit code, or says why there is none. */
export type InvariantRun = Readonly<{ ending: number | string; output: string }>;

/** The runs for one replica. There is a second one only if the first has ended with exit code 1. */
export type InvariantRuns = Readonly<{ replica: number; runs: readonly InvariantRun[] }>;

/** A command that reads several values can see a block arrive between them. So it must fail twice in a row. */
export function judgeInvariant(results: readonly InvariantRuns[]): CheckLine {
  if (results.length === 0) return orUnknown(line("invariant", "nothing"), "no honest replica answers");
  const lasts = results.flatMap(({ replica, runs }) => runs.slice(-1).map((run) => ({ replica, ...run, count: runs.length })));
  const retried = lasts.filter(({ count, ending }) => count > 1 && ending === 0);
  const note = retried.length === 0 ? "" : `; for ${replicasNamed(retried)}, only at the second attempt`;
  const checked = line("invariant", `your command, for ${replicasNamed(results)}${note}`);
  const broken = lasts.filter(({ ending, count }) => ending === BROKEN && count > 1);
  if (broken[0] !== undefined) {
    const reason = broken[0].output || "the command has printed nothing";
    return violated(checked, `at replica ${broken[0].replica}: ${reason}`, { replicas: broken.map(({ replica }) => replica) });
  }
  const failed = lasts.find(({ ending }) => ending !== 0);
  if (failed === undefined) return checked;
  const how = typeof failed.ending === "number" ? `exit code ${failed.ending}` : failed.ending;
  return orUnknown(
    checked,
    `for replica ${failed.replica}, the command has ended with ${how}${failed.output && `: ${failed.output}`}`,
  );
}
