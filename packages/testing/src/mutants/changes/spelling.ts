import type { Node } from "@babel/types";
import { bare, isCall, isType, partsOf, rangeOf, type Syntax } from "./syntax.ts";

// Users keep hashes of these texts in their comments. If you change one, its mutant gets another id.

const COMMENT = /\/\*.*?\*\/|\/\/[^\r\n]*/gs;

/** The code without types, comments and spaces, and with one choice of quotes, commas and parentheses. */
export function spellingOf(typed: Node, syntax: Syntax): string {
  const node = bare(typed);
  const spell = (part: Node) => (needsParentheses(bare(part), node) ? `(${spellingOf(part, syntax)})` : spellingOf(part, syntax));
  const list = (parts: readonly Node[]) => `(${parts.map(spell).join()})`;
  if (isType(node)) return "";
  if (isCall(node))
    return spell(node.callee) + (node.type === "OptionalCallExpression" && node.optional ? "?." : "") + list(node.arguments);
  switch (node.type) {
    case "Identifier":
      return node.name;
    case "StringLiteral":
    case "NumericLiteral":
      return JSON.stringify(node.value).replace(/\s/g, "");
    case "BigIntLiteral":
      return `${BigInt(node.value)}n`;
    case "RegExpLiteral":
      return `/${node.pattern}/${[...node.flags].sort().join("")}`;
    case "NewExpression":
      return `new${spell(node.callee)}${list(node.arguments)}`;
    case "ArrowFunctionExpression":
      return `${list(node.params)}=>${spell(node.body)}`;
    case "ObjectProperty": {
      const key = node.computed ? `[${spell(node.key)}]` : spell(node.key).replace(/^"([\w$]+)"$/, "$1");
      return node.shorthand ? spell(node.value) : `${key}:${spell(node.value)}`;
    }
    default:
      return joined(node, syntax, spell);
  }
}

/** The parts of a node, with the words and signs between them. */
function joined(node: Node, syntax: Syntax, spell: (part: Node) => string): string {
  const text = syntax.textOf(node);
  const { start, end } = rangeOf(node);
  function between(from: number, to: number): string {
    const code = text.slice(from - start, to - start).replace(COMMENT, "");
    return code.replace(/,\s*(?=[)\]}])|[\s();]/g, "");
  }
  let spelling = "";
  let at = start;
  for (const part of partsOf(node)) {
    spelling += between(at, rangeOf(part).start) + spell(part);
    at = rangeOf(part).end;
  }
  return spelling + between(at, end);
}

/** As formatters usually set them. Release 0.8.0 hashed the text itself, so most of its ids stay. */
function needsParentheses(node: Node, parent: Node): boolean {
  if (!/^(Binary|Logical|Conditional)Expression$/.test(node.type)) return false;
  if (parent.type === "UnaryExpression" || ("object" in parent && parent.object !== null && bare(parent.object) === node))
    return true;
  if (parent.type === "BinaryExpression")
    return node.type !== "BinaryExpression" || (/[*/%]/.test(parent.operator) && /[-+]/.test(node.operator));
  if (parent.type !== "LogicalExpression" || node.type === "BinaryExpression") return false;
  return node.type !== "LogicalExpression" || node.operator !== parent.operator;
}
