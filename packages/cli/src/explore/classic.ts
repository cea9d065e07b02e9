import { shellWord } from "@bft/basics/errors";
import { exitCodeFrom, type Unmet, unmetIn, unmetJson } from "@bft/basics/pass/judge";
import { exploreSingleShot, type FirstAttack } from "@bft/testing/explore/single-shot";
import type { SearchBudget } from "@bft/testing/runner/clock";
import { transcriptOf } from "@bft/testing/simulated/transcripts";
import type { SingleShotOptions } from "@bft/testing/single-shot/options";
import { observedAttacks, tooFewText, untestedText } from "@bft/testing/single-shot/properties";
import type { SearchControl } from "@bft/testing/single-shot/search";
import type { Context } from "../command-line/command.ts";
import { outputWidth } from "../command-line/output.ts";
import { ProgressLine } from "../sim/lines.ts";
import { ResultsFolder } from "../sim/results.ts";
import { attackLines, nothingFoundLines } from "./classic-lines.ts";
import { nextSteps } from "./lines.ts";
import { saveUnconfirmedIn, unconfirmedTexts } from "./unconfirmed.ts";

/** Searches until the first finding, and shows the progress. */
export function firstAttack(
  order: SingleShotOptions,
  control: Omit<SearchControl, "onFinding" | "onProgress">,
): Promise<FirstAttack> {
  const line = new ProgressLine(true);
  return exploreSingleShot(order, { ...control, onProgress: (text) => line.update(text) }).finally(() => line.clear());
}

/** The fields in JSON. */
export function attackFields(order: SingleShotOptions, result: FirstAttack, transcript: string | null) {
  const { found, coverage, unconfirmed: _, ...times } = result;
  const classic = { replicas: order.replicas, faults: order.faults, ...coverage };
  return {
    complete: exitCodeOf(order, result) === 0,
    violation: found?.violation ?? null,
    transcript,
    classic,
    ...times,
    unmet: unmetJson(unmetOf(order, result)),
  };
}

function unmetOf(order: SingleShotOptions, { found, interrupted, coverage, unconfirmed }: FirstAttack): readonly Unmet[] {
  const exhaustion = [{ seen: Number(coverage.isComplete), why: "not every attack was tried" }];
  const runs = [{ seen: coverage.states + coverage.samples, why: "nothing was searched" }];
  const search = { subject: "exploration", counts: { runs, effort: [], verdicts: [], exhaustion, assumptions: [] } } as const;
  const attacks = observedAttacks(unconfirmed.length, untestedText(order, coverage));
  return unmetIn([search, attacks], found !== null || interrupted ? "aborted" : "whole");
}

export function exitCodeOf(order: SingleShotOptions, result: FirstAttack): number {
  return exitCodeFrom({ hasFailed: result.found !== null, isInterrupted: result.interrupted }, unmetOf(order, result));
}

type Flags = Readonly<{ budget: SearchBudget; seed: number; out: string }>;

/** `bft sim explore` for a classic. Returns the exit code. */
export async function exploreClassic(
  order: SingleShotOptions,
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
