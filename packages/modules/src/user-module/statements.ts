import { distinct, getOrCreate, without } from "@bft/core";
import {
  type AnyNode,
  type ForOfStatement,
  type ForStatement,
  type Function as FunctionNode,
  type IfStatement,
  parse,
  type WhileStatement,
} from "acorn";
import { full, fullAncestor } from "acorn-walk";
import MagicString from "magic-string";
import { probeOperands } from "./operands.ts";
import { Places, type SourceLine, splitOrigin, withOrigin } from "./origin.ts";
import { probeThreshold } from "./thresholds.ts";

// What can be known about the statements of a user's protocol without running it. A story adds what they do in a run.

/** A statement of a module, or the condition of one. It names other statements by their indexes. */
export interface Statement extends SourceLine {
  /**
   * A `choice` compares, selects or counts, and `plain` only passes a value on. `volatile` declares a variable that
   * outlives a step, but not a restart.
   */
  readonly role: "condition" | "choice" | "plain" | "volatile";
  readonly isReturn: boolean;
  /** The declarations of the variables that it reads. */
  readonly reads: readonly number[];
  /** The declaration of the variable that it assigns, or else the statement itself. */
  readonly sets: number;
  /** The conditions under which it stands. */
  readonly conditions: readonly number[];
  /** The early returns before it. */
  readonly guards: readonly number[];
  /** The kinds of messages that are not sent if this condition is true, or false. An empty kind stands for waiting. */
  readonly skips: Readonly<Record<"true" | "false", readonly string[]>>;
}

/** A module in which statement `i` runs as `bftWatch.slicer.end(bftWatch.slicer.begin(i, subject), value)`. */
export interface Probed {
  readonly built: string;
  readonly statements: readonly Statement[];
}

/** Calls of these methods select or count. */
const CHOOSING = /^(sort|toSorted|slice|filter|find(Last)?|some|every|includes|reduce|max|min|heard|certificate|waited)$/;
const GOVERNING: readonly string[] = ["IfStatement", "ForOfStatement", "WhileStatement"];
/** Calls of these methods change a list, a map or a set. */
const CHANGING = /^(push|unshift|set|add)$/;
const MUTABLE: readonly string[] = ["NewExpression", "ObjectExpression", "ArrayExpression"];

export function probed(built: string): Probed {
  const { code, origin } = splitOrigin(built);
  const places = new Places("", origin);
  const paths = new Map<AnyNode, readonly AnyNode[]>();
  const program = parse(code, { ecmaVersion: "latest", locations: true, allowReturnOutsideFunction: true });
  fullAncestor(program, (node, _, ancestors) => void paths.set(node as AnyNode, [...ancestors] as AnyNode[]));
  const found = [...paths].flatMap(([node, path]) => {
    const expression = expressionOf(node, path.at(-2));
    // The source map has no entry for the `if` in `else if`.
    const source = expression === undefined ? null : places.lineAt((node.type === "IfStatement" ? node.test : node).loc?.start);
    return expression === undefined || source === null ? [] : { node, path, expression, source };
  });
  const text = new MagicString(code);
  const expressions = new Set(found.map(({ expression }) => expression));
  for (const [node, path] of paths) {
    probeThreshold(node, text);
    if (path.some((each) => expressions.has(each))) probeOperands(node, text);
  }
  // The inner statements come first, so the added text nests correctly.
  for (const [index, { node, path, expression }] of found.entries()) {
    const opening = `bftWatch.slicer.end(bftWatch.slicer.begin(${index}, ${subjectOf(path)}), (`;
    if (expression === null) text.appendLeft(node.start + "return".length, ` ${opening}void 0))`);
    else text.prependRight(expression.start, opening).appendLeft(expression.end, "))");
  }
  const syntax = new Syntax(paths);
  const indexes = new Map(found.map(({ node }, index) => [node, index]));
  const indexesOf = (nodes: readonly (AnyNode | undefined)[]) =>
    distinct(nodes.flatMap((node) => indexes.get(node as AnyNode) ?? []));
  const all = found.map(({ node, path, expression, source }, index) => {
    const inFunction = path.slice(path.findLastIndex(isFunction) + 1);
    const around = inFunction.filter((each) => each !== node && GOVERNING.includes(each.type));
    const earlier = inFunction.flatMap((each, i) => before(each, inFunction[i + 1]));
    const target = expression && targetOf(expression);
    const assigned = target ? syntax.declarationOf(target) : undefined;
    return {
      ...source,
      role: roleOf(node, expression, path, syntax),
      isReturn: node.type === "ReturnStatement" || node.type === "ArrowFunctionExpression",
      reads: indexesOf(partsOf(expression).map((part) => syntax.declarationOf(part))),
      sets: indexesOf([assigned])[0] ?? index,
      conditions: indexesOf(around),
      guards: indexesOf(earlier.flatMap(withLoopBodies).filter((each) => syntax.isGuard(each))),
      skips: syntax.skipsOf(node, inFunction),
    };
  });
  return {
    built: withOrigin(text.toString(), { ...origin, maps: [] }),
    statements: all,
  };
}

