import { asMisuse, CliError } from "@bft/basics/cli-error";
import { replayOf, type SimulationReport, type Transcript } from "@bft/sim";

/** The line of its file from which a script no longer applies. */
export type StaleScript = Readonly<{ line: number; reason: string }>;

/** The replay of a transcript. `adapted` says how the run differs from the file. */
export interface TranscriptReplay {
  readonly report: SimulationReport;
  readonly stale: StaleScript | null;
  readonly adapted: string | null;
  /** A warning about a field in the script that has no effect. */
  readonly ignored: string | null;
}

/** @param scriptLines the line in the file of each action, and of the end of faults */
export function replayed(file: string, transcript: Transcript, scriptLines: readonly number[]): TranscriptReplay {
  const { report, misfit, adapted, ignored, mistake } = asMisuse(() => replayOf(transcript), `${file}: `);
  if (mistake !== null) {
    const why = `${mistake.reason}; add that line above the script`;
    throw new CliError("bad-transcript", `${file}, line ${scriptLines[mistake.action]}: ${why}`, 2);
  }
  return {
    report,
    stale: misfit && { line: scriptLines[misfit.action] ?? 0, reason: misfit.reason },
    adapted,
    ignored: ignored && `line ${scriptLines[ignored.action]}: ${ignored.reason}`,
  };
}

export function outcomeOf({ report, stale }: TranscriptReplay): "failed" | "passed" | "stale" {
  if (report.violation !== null) return "failed";
  return stale === null ? "passed" : "stale";
}
