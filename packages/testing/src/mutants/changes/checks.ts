import type { Node } from "@babel/types";
import { distinct, getOrCreate, groupBy, truthy } from "@bft/core";
import { Atoms } from "./atoms.ts";
import { type Atom, conditionOf, type FlowBranch, type FlowCondition, stepsOf } from "./control-flow.ts";
import { hasOnly, valuesForNewBatch, weakerValuesOf } from "./direction.ts";
import { FlowReader, isFormula } from "./reader.ts";
import type { CodeRoles } from "./roles.ts";
import type { ClusterSizes } from "./sizes.ts";
import {
  bare,
  descendantsOf,
  isCall,
  isComparison,
  isFunction,
  isMember,
  isWithin,
  lineOf,
  nameIn,
  rangeOf,
  type UnchangedCode,
  type Weakening,
} from "./syntax.ts";
import type { ValueFlow } from "./values.ts";

/** An expression that a mutant replaces by true or false. */
type Removal = { readonly node: Node; readonly value: boolean; alsoAt: readonly Node[] };

/** The removal that settles a condition, if there is one, and those that only take a part out of it. */
type Removals = Readonly<{ whole: Removal | null; parts: readonly Removal[] }>;

const allOf = ({ whole, parts }: Removals) => truthy([whole, ...parts]);

/** Takes each condition out of its check: `a && b` becomes `true && b`, and `if (a) return` becomes `if (false)`. */
export function checksIn(roles: CodeRoles, sizes: ClusterSizes): readonly (Weakening | UnchangedCode)[] {
  const { values } = roles;
  const { syntax } = values;
  const atoms = new Atoms(roles, sizes);
  const reader = new FlowReader(roles);
  const checks = [...groupBy(removalsIn(roles, atoms, reader), ({ node }) => node)].flatMap(([node, removals]) => {
    const wanted = [true, false].filter((value) => removals.some((each) => each.value === value));
    return wanted.map((value, index): Weakening => {
      const alsoAt = removals.filter((each) => each.value === value).flatMap((each) => each.alsoAt);
      const change = `${syntax.textOf(node)} → ${value}`;
      return { kind: "check", node, replacement: String(value), change, alsoAt, variant: index === 0 ? "" : "false" };
    });
  });
  const switches = syntax.nodes.filter((node) => node.type === "SwitchStatement" && !atoms.isKind(node.discriminant));
  const gaps = switches.map((node) => ({ node, what: `the choice of a case in line ${lineOf(node)}` }));
  for (const node of reader.ineffective)
    gaps.push({ node, what: `a condition without a known effect in line ${lineOf(node)}: ${syntax.textOf(node)}` });
  const implicit = syntax.nodes.flatMap((node) => [
    ...ignoredBatch(node, values),
    ...overwritten(node, roles),
    ...ranking(node, roles),
  ]);
  return [...checks, ...implicit, ...gaps];
}

function removalsIn(roles: CodeRoles, atoms: Atoms, reader: FlowReader): readonly Removal[] {
  const { values } = roles;
  const remover = new Remover(atoms);
  const isHandedOn = (node: Node) =>
    isCall(node) &&
    roles.isBoolean(node) &&
    /^(ArrayExpression|ObjectProperty|CallExpression)$/.test(values.syntax.parentOf(node)?.type ?? "");
  const starts = values.syntax.nodes.filter(
    (node) => node.type === "Program" || isFunction(node) || isFormula(node) || isHandedOn(node),
  );
  const flows = new Map(starts.filter((node) => !isAside(node, roles)).map((node) => [node, reader.flowOf(node)]));
  return [...flows].flatMap(([node, flow]) => {
    const takers = isFunction(node) ? values.takersOf(node).filter((call) => !values.calls(call, "every", "some")) : [];
    const isCalledFromOutside = takers.length > 0 || (isFunction(node) && roles.isAccepts(node));
    if (reader.embedded.has(node) && !isCalledFromOutside) return [];
    const condition = conditionOf(flow);
    const isFinding = takers.length > 0 && takers.every((call) => nameIn(call).startsWith("find"));
    if (isFinding && hasOnly(condition, true, (each) => atoms.isLookup(each))) return remover.of(condition, true).parts;
    // The operands of `(a < b) === isLate` are taken out together.
    if (roles.isBoolean(node) && isComparison(values.syntax.parentOf(node) ?? node)) return [];
    // Nothing shows what a boolean means that is only sent or handed on.
    const results = roles.isBoolean(node) ? [true, false] : [true];
    return results.flatMap((result) => allOf(remover.of(condition, result)));
  });
}

/** The conditions of loops check nothing, and neither do those that choose a text, a pace or an order. */
function isAside(node: Node, roles: CodeRoles): boolean {
  return roles.values.syntax.ancestorsOf(node).some((outer) => {
    if (isCall(outer))
      return !isWithin(node, outer.callee) && (roles.isLog(outer) || roles.values.calls(outer, "waited", "sort", "toSorted"));
    if (outer.type === "ObjectProperty") return nameIn(outer) === "orEmpty";
    const isLoop = outer.type === "ForStatement" || outer.type === "WhileStatement" || outer.type === "DoWhileStatement";
    return isLoop ? !isWithin(node, outer.body) : outer.type === "TemplateLiteral";
  });
}

/** Most `??` only give a default. But `locked ?? replica.take()` checks that a leader is free to propose. */
function ignoredBatch(node: Node, values: ValueFlow): readonly Weakening[] {
  if (node.type !== "LogicalExpression" || node.operator === "&&") return [];
  if (!values.trailOf(node.right).some((each) => values.calls(each, "take"))) return [];
  const left = bare(node.left);
  if (left.type === "BinaryExpression" || left.type === "UnaryExpression") return [];
  return [{ kind: "check", node: left, replacement: "null", change: `${values.syntax.textOf(left)} → null`, variant: "null" }];
}

