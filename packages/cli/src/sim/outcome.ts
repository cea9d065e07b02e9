import { printable } from "@bft/basics/format";
import { type SimulationReport, uncheckedIn } from "@bft/sim";
import { outcomeOf, type StaleScript, type TranscriptReplay } from "@bft/testing/simulated/replay";
import { type Line, span } from "../terminal/line.ts";

export const STALE_HINT =
  "a fix can make a transcript stale, but so can a change that leaves the bug in; only a new search tells which";

/** The fields of a verdict in JSON. */
export function outcomeFields(replay: TranscriptReplay) {
  return { outcome: outcomeOf(replay), stale: replay.stale, adapted: replay.adapted };
}

/** False if the replay is stale only because the check of its finding is missing. */
export function hasLeftScript(stale: StaleScript | null): boolean {
  return stale !== null && uncheckedIn(stale.reason) === null;
}

/** For a run without a violation. Null if it has passed, and has followed its script. */
export function doubtLine({ unconfirmed }: SimulationReport, stale: StaleScript | null): Line | null {
  if (unconfirmed !== undefined) return [span("unconfirmed", "warn"), span(`: ${printable(unconfirmed)}`)];
  return stale && staleLine(stale);
}

export function staleLine({ line, reason }: StaleScript): Line {
  if (uncheckedIn(reason) !== null) return [span("was not judged", "warn"), span(`: ${printable(reason)}`)];
  return [span("no longer applies", "warn"), span(` from line ${line} on: ${printable(reason)}`)];
}
