import type { AnyNode } from "acorn";
import type MagicString from "magic-string";

const COMPARING = ["<", "<=", ">", ">=", "==", "!=", "===", "!=="];

/**
 * Makes the decisions within an expression report to the slicer, each under its position in the code. `a && b` runs as
 * `slicer.operand(7, a) && b`, and `a < b` as `slicer.side(a) < slicer.related(9, "a", "<", "b", b)`.
 * Call this for inner nodes first.
 */
export function probeOperands(node: AnyNode, text: MagicString): void {
  const around = ({ start, end }: AnyNode, before: string) =>
    text.prependRight(start, `bftWatch.slicer.${before}(`).appendLeft(end, "))");
  if (node.type === "LogicalExpression") around(node.left, `operand(${node.right.start}, `);
  if (node.type === "ConditionalExpression") around(node.test, `operand(${node.consequent.start}, `);
  if (node.type !== "BinaryExpression" || !COMPARING.includes(node.operator)) return;
  around(node.left, "side(");
  const codeOf = ({ start, end }: AnyNode) => text.original.slice(start, end);
  const spelling = [codeOf(node.left), node.operator, codeOf(node.right)].map((each) => JSON.stringify(each));
  around(node.right, `related(${node.right.start}, ${spelling.join(", ")}, `);
}
