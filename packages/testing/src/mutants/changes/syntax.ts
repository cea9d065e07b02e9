import { type ParserPlugin, parse } from "@babel/parser";
import type { BinaryExpression, Comment, Function as FunctionNode, Node, ObjectExpression } from "@babel/types";
import { getOrCreate } from "@bft/core";
import type { Mutant, SourceEdit } from "../mutant.ts";

/** One way to weaken a protocol. Without an `edit`, the mutant has the `replacement` instead of the `node`. */
export interface Weakening extends Pick<Mutant, "kind" | "replacement" | "change"> {
  readonly node: Node;
  readonly edit?: SourceEdit;
  /** Other places of the same change, such as the definition of a named condition. A comment there can skip it. */
  readonly alsoAt?: readonly Node[];
  /** Tells several changes of one node apart. */
  readonly variant?: string;
}

/** Code that might deserve a mutant, but has none. `what` completes "not changed: ". */
export type UnchangedCode = Readonly<{ node: Node; what: string }>;

type Equality = "==" | "===" | "!=" | "!==";

/** The user's file as a tree. It is not compiled first, so all positions are those of the file. */
export class Syntax {
  /** Each node comes before its parts. */
  readonly nodes: Node[] = [];
  readonly comments: readonly Comment[];
  readonly #source: string;
  readonly #parents = new Map<Node, Node>();
  readonly #results = new Map<Node, readonly Node[]>();

  /** @throws SyntaxError */
  constructor(source: string, isTypeScript: boolean) {
    const plugins: ParserPlugin[] = ["decorators", "decoratorAutoAccessors"];
    const { program, comments } = parse(source, {
      sourceType: "unambiguous",
      plugins: isTypeScript ? [...plugins, "typescript"] : plugins,
      attachComment: false,
      // The id of a mutant spells `import()` as a call.
      createImportExpressions: false,
      // The bundler decides what is valid.
      errorRecovery: true,
    });
    this.#source = source;
    this.comments = comments ?? [];
    this.#add(program);
  }

  #add(node: Node): void {
    this.nodes.push(node);
    for (const child of childrenOf(node)) {
      this.#parents.set(child, node);
      this.#add(child);
    }
  }

  textOf(node: Node): string {
    const { start, end } = rangeOf(node);
    return this.#source.slice(start, end);
  }

  parentOf(node: Node): Node | undefined {
    return this.#parents.get(node);
  }

  /** The nearest one first. */
  ancestorsOf(node: Node): readonly Node[] {
    const ancestors: Node[] = [];
    for (let each = this.parentOf(node); each !== undefined; each = this.parentOf(each)) ancestors.push(each);
    return ancestors;
  }

  /** The node with the `as`, `satisfies` and `!` around it. */
  typedOf(node: Node): Node {
    const parent = this.parentOf(node);
    return parent !== undefined && bare(parent) !== parent ? this.typedOf(parent) : node;
  }

  functionAround(node: Node): Node | undefined {
    return this.ancestorsOf(node).find(isFunction);
  }

  /** What a function returns. */
  resultsOf(node: Node): readonly Node[] {
    if (!isFunction(node)) return [];
    if (node.body.type !== "BlockStatement") return [node.body];
    return getOrCreate(this.#results, node, () => {
      const returns = descendantsOf(node).filter((each) => each.type === "ReturnStatement");
      return returns.filter((each) => this.functionAround(each) === node).flatMap(({ argument }) => argument ?? []);
    });
  }
}

/** In the order of the text, and with types. */
export function partsOf(node: Node): readonly Node[] {
  return Object.values(node)
    .flat()
    .filter((value) => typeof value?.type === "string")
    .sort((a, b) => a.start - b.start);
}

export function isType({ type }: Node): boolean {
  return /^TS(Type(Annotation|Parameter|Alias)|Interface|Declare)/.test(type);
}

export function childrenOf(node: Node): readonly Node[] {
  const isTyped = bare(node) !== node && "expression" in node;
  return isTyped ? [node.expression as Node] : partsOf(node).filter((part) => !isType(part));
}

export function descendantsOf(node: Node): readonly Node[] {
  return childrenOf(node).flatMap((child) => [child, ...descendantsOf(child)]);
}

export function rangeOf({ start, end }: Node | Comment): Omit<SourceEdit, "text"> {
  return { start: start ?? 0, end: end ?? 0 };
}

/** Without `as`, `satisfies` and the `!` of TypeScript. */
export function bare(node: Node): Node {
  const isTyped = /^TS(AsExpression|SatisfiesExpression|NonNullExpression|TypeAssertion)$/.test(node.type);
  return isTyped && "expression" in node ? bare(node.expression as Node) : node;
}

export function isFunction(node: Node): node is FunctionNode {
  return /^(Function|ArrowFunction|(Object|Class|ClassPrivate)Method)/.test(node.type);
}

export function isMember(node: Node | undefined) {
  return node?.type === "MemberExpression" || node?.type === "OptionalMemberExpression";
}

export function isComparison(node: Node): node is BinaryExpression & { operator: "<" | "<=" | ">" | ">=" | Equality } {
  return node.type === "BinaryExpression" && /^([<>]=?|[=!]==?)$/.test(node.operator);
}

export function isNull(node: Node): boolean {
  return node.type === "NullLiteral" || (node.type === "Identifier" && node.name === "undefined");
}

export function isText(node: Node): boolean {
  return node.type === "TemplateLiteral" || (node.type === "StringLiteral" && node.value !== "");
}

export function isWithin(node: Node, outer: Node): boolean {
  return rangeOf(outer).start <= rangeOf(node).start && rangeOf(node).end <= rangeOf(outer).end;
}

/** The object at the beginning of `my.lock.round`. */
export function rootOf(typed: Node): Node {
  const node = bare(typed);
  return isMember(node) ? rootOf(node.object) : node;
}

export function lineOf({ loc }: Node | Comment): number {
  return loc?.start.line ?? 1;
}

export function isCall(node: Node | undefined) {
  return node?.type === "CallExpression" || node?.type === "OptionalCallExpression";
}

/** The name that a node declares, reads or calls: `tell` for `replica.tell(vote)`. Empty if there is none. */
export function nameIn(typed: Node): string {
  const node = bare(typed);
  if (node.type === "Identifier") return node.name;
  if (node.type === "StringLiteral") return node.value;
  if (isCall(node)) return nameIn(node.callee);
  if ("property" in node) return nameIn(node.property);
  if ("key" in node) return nameIn(node.key);
  return "id" in node && node.id ? nameIn(node.id) : "";
}

export function fieldOf({ properties }: ObjectExpression, name: string): Node | undefined {
  const field = properties.findLast((each) => nameIn(each) === name);
  return field?.type === "ObjectProperty" ? bare(field.value) : field;
}
