import { counted, timeSpan } from "@bft/basics/format";
import { type SearchBudget, stopwatch } from "../runner/clock.ts";
import type { SubjectReplay } from "./subject.ts";

// Real processes don't repeat a run, and neither does an application that iterates over a map. So one replay without a
// failure doesn't show that such a finding is fixed. Its file therefore says how often it showed when it was repeated,
// and a replay makes so many runs that a bug with this record would hardly survive them all.
//
// Three of three is no certainty, so the chance of showing is not simply the share. Each run gets the chance from
// Laplace's rule of succession, (shown + 1) / (runs + 2), counting the replay's earlier runs as well. The run that
// has discovered the finding doesn't count, because the search has picked it out of many.

/** How often a finding was repeated, and how often it showed. */
export type Luck = Readonly<{ runs: number; shown: number }>;

/** A replay calls a finding fixed once an unfixed one would have escaped it with at most this chance. */
const ESCAPE_CHANCE_MAX = 0.01;
/** What counts for a finding whose file has no record, such as one of 0.14.0. */
export const ASSUMED_LUCK = {
  exactChain: { runs: 3, shown: 3 },
  varyingChain: { runs: 10, shown: 2 },
  scenario: { runs: 3, shown: 2 },
} as const satisfies Record<string, Luck>;

const REPLAYS_MS = 300_000;
/** With a budget of work, no clock may decide, so only this ends the runs. */
const RUNS_MAX = 500;

/** The runs without a failure after which a finding counts as fixed. More than `RUNS_MAX` are never made. */
export function runsNeeded({ runs, shown }: Luck): number {
  let needed = 0;
  for (let escapes = 1; escapes > ESCAPE_CHANCE_MAX && needed <= RUNS_MAX; needed++)
    escapes *= 1 - (shown + 1) / (runs + needed + 2);
  return needed;
}

export function replaysMsFor({ unit }: SearchBudget, typedMs = 0): number {
  return unit === "work" ? Number.POSITIVE_INFINITY : Math.max(REPLAYS_MS, typedMs);
}

/** One run of a saved finding. A `doubt` says why it has not put the finding to the test. */
export type LuckyRun<F> = Readonly<{ finding: F } | { doubt: string | null }>;

/** After so many runs, a finding that none has put to the test is stale. */
const DOUBTS_MAX = 3;

/** Plays a finding until it shows, until luck is unlikely, or for `withinMs`. `play` gets the run's number, from 1. */
export async function replayUntilSure<F>(
  luck: Luck,
  withinMs: number,
  play: (run: number, needed: number) => Promise<LuckyRun<F>>,
): Promise<SubjectReplay<F>> {
  const needed = runsNeeded(luck);
  const usedMs = stopwatch("clock");
  let clean = 0;
  for (let run = 1; clean < needed && run <= RUNS_MAX && (clean === 0 || usedMs() < withinMs); run++) {
    const result = await play(run, needed);
    if ("finding" in result) return { outcome: "failed", reason: null, finding: result.finding };
    if (result.doubt === null) clean += 1;
    else if (clean === 0 && run === DOUBTS_MAX) return { outcome: "stale", reason: `here: ${result.doubt}` };
  }
  if (clean >= needed) return { outcome: "passed", reason: null };
  const record = `it counts as showing in ${luck.shown} of ${counted(luck.runs, "run")}`;
  const longer =
    needed > RUNS_MAX || !Number.isFinite(withinMs)
      ? ""
      : `allow about ${timeSpan((usedMs() * needed) / clean)} with --budget, or `;
  const enough = needed > RUNS_MAX ? `even ${RUNS_MAX} runs are too few` : `only ${needed} runs make luck unlikely`;
  const advice = `${longer}delete the file if you trust the fix`;
  return { outcome: "not-shown", reason: `did not show in ${counted(clean, "run")}, but ${record}, so ${enough}; ${advice}` };
}
