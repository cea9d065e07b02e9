import { counted } from "@bft/basics/format";
import { sizeOf } from "@bft/cluster/loop/shrink";
import { distinct, truthy } from "@bft/core";
import { fateOf, fateText, oneLine, type ToldLie, toldText } from "@bft/nodes";
import { LUCK_MARK, SYMPTOM_MARK } from "../folder/saved.ts";
import type { TestFinding } from "../pipeline/subject.ts";
import type { CounterexampleLines } from "../report/report.ts";
import { versionHintFor } from "./logs.ts";
import type { FailedRun } from "./one-run.ts";
import { scenarioText, stepLine } from "./scenario-file.ts";
import type { ClusterSetup } from "./system.ts";

const STEPS_SHOWN = 24;
const LIES_SHOWN = 4;

/** What was done with a finding since its first run. */
export interface Examination {
  /** The number of faults in the first run. */
  readonly firstSize: number;
  /** Whether shrinking has ended before each smaller plan was tried. */
  readonly mightBeSmaller: boolean;
  /** How often its scenario was played again, and how often that has shown it. */
  readonly repeated: number;
  readonly shownAgain: number;
}

/** A finding on real processes. It counts even if it never shows again, because its logs are the evidence. */
export interface LiveFinding extends TestFinding {
  readonly run: FailedRun;
  readonly examination: Examination;
}

/** @param examined what is known beyond this one run */
export function liveFinding(run: FailedRun, examined: Partial<Examination> = {}): LiveFinding {
  const { id, checker, symptom, title, what, parting } = run;
  const examination = { firstSize: sizeOf(run.plan), mightBeSmaller: false, repeated: 0, shownAgain: 0, ...examined };
  const { repeated, shownAgain } = examination;
  const lies = distinct((run.lies ?? []).map(({ lie }) => lie));
  const live = { height: parting?.height ?? null, repeated, shownAgain, ...(lies.length > 0 && { lies }) };
  const details = { live, counterexample: counterexampleOf(run, examination) };
  // Which faults a run seems to need is partly luck, so they are no part of the id.
  return { id, checker, symptom, title, what, needs: [], details, run, examination };
}

/** The file of a finding. */
export function scenarioOf({ run, examination: { repeated, shownAgain } }: LiveFinding, setup: ClusterSetup): string {
  const about = truthy([run.what, partingText(run) && `The replicas part ${partingText(run)}`]).join(". ");
  // The reader of scenarios counts open brackets, even in comments.
  const mark = run.checker === "broke" ? `${SYMPTOM_MARK}${oneLine(run.symptom).replace(/[[{]/g, "(")}\n` : "";
  const luck = repeated === 0 ? "" : `${LUCK_MARK}${shownAgain} of ${counted(repeated, "run")}\n`;
  return mark + luck + scenarioText(setup, run.id, about, run.steps);
}

/** A single replica can't part from another. */
function partingText({ parting, logs }: FailedRun): string | null {
  return logs.length > 1 ? (parting?.text ?? null) : null;
}

function counterexampleOf(run: FailedRun, examination: Examination): CounterexampleLines {
  const { what, steps } = run;
  const parting = partingText(run);
  const { repeated, shownAgain } = examination;
  const shrinking = shrinkingText(run, examination);
  const [versions] = truthy(run.logs.map(versionHintFor));
  const hidden = steps.length - STEPS_SHOWN;
  const rare = shownAgain === 0 ? "; timing varies, so read its logs" : "";
  const again = repeated === 0 ? "not yet" : `it showed again in ${shownAgain} of ${counted(repeated, "run")}${rare}`;
  const rows = truthy([
    hidden > 0 && `    (${counted(hidden, "earlier step")})`,
    ...steps.slice(-STEPS_SHOWN).map((step) => `    ${stepLine(step)}`),
    ...lieRows(run),
    run.where && `  where      ${run.where}`,
    versions && `  versions   ${versions}`,
    parting && `  they part  ${parting}`,
    shrinking && `  shrunk     ${shrinking}`,
    `  repeated   ${again}`,
  ]);
  return [[{ text: what, tone: "bad" }], ...rows.map((text) => [{ text, tone: "plain" }])];
}

function lieRows({ lies = [], lieCount = lies.length }: FailedRun): readonly string[] {
  const hidden = lieCount - LIES_SHOWN;
  // The last two lies are the likely causes of a halt, because a liar can get one step further than its victims.
  // A wrong state more likely comes from a lie that the others have accepted.
  const weightOf = (told: ToldLie) =>
    lies.slice(-2).includes(told) ? 2 : Number(["decided", "accepted"].includes(fateOf(told)));
  const shown = lies.toSorted((a, b) => weightOf(a) - weightOf(b)).slice(-LIES_SHOWN);
  const rows = lies
    .filter((told) => shown.includes(told))
    .flatMap((told) => [
      `  lie        ${told.lie}: ${toldText(told)}`,
      `             ${told.bytes}`,
      `             ${fateText(told)}`,
    ]);
  return hidden > 0 ? [`  lie        (${counted(hidden, "other lie")} not shown, which can be the cause too)`, ...rows] : rows;
}

function shrinkingText(run: FailedRun, { firstSize, mightBeSmaller }: Examination): string | null {
  const size = sizeOf(run.plan);
  const done = size < firstSize ? `from ${counted(firstSize, "fault")} to ${size}` : null;
  if (size === 0) return done === null ? "there is nothing to shrink; it needs no fault" : `${done}; it needs no fault`;
  return mightBeSmaller && size > 1 ? `${done ?? "not at all"}; shrinking did not finish, so fewer faults might be enough` : done;
}
