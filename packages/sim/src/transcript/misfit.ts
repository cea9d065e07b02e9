import { messageIdOf } from "@bft/core";
import { invariantIn } from "@bft/observe";
import type { UntimedAction } from "../plan/plan.ts";
import { HASH } from "../plan/wording.ts";
import { isInvented } from "../program/invention.ts";
import { invariantsOf } from "../run/invariants.ts";
import type { SimulationReport } from "../run/simulate.ts";
import { contentOf } from "../world/script/content.ts";
import { isHash, leavesIn } from "../world/script/names.ts";
import type { World } from "../world/world.ts";
import { type Course, type CourseWatcher, endOfScript } from "./course.ts";
import { clipped } from "./text.ts";
import type { Transcript } from "./transcript.ts";

/** Why a script no longer applies. `action` is an index in the plan; the end of faults and its moves follow. */
export type Misfit = Readonly<{ action: number; reason: string }>;

/** What a replay has seen. `drops` has the reason for which a message was dropped, by its id. */
export interface Observed {
  readonly report: SimulationReport;
  readonly watcher: CourseWatcher;
  readonly drops: ReadonlyMap<string, string>;
}

/** Null only if the run shows that the whole attack was delivered. */
export function misfitIn(transcript: Transcript, observed: Observed): Misfit | null {
  const { course } = transcript;
  const missed = missedLines(observed);
  if (observed.report.instance !== undefined)
    return missed[0] ?? brokenAssumption(observed.report) ?? unjudged(transcript, observed.report);
  const left = course === undefined ? (missed[0] ?? withoutCourse(transcript)) : offCourse(course, observed, missed);
  return left ?? idleMove(observed) ?? doubtfulLie(observed) ?? unjudged(transcript, observed.report);
}

/**
 * A repair can end a loop in any view, and the lines for that view and later ones then find nothing to do. But a line
 * for an earlier view must have been carried out, and so must at least one line.
 */
function idleMove({ report: { plan }, watcher, drops }: Observed): Misfit | null {
  const { adversary, scripted } = watcher.world as World;
  const { moves = [] } = plan.heal;
  if (adversary === null) return null;
  const isAnyUsed = moves.some((move) => (adversary.lines.get(move)?.uses ?? 0) > 0);
  const [first = null] = moves.flatMap((move, index) => {
    const { uses = 0, missed = null, told = [] } = adversary.lines.get(move) ?? {};
    const isPast = (move.kind === "lie" ? move.occasion : move).view.first < adversary.lastView;
    const isMalformed = told
      .flatMap((lie) => scripted.told.get(lie) ?? [])
      .some((lie) => drops.get(messageIdOf(lie)) === "malformed");
    const idle = move.kind === "lie" ? "this moment never comes" : `nobody sends this ${move.message}`;
    const reason = isMalformed ? MALFORMED : uses === 0 && (isPast || !isAnyUsed) ? idle : missed;
    return reason === null ? [] : { action: plan.actions.length + 1 + index, reason };
  });
  return first;
}

const MALFORMED = "this lie doesn't have the form that the protocol asks for";

function brokenAssumption({ instance }: SimulationReport): Misfit | null {
  if (instance?.verdict.kind !== "assumption-broken") return null;
  return { action: 0, reason: `an assumption is broken: ${instance.verdict.sentence}` };
}

/** The first line with a field that its message lacks. That is a typing error, unless the protocol has changed. */
export function ignoredFieldIn({ report, watcher }: Observed): Misfit | null {
  const world = watcher.world as World;
  const { ignored } = world.scripted;
  return firstLineWith(report, world, (action) =>
    ignored.has(action) ? `there is no field ${clipped(ignored.get(action) ?? "")}` : null,
  );
}

type ReasonFor = (action: UntimedAction) => string | null;

/** Looks at the script, and at the lies that its moves have told. */
function firstLineWith(report: SimulationReport, { adversary }: World, reasonFor: ReasonFor): Misfit | null {
  const { actions, heal } = report.plan;
  const inMoves = (heal.moves ?? []).flatMap((move, index) => {
    const [reason] = (adversary?.lines.get(move)?.told ?? []).flatMap((lie) => reasonFor(lie) ?? []);
    return reason === undefined ? [] : { action: actions.length + 1 + index, reason };
  });
  return [...linesWith(report, reasonFor), ...inMoves][0] ?? null;
}

function linesWith({ plan }: SimulationReport, reasonFor: ReasonFor): readonly Misfit[] {
  return plan.actions.flatMap((each, action) => {
    const reason = reasonFor(each);
    return reason === null ? [] : [{ action, reason }];
  });
}