/** What an expression assigns or changes. */
function targetOf(expression: AnyNode): AnyNode | null {
  if (expression.type === "AssignmentExpression") return expression.left;
  if (expression.type === "UpdateExpression") return expression.argument;
  const callee = expression.type === "CallExpression" && CHANGING.test(methodOf(expression)) ? expression.callee : null;
  return callee?.type === "MemberExpression" ? callee.object : null;
}

/** What a statement is about: the variable of the innermost loop around it, or its function's first parameter. */
function subjectOf(path: readonly AnyNode[]): string {
  for (const [index, node] of [...path.entries()].reverse()) {
    const loop = node.type === "ForStatement" ? node.init : node.type === "ForOfStatement" ? node.left : null;
    const isInLoop = loop?.type === "VariableDeclaration" && "body" in node && node.body === path[index + 1];
    if (!isInLoop && !isFunction(node)) continue;
    const variable = isFunction(node) ? node.params[0] : loop?.type === "VariableDeclaration" && loop.declarations[0]?.id;
    // The bundler renames variables that hide others, so this name is always in scope.
    return variable && variable.type === "Identifier" ? variable.name : "void 0";
  }
  return "void 0";
}

/** Undefined if the node is no statement of its own. */
function expressionOf(node: AnyNode, parent: AnyNode | undefined): AnyNode | null | undefined {
  switch (node.type) {
    case "VariableDeclarator":
      // The loader looks for the bundler's `import_meta`.
      return node.init && !isFunction(node.init) && !namesIn(node.id)[0]?.startsWith("import_meta") ? node.init : undefined;
    case "IfStatement":
    case "WhileStatement":
      return node.test;
    case "ForOfStatement":
      return node.right;
    case "ReturnStatement":
      return node.argument ?? null;
    case "ExpressionStatement":
      return node.directive === undefined ? node.expression : undefined;
    case "ArrowFunctionExpression":
      // A callback belongs to the statement that passes it.
      return node.expression && parent?.type !== "CallExpression" ? node.body : undefined;
    default:
      return undefined;
  }
}

function roleOf(node: AnyNode, expression: AnyNode | null, path: readonly AnyNode[], syntax: Syntax): Statement["role"] {
  if (node.type === "IfStatement") return "condition";
  const [declaration, owner] = [path.at(-2), path[path.findLastIndex(isFunction) - 1]];
  const isInStart = owner?.type === "Property" && owner.key.type === "Identifier" && owner.key.name === "start";
  const isVariable =
    declaration?.type === "VariableDeclaration" && (declaration.kind !== "const" || MUTABLE.includes(expression?.type ?? ""));
  const isTemplate = () =>
    declaration?.type === "VariableDeclaration" &&
    declaration.kind === "const" &&
    expression?.type === "ObjectExpression" &&
    syntax.isOnlyCopied(node);
  if (isInStart && isVariable && !isTemplate()) return "volatile";
  const parts = partsOf(expression);
  return parts.some(isChoice) && !parts.some((part) => /^(tell|execute)$/.test(methodOf(part))) ? "choice" : "plain";
}

