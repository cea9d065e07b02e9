import { asMisuse } from "@bft/cluster/base/errors";
import { sum } from "@bft/core";
import { harmOf } from "@bft/observe";
import { Campaign, type Finding, merged, type Route, type SearchOptions, type Survey } from "@bft/search";
import type { Pins, Plan } from "@bft/sim";
import { wholeRunsIn } from "../report/effort.js";
import type { Report } from "../report/stored.js";
import type { SearchThread, SteppedSearch } from "../runner/loop.js";
import { loadUserCode, unusedIn } from "../user-code/custom-code.js";
import type { UnusedCode } from "../user-code/simulated-module.js";
import { identified, type SimulatedFinding } from "./finding.js";

/** A saved finding whose script no longer applies. */
export type StaleFinding = Readonly<{ plan: Plan; route: Route | undefined }>;

/** What one thread of `bft test` is told. */
export type HuntOrder = Readonly<{ kind: "test"; pins: Pins; options: SearchOptions; stale: readonly StaleFinding[] }>;

/** What one thread has done so far. */
export type HuntNews = Readonly<{ survey: Survey; unused: UnusedCode | null; skipped: number }>;

export async function startHunt(
  { pins, options, stale }: HuntOrder,
  thread: SearchThread<SimulatedFinding>,
): Promise<SteppedSearch<HuntNews>> {
  await loadUserCode(pins);
  return huntOf(pins, options, stale, { ...thread, onFound: (finding) => thread.onFound(identified(finding)) });
}

/** The search of `bft test`, which goes on after each finding. */
export function huntOf(
  pins: Pins,
  options: SearchOptions,
  stale: readonly StaleFinding[],
  thread: SearchThread<Finding>,
): SteppedSearch<HuntNews> {
  const all = { ...options, leads: stale.flatMap(({ route }) => route ?? []), onUnconfirmed: thread.onUnconfirmed };
  const plans = stale.map(({ plan }) => plan);
  const campaign = asMisuse(() => new Campaign(pins, all, plans, thread.now), "the search: ");
  let hasFoundStall = false;
  function onFinding(finding: Finding): void {
    hasFoundStall ||= harmOf(finding.violation.checker) === "stall";
    thread.onFound(finding);
  }
  return {
    step: () => asMisuse(() => campaign.step(onFinding), "the search: "),
    progress: () => ({ survey: campaign.survey, unused: unusedIn(pins.protocol), skipped: campaign.repeats.skipped }),
    stalling: () => (hasFoundStall ? [] : campaign.stalling),
  };
}

export const USUAL_BOUND = { views: 2, timeouts: 2 };

export function triedIn(progress: readonly HuntNews[]): Report["tried"] {
  const survey = merged(progress.map((each) => each.survey));
  const { viewByView, complete } = survey;
  return {
    views: viewByView?.views ?? 0,
    runs: wholeRunsIn(survey),
    unexamined: sum(progress, ({ skipped }) => skipped),
    unconfirmed: complete.unconfirmed + (viewByView?.unconfirmed ?? 0),
  };
}
