import { bft } from "@bft/basics/commands";
import { ClusterError } from "@bft/basics/errors";
import type { KillOptions } from "@bft/basics/faults";
import { counted } from "@bft/basics/format";
import { groupBy, listed } from "@bft/core";
import { type Discarded, SPARING_REASONS } from "@bft/nodes/faults";
import { keepSpared, type Lineage, type SparedFiles } from "@bft/replica";
import type { CheckReport } from "../check/report.ts";
import { filesNamed, sparedNamed } from "../folder/spared-text.ts";
import type { Killed } from "./interface.ts";

const NAMED_MAX = 3;

/** The steps of a power failure of one replica. */
export interface PowerSteps {
  /** Throws if the replica is down, or cannot be tracked. */
  isTracked(replica: number): Promise<boolean>;
  kill(replica: number): Promise<Killed>;
  discard(replica: number): Discarded;
}

/** Discarding takes time, so it begins only after all kills. Otherwise, the last replica could still sync. */
export async function failPower(
  cluster: Lineage,
  replicas: readonly number[],
  { at }: KillOptions,
  steps: PowerSteps,
): Promise<readonly Killed[]> {
  // Each replica would wait for its own moment, and the first one could run again before the last has come.
  if (at !== undefined && replicas.length > 1)
    throw new ClusterError(
      "refused",
      "a power failure hits all its replicas at once, so only that of a single one can wait for a moment",
    );
  const tracked = await Promise.all(replicas.map(steps.isTracked));
  const untracked = replicas.filter((_, index) => !tracked[index]).join();
  if (untracked !== "")
    throw new ClusterError(
      "not-now",
      `--power-failure needs tracked writes; first use: ${bft`restart ${untracked} --track-writes`}`,
    );
  const kills = replicas.map(steps.kill);
  const killed = (await Promise.allSettled(kills)).flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  const outcomes = killed.map((each) => ({ ...each, discarded: steps.discard(each.replica) }));
  for (const { replica, discarded } of outcomes) keepSpared(cluster, { replica, files: discarded.spared });
  await Promise.all(kills);
  return outcomes;
}

/** Adds the files that power failures have spared, because the verdict doesn't cover them. */
export function withSpared<Report extends object>(
  spared: readonly SparedFiles[],
  report: Report,
): Report & Pick<CheckReport, "spared"> {
  return spared.length === 0 ? report : { ...report, spared };
}

/** Such as `it has lost 52 unsynced bytes in "data/log"`. */
export function discardedText({ bytes, files, spared, whySpared }: Discarded): string {
  const what = bytes === 0 ? "an unsynced change of size" : counted(bytes, "unsynced byte");
  const lost = files.length === 0 ? "it has lost nothing" : `it has lost ${what} in ${filesNamed(files, NAMED_MAX)}`;
  const byReason = groupBy(spared, (file) => SPARING_REASONS[whySpared[file] ?? "untraced"]);
  const named = [...byReason].map(([why, same]) => `${sparedNamed(same)} (${why})`);
  return named.length === 0 ? lost : `${lost}; the power failure has spared ${listed(named)}`;
}
