import path from "node:path";
import { counted } from "@bft/cluster/base/text";
import { sha256 } from "@bft/lies";
import { type Plan, writeTranscript } from "@bft/sim";
import { ResultsFolder } from "../sim/results.js";

/** One cause usually gives many such runs, so a command saves only the first ones. */
export const UNCONFIRMED_MAX = 10;

/** A run that looked wrong to a search, but in which the simulator has seen no violation. */
export type UnconfirmedRun = Readonly<{ plan: Plan; suspicion: string }>;

/** The same as a transcript, with a name for its file. */
export type UnconfirmedFile = Readonly<{ file: string; suspicion: string; transcript: string }>;

/** Collects the first unconfirmed runs of one thread. */
export class UnconfirmedRuns {
  readonly #waiting: UnconfirmedRun[] = [];
  #count = 0;

  readonly add = (plan: Plan, suspicion: string): void => {
    if (this.#count++ < UNCONFIRMED_MAX) this.#waiting.push({ plan, suspicion });
  };

  /** Those that were added since the last call. */
  take(): readonly UnconfirmedRun[] {
    return this.#waiting.splice(0);
  }
}

export function unconfirmedFile({ plan, suspicion }: UnconfirmedRun): UnconfirmedFile {
  const purpose = `unconfirmed: this run looked wrong (${suspicion}), but the simulator has seen no violation in it`;
  const transcript = writeTranscript({ purpose, plan, violated: null, trace: null });
  return { file: `unconfirmed-${sha256(transcript).slice(0, 8)}.txt`, suspicion, transcript };
}

/** Users copy all transcripts of a result to their findings, so the unconfirmed runs get a folder of their own. */
export function saveUnconfirmedIn(out: string, runs: readonly UnconfirmedRun[]): readonly Omit<UnconfirmedFile, "transcript">[] {
  if (runs.length === 0) return [];
  const folder = new ResultsFolder(path.join(out, "unconfirmed"));
  return runs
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
