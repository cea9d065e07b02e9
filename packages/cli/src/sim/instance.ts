import { exitCodeFrom, unmetJson } from "@bft/basics/pass/judge";
import { truthy } from "@bft/core";
import type { Classic } from "@bft/core/classics";
import type { InstanceRun } from "@bft/observe";
import type { TranscriptReplay } from "@bft/testing/simulated/replay";
import { type Output, outputWidth } from "../command-line/output.ts";
import { instanceJson, instanceLines } from "../terminal/instance.ts";
import { span } from "../terminal/line.ts";
import { hasLeftScript, outcomeFields, STALE_HINT, staleLine } from "./outcome.ts";
import { unmetByReplays } from "./replay-verdict.ts";

/** Shows the replay of a classic's transcript. Returns the exit code. */
export function reportInstance(
  classic: Classic,
  run: InstanceRun,
  replay: TranscriptReplay,
  isStrict: boolean,
  output: Output,
): number {
  const { plan, violation, undecided, stats } = replay.report;
  const isUnjudged = run.verdict.kind === "assumption-broken";
  const stale = isUnjudged ? null : replay.stale;
  const unmet = unmetByReplays([{ report: replay.report, stale, transcript: null }], isStrict);
  const judged = { violated: violation?.checker ?? null, violation, undecided, missing: null, ...outcomeFields(replay) };
  output.object({ kind: "verdict", ...judged, unmet: unmetJson(unmet), stats, story: null, instance: instanceJson(run) });
  output.lines(
    truthy([
      ...instanceLines(plan.protocol, classic, run, outputWidth(100)),
      violation !== null && run.verdict.kind !== "violated" && [span(violation.what, "bad")],
      plan.without && [span(`ignored: ${plan.without.join(", ")}`, "warn")],
      stale && [span("the script "), ...staleLine(stale)],
    ]),
  );
  if (hasLeftScript(stale)) output.hint(STALE_HINT);
  return exitCodeFrom({ hasFailed: violation !== null }, unmet);
}
