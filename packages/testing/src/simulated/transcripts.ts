import path from "node:path";
import { natural, readJson } from "@bft/basics/decode";
import { distinct, truthy } from "@bft/core";
import { withoutDetails } from "@bft/counterexamples";
import { sha256 } from "@bft/lies";
import { harmOf } from "@bft/observe";
import { type Finding, type Route, unlessBroken } from "@bft/search";
import { keptTranscript, parseTranscript, type Transcript, withoutUsualDeadline, writeTranscript } from "@bft/sim";
import * as v from "valibot";
import type { FailedParts } from "../base/failed-parts.ts";
import type { UnconfirmedFile } from "../folder/files.ts";
import { idOf } from "../folder/ids.ts";
import { SYMPTOM_MARK } from "../folder/saved.ts";
import type { Timetable } from "../runner/timetable.ts";
import type { UnconfirmedRun } from "../runner/unconfirmed.ts";
import type { SimulatedFinding } from "./finding.ts";

/** A comment in a transcript. */
export const ROUTE_MARK = "# route of the search: ";
const MOVES_MAX = 1_000;
const MOVE = v.object({
  seed: natural,
  swarm: natural,
  rates: natural,
  seeksLivelock: v.boolean(),
  adversary: v.optional(v.string()),
  from: natural,
});
const ROUTE = v.object({ variant: v.string(), moves: v.pipe(v.array(MOVE), v.maxLength(MOVES_MAX)) });

/** The file of a finding of `bft test`. It has no trace, because it is for version control. This repeats the run. */
export function savedTranscriptOf(
  finding: SimulatedFinding,
  protocol: string,
  timetable: Timetable,
  failedParts?: FailedParts,
): string {
  const { id, violation, what, symptom, route } = finding;
  const repeat = () => transcriptInTime(what, finding, timetable);
  const transcript = unlessBroken(`repeating ${id}`, failedParts?.note, repeat)?.value ?? bareTranscript(what, finding);
  return truthy([
    writeTranscript({ ...transcript, plan: { ...transcript.plan, protocol }, trace: null }),
    harmOf(violation.checker) === "crash" && `${SYMPTOM_MARK}${symptom}\n`,
    route !== undefined && `${ROUTE_MARK}${JSON.stringify(route)}\n`,
  ]).join("");
}

/** Without time to repeat the run, the transcript has only its plan. That replays, too, but suits fewer changes. */
export function transcriptInTime(purpose: string, run: Finding, timetable: Timetable): Transcript {
  return timetable.within("reporting", () => keptTranscript(purpose, run.plan, run.violation)) ?? bareTranscript(purpose, run);
}

function bareTranscript(purpose: string, { plan, violation }: Finding): Transcript {
  return { purpose, plan, violated: violation.checker, trace: null };
}

/** The tries by which the search has come to this transcript. Unlike its script, they also suit a changed protocol. */
export function routeIn(transcript: string): Route | undefined {
  const line = transcript.split("\n").find((each) => each.startsWith(ROUTE_MARK)) ?? "";
  return readJson(ROUTE, line.slice(ROUTE_MARK.length)) ?? undefined;
}

export function unconfirmedFile({ plan, ...doubt }: UnconfirmedRun): UnconfirmedFile {
  const { suspicion, unjudged } = doubt;
  const refuted = `this run looked wrong (${suspicion}), but the simulator has seen no violation in it`;
  const purpose = `unconfirmed: ${unjudged === undefined ? refuted : `this run has no verdict (${suspicion})`}`;
  const transcript = writeTranscript({ purpose, plan, violated: null, trace: null });
  return { file: `unconfirmed-${sha256(transcript).slice(0, 8)}.txt`, ...doubt, transcript };
}

/** The file of an attack on a single-shot protocol. That needs no further run. */
export function transcriptOf({ plan, violation }: Finding): string {
  return writeTranscript(keptTranscript(violation.what, plan, violation));
}

/** A saved transcript as a run of this protocol, without these checkers. @throws Error if it is damaged */
export function parseSaved(
  text: string,
  protocol: string,
  leftOut: readonly string[],
): Readonly<{ transcript: Transcript; scriptLines: readonly number[] }> {
  // The protocol can have another path by now. And a program that only a transcript names must never run.
  const parsed = parseTranscript(text.replace(/^protocol:.*/m, () => `protocol: ${protocol}`));
  if (!parsed.ok) throw new Error(parsed.error);
  const { scriptLines } = parsed;
  const transcript = withoutUsualDeadline(parsed.transcript);
  const without = distinct([...(transcript.plan.without ?? []), ...leftOut]);
  return { transcript: { ...transcript, plan: { ...transcript.plan, protocol, without } }, scriptLines };
}

/**
 * The ids that release 0.7.0 can have given the crash in a saved transcript. They lack the function, so they must not
 * apply to a crash that was saved later.
 */
export function formerIdsOf(
  { violation, needs, formerSymptoms }: SimulatedFinding,
  file: string,
  transcript: string,
): readonly string[] {
  if (formerSymptoms === undefined || transcript.includes(SYMPTOM_MARK)) return [];
  const [purpose = ""] = /^purpose:.*/m.exec(transcript) ?? [];
  if (crashesElsewhere(purpose, violation.what)) return [];
  const computed = formerSymptoms.map((symptom) => idOf({ checker: violation.checker, symptom, needs }));
  // Such an id could also depend on the machine. The file has it as its name, and still describes the same error.
  const errors = formerSymptoms.map((symptom) => symptom.replace(/( \S+,| \(\S+)? \S+:N(:N\))?$/, ""));
  const isSameError = errors.some((error) => withoutDetails(purpose).includes(error));
  const named = isSameError ? /^crash-[\da-f]{8}/.exec(path.basename(file)) : null;
  return distinct([...computed, ...(named ?? [])]);
}

/** A new bug can end an old run with the same error. An edit changes the line or the column of a crash, rarely both. */
function crashesElsewhere(before: string, now: string): boolean {
  const differs = (pattern: RegExp) => {
    const [a, b] = [before, now].map((text) => [...text.matchAll(pattern)].at(-1)?.[1]);
    return a !== undefined && b !== undefined && a !== b;
  };
  const isOtherPythonFunction = differs(/, line \d+, in (\w+)/g);
  return isOtherPythonFunction || (differs(/\.[cm]?[jt]s:(\d+):\d+\)/g) && differs(/\.[cm]?[jt]s:\d+:(\d+)\)/g));
}
