import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { compact, counted, timeSpan } from "@bft/basics/format";
import type { Unmet } from "@bft/basics/pass/judge";
import { type Requirement, TOO_SHORT } from "@bft/basics/pass/requirements";
import { listed, truthy } from "@bft/core";
import { harmOf, invariantIn } from "@bft/observe";
import { type Finding, FREEDOMS, type Harmful, type Progress, type Survey } from "@bft/search";
import { invariantsOf, type Plan } from "@bft/sim";
import type { Exploration } from "@bft/testing/explore/protocol";
import { type Shortfall, shortfallOf, shortfallText } from "@bft/testing/report/effort";
import { untriedFieldsText } from "@bft/testing/report/untried-fields";
import { flagOf } from "@bft/testing/runner/budget-text";
import { EXCUSED_WAIT, hasUnknownPaths, notTriedIn, UNKNOWN_PATHS } from "@bft/testing/simulated/gaps";
import { effortOf } from "@bft/testing/simulated/searches";
import { isProgram, programNamed } from "@bft/testing/user-code/custom-code";
import { outputWidth } from "../command-line/output.ts";
import { gapsIn, liesText, notTestedLines } from "../sim/program-lines.ts";
import { debugRows } from "../sim/saved-inputs.ts";
import { type Line, paragraph, span, type Tone } from "../terminal/line.ts";
import { neverRanText } from "./never-ran-text.ts";

/** @param latest null once the complete search has ended */
export function progressText(
  { viewByView, randomRuns, whyNotComplete }: Survey,
  latest: Progress | null,
  lead: Finding | null,
): string {
  if (lead !== null)
    return `a run breaks the invariant "${lead.violation.checker}"; looking for a user-visible violation (Ctrl+C shows that run)`;
  const states = latest && `${compact(latest.replicaStates)} states of single replicas, ${compact(latest.states)} of the cluster`;
  return truthy([
    viewByView !== null && viewByView.views > 0 && `${compact(viewByView.views)} ${viewByView.word ?? "view"}s played`,
    randomRuns > 0 && `${compact(randomRuns)} random runs`,
    latest !== null && latest.replicaStates > 0 && whyNotComplete === null && `${counted(latest.views + 1, "view")}: ${states}`,
  ]).join(" · ");
}

/** For JSON: two views of a loop in which the replicas remember the same. */
export function cycleOf({ violation: { witness } }: Finding): Readonly<{ from: number; to: number }> | null {
  return witness?.kind === "loop" && witness.views > 0 ? { from: witness.from, to: witness.from + witness.views } : null;
}

function timeText({ elapsedMs, processorMs }: Pick<Exploration, "elapsedMs" | "processorMs">): string {
  return `${timeSpan(elapsedMs)} on the clock, ${timeSpan(processorMs)} of CPU time`;
}

/** What JSON says about the harm. `harm` is null if the run ends at an inner rule, or at a limit. */
export function harmFields(found: Harmful | null) {
  return { harm: found && harmOf(found.violation.checker), lead: found?.lead ?? null };
}

/** How long the search has taken. If it has only a lead, this says why it has ended. */
export function foundText(searched: Exploration, { violation, lead }: Harmful): string {
  if (lead?.checker !== violation.checker) return `found after ${timeText(searched)}`;
  const next =
    searched.options.aloneMs === undefined ? `raise ${flagOf(searched.unit)}` : "search without --views and --timeouts";
  return `no user-visible violation found in ${timeText(searched)}${searched.isInterrupted ? "" : `; to look further, ${next}`}`;
}

/** How a command names a saved finding. */
export function subjectText({ protocol }: Plan, file: string): string {
  return isProgram(protocol) ? `${file} --protocol ${shellWord(protocol)}` : file;
}

/** The commands for a saved finding. */
export function nextSteps(plan: Plan, file: string): readonly string[] {
  const subject = subjectText(plan, file);
  const play = plan.inputs === undefined ? [`  play it    ${bft`play`} ${subject}`] : [];
  const debug = debugRows(plan.protocol, subject, "finding");
  return [...play, `  watch it   ${bft`dashboard`} ${subject}`, `  replay it  ${bft`sim replay`} ${subject}`, ...debug];
}

