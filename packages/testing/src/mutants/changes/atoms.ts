import type { Node } from "@babel/types";
import { type CodeRoles, remembering } from "./roles.ts";
import type { ClusterSizes } from "./sizes.ts";
import { spellingOf } from "./spelling.ts";
import { bare, descendantsOf, isCall, isComparison, isNull, nameIn, rangeOf } from "./syntax.ts";
import { reachedFrom, type ValueFlow } from "./values.ts";
import { isWritten } from "./variables.ts";

/** What a single condition means, if it has a given value. */
export class Atoms {
  readonly #roles: CodeRoles;
  readonly #values: ValueFlow;
  readonly #sizes: ClusterSizes;

  constructor(roles: CodeRoles, sizes: ClusterSizes) {
    this.#roles = roles;
    this.#values = roles.values;
    this.#sizes = sizes;
  }

  /** False if the change is no weaker check, such as one that would only give the code a value of the wrong type. */
  canBecome(node: Node, value: boolean): boolean {
    if (node.type.endsWith("Literal") || node.type === "AssignmentExpression") return false;
    if (this.#isPacing(node) || this.#testsType(node) || this.#sizes.describesCluster(node)) return false;
    const present = this.#presentIn(node, value);
    return present === null || !this.#isUsedLater(present);
  }

  /** Whether it says that there are enough votes, or that a timer has ended. */
  isTrigger(node: Node, value: boolean): boolean {
    if (this.#values.calls(node, "waited")) return value;
    const present = this.#presentIn(node, value);
    if (present === null) return this.#sizes.thresholdIn(node)?.valueIfReached === value;
    return this.#values.trailOf(present).some((each) => this.#values.calls(each, "certificate"));
  }

  /** Whether it says only that a message or a batch is there. */
  isArrival(node: Node, value: boolean): boolean {
    const present = this.#presentIn(node, value);
    return present !== null && this.#values.stemsFrom(present, "heard", "fetch", "take");
  }

  /** Whether the code uses a batch that can come from `take`. */
  usesNewBatch(node: Node): boolean {
    const inputs = [node, ...descendantsOf(node)].flatMap((each) => this.#values.trailOf(each));
    return inputs.some((each) => this.#values.calls(each, "take"));
  }

  canHoldNewBatch(variable: Node): boolean {
    return this.#values.variableOf(variable)?.writes.some((write) => this.usesNewBatch(write)) ?? false;
  }

  /** Whether `find` only looks something up with it, as with `block.id === id`, but not `child.view === view + 1`. */
  isLookup(node: Node): boolean {
    if (!isComparison(node)) return !this.#roles.isBoolean(node);
    return !/[<>]/.test(node.operator) && [node.left, node.right].every(({ type }) => type !== "BinaryExpression");
  }

  /** Whether the value is always the kind of a message, or a type. */
  readonly isKind: (node: Node) => boolean = remembering((node) => {
    if (this.#values.nameOf(node) === "kind" || (node.type === "UnaryExpression" && node.operator === "typeof")) return true;
    const sources = this.#values.sourcesOf(node);
    return sources.length > 0 && sources.every(this.isKind);
  });

  /** These only say when a replica acts. Without them, it never rests, or never waits. */
  #isPacing(node: Node): boolean {
    const names = [node, ...this.#values.sourcesOf(node)].map((each) => this.#values.nameOf(each));
    return names.includes("isBusy") || this.#values.calls(node, "waited");
  }

  #testsType(node: Node): boolean {
    if (isCall(node)) return this.#values.calls(node, "includes", "has") && node.arguments.some(this.isKind);
    if (node.type !== "BinaryExpression") return false;
    return node.operator === "in" || node.operator === "instanceof" || [node.left, node.right].some(this.isKind);
  }

  /** The value of which the condition says that it is not null. */
  #presentIn(node: Node, value: boolean): Node | null {
    if (!isComparison(node)) return value && !this.#roles.isBoolean(node) ? node : null;
    return value === node.operator.startsWith("!") ? comparedWithNull(node) : null;
  }

  /** A helper with one caller counts as if it stood there. */
  #canFollow(use: Node, test: Node): boolean {
    const { syntax } = this.#values;
    const soleCallerOf = (node: Node) => {
      const callers = this.#values.callersOf(syntax.functionAround(node) ?? node);
      return callers.length === 1 ? callers : [];
    };
    const uses = reachedFrom(use, soleCallerOf);
    for (const place of reachedFrom(test, soleCallerOf)) {
      const beside = uses.find((each) => syntax.functionAround(each) === syntax.functionAround(place));
      if (beside !== undefined) return rangeOf(beside).start >= rangeOf(place).end;
    }
    return true;
  }

  readonly #isUsedLater: (node: Node) => boolean = remembering((node) => {
    const values = this.#values;
    const { syntax } = values;
    const variablesIn = (code: Node) => [code, ...descendantsOf(code)].flatMap((each) => values.variableOf(each) ?? []);
    const spelling = (code: Node) => spellingOf(code, syntax).replaceAll("?.", ".");
    const variables = variablesIn(node);
    const isSame = (other: Node) =>
      spelling(other) === spelling(node) && variablesIn(other).every((each) => variables.includes(each));

    const isUse = (other: Node) =>
      !isWritten(other, syntax) && !this.#roles.isTested(other) && comparedWithNull(syntax.parentOf(other) ?? other) === null;
    const mentions = (variables[0]?.reads ?? []).flatMap((read) => [read, ...syntax.ancestorsOf(read)]);
    const others = mentions.filter(
      (other) => other !== node && nameIn(other) === nameIn(node) && /Expression$|^Identifier/.test(other.type),
    );
    if (others.some((other) => isUse(other) && isSame(other) && this.#canFollow(other, node))) return true;
    // After `if (exists(block))`, the code goes on with the argument.
    const given = values.variableOf(node)?.writes.flatMap((write) => values.sourcesOf(write)) ?? [];
    return given.some((each) => isCall(syntax.parentOf(each)) && this.#isUsedLater(each));
  });
}

function comparedWithNull(node: Node): Node | null {
  if (!isComparison(node)) return null;
  if (isNull(node.left)) return bare(node.right);
  return isNull(node.right) ? bare(node.left) : null;
}
