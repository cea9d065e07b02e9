import type { Node } from "@babel/types";
import { bare, childrenOf, isCall, isComparison, isFunction, isMember, isNull, isWithin, nameIn, rootOf } from "./syntax.ts";
import type { ValueFlow } from "./values.ts";

/** Names that stand for true or false. */
const QUESTION = /^(is|are|has|may|can|must|should)([A-Z_]|$)/;
/** The callbacks of these calls are conditions. */
const ASKING = ["every", "some", "filter", "certificate", "find", "findLast", "findIndex", "findLastIndex"];
/** Modules without certificates have `send` and `broadcast` instead of `tell`. */
export const SENDING = ["tell", "send", "broadcast"];
const LOGGING = ["log", "info", "warn", "error", "debug", "trace", "explain"];

/** An expression that only repeats or negates the truth of its `inner` one, such as `!a` or `a === true`. */
export type TruthWrapper = Readonly<{ inner: Node; negates: boolean }>;

export function wrapperOf(node: Node): TruthWrapper | null {
  if (node.type === "UnaryExpression" && node.operator === "!") return { inner: node.argument, negates: true };
  if (isCall(node) && nameIn(node) === "Boolean" && node.arguments[0]) return { inner: node.arguments[0], negates: false };
  if (node.type === "LogicalExpression" && node.operator === "??" && node.right.type === "BooleanLiteral")
    return { inner: node.left, negates: false };
  if (!isComparison(node)) return null;
  const [literal, inner] = node.left.type === "BooleanLiteral" ? [node.left, node.right] : [node.right, node.left];
  return literal.type === "BooleanLiteral" ? { inner, negates: literal.value === node.operator.startsWith("!") } : null;
}

/** What a piece of code is for. These are guesses, because JavaScript has no types. */
export class CodeRoles {
  readonly values: ValueFlow;

  constructor(values: ValueFlow) {
    this.values = values;
  }

  readonly isBoolean: (node: Node) => boolean = remembering((node) => {
    if (node.type === "BooleanLiteral" || isComparison(node) || wrapperOf(node) !== null) return true;
    if (this.values.calls(node, "some", "every", "includes", "waited")) return true;
    if (QUESTION.test(this.values.nameOf(node)) && !isFunction(node)) return true;
    const sources = this.values.sourcesOf(node).filter((each) => !isNull(each));
    // In `isLate ? block : false`, the literal only stands for "none".
    const computed = sources.filter(({ type }) => type !== "BooleanLiteral");
    return computed.length > 0 ? computed.some(this.isBoolean) : sources.length > 0;
  });

  /** Whether only the truth of this value counts, unlike in `batch || replica.nothing`. */
  readonly isTested: (node: Node) => boolean = remembering((untyped) => {
    const { syntax } = this.values;
    const node = syntax.typedOf(untyped);
    const parent = syntax.parentOf(node) ?? node;
    if (wrapperOf(parent) !== null || ("test" in parent && parent.test === node)) return true;
    switch (parent.type) {
      case "LogicalExpression":
        return (parent.operator === "&&" && parent.left === node) || this.isTested(parent);
      case "ConditionalExpression":
        return this.isTested(parent);
      case "VariableDeclarator":
        return this.#areTested(this.values.variableOf(parent.id)?.reads ?? []);
      case "AssignmentExpression":
        return this.#areTested(this.values.variableOf(parent.left)?.reads ?? []);
      case "ReturnStatement":
      case "ArrowFunctionExpression":
        return this.isPredicate(syntax.functionAround(node) ?? parent);
      default:
        return false;
    }
  });

