import { asMisuse } from "@bft/cluster/base/errors";
import { printable } from "@bft/cluster/base/text";
import { replayOf, type SimulationReport, type Transcript, uncheckedIn } from "@bft/sim";
import { type Line, span } from "../terminal/line.js";

/** The line of its file from which a script no longer applies. */
export type Stale = Readonly<{ line: number; reason: string }>;

/** The replay of a transcript. `adapted` says how the run differs from the file. */
export interface Replayed {
  readonly report: SimulationReport;
  readonly stale: Stale | null;
  readonly adapted: string | null;
  /** A warning about a field in the script that has no effect. */
  readonly ignored: string | null;
}

export const STALE_HINT = "a repair can end like this, but so can a change that leaves the bug in; only a new search tells which";

/** @param scriptLines the line in the file of each action, and of the end of faults */
export function replayed(file: string, transcript: Transcript, scriptLines: readonly number[]): Replayed {
  const { report, misfit, adapted, ignored } = asMisuse(() => replayOf(transcript), `${file}: `);
  return {
    report,
    stale: misfit && { line: scriptLines[misfit.action] ?? 0, reason: misfit.reason },
    adapted,
    ignored: ignored && `line ${scriptLines[ignored.action]}: ${ignored.reason}`,
  };
}

export function outcomeOf({ report, stale }: Replayed): "failed" | "passed" | "stale" {
  if (report.violation !== null) return "failed";
  return stale === null ? "passed" : "stale";
}

/** The fields of a verdict in JSON. */
export function outcomeFields(replay: Replayed) {
  return { outcome: outcomeOf(replay), stale: replay.stale, adapted: replay.adapted };
}

/** False if the replay is stale only because the check of its finding is missing. */
export function hasLeftScript(stale: Stale | null): boolean {
  return stale !== null && uncheckedIn(stale.reason) === null;
}

export function staleLine({ line, reason }: Stale): Line {
  if (uncheckedIn(reason) !== null) return [span("was not judged", "warn"), span(`: ${printable(reason)}`)];
  return [span("no longer applies", "warn"), span(` from line ${line} on: ${printable(reason)}`)];
}
