import { compact, counted, fit, outputLinesOf, printable, shorten, timeSpan } from "@bft/basics/format";
import type { Unmet } from "@bft/basics/pass/judge";
import type { Requirement } from "@bft/basics/pass/requirements";
import { boundText } from "@bft/cluster/folder/stakes";
import { groupBy, listed, quorumsIn, truthy, viewName } from "@bft/core";
import { protocolNamed } from "@bft/core/protocols";
import type { Violation } from "@bft/observe";
import { type OptionInfo, type Plan, reasonIn, type SimulationStats } from "@bft/sim";
import { EXCUSED_WAIT } from "@bft/testing/simulated/gaps";
import { type Line, paragraph, span } from "../terminal/line.ts";
import type { HuntProgress } from "./hunt.ts";

const EVERY_MS = 200;
const FIRST_LOGGED_MS = 20_000;
/** CircleCI and Travis end a job that prints nothing for ten minutes, and one step of the work can take several. */
const SILENCE_MS_MAX = 120_000;

/** A line on stderr that each update replaces, if stderr is a terminal. */
export class ProgressLine {
  readonly #shown: boolean = process.stderr.isTTY === true && process.env["TERM"] !== "dumb";
  readonly #beganMs = performance.now();
  #lastMs = Number.NEGATIVE_INFINITY;
  #logsAfterMs: number;

  /** A file or a pipe gets the line every few minutes. With `logs`, it gets the first lines sooner. */
  constructor(logs = false) {
    this.#logsAfterMs = logs ? FIRST_LOGGED_MS : SILENCE_MS_MAX;
  }

