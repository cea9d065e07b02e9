import { listed, truthy } from "@bft/core";
import { protocolNamed, wordsOf } from "@bft/core/protocols";
import type { Finding, Plan, Progress, SearchOptions, Survey } from "@bft/sim";
import { type Line, span } from "../terminal/line.js";
import { compact, counted, timeSpan } from "../terminal/text.js";

/** What a search has done. `plan` is its smallest cluster. */
export interface Searched {
  readonly survey: Survey;
  readonly plan: Plan;
  readonly options: SearchOptions;
  /** Everything within the bound has been tried. */
  readonly isComplete: boolean;
  readonly isInterrupted: boolean;
  readonly elapsedMs: number;
  /** Of all threads together. */
  readonly processorMs: number;
}

/** @param latest null once the complete search has ended */
export function progressText({ viewByView, randomRuns, whyNotComplete }: Survey, latest: Progress | null): string {
  const states = latest && `${compact(latest.replicaStates)} states of single replicas, ${compact(latest.states)} of the cluster`;
  return truthy([
    viewByView !== null && viewByView.views > 0 && `${compact(viewByView.views)} views played`,
    randomRuns > 0 && `${compact(randomRuns)} random runs`,
    latest !== null && latest.replicaStates > 0 && whyNotComplete === null && `${counted(latest.views + 1, "view")}: ${states}`,
  ]).join(" · ");
}

export function cycleText({ plan, cycle }: Finding): string | null {
  const { view } = wordsOf(plan.protocol);
  return (
    cycle &&
    `It is a cycle: the replicas enter ${view} ${cycle.to} with the same memory as ${view} ${cycle.from}, apart from the numbers.`
  );
}

export function timeText({ elapsedMs, processorMs }: Pick<Searched, "elapsedMs" | "processorMs">): string {
  return `${timeSpan(elapsedMs)} on the clock, ${timeSpan(processorMs)} of processor time`;
}

/** The verdict of a search that has found nothing. */
export function closingLines(searched: Searched): readonly Line[] {
  const { survey, isComplete, isInterrupted } = searched;
  const unconfirmed = survey.complete.unconfirmed + (survey.viewByView?.unconfirmed ?? 0);
  const hasBound = survey.whyNotComplete === null;
  const reservation = isInterrupted ? "interrupted" : !isComplete && hasBound && "the time was not enough for the bound";
  const verdict =
    reservation === false ? [span("no violation found", "good")] : [span(reservation, "warn"), span(": no violation found")];
  const row = (name: string, text: string): Line => [span(`  ${name.padEnd(15)}`, "dim"), span(text)];
  return truthy([
    [...verdict, span(` in ${timeText(searched)}`)],
    row("complete", completeText(searched)),
    row("sampled", sampledTexts(searched).join("; ") || "nothing"),
    row("not looked at", unseenTexts(searched).join("; ")),
    unconfirmed > 0 && [span(`${counted(unconfirmed, "run")} looked wrong, but the simulator could not repeat them`, "warn")],
  ]);
}

function completeText({ survey: { complete, whyNotComplete }, options, plan }: Searched): string {
  const { views, states, liars } = complete;
  if (views === 0) return whyNotComplete === null ? "nothing" : `nothing, because ${whyNotComplete}`;
  const { timeouts = views } = options.bound ?? {};
  const timers = timeouts === 0 ? " without timers" : ` with timers only in ${counted(timeouts, "view")}`;
  const cluster = `${counted(plan.replicas, "replica")} with ${counted(liars[0]?.length ?? 0, "liar")}`;
  return `safety within ${counted(views, "view")}${timeouts < views ? timers : ""}, for ${cluster}: ${counted(states, "state")}`;
}

function sampledTexts({ survey: { complete, viewByView, randomRuns, slowRuns } }: Searched): readonly string[] {
  const { states, deadEnds, continued } = complete;
  const from = continued.deadEnds + continued.others;
  const ends = deadEnds === 0 ? "none is a dead end" : `among them ${continued.deadEnds} of ${counted(deadEnds, "dead end")}`;
  return truthy([
    from > 0 && `liveness from ${from} of these ${compact(states)} states (${ends})`,
    viewByView !== null &&
      viewByView.views > 0 &&
      `${compact(viewByView.views)} views in runs of up to ${viewByView.deepest} views, with ${viewByView.sizes.join(" or ")} replicas`,
    randomRuns > 0 && `${counted(randomRuns, "random run")} of single steps`,
    slowRuns > 0 && `${counted(slowRuns, "run")} with slow links`,
  ]);
}

function unseenTexts({ survey: { complete, viewByView, randomRuns }, plan, options }: Searched): readonly string[] {
  const isSampled = randomRuns > 0 || (viewByView?.views ?? 0) > 0;
  const { without = [] } = plan;
  const hasNoLiars = options.liars === 0 || (options.liars === undefined && !protocolNamed(plan.protocol).toleratesLies);
  // Only the search on plain objects stops replicas for good, and orders timely messages. A silent liar is as good as
  // down.
  const hasAdversary = (viewByView?.views ?? 0) > 0 && protocolNamed(plan.protocol).usesRuntime === true;
  return truthy([
    without.length > 0 && `what ${listed(without)} would find`,
    !isSampled && (complete.views === 0 ? "anything" : "later views"),
    hasNoLiars && "liars",
    (options.crashes === 0 || (hasNoLiars && !hasAdversary)) && "replicas that stop for good",
    !hasAdversary && "an adversary that orders timely messages",
    "more than two requests, checkpoints, lost disks and lying clients, which bft sim run tries",
  ]);
}
