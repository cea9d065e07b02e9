import type { Node, SwitchStatement } from "@babel/types";
import { getOrCreate, truthy } from "@bft/core";
import { type Atom, branch, type ControlFlow, conditionOf, EMPTY, ERROR, hasActs, NO, YES } from "./control-flow.ts";
import { type CodeRoles, wrapperOf } from "./roles.ts";
import { spellingOf } from "./spelling.ts";
import { bare, isCall, isComparison, isFunction, isNull, isText, isWithin } from "./syntax.ts";
import type { CallNode, ValueFlow } from "./values.ts";

/** Where `break` and `continue` lead, and whether `return` gives only yes or no. */
type Exits = Readonly<{ broken: ControlFlow; continued: ControlFlow; isPredicate: boolean }>;

const EMPTY_VALUES = ["0", "-1", '""', "[]"];

/** Turns functions and expressions into flows. */
export class FlowReader {
  /** The functions and expressions that have become a part of another flow. */
  readonly embedded = new Set<Node>();
  /** The conditions after which both sides seem to do the same. */
  readonly ineffective = new Set<Node>();
  readonly #roles: CodeRoles;
  readonly #values: ValueFlow;
  readonly #bodies = new Map<Node, ControlFlow>();
  readonly #truths = new Map<Node, ControlFlow>();
  /** The definitions that are being read. One that refers to itself is not followed again. */
  readonly #open = new Set<Node>();

  constructor(roles: CodeRoles) {
    this.#roles = roles;
    this.#values = roles.values;
  }

  /** For the program, a function or an expression. */
  flowOf(node: Node): ControlFlow {
    if (isFunction(node) || node.type === "Program") return this.#body(node);
    return this.#roles.isBoolean(node) ? this.#truth(node) : this.#value(node, null);
  }

  #once(known: Map<Node, ControlFlow>, node: Node, read: () => ControlFlow): ControlFlow {
    if (this.#open.has(node)) return atom({ node });
    this.#open.add(node);
    const flow = getOrCreate(known, node, read);
    this.#open.delete(node);
    return flow;
  }

