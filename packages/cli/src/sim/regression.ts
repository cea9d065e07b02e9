import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { setImmediate } from "node:timers/promises";
import { bft } from "@bft/basics/commands";
import { orNull, shellWord } from "@bft/basics/errors";
import { isLitter } from "@bft/basics/files";
import { counted, printable } from "@bft/basics/format";
import { exitCodeFrom, type Unmet, unmetJson } from "@bft/basics/pass/judge";
import { distinct, mapFields, truthy } from "@bft/core";
import type { Plan, Transcript } from "@bft/sim";
import { outcomeOf, replayed } from "@bft/testing/simulated/replay";
import { programNamed } from "@bft/testing/user-code/custom-code";
import type { Output } from "../command-line/output.ts";
import { span } from "../terminal/line.ts";
import { excusedWaitLines, verdictLine } from "./lines.ts";
import { doubtLine, hasLeftScript, outcomeFields, STALE_HINT } from "./outcome.ts";
import { notTestedField, notTestedLines } from "./program-lines.ts";
import { unmetByReplays } from "./replay-verdict.ts";
import { storyWidth } from "./story.ts";
import { subjectOf } from "./subject.ts";

export function isFolder(name: string): boolean {
  return orNull(() => statSync(name).isDirectory()) === true;
}

/** Doesn't follow links to folders, such as `latest`, whose files would count twice. */
function transcriptsIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    if (isLitter(entry.name)) return [];
    if (entry.isDirectory()) return transcriptsIn(file);
    return entry.name.toLowerCase().endsWith(".txt") ? [file] : [];
  });
}

type Flags = Parameters<typeof subjectOf>[1] & { readonly strict: boolean };

type FilesByOutcome = Record<ReturnType<typeof outcomeOf>, string[]>;

/** Scripts compare the three usual counts as a whole, so the rare fourth one is left out if it is 0. */
function countsOf({ unconfirmed, ...usual }: FilesByOutcome) {
  return { ...mapFields(usual, ({ length }) => length), ...(unconfirmed.length > 0 && { unconfirmed: unconfirmed.length }) };
}

/** Runs each transcript as a test. It passes if its attack is delivered and does no harm. Returns the exit code. */
export async function replayFolder(folder: string, flags: Flags, output: Output): Promise<number> {
  const files = transcriptsIn(folder).toSorted();
  const outcomes: FilesByOutcome = { passed: [], failed: [], stale: [], unconfirmed: [] };
  const unmet: Unmet[] = files.length === 0 ? [...unmetByReplays([], flags.strict)] : [];
  const plans: Plan[] = [];
  let outdated = 0;
  for (const file of files) {
    const { transcript, scriptLines } = await subjectOf(file, flags);
    const replay = replayed(file, transcript as Transcript, scriptLines);
    const { violation, undecided, plan } = replay.report;
    const program = programNamed(plan.protocol);
    if (violation === null) plans.push(plan);
    outcomes[outcomeOf(replay)].push(file);
    if (outcomeOf(replay) === "stale" && hasLeftScript(replay.stale)) outdated += 1;
    const lacking = unmetByReplays([{ ...replay, transcript }], flags.strict);
    unmet.push(...lacking);
    output.object({
      kind: "verdict",
      file,
      violated: violation?.checker ?? null,
      violation,
      undecided,
      unconfirmed: replay.report.unconfirmed,
      unmet: unmetJson(lacking),
      ...outcomeFields(replay),
      ...(program && notTestedField(program)),
      // Scripts expect one line for each file, so the counts get no line of their own.
      ...(file === files.at(-1) && { counts: countsOf(outcomes) }),
    });
    const verdict = doubtLine(replay.report, replay.stale) ?? verdictLine(violation, lacking[0]?.text ?? null);
    output.lines(
      truthy([[span(`${printable(file)}: `, "strong"), ...verdict], replay.adapted && [span(`  ${replay.adapted}`, "dim")]]),
    );
    output.lines(excusedWaitLines(replay.report.hasExcusedWait === true));
    // Node cleans up the programs that have ended only between two tasks.
    await setImmediate();
  }
  const { passed, failed, stale, unconfirmed } = outcomes;
  const [first] = failed;
  const counts = truthy([
    `${passed.length} of ${counted(files.length, "transcript")} passed`,
    failed.length > 0 && `${failed.length} failed`,
    outdated > 0 && `${outdated} no longer ${outdated === 1 ? "applies" : "apply"}`,
    stale.length > outdated && `${stale.length - outdated} not judged`,
    unconfirmed.length > 0 && `${unconfirmed.length} unconfirmed`,
  ]);
  const unharmed = stale.length + unconfirmed.length + unmet.length === 0 ? "good" : "warn";
  const programs = truthy(distinct(plans.map(({ protocol }) => protocol)).map((name) => programNamed(name)));
  output.lines(programs.flatMap((each) => notTestedLines(each, storyWidth())));
  if (files.length === 0) output.warn(`${folder} has no transcripts (*.txt), so nothing was tested`);
  else output.lines([[span(counts.join(", "), first === undefined ? unharmed : "bad")]]);
  if (outdated > 0) output.hint(flags.strict ? `${STALE_HINT}; --no-strict lets such a transcript pass` : STALE_HINT);
  if (first === undefined) return exitCodeFrom({ hasFailed: false }, unmet);
  const program = flags.protocol === undefined ? "" : ` --protocol ${shellWord(flags.protocol)}`;
  output.hint(`to see the report: ${bft`sim replay ${first}`}${program}`);
  return 1;
}
