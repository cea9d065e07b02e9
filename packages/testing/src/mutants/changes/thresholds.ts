import type { Node } from "@babel/types";
import type { ClusterSizes, VoteThreshold } from "./sizes.ts";
import { isWithin, lineOf, rangeOf, type Syntax, type UnchangedCode, type Weakening } from "./syntax.ts";

/** Lets each comparison with a size of the cluster do with one vote less. */
export function thresholdsIn(syntax: Syntax, sizes: ClusterSizes): readonly (Weakening | UnchangedCode)[] {
  return syntax.nodes.flatMap((node): readonly (Weakening | UnchangedCode)[] => {
    if (syntax.parentOf(node)?.type === "ForStatement") return [];
    const threshold = sizes.thresholdIn(node);
    if (threshold !== null) return [lowered(node, threshold, syntax)];
    if (!sizes.mightBeThreshold(node)) return [];
    return [{ node, what: `what might be a threshold in line ${lineOf(node)}: ${syntax.textOf(node)}` }];
  });
}

/** Lowers the limit. If that isn't measured in votes, as in `votes / replicas > 2 / 3`, it adds a vote instead. */
function lowered(comparison: Node, { votes, limit }: VoteThreshold, syntax: Syntax): Weakening {
  const isInVotes = votes.isAdded && votes.weight !== null;
  const part = isInVotes ? limit : votes.node;
  const operand = bindsLoosely(part) ? `(${syntax.textOf(part)})` : syntax.textOf(part);
  const changed = isInVotes ? `${operand} - ${votes.weight}` : `(${operand} + 1)`;
  const node = isWithin(part, comparison) ? comparison : part;
  const text = syntax.textOf(node);
  const { start, end } = rangeOf(part);
  const offset = rangeOf(node).start;
  const replacement = text.slice(0, start - offset) + changed + text.slice(end - offset);
  const change = `${syntax.textOf(part)} → ${changed} in ${syntax.textOf(comparison)}`;
  return { kind: "threshold", node, replacement, change, alsoAt: [comparison] };
}

function bindsLoosely(node: Node): boolean {
  return node.type === "BinaryExpression"
    ? !/^[-+*/%]/.test(node.operator)
    : /^(TS|Logical|Conditional|Assignment)/.test(node.type);
}
