import type { CallExpression, NewExpression, Node, OptionalCallExpression } from "@babel/types";
import { distinct, getOrCreate, groupBy, truthy } from "@bft/core";
import { bare, childrenOf, isCall, isFunction, isMember, nameIn, type Syntax } from "./syntax.ts";
import { isWritten, type Variable, variablesIn } from "./variables.ts";

/** A call of a function or of a constructor. */
export type CallNode = CallExpression | OptionalCallExpression | NewExpression;

/** These calls return their arguments, or a copy. */
const PASSING = ["freeze", "assign", "structuredClone", "remember", "Number", "BigInt"];

/**
 * Follows values through variables, fields, parameters and results, so that `cfg.q` is known as the quorum. The order
 * of statements doesn't count: a variable can have any value that it is given anywhere.
 */
export class ValueFlow {
  readonly syntax: Syntax;
  readonly #variables: ReadonlyMap<Node, Variable>;
  readonly #calls: readonly CallNode[];
  readonly #writtenFields: ReadonlyMap<string, readonly Node[]>;
  readonly #sources = new Map<Node, readonly Node[]>();
  readonly #trails = new Map<Node, readonly Node[]>();
  readonly #callers = new Map<Node, CallNode[]>();

  constructor(syntax: Syntax) {
    this.syntax = syntax;
    this.#variables = variablesIn(syntax);
    this.#calls = syntax.nodes.filter((node) => isCall(node) || node.type === "NewExpression");
    const written = syntax.nodes.filter((node) => isMember(node) && isWritten(node, syntax));
    this.#writtenFields = groupBy(written, keyOf);
    // A new source can show which function is called, and so the sources of its parameters.
    let hasGrown = true;
    while (hasGrown) hasGrown = this.#findSources();
  }

  variableOf(node: Node): Variable | undefined {
    return this.#variables.get(node);
  }

  /** Where the value comes from, in one step. */
  sourcesOf(node: Node): readonly Node[] {
    return this.#sources.get(node) ?? [];
  }

