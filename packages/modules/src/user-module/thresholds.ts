import type { AnyNode } from "acorn";
import type MagicString from "magic-string";

// `heard` doesn't know how many messages a rule wants. Only the comparison that follows says so.

const COUNT = /\.size\b|\.length\b|stakeOf\(/;
const THRESHOLD = /quorum|faults|replicas|stake|threshold|majority|needed/i;
/** With these operators, a count on the left must exceed the other side to make a difference. */
const EXCEEDING = [">", "<="];
const REACHING = [">=", "<"];

/**
 * If the node compares a count with a threshold, both sides report to the slicer: `votes.size > f` runs as
 * `slicer.side(votes.size) > slicer.compared(f, isCountFirst, mustExceed)`.
 */
export function probeThreshold(node: AnyNode, text: MagicString): void {
  if (node.type !== "BinaryExpression" || ![...EXCEEDING, ...REACHING].includes(node.operator)) return;
  const { left, right, operator } = node;
  const codeOf = ({ start, end }: AnyNode) => text.original.slice(start, end);
  const differs = (pattern: RegExp) => pattern.test(codeOf(left)) !== pattern.test(codeOf(right));
  if (!differs(COUNT) && !differs(THRESHOLD)) return;
  const isCountFirst = differs(COUNT) ? COUNT.test(codeOf(left)) : THRESHOLD.test(codeOf(right));
  // In `3 * votes.size > 2 * replicas`, the other side is no number of votes.
  if ((isCountFirst ? left : right).type === "BinaryExpression") return;
  const mustExceed = EXCEEDING.includes(operator) === isCountFirst;
  text.prependRight(left.start, "bftWatch.slicer.side((").appendLeft(left.end, "))");
  text.prependRight(right.start, "bftWatch.slicer.compared((").appendLeft(right.end, `), ${isCountFirst}, ${mustExceed})`);
}
