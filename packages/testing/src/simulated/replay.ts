import { asMisuse, CliError } from "@bft/basics/cli-error";
import { harmOf } from "@bft/observe";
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
  if (mistake !== null)
    throw new CliError("bad-transcript", `${file}, line ${scriptLines[mistake.action]}: ${mistake.reason}`, 2);
  return {
    report,
    stale: misfit && { line: scriptLines[misfit.action] ?? 0, reason: misfit.reason },
    adapted,
    ignored: ignored && `line ${scriptLines[ignored.action]}: ${ignored.reason}`,
  };
}

/** An `unconfirmed` replay has no verdict, so it doesn't show that a saved finding is fixed. */
export function outcomeOf({
  report,
  stale,
}: Pick<TranscriptReplay, "report" | "stale">): "failed" | "passed" | "stale" | "unconfirmed" {
  if (report.violation !== null) return "failed";
  if (report.unconfirmed !== undefined) return "unconfirmed";
  return stale === null ? "passed" : "stale";
}

/** Why a replay has no verdict. Null if it has one. */
export function reasonOfReplay({ report, stale }: Pick<TranscriptReplay, "report" | "stale">): string | null {
  return report.unconfirmed ?? (stale && `from line ${stale.line} on: ${stale.reason}`);
}

/** True if a saved stall has no verdict. It might still be there, so the command must not succeed. */
export function isUnconfirmedStall({ violated }: Transcript, { unconfirmed }: SimulationReport): boolean {
  return unconfirmed !== undefined && violated !== null && harmOf(violated) === "stall";
}
