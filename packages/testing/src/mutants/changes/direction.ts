import type { Node } from "@babel/types";
import { getOrCreate } from "@bft/core";
import type { Atoms } from "./atoms.ts";
import {
  type ControlFlow,
  EMPTY,
  ERROR,
  type FlowBranch,
  type FlowCondition,
  hasActs,
  NO,
  stepsOf,
  YES,
} from "./control-flow.ts";
import { bare, childrenOf, isCall, isNull, isText, nameIn } from "./syntax.ts";

/** A side of a branch, and the value of the condition that leads there. */
type Side = Readonly<{ value: boolean; own: ControlFlow; other: ControlFlow }>;

/**
 * The value of the condition with which a branch lets more pass. Both values if the code doesn't show which it is.
 * @param result the result of the whole function that lets more pass: true for `mayVote`, false for `hasVoted`
 */
export function weakerValuesOf({ condition, yes, no }: FlowBranch, result: boolean, atoms: Atoms): readonly boolean[] {
  const sides: readonly Side[] = [
    { value: true, own: yes, other: no },
    { value: false, own: no, other: yes },
  ];
  const [passed, refused] = result ? [YES, NO] : [NO, YES];
  /** The first of these that holds for a side decides. */
  const signs: readonly ((side: Side) => boolean)[] = [
    () => mightObject(yes, no) || mightObject(no, yes),
    ({ other }) => other === ERROR,
    ({ other }) => other === refused,
    ({ other }) => other === EMPTY,
    // `if (hasVoted) return true` is also a check for the vote that follows.
    ({ own, other }) => (own === passed && stepsOf(other).includes(refused)) || (other === passed && hasActs(own)),
    ({ own, other }) => doesMore(own, other),
    ({ own, other }) => own.kind === "act" && other.kind === "act" && own.next === other.next && isNilFor(other.node, own.node),
    ({ value }) => needsTrigger(condition, value, atoms),
    ({ value }) => hasOnly(condition, value, (node, each) => atoms.isArrival(node, each)),
  ];
  const sign = signs.find((each) => sides.some(each));
  return (sign === undefined ? sides : sides.filter(sign)).map(({ value }) => value);
}

/** The value with which a leader proposes a new batch instead of an earlier one, as in `locked ? locked : take()`. */
export function valuesForNewBatch({ yes, no }: FlowBranch, atoms: Atoms): readonly boolean[] {
  function prefersEarlier(own: ControlFlow, other: ControlFlow): boolean {
    if (own.kind !== "act" || atoms.usesNewBatch(own.node)) return false;
    if (own.next === other) return own.node.type === "AssignmentExpression" && atoms.canHoldNewBatch(own.node.left);
    const [first] = stepsOf(other).filter((step) => step.kind === "act");
    if (first === undefined || stepsOf(own).includes(first)) return false;
    // A vote on one side and a proposal on the other are two rules.
    const isSameRule = !isCall(own.node) || [nameIn(own.node), "take"].includes(nameIn(first.node));
    return isSameRule && atoms.usesNewBatch(first.node);
  }
  if (prefersEarlier(yes, no)) return [false];
  return prefersEarlier(no, yes) ? [true] : [];
}

/** Doing more can mean refusing more: `isValid = false`, `return "too late"`, or `errors.push("too late")`. */
function mightObject(own: ControlFlow, other: ControlFlow): boolean {
  if (own.kind !== "act" || stepsOf(other).includes(own) || hasMoreActs(own.next, other)) return false;
  const { node } = own;
  if (isCall(node)) return nameIn(node) === "push" && node.arguments.some(isText);
  if (node.type !== "AssignmentExpression") return isText(node) && other === NO;
  return node.left.type === "Identifier" && (node.right.type.endsWith("Literal") || isNull(node.right));
}

function hasMoreActs(own: ControlFlow, other: ControlFlow): boolean {
  const shared = new Set(stepsOf(other));
  return stepsOf(own).some((step) => step.kind === "act" && !shared.has(step));
}

/** Whether one side can do all that the other can, and something else. */
function doesMore(own: ControlFlow, other: ControlFlow): boolean {
  const hasAllEnds = [YES, NO].every((end) => stepsOf(own).includes(end) || !stepsOf(other).includes(end));
  return hasAllEnds && hasMoreActs(own, other) && !hasMoreActs(other, own);
}

/** Whether the same call or assignment has null instead of a value: `vote(null)` for `vote(digest)`. */
function isNilFor(nil: Node, full: Node): boolean {
  if (isNull(nil)) return !isNull(full);
  if (nil.type !== full.type || nameIn(nil) !== nameIn(full)) return false;
  const others = childrenOf(full);
  return childrenOf(nil).some((part, index) => isNilFor(bare(part), bare(others[index] ?? part)));
}

/** Whether the condition can have this value only with enough votes, or after a timer. */
function needsTrigger(whole: FlowCondition, wanted: boolean, atoms: Atoms): boolean {
  const [ifTrue, ifFalse] = [new Map<FlowCondition, boolean>(), new Map<FlowCondition, boolean>()];
  const needs = (condition: FlowCondition, value: boolean): boolean =>
    getOrCreate(value ? ifTrue : ifFalse, condition, () => {
      switch (condition.kind) {
        case "atom":
          return condition.shared === undefined ? atoms.isTrigger(condition.node, value) : needs(condition.shared, value);
        case "not":
          return needs(condition.inner, !value);
        case "code":
          return needs(condition.inner, value);
        case "both":
          return value ? condition.parts.some((part) => needs(part, true)) : condition.parts.every((part) => needs(part, false));
        case "flow":
          return false;
      }
    });
  return needs(whole, wanted);
}

/** Whether each single condition fits, with the value that helps the whole to this one. */
export function hasOnly(condition: FlowCondition, value: boolean, fits: (node: Node, value: boolean) => boolean): boolean {
  switch (condition.kind) {
    case "atom":
      return fits(condition.node, value);
    case "not":
      return hasOnly(condition.inner, !value, fits);
    case "code":
      return hasOnly(condition.inner, value, fits);
    case "both":
      return condition.parts.every((part) => hasOnly(part, value, fits));
    case "flow":
      return false;
  }
}