/** The lines that name a message, a timer or a lie that this run doesn't have. */
export function missedLines({ report, watcher }: Observed): readonly Misfit[] {
  const { scripted, gates } = watcher.world as World;
  return linesWith(report, (action) => {
    if (action.kind === "arrive" || action.kind === "miss")
      return gates.hasStopped(action) ? null : `this ${action.message} was not sent in time`;
    if (action.kind === "cue")
      return report.stats.tested?.lies[action.behaviour] ? null : "no correct replica has heard this lie";
    return scripted.missed.get(action) ?? null;
  });
}

/** A stall's course ends with the faults, but a lie can come later. So the course can't show that its field is gone. */
function isInventedCue(action: UntimedAction | undefined): boolean {
  return action?.kind === "cue" && isInvented(action.behaviour);
}

function offCourse(course: Course, { report: { plan }, watcher }: Observed, missed: readonly Misfit[]): Misfit | null {
  const { actions } = plan;
  const { marks } = course;
  const failed = marks.findIndex((mark) => !watcher.hasPassed(mark));
  const goodUntil = marks[failed - 1]?.at ?? -1;
  const until = marks.at(failed)?.at ?? 0;
  // Lines other than these can have been idle in the finding too, so only the course judges them.
  const line = missed.find(({ action }) => {
    const { at = 0, kind } = actions[action] ?? {};
    return (
      at <= until && (isInventedCue(actions[action]) || kind === "deliver" || kind === "tell" || (failed >= 0 && at > goodUntil))
    );
  });
  const changed = watcher.changedTimeout(course);
  const timeout = changed && `a timer of ${changed.beforeMs} ms now takes ${changed.nowMs} ms`;
  const because = timeout === null ? "" : `; ${timeout}`;
  if (line !== undefined) return { ...line, reason: line.reason + because };
  if (failed >= 0) {
    const reason = `by ${until} ms, the replicas have had other messages or timeouts than in the finding${because}`;
    return { action: actions.findLastIndex(({ at }) => at <= goodUntil) + 1, reason };
  }
  const isHarmLater = until >= Math.floor(endOfScript(plan));
  return isHarmLater && timeout !== null ? { action: actions.length, reason: `the rest depends on time, and ${timeout}` } : null;
}

export const NO_COURSE = 'the file has no line "course", so nothing shows that this run reaches the situation of the finding';

/** The lines alone prove enough only if they have delivered every message until the violation. */
function withoutCourse({ plan, violated, trace }: Transcript): Misfit | null {
  if (violated === null) return null;
  const isScripted = plan.network.drop === 1 && plan.actions.some(({ kind }) => kind === "deliver");
  const violatedAt = Number.parseFloat(trace?.at(-1) ?? "");
  if (isScripted && violatedAt < plan.heal.at) return null;
  return { action: isScripted ? plan.actions.length : 0, reason: NO_COURSE };
}

/** A lie that has failed might only have an outdated form, which a real liar would correct. */
function doubtfulLie({ report, watcher, drops }: Observed): Misfit | null {
  const world = watcher.world as World;
  const { scripted, protocol } = world;
  return firstLineWith(report, world, (action) => {
    const lie = action.kind === "tell" ? scripted.told.get(action) : undefined;
    if (lie === undefined) return null;
    const field = scripted.incomplete?.action === action ? scripted.incomplete.field : scripted.fieldMissingIn(lie);
    if (field !== null) return `the script doesn't say what the liar puts into ${field}`;
    const dropped = drops.get(messageIdOf(lie));
    if (dropped === "malformed") return MALFORMED;
    const { fields } = "wording" in action ? action.wording : contentOf(protocol.core, lie);
    // A line that computes a hash also fixes which fields go into it.
    const hasFixedHash = leavesIn(fields).some(
      ([path, value]) => path.includes(HASH) || (isHash(value) && !path.endsWith("digest")),
    );
    return dropped === "refused" && hasFixedHash ? "this lie is refused, perhaps only because a hash in it is outdated" : null;
  });
}

/** If the script still applies, and only the check is missing, returns the part of a misfit's reason that says so. */
export function uncheckedIn(reason: string | null): string | null {
  return reason?.match(/the finding is about .*, which this run has not checked$/)?.[0] ?? null;
}

function unjudged({ violated }: Transcript, { plan, undecided, hasExcusedWait }: SimulationReport): Misfit | null {
  if (violated === null) return null;
  const isGone = invariantIn(violated) !== null && invariantsOf(plan).every(({ checker }) => checker !== violated);
  const isOpen = (undecided && violated === "linearizability") || (hasExcusedWait && violated === "bounded-wait");
  const isUnchecked = isGone || isOpen || plan.without?.includes(violated);
  return isUnchecked ? { action: 0, reason: `the finding is about ${violated}, which this run has not checked` } : null;
}
