import type { Node } from "@babel/types";
import { getOrCreate } from "@bft/core";
import { isFunction, type Syntax } from "./syntax.ts";

/** All places where a variable is named. Its declaration is among the `writes`. */
export type Variable = Readonly<{ reads: Node[]; writes: Node[] }>;

const SCOPE = /^(Program|(Block|For|ForOf|ForIn|Switch)Statement)$/;
const PATTERN = /Pattern$|^(RestElement|ObjectProperty|TSParameterProperty)$/;

/** The variable behind each name in the file. */
export function variablesIn(syntax: Syntax): ReadonlyMap<Node, Variable> {
  const names = syntax.nodes.filter((node) => node.type === "Identifier").filter((node) => !isFieldName(node, syntax));
  const scopes = new Map<Node | null, Map<string, Variable>>();
  function variableIn(scope: Node | null, name: string): Variable {
    const variables = getOrCreate(scopes, scope, () => new Map<string, Variable>());
    return getOrCreate(variables, name, () => ({ reads: [], writes: [] }));
  }
  for (const node of names) if (isWritten(node, syntax)) variableIn(scopeOf(node, syntax), node.name);
  return new Map(
    names.map((node) => {
      const scope = syntax.ancestorsOf(node).find((each) => scopes.get(each)?.has(node.name));
      const variable = variableIn(scope ?? null, node.name);
      (isWritten(node, syntax) ? variable.writes : variable.reads).push(node);
      return [node, variable];
    }),
  );
}

function isFieldName(node: Node, syntax: Syntax): boolean {
  const parent = syntax.parentOf(node) ?? node;
  if ("computed" in parent && parent.computed) return false;
  return ("key" in parent && parent.key === node) || ("property" in parent && parent.property === node);
}

/** Whether this name, field or pattern gets a value. */
export function isWritten(node: Node, syntax: Syntax): boolean {
  const parent = syntax.parentOf(node) ?? node;
  if (parent.type === "ObjectProperty") return parent.value === node && syntax.parentOf(parent)?.type === "ObjectPattern";
  if (parent.type === "AssignmentExpression" || parent.type === "AssignmentPattern") return parent.left === node;
  if (isFunction(parent) && parent.params.some((each) => each === node)) return true;
  return (
    ("id" in parent && parent.id === node) ||
    /^(ArrayPattern|RestElement|UpdateExpression|TSParameterProperty)$/.test(parent.type)
  );
}

/** Where a written name is declared by this. Null for an assignment. */
function scopeOf(node: Node, syntax: Syntax): Node | null {
  const holder = syntax.ancestorsOf(node).find(({ type }) => !PATTERN.test(type)) ?? node;
  if (holder.type === "AssignmentExpression" || holder.type === "UpdateExpression") return null;
  if (isFunction(holder) && !(holder.type === "FunctionDeclaration" && holder.id === node)) return holder;
  const declaration = syntax.parentOf(holder);
  if (declaration?.type === "VariableDeclaration" && declaration.kind === "var") return syntax.functionAround(holder) ?? null;
  return syntax.ancestorsOf(holder).find(({ type }) => SCOPE.test(type)) ?? null;
}