/** `a && b` alone usually only tests that `a` exists. */
function isChoice(node: AnyNode): boolean {
  if (node.type === "LogicalExpression") return node.operator !== "&&";
  return node.type === "ConditionalExpression" || node.type === "BinaryExpression" || CHOOSING.test(methodOf(node));
}

/** Answers questions that need the names in scope. */
class Syntax {
  readonly #paths: ReadonlyMap<AnyNode, readonly AnyNode[]>;
  readonly #reached = new Map<AnyNode, readonly AnyNode[]>();
  readonly #declared = new Map<AnyNode, Map<string, AnyNode>>();

  /** @param paths for each node, the nodes from the root down to it */
  constructor(paths: ReadonlyMap<AnyNode, readonly AnyNode[]>) {
    this.#paths = paths;
    const declare = (scope: AnyNode | undefined, pattern: AnyNode, by: AnyNode) => {
      for (const name of namesIn(pattern)) if (scope) getOrCreate(this.#declared, scope, () => new Map()).set(name, by);
    };
    for (const [node, path] of paths) {
      if (node.type === "VariableDeclarator")
        declare(path.at(-3), node.id, node.init ? node : (path.at(-3)?.type === "ForOfStatement" && path.at(-3)) || node);
      if (node.type === "FunctionDeclaration" && node.id) declare(path.at(-2), node.id, node);
      if (isFunction(node)) for (const parameter of node.params) declare(node, parameter, parameter);
    }
  }

  declarationOf(node: AnyNode): AnyNode | undefined {
    if (node.type !== "Identifier") return undefined;
    const scope = this.#paths.get(node)?.findLast((each) => this.#declared.get(each)?.has(node.name));
    return scope && this.#declared.get(scope)?.get(node.name);
  }

  /** Whether an object is only copied, as in `Object.assign(my, atFirst)`, and so never changes. */
  isOnlyCopied(declaration: AnyNode): boolean {
    return [...this.#paths].every(([node, path]) => {
      if (this.declarationOf(node) !== declaration) return true;
      const parent = path.at(-2);
      if (parent?.type !== "CallExpression") return parent === declaration || parent?.type === "SpreadElement";
      return /^remember/.test(methodOf(parent)) || (methodOf(parent) === "assign" && parent.arguments[0] !== node);
    });
  }

  /** The parts of the node, and of all local functions that it can call. */
  #reach(node: AnyNode | null | undefined): readonly AnyNode[] {
    return node ? getOrCreate(this.#reached, node, () => this.#follow(node)) : [];
  }

