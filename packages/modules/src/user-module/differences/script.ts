import { type AnyNode, type Options, type Position, parse } from "acorn";
import { fullAncestor } from "acorn-walk";
import { isInLibrary, type Origin, Places } from "../origin.ts";

/** A node with its parents, the nearest first. `file` and `place` are empty for the bundler's helpers. */
export interface Located<Node = AnyNode> {
  readonly node: Node;
  readonly parents: readonly AnyNode[];
  readonly file: string;
  /** Such as `mine.js:12:7`. */
  readonly place: string;
}

type NodeOf<Type> = Extract<AnyNode, { type: Type }>;

const OPTIONS: Options = {
  ecmaVersion: "latest",
  locations: true,
  preserveParens: true,
  allowReturnOutsideFunction: true,
  allowImportExportEverywhere: true,
};

/** Code that the bundler has written, with the place of each node in the user's files. */
export class Script {
  readonly #code: string;
  readonly #nodes: Located[] = [];

  /** @param inPackages a top-level statement of a package is left out, for speed, unless its text matches this */
  constructor(code: string, origin: Origin | null, inPackages: RegExp | null = null) {
    const places = new Places("", origin);
    const placeAt = (position: Position | undefined) => (position && places.at(position.line, position.column + 1)) ?? "";
    const isOfPackage = ({ loc }: AnyNode) => isInLibrary(placeAt(loc?.start)) && isInLibrary(placeAt(loc?.end));
    this.#code = code;
    const program = parse(code, OPTIONS);
    program.body = program.body.filter((each) => !isOfPackage(each) || inPackages?.test(this.textOf(each)));
    fullAncestor(program, (node, _, ancestors) => {
      const place = placeAt(node.loc?.start);
      const parents = ancestors.slice(0, -1).reverse() as AnyNode[];
      this.#nodes.push({ node: node as AnyNode, parents, file: place.replace(/:\d+:\d+$/, ""), place });
    });
  }

  /** Inner nodes come first. */
  all<Type extends AnyNode["type"]>(...types: readonly Type[]): readonly Located<NodeOf<Type>>[] {
    return this.#nodes.filter(({ node }) => types.includes(node.type as Type)) as Located<NodeOf<Type>>[];
  }

  textOf({ start, end }: AnyNode): string {
    return this.#code.slice(start, end);
  }
}

/** What the code does with a variable or a field at this place. */
export function useOf({ node, parents }: Pick<Located, "node" | "parents">): "declares" | "writes" | "reads" {
  const [parent, ...outer] = parents;
  switch (parent?.type) {
    case "ArrayPattern":
    case "RestElement":
      return useOf({ node: parent, parents: outer });
    case "ObjectPattern":
      return parent.properties.some((each) => (each.type === "Property" ? each.value : each.argument) === node)
        ? useOf({ node: parent, parents: outer })
        : "reads";
    case "AssignmentPattern":
      return parent.left === node ? useOf({ node: parent, parents: outer }) : "reads";
    case "AssignmentExpression":
    case "ForInStatement":
    case "ForOfStatement":
      return parent.left === node ? "writes" : "reads";
    case "UpdateExpression":
      return "writes";
    case "VariableDeclarator":
    case "ClassDeclaration":
    case "ClassExpression":
      return parent.id === node ? "declares" : "reads";
    case "ArrowFunctionExpression":
    case "CatchClause":
    case "FunctionDeclaration":
    case "FunctionExpression":
      return parent.body === node ? "reads" : "declares";
    default:
      return "reads";
  }
}

/** The `b` of `a.b` or `a["b"]`. Null for all other nodes. */
export function fieldOf(node: AnyNode | undefined): string | null {
  if (node?.type !== "MemberExpression") return null;
  const { property, computed } = node;
  if (property.type === "Literal") return String(property.value);
  return property.type === "Identifier" && !computed ? property.name : null;
}

/** The `a` of `a.b.c`. Empty if the expression doesn't begin with a variable. */
export function rootOf(node: AnyNode): string {
  if (node.type === "MemberExpression") return rootOf(node.object);
  return node.type === "Identifier" ? node.name : "";
}

/** The function to which `this` and `arguments` belong. */
export function ownerOf({ parents }: Located) {
  return parents.find((each) => each.type === "FunctionDeclaration" || each.type === "FunctionExpression");
}

/** Whether the script runs this node in strict mode. */
export function isStrict({ parents }: Located): boolean {
  const isDirective = (node?: AnyNode) => node?.type === "ExpressionStatement" && node.directive === "use strict";
  return parents.some(
    (each) =>
      each.type === "ClassBody" || ((each.type === "Program" || each.type === "BlockStatement") && isDirective(each.body[0])),
  );
}
