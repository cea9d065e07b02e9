import { classicNamed } from "@bft/core/protocols";
import type { Finding } from "@bft/search";
import { changeablePlan } from "@bft/sim";
import { isProgram } from "@bft/testing/user-code/custom-code";
import { outputWidth } from "../command-line/output.js";
import { panicLines, verdictLine } from "../sim/lines.js";
import { storyAndVerdict, storyFor } from "../sim/story.js";
import type { Line } from "../terminal/line.js";
import { attackLines } from "./classic-lines.js";

/** What `bft sim explore` and `bft test` say about a finding. This repeats its run. */
export function violationLines(found: Finding, showsAll = false): readonly Line[] {
  const classic = classicNamed(found.plan.protocol);
  if (classic !== null) return attackLines(classic, found, outputWidth(120));
  const story = storyFor(changeablePlan(found.plan, found.violation));
  return [
    ...(story === null ? [verdictLine(found.violation)] : [...storyAndVerdict(story, showsAll), []]),
    ...(isProgram(found.plan.protocol) ? panicLines(found.violation) : []),
  ];
}