  #follow(node: AnyNode): readonly AnyNode[] {
    const bodies = new Set([node]);
    for (const body of bodies)
      for (const part of partsOf(body)) {
        const declaration = part.type === "CallExpression" ? this.declarationOf(part.callee) : undefined;
        const callee = declaration?.type === "VariableDeclarator" ? declaration.init : declaration;
        if (callee && isFunction(callee)) bodies.add(callee.body);
      }
    return [...bodies].flatMap(partsOf);
  }

  #acts(node: AnyNode | null | undefined): boolean {
    const isAction = (part: AnyNode) =>
      /^(tell|execute|assign)$/.test(methodOf(part)) ||
      (part.type === "AssignmentExpression" && part.left.type === "MemberExpression");
    return this.#reach(node).some(isAction);
  }

  /** The kinds of the messages that the node can send. A helper function often gets the kind as an argument. */
  #kindsIn(node: AnyNode | null | undefined): readonly string[] {
    const calls = this.#reach(node).filter((part) => part.type === "CallExpression");
    const sending = calls.filter((call) => methodOf(call) === "tell" || (this.declarationOf(call.callee) && this.#acts(call)));
    const texts = sending
      .flatMap((call) => partsOf(call.arguments[0] ?? null))
      .map((part) => part.type === "Literal" && part.value);
    return distinct(texts.filter((each) => typeof each === "string"));
  }

  /** Whether the node is an early `return` or `continue` that does nothing else. */
  isGuard(node: AnyNode): boolean {
    return node.type === "IfStatement" && exitOf(node) !== null && !this.#acts(node.consequent);
  }

  skipsOf(node: AnyNode, inFunction: readonly AnyNode[]): Statement["skips"] {
    if (node.type !== "IfStatement") return { true: [], false: [] };
    const exit = exitOf(node);
    const left = exit === "continue" ? inFunction.slice(inFunction.findLastIndex(isLoop)) : inFunction;
    const rest = exit === null ? [] : left.flatMap((each, i) => after(each, left[i + 1]));
    const sent = this.#kindsIn(node.consequent);
    const passedOver = [node.alternate, ...rest].flatMap((each) => this.#kindsIn(each));
    const isTimeout = partsOf(node.test).some((part) => methodOf(part) === "waited");
    return {
      true: [...without(distinct(passedOver), ...sent), ...(rest.some((each) => this.#acts(each)) ? [""] : [])],
      false: [...sent, ...(isTimeout ? [""] : [])],
    };
  }
}

/** How an `if` without `else` leaves the code around it, if its condition is true. */
function exitOf({ consequent, alternate }: IfStatement): "return" | "continue" | null {
  const last = consequent.type === "BlockStatement" ? consequent.body.at(-1) : consequent;
  if (alternate) return null;
  return last?.type === "ReturnStatement" ? "return" : last?.type === "ContinueStatement" ? "continue" : null;
}

function isLoop(node: AnyNode): node is ForStatement | ForOfStatement | WhileStatement {
  return node.type === "ForStatement" || node.type === "ForOfStatement" || node.type === "WhileStatement";
}

/** A loop often checks each item, and returns early. */
function withLoopBodies(node: AnyNode): readonly AnyNode[] {
  if (node.type === "BlockStatement") return node.body.flatMap(withLoopBodies);
  return isLoop(node) ? withLoopBodies(node.body) : [node];
}

function before(block: AnyNode, child: AnyNode | undefined): readonly AnyNode[] {
  return block.type === "BlockStatement" && child ? block.body.filter(({ end }) => end <= child.start) : [];
}

function after(block: AnyNode, child: AnyNode | undefined): readonly AnyNode[] {
  return block.type === "BlockStatement" && child ? block.body.filter(({ start }) => start >= child.end) : [];
}

function isFunction(node: AnyNode): node is AnyNode & FunctionNode {
  return node.type === "FunctionDeclaration" || node.type === "FunctionExpression" || node.type === "ArrowFunctionExpression";
}

/** Empty unless the node calls a method. */
function methodOf(node: AnyNode): string {
  const callee = node.type === "CallExpression" ? node.callee : null;
  return callee?.type === "MemberExpression" && callee.property.type === "Identifier" ? callee.property.name : "";
}

function partsOf(node: AnyNode | null): readonly AnyNode[] {
  const parts: AnyNode[] = [];
  if (node !== null) full(node, (part) => void parts.push(part as AnyNode));
  return parts;
}

function namesIn(pattern: AnyNode | null): readonly string[] {
  switch (pattern?.type) {
    case "Identifier":
      return [pattern.name];
    case "ObjectPattern":
      return pattern.properties.flatMap((each) => namesIn(each.type === "Property" ? each.value : each));
    case "ArrayPattern":
      return pattern.elements.flatMap(namesIn);
    case "AssignmentPattern":
      return namesIn(pattern.left);
    case "RestElement":
      return namesIn(pattern.argument);
    default:
      return [];
  }
}