  /** Whether a function answers with yes or no. */
  readonly isPredicate: (node: Node) => boolean = remembering((node) => {
    const { values } = this;
    const results = values.syntax.resultsOf(node).filter((each) => !isNull(each));
    if (results.length === 0) return false;
    if (this.isAccepts(node) || results.every(this.isBoolean) || this.#areTested(values.callersOf(node))) return true;
    return values.callersOf(node).length === 0 && values.takersOf(node).some((call) => values.calls(call, ...ASKING));
  });

  isAccepts(definition: Node): boolean {
    return [definition, this.values.syntax.parentOf(definition) ?? definition].some((each) =>
      ["accepts", "justifies"].includes(nameIn(each)),
    );
  }

  #areTested(uses: readonly Node[]): boolean {
    return uses.length > 0 && uses.every(this.isTested);
  }

  /** The one value of a variable that never gets another. */
  definitionOf(name: Node): Node | null {
    const { values } = this;
    const writes = values.variableOf(name)?.writes ?? [];
    const [value, another] = writes.flatMap((write) => values.sourcesOf(write));
    if (value === undefined || another !== undefined) return null;
    const holders = writes.map((write) => values.syntax.parentOf(write) ?? write);
    // In `let ok; if (a) ok = b`, the variable can also stay undefined.
    const blocks = new Set(holders.map((holder) => values.syntax.ancestorsOf(holder)[1]));
    return blocks.size === 1 && holders.every(({ type }) => type !== "ObjectProperty") ? bare(value) : null;
  }

  isLog(node: Node): boolean {
    if (!isCall(node)) return false;
    if (this.values.isGlobal(rootOf(node.callee), "console", "process")) return true;
    return this.values.calls(node, ...LOGGING) && !this.values.stemsFrom(node.callee, "rememberEach");
  }

  /** Whether the code sends, executes, or assigns to something outside of its function, also through helpers. */
  readonly hasEffect: (node: Node) => boolean = remembering((node) => {
    const { values } = this;
    if (isFunction(node)) return false;
    if (values.calls(node, ...SENDING, "execute")) return true;
    const target = node.type === "AssignmentExpression" ? rootOf(node.left) : counterIn(node);
    if (target !== null && !this.isIdle(node)) {
      const [declared] = values.variableOf(target)?.writes ?? [];
      if (declared === undefined || !isWithin(declared, values.syntax.functionAround(node) ?? node)) return true;
    }
    const helpers = isCall(node) ? values.calledBy(node) : [];
    return [node, ...helpers].flatMap(childrenOf).some(this.hasEffect);
  });

  /** Whether this only logs, counts what no rule reads, or gives a value its name. */
  isIdle(node: Node): boolean {
    const { values } = this;
    if (childrenOf(node).some(this.hasEffect)) return false;
    if (this.isLog(node)) return true;
    if (node.type === "AssignmentExpression" && this.definitionOf(node.left) === bare(node.right)) return true;
    const counter = counterIn(node);
    if (counter === null) return false;
    const { writes: [declared] = [], reads = [] } = values.variableOf(counter) ?? {};
    const isOwn =
      declared !== undefined && values.sourcesOf(declared).some((each) => /^(Numeric|Object|Array)/.test(bare(each).type));
    const isAside = (read: Node) => values.syntax.ancestorsOf(read).some((each) => counterIn(each) === read || this.isLog(each));
    return isOwn && reads.every(isAside);
  }
}

/** The variable in `stats.refused++`, `count += 1` or `reasons.push(why)`. */
function counterIn(node: Node): Node | null {
  if (node.type === "UpdateExpression") return rootOf(node.argument);
  if (node.type === "AssignmentExpression" && node.operator === "+=") return rootOf(node.left);
  return isCall(node) && isMember(node.callee) && nameIn(node) === "push" ? rootOf(node.callee) : null;
}

/** Asks once for each node. A question that leads back to itself gets the answer no. */
export function remembering(ask: (node: Node) => boolean): (node: Node) => boolean {
  const answers = new Map<Node, boolean>();
  return (node) => {
    if (!answers.has(node)) {
      answers.set(node, false);
      answers.set(node, ask(node));
    }
    return answers.get(node) === true;
  };
}
