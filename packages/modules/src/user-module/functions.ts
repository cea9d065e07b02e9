import { type AnyNode, parse } from "acorn";
import { ancestor } from "acorn-walk";
import { type Position, splitOrigin } from "./origin.ts";

/** A function in a built module, with a name such as `advance` or `Lock.digest`. */
export type NamedFunction = Readonly<{ name: string; start: Position; end: Position }>;

/** Inner functions come first. Stack traces have names too, but each version of Node.js writes them differently. */
export function namedFunctions(built: string): readonly NamedFunction[] {
  const program = parse(splitOrigin(built).code, { ecmaVersion: "latest", locations: true, allowReturnOutsideFunction: true });
  const found: NamedFunction[] = [];
  ancestor(program, {
    Function({ id, loc }, _, ancestors) {
      const name = id?.name ?? ownersOf(ancestors.slice(0, -1)).join(".");
      if (name !== "" && loc) found.push({ name, start: loc.start, end: loc.end });
    },
  });
  return found;
}

/** The variable, class and fields that hold a value with these ancestors. A callback has none. */
function ownersOf(ancestors: readonly AnyNode[]): readonly string[] {
  const parent = ancestors.at(-1);
  const outer = () => ownersOf(ancestors.slice(0, -1));
  switch (parent?.type) {
    case "Property":
    case "MethodDefinition":
    case "PropertyDefinition":
      return [...outer(), ...wordIn(parent.key)];
    case "ObjectExpression":
    case "ClassBody":
    case "ClassExpression":
      return outer();
    case "CallExpression":
      // The bundler wraps a function in this call to keep its name.
      return wordIn(parent.callee).includes("__name") ? outer() : [];
    case "ClassDeclaration":
    case "VariableDeclarator":
      return wordIn(parent.id);
    case "AssignmentExpression":
      return wordIn(parent.left);
    default:
      return [];
  }
}

/** Leaves out the names that the bundler makes from the path of a file. */
function wordIn(node: AnyNode | null): readonly string[] {
  if (node?.type === "MemberExpression") return wordIn(node.property);
  if (node?.type === "Literal") return String(node.value).includes(".") ? [] : [String(node.value)];
  const isName = node?.type === "Identifier" || node?.type === "PrivateIdentifier";
  return isName && !node.name.endsWith("_default") ? [node.name] : [];
}