  update(text: () => string): void {
    const now = performance.now();
    const elapsedMs = now - this.#beganMs;
    if (!this.#shown && elapsedMs >= this.#logsAfterMs) {
      this.#logsAfterMs = elapsedMs + Math.min(elapsedMs, SILENCE_MS_MAX);
      process.stderr.write(`${text()}\n`);
    }
    if (!this.#shown || now - this.#lastMs < EVERY_MS) return;
    this.#lastMs = now;
    process.stderr.write(`\r\u001b[K${shorten(text(), (process.stderr.columns || 80) - 1)}`);
  }

  clear(): void {
    if (this.#shown && this.#lastMs > Number.NEGATIVE_INFINITY) process.stderr.write("\r\u001b[K");
  }
}

export interface HuntCounts extends HuntProgress {
  readonly seeds: number;
  readonly violations: number;
  readonly elapsedMs: number;
}

export function progressText(counts: HuntCounts & { readonly budget?: number | undefined }): string {
  const { done, seeds, violations, elapsedMs, budget = Number.POSITIVE_INFINITY } = counts;
  const leftMs = ((seeds - done) * elapsedMs) / Math.max(1, done);
  const fits = elapsedMs + leftMs <= budget;
  return [
    fits ? `${done} of ${counted(seeds, "seed")}` : counted(done, "seed"),
    violations === 0 ? "no violation" : counted(violations, "violation"),
    fits ? `${timeSpan(leftMs)} left at this speed` : `${timeSpan(Math.max(0, budget - elapsedMs))} left`,
    ...amounts(counts),
  ].join(" · ");
}

function amounts({ done, elapsedMs, totals: { simulatedMs, delivered, lies } }: HuntCounts): readonly string[] {
  const speed = `${compact(elapsedMs > 0 ? (done / elapsedMs) * 60_000 : 0)} seeds per minute`;
  return [speed, `${timeSpan(simulatedMs)} simulated`, `${compact(delivered)} messages`, `${compact(lies)} lies`];
}

/** A seed in which the replicas haven't finished, but for which waiting longer might help. */
export type UnconfirmedSeed = Readonly<{ seed: number; reason: string; replay: string }>;

export interface HuntEnd extends HuntCounts {
  readonly from: number;
  readonly interrupted: boolean;
  readonly timeUp?: boolean;
  readonly folder: string;
  readonly coverage: ReturnType<typeof coverageOf>;
  readonly missing: string | null;
  /** The seeds that were interrupted. */
  readonly unfinished?: readonly number[];
  readonly unconfirmed?: readonly UnconfirmedSeed[];
  /** The checkers that were left out. */
  readonly without?: readonly string[];
}

/** `never` lists the reasons for which no replica refused a message in any run. */
export function coverageOf(situations: ReadonlySet<string>, protocol: string) {
  const seen = new Set([...situations].map(reasonIn));
  const reasons = Object.keys(protocolNamed(protocol).explanations.reasons);
  return { situations: situations.size, reasons: reasons.length, never: reasons.filter((reason) => !seen.has(reason)) };
}

/** Short searches miss most reasons. So if `never` has more entries than this, only --json lists them. */
const NEVER_SHOWN = 5;
/** The same for unconfirmed seeds, which usually have one cause. */
const UNCONFIRMED_SHOWN = 3;

export function huntLines(end: HuntEnd): readonly Line[] {
  const { from, done, seeds, violations, elapsedMs, interrupted, folder, totals, missing } = end;
  const { unfinished = [], unconfirmed = [], without = [] } = end;
  const isWhole = !interrupted && done > 0 && without.length === 0 && unconfirmed.length === 0;
  const passed =
    missing === null ? span(done === 0 ? "no verdict" : "no violation", isWhole ? "good" : "warn") : span("unknown", "warn");
  const verdict = violations > 0 ? span(counted(violations, "violation"), "bad") : passed;
  // While one seed ran, later ones might have ended.
  const skipped = unfinished.filter((seed, earlier) => seed < from + done + earlier);
  const last = from + done + skipped.length - 1;
  const some = last === from ? `seed ${from}` : `seeds ${from} to ${last}`;
  const range = done === 0 ? "any seed" : `${some}${skipped.length === 0 ? "" : ` except ${listed(skipped)}`}`;
  const next = `--from ${unfinished[0] ?? from + done}`;
  const running = `${unfinished.length > 1 ? "seeds" : "seed"} ${listed(unfinished)} had not ended, and ${unfinished.length > 1 ? "have" : "has"} no verdict`;
  const why = interrupted ? "interrupted" : end.timeUp === true && "the time is up";
  const rest = why ? `; ${why}; to continue: ${next}` : `; to continue: --keep-going or ${next}`;
  const left = done < seeds ? rest : "";
  const { situations, reasons, never } = end.coverage;
  const refused = `replicas refused messages in ${compact(situations)} situations`;
  const unseen = never.length === 0 || never.length > NEVER_SHOWN ? "" : `, never for: ${never.join(", ")}`;
  const undecided = `${counted(totals.undecided, "seed")} with a client history that was too long to check; all other checks were done`;
  const doubt =
    unconfirmed.length === 0
      ? ""
      : `; ${counted(unconfirmed.length, totals.undecided > 0 ? "run" : "suspected stall")} unconfirmed`;
  return truthy([
    [verdict, span(missing === null ? ` in ${range}${doubt}${left}` : `: in ${range}, ${missing}${doubt}${left}`)],
    ...unconfirmed.slice(0, UNCONFIRMED_SHOWN).flatMap(({ seed, reason, replay }) => [
      [span(`seed ${seed}: `, "strong"), span("unconfirmed", "warn"), span(`: ${printable(reason)}`)],
      [span("  replay   ", "dim"), span(replay)],
    ]),
    unfinished.length > 0 && [span(running, "warn")],
    without.length > 0 && [span(`not checked: ${listed(without)}`, "warn")],
    ...excusedWaitLines(totals.excusedWaits > 0),
    [span(`${[timeSpan(elapsedMs), ...amounts(end)].join(", ")}; results: ${folder}`, "dim")],
    // Users' programs don't say why they ignore a message.
    reasons > 0 && [span(`${refused}, for ${reasons - never.length} of ${reasons} reasons${unseen}`, "dim")],
    totals.undecided > 0 && [span(undecided, "warn")],
  ]);
}

export interface FoundViolation extends Readonly<Record<"transcript" | "replay" | "shrink", string>> {
  readonly seed: number;
  readonly violation: Violation;
  readonly different?: string;
}

export function violationLines({ seed, violation, different, transcript, replay, shrink }: FoundViolation): readonly Line[] {
  return truthy([
    [span(`seed ${seed}: `, "strong"), ...verdictLine(violation)],
    ...panicLines(violation),
    different && [span(`  ${different}`, "warn")],
    [span("  replay   ", "dim"), span(replay)],
    [span("  shrink   ", "dim"), span(shrink)],
    [span("  plan     ", "dim"), span(transcript)],
  ]);
}

/** The requirements whose misses get no lines of their own. */
const UNSHOWN: readonly Requirement[] = ["runs", "decision", "fault", "lie", "service"];

/** What the runs lack to prove anything, or null. */
export function missingIn(unmet: readonly Unmet[]): string | null {
  return unmet.flatMap(({ requirement, text }) => (UNSHOWN.includes(requirement) ? text : [])).join("; ") || null;
}

export function excusedWaitLines(hasExcusedWait: boolean): readonly Line[] {
  return hasExcusedWait ? [[span(`not checked: ${EXCUSED_WAIT}`, "warn")]] : [];
}

export function verdictLine(violation: Violation | null, missing: string | null = null): Line {
  if (violation === null && missing !== null) return [span("unknown", "warn"), span(`: ${missing}`)];
  if (violation === null) return [span("holds", "good")];
  const { checker, at, what } = violation;
  return [
    span(checker === "broke" ? "failed" : `${checker} violated`, "bad"),
    span(` at ${Math.round(at)} ms${what && ": "}${printable(what.split("\n", 1)[0] ?? "")}`),
  ];
}

/** If a user's program crashed, its last output follows the first line of the violation's text. */
export function panicLines(violation: Violation | null): readonly Line[] {
  const [, ...lines] = outputLinesOf(violation?.what ?? "");
  return lines.map((line) => [span(`  ${line}`)]);
}

export function planLine(plan: Plan): Line {
  const { network, heal } = plan;
  const actions = groupBy(plan.actions, ({ kind }) => kind);
  const noise = (["drop", "duplicate", "echo", "late"] as const).filter((name) => network[name] > 0);
  const parts = [
    `${plan.protocol}, ${plan.service}, ${boundText(quorumsIn(protocolNamed(plan.protocol), plan))}, ${counted(plan.replicas, "replica")}, ${counted(plan.clients, "client")}`,
    ...plan.liars.map(({ replica, behaviour }) => `replica ${replica} ${behaviour}`),
    ...plan.twins.map((twin) => `replica ${twin} runs twice`),
    ...plan.lyingClients.map(({ client, behaviour }) => `client ${client} ${behaviour}`),
    `delay ${network.delayMsMin} to ${network.delayMsMax} ms`,
    ...noise.map((name) => `${name} ${network[name]}`),
    ...[...actions].map(([kind, { length }]) => `${kind} ${length}`),
    `heals at ${heal.at} ms`,
    ...[...groupBy(heal.trials ?? [], ({ kind }) => kind)].map(([kind, { length }]) => `then ${kind} ${length}`),
  ];
  return [span("  options  ", "dim"), span(parts.join(", "))];
}

/** The simulator can't see the state transfers of a user's program, and not all protocols tell it their views. */
export function statsLine(stats: SimulationStats, isOfProgram = false, knowsView = !isOfProgram): Line {
  const { simulatedMs, delivered, executed, answered, view, crashes, transfers, lies } = stats;
  const parts = truthy([
    `${timeSpan(simulatedMs)} simulated`,
    counted(delivered, "message"),
    `executed up to ${stats.executedByCorrect ?? executed}`,
    counted(answered, "answer"),
    knowsView && `view ${viewName(view)}`,
    counted(crashes, "crash", "crashes"),
    !isOfProgram && counted(transfers, "state transfer"),
    // Each step in which a liar withholds its messages counts, too.
    lies === 0 ? counted(lies, "lie") : counted(lies, "lie or omission", "lies or omissions"),
  ]);
  return [span(parts.join(", "), "dim")];
}

export function optionLines(options: readonly OptionInfo[], columns: number): readonly Line[] {
  const width = Math.max(0, ...options.map(({ name }) => name.length));
  return options.flatMap(({ name, summary }) => paragraph(summary, columns, "plain", span(`${fit(name, width)}  `, "strong")));
}
