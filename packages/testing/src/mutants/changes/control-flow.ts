import type { Node } from "@babel/types";
import { reachedFrom } from "./values.ts";

/**
 * What code does from some point on. An early return, a nested `if`, `?:` and `&&` all become the same flow, so the
 * mutants don't depend on which of them a rule uses.
 */
export type ControlFlow = FlowEnd | FlowAct | FlowBranch | FlowChoice;

/** The end of a function. `no` is also null, or no result. `empty` is a result such as 0 or []. */
export type FlowEnd = Readonly<{ kind: "yes" | "no" | "empty" | "error" }>;
/** An effect, or a result that is more than yes or no. */
export type FlowAct = Readonly<{ kind: "act"; node: Node; spelling: string; next: ControlFlow }>;
/** A choice that a condition makes. `unjoined` is the same choice, before the next branch became a part of it. */
export type FlowBranch = Readonly<{
  kind: "branch";
  condition: FlowCondition;
  yes: ControlFlow;
  no: ControlFlow;
  unjoined: FlowBranch | null;
}>;
/** A choice that no mutant changes: a loop, a `switch` or a `try`. */
export type FlowChoice = Readonly<{ kind: "fork"; ways: readonly ControlFlow[] }>;

/** A formula. `a || b` is written as "not both, not a and not b". */
export type FlowCondition =
  | Atom
  | Readonly<{ kind: "not"; inner: FlowCondition }>
  | Readonly<{ kind: "both"; parts: readonly FlowCondition[] }>
  /** An expression that is true exactly if the inner condition is. */
  | Readonly<{ kind: "code"; node: Node; inner: FlowCondition }>
  /** True if the flow ends with yes. */
  | Readonly<{ kind: "flow"; flow: ControlFlow }>;

/** A condition that can only be changed as a whole at this place. */
export interface Atom {
  readonly kind: "atom";
  readonly node: Node;
  /** Its definition, which other places use too. */
  readonly shared?: FlowCondition;
  /** The conditions whose results are stored in this variable or field. */
  readonly stored?: readonly FlowCondition[];
}

export const YES: ControlFlow = { kind: "yes" };
export const NO: ControlFlow = { kind: "no" };
export const EMPTY: ControlFlow = { kind: "empty" };
export const ERROR: ControlFlow = { kind: "error" };

const not = (inner: FlowCondition): FlowCondition => ({ kind: "not", inner });
const both = (...parts: readonly FlowCondition[]): FlowCondition => ({ kind: "both", parts });

/** Joins branches that share a side: `if (a) if (b) vote()` becomes `if (a && b) vote()`. */
export function branch(
  condition: FlowCondition,
  yes: ControlFlow,
  no: ControlFlow,
  unjoined: FlowBranch | null = null,
): ControlFlow {
  if (yes === no) return yes;
  const plain: FlowBranch = { kind: "branch", condition, yes, no, unjoined };
  function joined(outer: FlowCondition, inner: ControlFlow | null, otherwise: ControlFlow): ControlFlow | null {
    if (inner?.kind !== "branch") return null;
    if (isSame(inner.no, otherwise)) return branch(both(outer, inner.condition), inner.yes, inner.no, plain);
    if (isSame(inner.yes, otherwise)) return branch(both(outer, not(inner.condition)), inner.no, inner.yes, plain);
    return joined(outer, inner.unjoined, otherwise);
  }
  return joined(condition, yes, no) ?? joined(not(condition), no, yes) ?? plain;
}

function isSame(a: ControlFlow, b: ControlFlow): boolean {
  return a === b || (a.kind === "act" && b.kind === "act" && a.spelling === b.spelling && isSame(a.next, b.next));
}

/** The condition under which a flow ends with yes. */
export function conditionOf(flow: ControlFlow): FlowCondition {
  if (flow.kind === "branch" && flow.yes === YES && flow.no === NO) return flow.condition;
  if (flow.kind === "branch" && flow.yes === NO && flow.no === YES) return not(flow.condition);
  return { kind: "flow", flow };
}

/** All that can happen from here on. */
export function stepsOf(flow: ControlFlow): readonly ControlFlow[] {
  return reachedFrom(flow, (step) => {
    if (step.kind === "act") return [step.next];
    if (step.kind === "branch") return [step.yes, step.no];
    return step.kind === "fork" ? step.ways : [];
  });
}

export function hasActs(flow: ControlFlow): boolean {
  return stepsOf(flow).some(({ kind }) => kind === "act");
}
