import { classicNamed } from "@bft/core/protocols";
import type { Suspect } from "@bft/counterexamples";
import type { Finding } from "@bft/search";
import { changeablePlan } from "@bft/sim";
import { isProgram } from "@bft/testing/user-code/custom-code";
import { outputWidth } from "../command-line/output.ts";
import { panicLines, verdictLine } from "../sim/lines.ts";
import { storyAndVerdict, storyFor } from "../sim/story.ts";
import type { Line } from "../terminal/line.ts";
import { attackLines } from "./classic-lines.ts";

/** What `bft sim explore` and `bft test` say about a finding. This repeats its run. */
export function describeFinding(
  found: Finding,
  { showsAll = false, hasSuspects = true } = {},
): Readonly<{ counterexample: readonly Line[]; suspects?: readonly Suspect[] | undefined }> {
  const classic = classicNamed(found.plan.protocol);
  if (classic !== null) return { counterexample: attackLines(classic, found, outputWidth(120)) };
  const story = storyFor(changeablePlan(found.plan, found.violation), hasSuspects);
  const counterexample = [
    ...(story === null ? [verdictLine(found.violation)] : [...storyAndVerdict(story, showsAll), []]),
    ...(isProgram(found.plan.protocol) ? panicLines(found.violation) : []),
  ];
  return { counterexample, suspects: story?.suspects };
}