/** The verdict of a search that has found nothing: how much it has tried, how deep, and what to try next. */
export function closingLines(searched: Exploration, width = outputWidth(120)): readonly Line[] {
  const { statistics, neverRan, isComplete, isInterrupted } = searched;
  const shortfall = hasSearched(searched) ? shortfallIn(searched) : null;
  const tried = triedTexts(searched);
  const program = programNamed(searched.plan.protocol);
  const invariants = invariantsOf(searched.plan).flatMap(({ checker }) => invariantIn(checker) ?? []);
  const verdict =
    tried.length === 0
      ? span("nothing was searched", "warn")
      : span("no violation found", isComplete && searched.hasDecided ? "good" : "warn");
  const row = (name: string, text: string, tone: Tone = "plain") =>
    paragraph(text, width, tone, span(`  ${name.padEnd(11)}`, "dim"));
  return [
    truthy([
      isInterrupted && span("interrupted: ", "warn"),
      verdict,
      span(` in ${timeText(searched)}`),
      shortfall && span(`; ${TOO_SHORT}`, "warn"),
    ]),
    ...(shortfall === null ? [] : row("too short", shortfallText(shortfall, searched.unit), "warn")),
    ...(tried.length === 0 ? [] : [...row("tried", tried.join("; ")), ...row("depth", depthText(searched))]),
    ...(statistics.complete.states > 0 && statistics.complete.views > 0 ? row("assumes", ASSUMED) : []),
    ...(invariants.length === 0 || tried.length === 0
      ? []
      : row("invariants", `${listed(invariants)}: checked in samples, but not in each state of the exhaustive search`)),
    ...(statistics.program === undefined ? [] : row("lies", liesText(statistics.program))),
    ...(neverRan === null || tried.length === 0
      ? []
      : row("never ran", neverRanText(neverRan), neverRan.messages.length > 0 ? "warn" : "plain")),
    ...row("next", nextTexts(searched, tried.length > 0).join("; ")),
    ...(program === null ? [] : notTestedLines(program, width)),
  ];
}

/** `closingLines` and the command have their own words for these. */
const SHOWN: readonly Requirement[] = ["runs", "effort", "verdicts", "determinism"];

export function missingLines(unmet: readonly Unmet[], width = outputWidth(120)): readonly Line[] {
  const texts = unmet.flatMap(({ requirement, text }) => (SHOWN.includes(requirement) ? [] : text));
  return texts.flatMap((text) => paragraph(text, width, "warn", span("  missing    ", "dim")));
}

/** If the user has asked only for a bound, and that is done, samples don't matter. */
export function shortfallIn({ statistics, options, isComplete }: Exploration): Shortfall | null {
  const { hiddenState, brokenAssumption } = statistics.complete;
  return (isComplete || (hiddenState ?? brokenAssumption) !== undefined) && options.aloneMs !== undefined
    ? null
    : shortfallOf(effortOf(statistics));
}

export function hasSearched(searched: Exploration): boolean {
  return triedTexts(searched).length > 0;
}

function triedTexts({
  statistics: { complete, viewByView, randomRuns, randomPlans, crashRuns, slowRuns, program },
}: Exploration): readonly string[] {
  const from = complete.continued.deadEnds + complete.continued.others;
  return truthy([
    viewByView !== null &&
      viewByView.views > 0 &&
      `${compact(viewByView.views)} ${viewByView.word ?? "view"}s with ${orList(viewByView.sizes)} replicas`,
    program !== undefined &&
      program.runs > 0 &&
      `${counted(program.runs, "run")}, which decided ${counted(program.heights, "height")}`,
    randomRuns > 0 && `${counted(randomRuns, "random run")} of single steps`,
    randomPlans > 0 && `${counted(randomPlans, "run")} as in bft sim run`,
    crashRuns > 0 && `${counted(crashRuns, "run")} with chosen crashes`,
    slowRuns > 0 && `${counted(slowRuns, "run")} with slow links`,
    complete.states > 0 &&
      `${counted(complete.states, "state")} of the exhaustive search${from > 0 ? `, and liveness from ${from} of them` : ""}`,
  ]);
}

