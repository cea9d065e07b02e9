import path from "node:path";
import { counted } from "@bft/cluster/base/text";
import type { UnconfirmedFile } from "@bft/testing/folder/files";
import { UNCONFIRMED_MAX, type UnconfirmedRun } from "@bft/testing/runner/loop";
import { unconfirmedFile } from "@bft/testing/simulated/transcripts";
import { ResultsFolder } from "../sim/results.js";

/** Users copy all transcripts of a result to their findings, so the unconfirmed runs get a folder of their own. */
export function saveUnconfirmedIn(out: string, runs: readonly UnconfirmedRun[]): readonly Omit<UnconfirmedFile, "transcript">[] {
  if (runs.length === 0) return [];
  const folder = new ResultsFolder(path.join(out, "unconfirmed"));
  return runs
    .slice(0, UNCONFIRMED_MAX)
    .map(unconfirmedFile)
    .map(({ file, transcript, suspicion }) => ({ file: folder.write(file, transcript), suspicion }));
}

/** What such runs mean, and then a text for each saved one. */
export function unconfirmedTexts(repeated: number, saved: readonly Omit<UnconfirmedFile, "transcript">[]): readonly string[] {
  const count = Math.max(repeated, saved.length);
  if (count === 0) return [];
  const meaning = "That is no finding, but can be a near miss of one, code that doesn't always do the same, or a bug of bft";
  return [
    `${counted(count, "run")} looked wrong to the search, but the simulator has seen no violation. ${meaning}`,
    ...saved.map(({ file, suspicion }) => `${file} (${suspicion})`),
  ];
}
