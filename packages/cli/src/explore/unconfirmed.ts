import path from "node:path";
import { counted } from "@bft/basics/format";
import { truthy } from "@bft/core";
import type { UnconfirmedFile } from "@bft/testing/folder/files";
import { firstDoubts, type UnconfirmedRun } from "@bft/testing/runner/unconfirmed";
import { unconfirmedFile } from "@bft/testing/simulated/transcripts";
import { ResultsFolder } from "../sim/results.ts";

/** Users copy all transcripts of a result to their findings, so the unconfirmed runs get a folder of their own. */
export function saveUnconfirmedIn(out: string, runs: readonly UnconfirmedRun[]): readonly Omit<UnconfirmedFile, "transcript">[] {
  if (runs.length === 0) return [];
  const folder = new ResultsFolder(path.join(out, "unconfirmed"));
  return firstDoubts(runs)
    .map(unconfirmedFile)
    .map(({ file, transcript, ...doubt }) => ({ file: folder.write(file, transcript), ...doubt }));
}

/**
 * What such runs mean, and a text for each saved one.
 * @param total how many runs the searches have counted. Only some of those are saved
 */
export function unconfirmedTexts(total: number, saved: readonly Omit<UnconfirmedFile, "transcript">[]): readonly string[] {
  const textOf = ({ file, suspicion }: (typeof saved)[number]) => `${file} (${suspicion})`;
  const unjudged = saved.filter((run) => run.unjudged !== undefined);
  const refuted = saved.filter((run) => run.unjudged === undefined);
  const count = Math.max(total - unjudged.length, refuted.length);
  const meaning =
    "That is no finding, but can be a near miss of one, a variable outside of remember(), code that doesn't always do the same, or a bug of bft";
  return truthy([
    unjudged.length > 0 && `${counted(unjudged.length, "run")} got no verdict. That is no finding, and no pass`,
    ...unjudged.map(textOf),
    count > 0 && `${counted(count, "run")} looked wrong to the search, but the simulator has seen no violation. ${meaning}`,
    ...refuted.map(textOf),
  ]);
}