function orList(items: readonly number[]): string {
  return items.length < 2 ? items.join() : `${items.slice(0, -1).join(", ")} or ${items.at(-1)}`;
}

/** The exhaustive search checks that a replica's state is on its disk, but these it only probes. */
const ASSUMED = "no rule waits for two kinds of votes at once, needs a vote to be absent, or asks who has voted";

function depthText({ statistics: { complete, viewByView, whyNotComplete }, options, plan }: Exploration): string {
  const { views, states, decided, liars } = complete;
  const { timeouts = views } = options.bound ?? {};
  const timers =
    timeouts >= views ? "" : timeouts === 0 ? " without timers" : ` with timers only in ${counted(timeouts, "view")}`;
  const cluster = `${counted(plan.replicas, "replica")}, ${counted(liars[0]?.length ?? 0, "liar")} and two requests`;
  const bound = `the safety of the first sequence number within ${counted(views, "view")}${timers}, with ${cluster}`;
  return truthy([
    viewByView !== null && viewByView.views > 0 && `samples of up to ${counted(viewByView.deepest, viewByView.word ?? "view")}`,
    states === 0 || views === 0
      ? `no proof${(complete.hiddenState ?? complete.brokenAssumption) === undefined ? "" : `, because ${whyNotComplete}`}`
      : `exhaustive only for ${bound}${decided === 0 ? ", where nothing is executed yet" : ""}`,
  ]).join("; ");
}

function nextTexts(searched: Exploration, hasTried: boolean): readonly string[] {
  const { statistics, options, isComplete } = searched;
  const program = programNamed(searched.plan.protocol);
  if (program !== null && statistics.program !== undefined) {
    const gaps = [
      ...gapsIn(program, statistics.program),
      ...(searched.plan.without ?? []).map((name) => `what ${name} would find`),
    ];
    const faults = notTriedIn(searched).map(({ fault }) => FREEDOMS[fault]);
    const unused = truthy([...faults, untriedFieldsText(statistics.fields)]);
    return truthy([
      `a larger ${flagOf(searched.unit)} or another --seed samples more`,
      unused.length > 0 && `not tried here: ${unused.join(", ")}`,
      gaps.length > 0 && `not tested: ${gaps.join("; ")}`,
    ]);
  }
  const { views = 0 } = options.bound ?? {};
  const unseen = hasTried ? unseenTexts(searched) : [];
  const deeper = `--views ${views + 1} tries everything within ${counted(views + 1, "view")}`;
  const longer = `a larger ${flagOf(searched.unit)} samples more, and can finish the exhaustive search of ${counted(views, "view")}`;
  const more = options.aloneMs === undefined ? `a larger ${flagOf(searched.unit)}` : "a search without --views and --timeouts";
  const forProof =
    statistics.complete.hiddenState !== undefined
      ? "for a proof, assign all that changes to fields of remember()"
      : statistics.complete.brokenAssumption !== undefined
        ? "for a proof, let that rule remember each kind of vote before it waits for the next"
        : `there is no exhaustive search, because ${statistics.whyNotComplete}`;
  const isEmpty = statistics.complete.views === views && statistics.complete.states === 0;
  return truthy([
    isEmpty && `the replicas are beyond ${counted(views, "view")} after their first step, so raise --views or omit it`,
    statistics.whyNotComplete !== null && `${more} samples more; ${forProof}`,
    !isEmpty && statistics.whyNotComplete === null && (isComplete ? deeper : longer),
    unseen.length > 0 && `not tried here: ${unseen.join(", ")}`,
  ]);
}

function unseenTexts(searched: Exploration): readonly string[] {
  const { viewByView, randomRuns } = searched.statistics;
  const isSampled = randomRuns > 0 || (viewByView?.views ?? 0) > 0;
  const { without: leftOut = [] } = searched.plan;
  return truthy([
    leftOut.length > 0 && `what ${listed(leftOut)} would find`,
    searched.statistics.excusedWaits > 0 && EXCUSED_WAIT,
    hasUnknownPaths(searched.plan) && UNKNOWN_PATHS,
    !isSampled && "later views",
    ...notTriedIn(searched).map(({ fault }) => FREEDOMS[fault]),
    isSampled && untriedFieldsText(searched.statistics.fields),
  ]);
}
