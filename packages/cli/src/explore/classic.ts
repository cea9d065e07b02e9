import { shellWord } from "@bft/modules";
import type { Finding } from "@bft/search";
import { cpuTimeMs } from "@bft/testing/base/cpu-time";
import type { SearchBudget } from "@bft/testing/runner/clock";
import { transcriptOf } from "@bft/testing/simulated/transcripts";
import type { Context } from "../command-line/command.js";
import { outputWidth } from "../command-line/output.js";
import { ResultsFolder } from "../sim/results.js";
import { attackLines, nothingFoundLines, tooFewText, untestedText } from "./classic-lines.js";
import type { ClassicOrder } from "./classic-order.js";
import { type ClassicHunt, type ClassicSearched, huntClassic } from "./classic-search.js";
import { nextSteps } from "./lines.js";
import { saveUnconfirmedIn, unconfirmedTexts } from "./unconfirmed.js";

/** A search that has ended at its first finding. */
export interface FirstAttack extends ClassicSearched {
  readonly found: Finding | null;
  readonly interrupted: boolean;
  readonly elapsedMs: number;
  readonly processorMs: number;
}

export async function firstAttack(order: ClassicOrder, hunt: Omit<ClassicHunt, "onFinding">): Promise<FirstAttack> {
  const began = { atMs: performance.now(), processorMs: cpuTimeMs() };
  const findings: Finding[] = [];
  const stopped = () => findings.length > 0 || hunt.stopped();
  const searched = await huntClassic(order, { ...hunt, stopped, onFinding: (finding) => findings.push(finding) });
  return {
    ...searched,
    found: findings[0] ?? null,
    interrupted: findings.length === 0 && !searched.coverage.isComplete && hunt.stopped(),
    elapsedMs: Math.round(performance.now() - began.atMs),
    processorMs: Math.round(cpuTimeMs() - began.processorMs),
  };
}

/** The fields in JSON. */
export function attackFields(order: ClassicOrder, result: FirstAttack, transcript: string | null) {
  const { found, coverage, unconfirmed: _, ...times } = result;
  const classic = { replicas: order.replicas, faults: order.faults, ...coverage };
  return { complete: exitCodeOf(order, result) === 0, violation: found?.violation ?? null, transcript, classic, ...times };
}

export function exitCodeOf(order: ClassicOrder, { found, interrupted, coverage, unconfirmed }: FirstAttack): number {
  if (found !== null) return 1;
  if (interrupted) return 130;
  return coverage.isComplete && unconfirmed.length === 0 && untestedText(order, coverage) === null ? 0 : 2;
}

type Flags = Readonly<{ budget: SearchBudget; seed: number; out: string }>;

/** `bft sim explore` for a classic. Returns the exit code. */
export async function exploreClassic(
  order: ClassicOrder,
  { budget, seed, out }: Flags,
  { output, signals }: Pick<Context, "output" | "signals">,
): Promise<number> {
  output.warn(tooFewText(order));
  const result = await firstAttack(order, { budget, seed, stopped: signals().stopped });
  const { found } = result;
  const width = outputWidth(120);
  const file = found && new ResultsFolder(out).write("attack.txt", transcriptOf(found));
  const unconfirmedRuns = saveUnconfirmedIn(out, result.unconfirmed);
  const lines =
    found === null || file === null
      ? nothingFoundLines(order, result, width)
      : [...attackLines(order.classic, found, width), ...nextSteps(found.plan, shellWord(file))];
  output.answer({ ...attackFields(order, result, file), unconfirmedRuns }, [...lines, ...unconfirmedTexts(0, unconfirmedRuns)]);
  return exitCodeOf(order, result);
}