/** `my.vote ??= digest` checks that there is no vote yet. `lists[view] ??= []` only gives a default. */
function overwritten(node: Node, roles: CodeRoles): readonly Weakening[] {
  if (node.type !== "AssignmentExpression" || !["??=", "||="].includes(node.operator)) return [];
  const right = bare(node.right);
  const isDefault =
    right.type === "NewExpression" || [right, ...descendantsOf(right)].every((each) => !roles.values.variableOf(each));
  if (isDefault || roles.isBoolean(right)) return [];
  const { syntax } = roles.values;
  const text = syntax.textOf(node);
  const leftLength = rangeOf(node.left).end - rangeOf(node).start;
  const replacement = text.slice(0, leftLength) + text.slice(leftLength).replace(node.operator, "=");
  return [{ kind: "check", node, replacement, change: `${node.operator} → = in ${text}` }];
}

/** `sort` and `Math.max` can choose the highest lock without any condition. `Math.max(1, view)` is only a bound. */
function ranking(node: Node, roles: CodeRoles): readonly UnchangedCode[] {
  if (!isCall(node) || isAside(node, roles)) return [];
  const callee = isMember(node.callee) && nameIn(node) === "apply" ? node.callee.object : node.callee;
  const name = ["sort", "toSorted", "max", "min"].find((each) => roles.values.isForeign(callee, each));
  if (name === undefined) return [];
  if (/sort/i.test(name)) return [{ node, what: `the order that ${name} gives in line ${lineOf(node)}` }];
  const [first, second] = node.arguments.filter(({ type }) => type !== "NumericLiteral");
  const isChoice = second !== undefined || first?.type === "SpreadElement";
  return isChoice ? [{ node, what: `the value that ${name} chooses in line ${lineOf(node)}` }] : [];
}

/** Finds the different ways to bring a condition closer to a value, with one single condition in each. */
class Remover {
  readonly #atoms: Atoms;
  readonly #towardsTrue = new Map<FlowCondition, Removals>();
  readonly #towardsFalse = new Map<FlowCondition, Removals>();

  constructor(atoms: Atoms) {
    this.#atoms = atoms;
  }

  of(condition: FlowCondition, value: boolean): Removals {
    return getOrCreate(value ? this.#towardsTrue : this.#towardsFalse, condition, () => {
      switch (condition.kind) {
        case "atom":
          return this.#ofAtom(condition, value);
        case "not":
          return this.of(condition.inner, !value);
        case "code":
          return movedTo(condition.node, value, this.of(condition.inner, value));
        case "both": {
          const each = condition.parts.map((part) => this.of(part, value));
          return value ? apart(each) : merged(each);
        }
        case "flow": {
          const branches = stepsOf(condition.flow).filter((step) => step.kind === "branch");
          return apart(branches.flatMap((step) => this.#ofBranch(step, value)));
        }
      }
    });
  }

  #ofBranch(step: FlowBranch, result: boolean): readonly Removals[] {
    const towards = (value: boolean) => this.of(step.condition, value);
    const removals = weakerValuesOf(step, result, this.#atoms).map(towards);
    return removals.flatMap(allOf).length > 0 ? removals : valuesForNewBatch(step, this.#atoms).map(towards);
  }

  /** A shared definition is taken out at each of its uses, and its parts where they stand. */
  #ofAtom({ node, shared, stored = [] }: Atom, value: boolean): Removals {
    const whole = this.#atoms.canBecome(node, value) ? { node, value, alsoAt: [] } : null;
    if (shared === undefined) return { ...apart(stored.map((each) => this.of(each, value))), whole };
    const inner = this.of(shared, value);
    // `every` passes if each item does, so this is the same as a loop with a check in it.
    if (nameIn(node) === (value ? "every" : "some") && allOf(inner).length > 0) return movedTo(node, value, inner);
    const isCheck = whole !== null && (allOf(inner).length > 0 || ["every", "some"].includes(nameIn(node)));
    return { whole: isCheck ? { ...whole, alsoAt: placesOf(inner.whole) } : null, parts: inner.parts };
  }
}

function placesOf(removal: Removal | null): Node[] {
  return removal === null ? [] : distinct([removal.node, ...removal.alsoAt]);
}

function apart(each: readonly Removals[]): Removals {
  return { whole: null, parts: distinct(each.flatMap(allOf)) };
}

/** Each part of `a || b` makes the whole true, so they share one mutant. */
function merged(each: readonly Removals[]): Removals {
  const [first, ...others] = truthy(each.map(({ whole }) => whole));
  const whole = first === undefined ? null : { ...first, alsoAt: [...first.alsoAt, ...others.flatMap(placesOf)] };
  return { whole, parts: distinct(each.flatMap(({ parts }) => parts)) };
}

/** A mutant replaces the largest expression that its change settles. */
function movedTo(node: Node, value: boolean, { whole, parts }: Removals): Removals {
  const operands: readonly Node[] = node.type === "LogicalExpression" ? [node.left, node.right] : [];
  // A comment beside one operand is not about a mutant of the whole chain.
  const isKept = (place: Node) => !operands.includes(place);
  if (whole !== null) return { whole: { node, value, alsoAt: placesOf(whole).filter(isKept) }, parts };
  const isConjunction = node.type === "LogicalExpression" && value === (node.operator === "&&");
  for (const part of isConjunction ? [] : parts) part.alsoAt = [...part.alsoAt.filter(isKept), node];
  return { whole, parts };
}