  #embed(typed: Node): Node {
    // A function that is only handed on has a flow of its own.
    if (!isFunction(bare(typed))) this.embedded.add(bare(typed));
    return bare(typed);
  }

  #body(node: Node): ControlFlow {
    return this.#once(this.#bodies, node, () => {
      const exits = { broken: NO, continued: NO, isPredicate: this.#roles.isPredicate(node) };
      if (!isFunction(node)) return this.#statement(node, NO, exits);
      if (node.body.type !== "BlockStatement") return this.#result(node.body, exits);
      // If a function has no other result than false, then reaching its end means passing.
      const onlyRefuses = this.#values.syntax.resultsOf(node).every((each) => each.type === "BooleanLiteral" && !each.value);
      return this.#statement(node.body, exits.isPredicate && onlyRefuses ? EMPTY : NO, exits);
    });
  }

  #statement(node: Node, next: ControlFlow, exits: Exits): ControlFlow {
    const read = (part: Node | null | undefined, after = next) => (part ? this.#statement(part, after, exits) : after);
    switch (node.type) {
      case "Program":
      case "BlockStatement":
        return node.body.reduceRight((rest, each) => read(each, rest), next);
      case "IfStatement":
        return this.#choice(node.test, read(node.consequent), read(node.alternate));
      case "ExpressionStatement":
        return this.#value(this.#embed(node.expression), next);
      case "VariableDeclaration":
        return this.#roles.hasEffect(node) ? { kind: "act", node, spelling: spellingOf(node, this.#values.syntax), next } : next;
      case "ReturnStatement":
        return node.argument ? this.#result(node.argument, exits) : NO;
      case "ThrowStatement":
        return ERROR;
      case "BreakStatement":
        return node.label ? ERROR : exits.broken;
      case "ContinueStatement":
        return node.label ? ERROR : exits.continued;
      case "LabeledStatement":
        return read(node.body);
      case "SwitchStatement":
        return this.#switch(node, next, exits);
      case "TryStatement": {
        const last = read(node.finalizer);
        return fork(read(node.block, last), read(node.handler?.body, last));
      }
      case "ForStatement":
      case "ForOfStatement":
      case "ForInStatement":
      case "WhileStatement":
      case "DoWhileStatement": {
        const continued = fork(next);
        return fork(this.#statement(node.body, continued, { ...exits, broken: next, continued }), next);
      }
      default:
        return next;
    }
  }

  #switch({ cases }: SwitchStatement, next: ControlFlow, exits: Exits): ControlFlow {
    const ways = [next];
    const read = (rest: ControlFlow, statement: Node) => this.#statement(statement, rest, { ...exits, broken: next });
    for (const { consequent } of cases.toReversed()) ways.unshift(consequent.reduceRight(read, ways[0] ?? next));
    return fork(...ways);
  }

  #result(node: Node, { isPredicate }: Exits): ControlFlow {
    return isPredicate ? this.#choice(node, YES, NO) : this.#value(this.#embed(node), null);
  }

  /** @param next what follows a statement; null if the value is a result */
  #value(node: Node, next: ControlFlow | null): ControlFlow {
    const after = next ?? NO;
    const read = (part: Node) => this.#value(this.#embed(part), next);
    if (node.type === "ConditionalExpression") return this.#choice(node.test, read(node.consequent), read(node.alternate));
    if (node.type === "LogicalExpression" && node.operator === "&&") return this.#choice(node.left, read(node.right), after);
    if (node.type === "LogicalExpression" && node.operator === "||" && (next !== null || this.#roles.isBoolean(node.left)))
      return this.#choice(node.left, after, read(node.right));
    if (node.type === "UnaryExpression" && node.operator === "void") return this.#value(this.#embed(node.argument), after);
    if (next === null && (isFormula(node) || node.type === "BooleanLiteral") && this.#roles.isBoolean(node))
      return this.#truth(node);
    if (isNull(node) || node.type === "BooleanLiteral" || this.#roles.isIdle(node) || this.#doesNothing(node)) return after;
    const spelling = spellingOf(node, this.#values.syntax);
    return EMPTY_VALUES.includes(spelling) ? (next ?? EMPTY) : { kind: "act", node, spelling, next: after };
  }

  #doesNothing(node: Node): boolean {
    const called = isCall(node) ? this.#values.calledBy(node) : [];
    return called.length > 0 && called.every((each) => this.#body(each) === NO);
  }

  #choice(test: Node, yes: ControlFlow, no: ControlFlow): ControlFlow {
    const truth = this.#truth(this.#embed(test));
    if (truth === YES) return yes;
    if (truth === NO) return no;
    if (yes === no) this.ineffective.add(test);
    return branch(conditionOf(truth), yes, no);
  }

  /** A flow that ends with yes if the expression is true. */
  #truth(node: Node): ControlFlow {
    return this.#once(this.#truths, node, () => {
      const read = (part: Node) => this.#choice(part, YES, NO);
      if ((node.type === "BooleanLiteral" && node.value) || isText(node)) return YES;
      if (node.type === "BooleanLiteral" || isNull(node) || this.#roles.isLog(node) || this.#doesNothing(node)) return NO;
      const wrapper = wrapperOf(node);
      if (wrapper !== null) return code(node, wrapper.negates ? this.#choice(wrapper.inner, NO, YES) : read(wrapper.inner));
      if (node.type === "ConditionalExpression")
        return code(node, this.#choice(node.test, read(node.consequent), read(node.alternate)));
      if (node.type !== "LogicalExpression") return isCall(node) ? this.#call(node) : this.#name(node);
      const right = read(node.right);
      return code(node, node.operator === "&&" ? this.#choice(node.left, right, NO) : this.#choice(node.left, YES, right));
    });
  }

  /** A name that is used once is read as if its definition stood here. */
  #name(node: Node): ControlFlow {
    const roles = this.#roles;
    const isCondition = (each: Node) => !each.type.endsWith("Literal") && (roles.isBoolean(each) || roles.isTested(each));
    const definition = roles.definitionOf(node);
    if (definition !== null && isCondition(definition)) {
      const flow = this.#truth(this.#embed(definition));
      return this.#values.variableOf(node)?.reads.length === 1 ? code(node, flow) : atom({ node, shared: conditionOf(flow) });
    }
    const sources = this.#values
      .sourcesOf(node)
      .flatMap((each) => (isFormula(each) || isCall(each) ? each : this.#values.sourcesOf(each)));
    const formulas = sources.filter(
      (each) => (isFormula(each) || isCall(each)) && roles.isBoolean(each) && !isWithin(node, each),
    );
    return atom({ node, stored: formulas.map((each) => conditionOf(this.#truth(this.#embed(each)))) });
  }

  /** So is a helper that is used once. */
  #call(node: CallNode): ControlFlow {
    const values = this.#values;
    const isQuantifier = values.calls(node, "every", "some");
    const callbacks = truthy([node.arguments[0]]).flatMap((each) => values.trailOf(each).filter(isFunction));
    const [helper, another] = isQuantifier ? callbacks : values.calledBy(node);
    if (helper === undefined || another !== undefined || this.#open.has(helper) || !this.#roles.isPredicate(helper))
      return atom({ node });
    this.embedded.add(helper);
    const flow = this.#body(helper);
    const uses = values.callersOf(helper).length + values.takersOf(helper).length;
    const isInline = uses === 1 && !isQuantifier && !hasActs(flow);
    return isInline ? code(node, flow) : atom({ node, shared: conditionOf(flow) });
  }
}

/** Whether the expression compares, negates, joins or chooses. */
export function isFormula(node: Node): boolean {
  return isComparison(node) || wrapperOf(node) !== null || /^(Logical|Conditional)Expression$/.test(node.type);
}

function fork(...ways: readonly ControlFlow[]): ControlFlow {
  return { kind: "fork", ways };
}

function atom(fields: Omit<Atom, "kind">): ControlFlow {
  return branch({ kind: "atom", ...fields }, YES, NO);
}

function code(node: Node, flow: ControlFlow): ControlFlow {
  return flow === YES || flow === NO ? flow : branch({ kind: "code", node, inner: conditionOf(flow) }, YES, NO);
}
