import { range, truthy } from "@bft/core";
import { inProject } from "../../test/support/project.ts";
import { figure, median, type Row, rangeText, row, type Section } from "../report.ts";
import type { Settings } from "../settings.ts";
import { WAITS, type Wait } from "../waits/table.ts";
import { UserShell } from "../waits/user-shell.ts";

const ABOUT =
  "Each figure is the median of several runs of ./bft, with the default settings unless the row names others. A time is measured from the start of the command. The first run fills the caches, and doesn't count unless a run takes several seconds.";

export async function waits({ before, protocol, isQuick, progress, rows: wanted }: Settings): Promise<Section> {
  const chosen = WAITS.filter(({ what }) => wanted === null || what.includes(wanted));
  const rows: Row[] = [];
  const changes: string[] = [];
  for (const [index, wait] of chosen.entries()) {
    progress(index + 1, chosen.length, wait.what);
    const clones = truthy([inProject(), before]);
    const [ours = [], theirs] = await inTurns({ ...wait, ...(isQuick && { runs: 1 }) }, clones, protocol);
    rows.push(row(wait.what, median(ours), wait.unit ?? "s"));
    if (theirs === undefined) continue;
    const ratios = ours.map((value, run) => value / (theirs[run] ?? Number.NaN));
    changes.push(
      `${wait.what}: × ${figure(median(ratios))} (${rangeText(ratios)}) of ${figure(median(theirs))} ${wait.unit ?? "s"}`,
    );
  }
  return { title: "How long you wait", about: ABOUT, rows, changes };
}

/** The figures of each clone. The order changes with each run, so that no clone always meets the same leftovers. */
async function inTurns(wait: Wait, clones: readonly string[], protocol: string): Promise<readonly (readonly number[])[]> {
  await using cleanUp = new AsyncDisposableStack();
  const contenders: Readonly<{ shell: UserShell; figures: number[] }>[] = [];
  for (const clone of clones) {
    const shell = cleanUp.use(await UserShell.open(clone, protocol));
    await wait.prepare?.(shell);
    if (!wait.isLong) await wait.measure(shell);
    contenders.push({ shell, figures: [] });
  }
  for (const run of range(wait.runs))
    for (const { shell, figures } of run % 2 === 0 ? contenders : contenders.toReversed())
      figures.push(await wait.measure(shell));
  return contenders.map(({ figures }) => figures);
}
