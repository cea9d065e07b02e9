import { missesFor, type Unmet, unexcused, unmetIn } from "@bft/basics/pass/judge";
import type { Observed } from "@bft/basics/pass/requirements";
import type { Exploration } from "@bft/testing/explore/protocol";
import { effortCounts } from "@bft/testing/report/effort";
import { flagOf } from "@bft/testing/runner/budget-text";
import { unjudgedText } from "@bft/testing/runner/unconfirmed";
import { engineCounts, protocolCounts } from "@bft/testing/simulated/observed";
import { programNamed } from "@bft/testing/user-code/custom-code";
import { hasSearched, shortfallIn } from "./lines.ts";

const BEYOND_THE_BOUND = "a decision lies beyond the bound, so raise --views";

/** What keeps a search of `bft sim explore` from passing, apart from a violation. */
export function unmetByExploration(searched: Exploration, failsIfShort: boolean): readonly Unmet[] {
  const { statistics, options, fixed, found, isComplete, isInterrupted } = searched;
  const program = programNamed(searched.plan.protocol);
  const hasBound = options.aloneMs !== undefined;
  const { hiddenState, brokenAssumption } = statistics.complete;
  const isUnfit = hiddenState !== undefined || brokenAssumption !== undefined;
  const unfinished = `the exhaustive search has not finished; ${statistics.whyNotComplete ?? `raise ${flagOf(searched.unit)}`}`;
  const search: Observed<"exploration"> = {
    subject: "exploration",
    counts: {
      runs: [{ seen: Number(hasSearched(searched)), why: `nothing was searched; raise ${flagOf(searched.unit)}` }],
      effort: effortCounts(shortfallIn(searched)),
      verdicts: missesFor([unjudgedText(searched.unconfirmed)], true),
      // A program has no exhaustive search, so all that it can do is to last for the budget.
      exhaustion: isUnfit || (program !== null && !hasBound) ? [] : [{ seen: Number(isComplete), why: unfinished }],
      assumptions: missesFor([isUnfit && `the exhaustive search proves nothing, because ${statistics.whyNotComplete}`]),
    },
  };
  // Within a bound, a replica that stops is the same as one whose messages never arrive.
  const usual = protocolCounts(statistics, hasBound ? { liars: options.liars } : options, searched.hasDecided);
  const decision = hasBound ? [{ seen: Number(searched.hasDecided || !isComplete), why: BEYOND_THE_BOUND }] : usual.decision;
  const subject: Observed =
    program === null
      ? { subject: "protocol", counts: { ...usual, decision } }
      : { subject: "engine", counts: { ...usual, ...engineCounts(program, statistics, { ...fixed, ...options }) } };
  const isAborted = found !== null || isInterrupted;
  return unexcused(unmetIn([search, subject], isAborted ? "aborted" : "whole"), failsIfShort && !isAborted);
}
