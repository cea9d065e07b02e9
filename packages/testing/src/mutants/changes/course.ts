import type { Node } from "@babel/types";
import { reachedFrom } from "./values.js";

/**
 * What code does from some point on. An early return, a nested `if`, `?:` and `&&` all become the same course, so the
 * copies don't depend on which of them a rule uses.
 */
export type Course = End | Act | Branch | Fork;

/** The end of a function. `no` is also null, or no result. `empty` is a result such as 0 or []. */
export type End = Readonly<{ kind: "yes" | "no" | "empty" | "error" }>;
/** An effect, or a result that is more than yes or no. */
export type Act = Readonly<{ kind: "act"; node: Node; spelling: string; next: Course }>;
/** A choice that a condition makes. `unjoined` is the same choice, before the next branch became a part of it. */
export type Branch = Readonly<{ kind: "branch"; condition: Condition; yes: Course; no: Course; unjoined: Branch | null }>;
/** A choice that no copy changes: a loop, a `switch` or a `try`. */
export type Fork = Readonly<{ kind: "fork"; ways: readonly Course[] }>;

/** A formula. `a || b` is written as "not both, not a and not b". */
export type Condition =
  | Atom
  | Readonly<{ kind: "not"; inner: Condition }>
  | Readonly<{ kind: "both"; parts: readonly Condition[] }>
  /** An expression that is true exactly if the inner condition is. */
  | Readonly<{ kind: "code"; node: Node; inner: Condition }>
  /** True if the course ends with yes. */
  | Readonly<{ kind: "course"; course: Course }>;

/** A condition that can only be changed as a whole at this place. */
export interface Atom {
  readonly kind: "atom";
  readonly node: Node;
  /** Its definition, which other places use too. */
  readonly shared?: Condition;
  /** The conditions whose results are stored in this variable or field. */
  readonly stored?: readonly Condition[];
}

export const YES: Course = { kind: "yes" };
export const NO: Course = { kind: "no" };
export const EMPTY: Course = { kind: "empty" };
export const ERROR: Course = { kind: "error" };

const not = (inner: Condition): Condition => ({ kind: "not", inner });
const both = (...parts: readonly Condition[]): Condition => ({ kind: "both", parts });

/** Joins branches that share a side: `if (a) if (b) vote()` becomes `if (a && b) vote()`. */
export function branch(condition: Condition, yes: Course, no: Course, unjoined: Branch | null = null): Course {
  if (yes === no) return yes;
  const plain: Branch = { kind: "branch", condition, yes, no, unjoined };
  function joined(outer: Condition, inner: Course | null, otherwise: Course): Course | null {
    if (inner?.kind !== "branch") return null;
    if (isSame(inner.no, otherwise)) return branch(both(outer, inner.condition), inner.yes, inner.no, plain);
    if (isSame(inner.yes, otherwise)) return branch(both(outer, not(inner.condition)), inner.no, inner.yes, plain);
    return joined(outer, inner.unjoined, otherwise);
  }
  return joined(condition, yes, no) ?? joined(not(condition), no, yes) ?? plain;
}

function isSame(a: Course, b: Course): boolean {
  return a === b || (a.kind === "act" && b.kind === "act" && a.spelling === b.spelling && isSame(a.next, b.next));
}

/** The condition under which a course ends with yes. */
export function conditionOf(course: Course): Condition {
  if (course.kind === "branch" && course.yes === YES && course.no === NO) return course.condition;
  if (course.kind === "branch" && course.yes === NO && course.no === YES) return not(course.condition);
  return { kind: "course", course };
}

/** All that can happen from here on. */
export function stepsOf(course: Course): readonly Course[] {
  return reachedFrom(course, (step) => {
    if (step.kind === "act") return [step.next];
    if (step.kind === "branch") return [step.yes, step.no];
    return step.kind === "fork" ? step.ways : [];
  });
}

export function hasActs(course: Course): boolean {
  return stepsOf(course).some(({ kind }) => kind === "act");
}