  /** The node, its sources, their sources, and so on. */
  trailOf(node: Node): readonly Node[] {
    return getOrCreate(this.#trails, node, () => reachedFrom(node, (each) => this.sourcesOf(each)));
  }

  /** Whether the value can have had one of these names on its way. */
  isNamed(node: Node, ...names: readonly string[]): boolean {
    return this.trailOf(node).some((each) => names.includes(this.nameOf(each)));
  }

  /** Whether the value is one of these globals, and not a variable of the file with the same name. */
  isGlobal(node: Node, ...names: readonly string[]): boolean {
    return this.trailOf(node).some((each) => names.includes(nameIn(each)) && this.variableOf(each)?.writes.length === 0);
  }

  /** The name of a variable, field or call. For `f` in `const { faults: f } = replica`, it is `faults`. */
  nameOf(node: Node): string {
    const parent = this.syntax.parentOf(node);
    if (parent?.type === "ObjectProperty" && isWritten(node, this.syntax)) return nameIn(parent);
    if (isMember(node)) return keyOf(node);
    return bare(node).type === "StringLiteral" ? "" : nameIn(node);
  }

  /** Whether this is a call of a function from outside the file, such as `replica.tell`, under whichever alias. */
  calls(node: Node, ...names: readonly string[]): boolean {
    return isCall(node) && this.isForeign(calleeOf(node), ...names);
  }

  /** Whether the value is such a function. */
  isForeign(node: Node, ...names: readonly string[]): boolean {
    const trail = this.trailOf(node);
    return trail.some((each) => !isCall(bare(each)) && names.includes(this.nameOf(each))) && !trail.some(isFunction);
  }

  /** Whether the value is computed from the result of such a call. */
  stemsFrom(node: Node, ...names: readonly string[]): boolean {
    const inputsOf = (each: Node) => {
      const sources = this.sourcesOf(each);
      if (sources.length > 0) return sources;
      if (isCall(each)) return nameIn(each) === "from" ? each.arguments : [each.callee];
      if (isMember(each)) return [each.object];
      const parent = this.syntax.parentOf(each);
      if (parent?.type === "ArrayPattern") return [parent];
      return each.type === "ArrayExpression" || each.type === "SpreadElement" ? childrenOf(each) : [];
    };
    return reachedFrom(node, inputsOf).some((each) => this.calls(each, ...names));
  }

  /** The functions in this file that the call can run. */
  calledBy(call: CallNode): readonly Node[] {
    const called = call.type === "NewExpression" ? this.fieldsOf(call.callee, "constructor") : this.trailOf(calleeOf(call));
    return called.filter(isFunction);
  }

  callersOf(definition: Node): readonly CallNode[] {
    return this.#callers.get(definition) ?? [];
  }

  /** The calls, such as `filter`, that get this function as a callback. */
  takersOf(definition: Node): readonly CallNode[] {
    const takers = this.#calls.filter((call) => call.arguments.some((each) => this.trailOf(each).includes(definition)));
    return takers.filter((call) => this.calledBy(call).length === 0);
  }

  /** The values that this field of the object is given. An empty key stands for any field. */
  fieldsOf(object: Node, key: string): readonly Node[] {
    const owners = this.trailOf(object);
    const isOwn = (field: Node) => isMember(field) && this.trailOf(field.object).some((each) => owners.includes(each));
    return [...owners.flatMap((owner) => this.#listedIn(owner, key)), ...(this.#writtenFields.get(key) ?? []).filter(isOwn)];
  }

  #listedIn(owner: Node, key: string): readonly Node[] {
    if (owner.type === "ArrayExpression") return truthy(key === "" ? owner.elements : [owner.elements[Number(key)]]);
    const isClass = owner.type === "ClassDeclaration" || owner.type === "ClassExpression";
    const members = isClass ? owner.body.body : owner.type === "ObjectExpression" ? owner.properties : [];
    return members.flatMap((member): readonly Node[] => {
      if (key !== "" && keyOf(member) !== key) return isFunction(member) ? parameterFieldsOf(member, key) : [];
      if ("value" in member) return truthy([member.value]);
      return "kind" in member && member.kind === "get" ? this.syntax.resultsOf(member) : [member];
    });
  }

  #findSources(): boolean {
    this.#trails.clear();
    this.#callers.clear();
    for (const call of this.#calls)
      for (const called of this.calledBy(call)) getOrCreate(this.#callers, called, () => []).push(call);
    let hasGrown = false;
    for (const node of this.syntax.nodes) {
      const sources = distinct(isWritten(node, this.syntax) ? this.#writtenTo(node) : this.#readBy(node));
      if (sources.length <= this.sourcesOf(node).length) continue;
      this.#sources.set(node, sources);
      hasGrown = true;
    }
    return hasGrown;
  }

  #readBy(node: Node): readonly Node[] {
    if (isMember(node)) return this.fieldsOf(node.object, keyOf(node));
    if (isCall(node)) {
      if (isMember(node.callee) && nameIn(node) === "bind") return [node.callee.object];
      const results = this.calledBy(node).flatMap((called) => this.syntax.resultsOf(called));
      return this.isNamed(node.callee, ...PASSING) ? [...results, ...node.arguments] : results;
    }
    switch (node.type) {
      case "Identifier":
        return this.variableOf(node)?.writes ?? [];
      case "ConditionalExpression":
        return [node.consequent, node.alternate];
      case "LogicalExpression":
        return node.operator === "&&" ? [node.right] : [node.left, node.right];
      case "ObjectExpression":
        return node.properties.flatMap((each) => (each.type === "SpreadElement" ? each.argument : []));
      case "NewExpression":
        return [node.callee];
      case "ClassDeclaration":
        return truthy([node.superClass]);
      case "ThisExpression":
        return truthy([this.#ownerOf(node)]);
      default:
        return bare(node) === node ? [] : [bare(node)];
    }
  }

  /** The class or object for which `this` stands. */
  #ownerOf(node: Node): Node | undefined {
    const method = this.syntax.ancestorsOf(node).find(({ type }) => /^(ClassBody|ObjectMethod|FunctionExpression)$/.test(type));
    return method && this.syntax.ancestorsOf(method).find(({ type }) => /^(Class|Object)(Declaration|Expression)$/.test(type));
  }

  #writtenTo(node: Node): readonly Node[] {
    const parent = this.syntax.parentOf(node) ?? node;
    switch (parent.type) {
      case "VariableDeclarator":
        return truthy([parent.init]);
      case "AssignmentExpression":
        return /^(&&|\|\||\?\?)?=$/.test(parent.operator) ? [parent.right] : [parent];
      case "AssignmentPattern":
        return [parent, parent.right];
      case "ObjectProperty":
        return this.fieldsOf(this.syntax.parentOf(parent) ?? parent, keyOf(parent));
      case "ArrayPattern":
        return this.fieldsOf(parent, String((parent.elements as readonly unknown[]).indexOf(node)));
      default: {
        const index = isFunction(parent) ? (parent.params as readonly Node[]).indexOf(node) : -1;
        return index < 0 ? [parent] : this.callersOf(parent).flatMap((call) => argumentsOf(call)[index] ?? []);
      }
    }
  }
}

/** As in `constructor(private quorum: number)`. */
function parameterFieldsOf(method: Node, key: string): readonly Node[] {
  return childrenOf(method).filter((each) => each.type === "TSParameterProperty" && nameIn(each.parameter) === key);
}

/** The name of a field, or an index. Empty if it is computed. */
function keyOf(node: Node): string {
  const key = isMember(node) ? node.property : "key" in node ? node.key : node;
  if (key.type === "NumericLiteral" || key.type === "StringLiteral") return String(key.value);
  return "computed" in node && node.computed ? "" : nameIn(key);
}

function calleeOf({ callee }: CallNode): Node {
  return isMember(callee) && nameIn(callee) === "call" ? callee.object : callee;
}

export function argumentsOf(call: CallNode): readonly Node[] {
  return calleeOf(call) === call.callee ? call.arguments : call.arguments.slice(1);
}

/** The first item, and all to which `next` leads from there. */
export function reachedFrom<T>(first: T, next: (item: T) => readonly T[]): readonly T[] {
  const reached = new Set([first]);
  for (const item of reached) for (const other of next(item)) reached.add(other);
  return [...reached];
}
