import type { Node } from "@babel/types";
import { type CodeRoles, remembering } from "./roles.ts";
import { bare, childrenOf, isCall, isComparison, isMember, isWithin, nameIn } from "./syntax.ts";
import type { ValueFlow } from "./values.ts";

const SIZES = ["quorum", "faults", "crashes", "replicas", "totalStake"];
const ROUNDING = ["floor", "ceil", "round", "trunc", "min", "max"];

/** A number in a sum or product. `weight` is what one more of it adds to the whole; null if that is no fixed amount. */
export type SizeTerm = Readonly<{ node: Node; isAdded: boolean; weight: number | null }>;

/** A comparison of a number of votes with a size of the cluster. `limit` is the side without the votes. */
export type VoteThreshold = Readonly<{ votes: SizeTerm; limit: Node; valueIfReached: boolean }>;

/** Tells the sizes of the cluster from the numbers of votes that are compared with them. */
export class ClusterSizes {
  readonly #roles: CodeRoles;
  readonly #values: ValueFlow;

  constructor(roles: CodeRoles) {
    this.#roles = roles;
    this.#values = roles.values;
  }

  /** Whether the value is computed from the size of the cluster alone. `round + replicas` is not. */
  readonly isSize: (node: Node) => boolean = remembering((node) => {
    if (SIZES.includes(this.#values.nameOf(node))) return true;
    const operands = operandsOf(node);
    if (operands.length > 0) return operands.some(this.isSize) && operands.every((each) => this.#isFixed(each));
    const trail = this.#values.trailOf(node);
    return !trail.some(isStep) && this.#values.sourcesOf(node).some(this.isSize);
  });

  readonly #isConstant: (node: Node) => boolean = remembering((node) => {
    if (node.type === "NumericLiteral") return true;
    // A field can be changed in ways that are not followed, such as by `Object.assign`.
    if (isMember(node) || this.#values.syntax.ancestorsOf(node)[1]?.type === "ObjectPattern") return false;
    const inputs = [...operandsOf(node), ...this.#values.sourcesOf(node)];
    return inputs.length > 0 && inputs.every(this.#isConstant);
  });

  #isFixed(node: Node): boolean {
    return this.isSize(node) || this.#isConstant(node);
  }

  /** Also true for `quorum - absent` and `share * replicas`, but not for `round - replicas`. */
  #isLimit(node: Node): boolean {
    if (this.isSize(node)) return true;
    if (node.type !== "BinaryExpression" || !/^[-*/]$/.test(node.operator)) return false;
    return this.#isLimit(node.left) || (node.operator === "*" && this.#isLimit(node.right));
  }

  /** As `replicas === 1` does. */
  describesCluster(node: Node): boolean {
    const sides = isComparison(node) ? [node.left, node.right] : [];
    return sides.some(this.isSize) && sides.every((side) => this.#isFixed(side) && !this.#isCount(side));
  }

  #isCount(node: Node): boolean {
    return this.#values.isNamed(node, "size", "length", "stakeOf");
  }

  #countsVotes(node: Node): boolean {
    return this.#values.isNamed(node, "size", "stakeOf") || (this.#isCount(node) && this.#values.stemsFrom(node, "heard"));
  }

  thresholdIn(node: Node): VoteThreshold | null {
    if (!isComparison(node)) return null;
    const left = this.#termsOf(node.left);
    const terms = [...left, ...this.#termsOf(node.right)];
    const unknown = terms.filter((term) => !this.#isFixed(term.node));
    const counts = unknown.filter((term) => this.#isCount(term.node));
    const opposite = unknown.filter((term) => this.#isLimit(left.includes(term) ? node.right : node.left));
    const [votes] = [...counts, ...opposite, ...unknown];
    if (votes === undefined) return null;
    const limit = left.includes(votes) ? node.right : node.left;
    const hasSize = terms.some((term) => this.isSize(term.node));
    const isNumber =
      this.#isConstant(limit) && !this.#values.trailOf(limit).some((each) => each.type === "NumericLiteral" && each.value <= 1);
    const isClear = hasSize
      ? this.#isFixed(limit) || opposite.includes(votes) || counts.length === 1
      : isNumber && this.#countsVotes(votes.node);
    if (!isClear) return null;
    const raisesLeft = left.includes(votes) === votes.isAdded;
    const valueIfReached = /[<>]/.test(node.operator)
      ? node.operator.startsWith(">") === raisesLeft
      : node.operator.startsWith("=");
    return { votes, limit, valueIfReached };
  }

  /** Whether this can be a threshold, although `thresholdIn` finds none. */
  mightBeThreshold(node: Node): boolean {
    const values = this.#values;
    const isQuorum = (term: Node) => this.#termsOf(term).some((each) => values.isNamed(each.node, "quorum", "faults"));
    if (isMember(node)) return node.computed && isQuorum(node.property);
    if (isCall(node) || node.type === "NewExpression") {
      const isForeign = values.calledBy(node).length === 0 && !values.calls(node, "waited", "Number", "freeze", ...ROUNDING);
      return isForeign && !this.#roles.isLog(node) && node.arguments.flatMap(contentsOf).some(isQuorum);
    }
    if (!isComparison(node) || this.describesCluster(node)) return false;
    const sides = [node.left, node.right];
    const terms = sides.flatMap((side) => this.#termsOf(side)).map((term) => term.node);
    const hasUnknownLimit = terms.some((term) => !this.#isCount(term) && !this.#isConstant(term));
    const hasVotes = terms.some((term) => this.#countsVotes(term));
    const open = terms.filter((term) => !this.#isConstant(term) && !this.#isIndex(term));
    const hasLimit = hasUnknownLimit || /[<>]/.test(node.operator);
    if (hasLimit && open.length > 1 && open.some((term) => this.#isCount(term))) return true;
    return sides.some(isQuorum) || (hasVotes && (hasUnknownLimit || terms.some((term) => values.isNamed(term, ...SIZES))));
  }

  /** As `i` is, in `path.every((block, i) => follows(path[i + 1], block))`. */
  #isIndex(node: Node): boolean {
    const isInBrackets = (read: Node) =>
      this.#values.syntax.ancestorsOf(read).some((each) => isMember(each) && isWithin(read, each.property));
    const { reads = [], writes = [] } = this.#values.variableOf(node) ?? {};
    const isCounter = (write: Node) => this.#values.sourcesOf(write).every((each) => isStep(each) || this.#isConstant(each));
    return writes.length > 0 && writes.every(isCounter) && reads.some(isInBrackets);
  }

  /** Also looks into a name such as `missing`, after `const missing = quorum - votes.size`. */
  #termsOf(typed: Node, seen = new Set<Node>()): readonly SizeTerm[] {
    const node = bare(typed);
    const single = [{ node, isAdded: true, weight: 1 }];
    if (seen.has(node)) return single;
    seen.add(node);
    if (node.type === "BinaryExpression" && operandsOf(node).length > 0) {
      const { left, right, operator } = node;
      const scaled = (side: Node, other: Node) =>
        this.#termsOf(side, seen).map((term) => ({ ...term, weight: weightOf(term, operator, other) }));
      const isInverse = operator === "-" || operator === "/";
      return [...scaled(left, right), ...scaled(right, left).map((term) => ({ ...term, isAdded: term.isAdded !== isInverse }))];
    }
    const [result, another] = isCall(node) ? this.#values.sourcesOf(node) : [this.#roles.definitionOf(node)];
    const inputs = isCall(node) && operandsOf(node).length > 0 ? operandsOf(node) : result && !another ? [result] : [];
    const inner = inputs.flatMap((each) => this.#termsOf(each, seen));
    const hasSize = inner.some((term) => this.isSize(term.node));
    const isScaledCount = inner.some((term) => term.weight !== 1 && this.#isCount(term.node));
    return (hasSize || isScaledCount) && !SIZES.includes(nameIn(node))
      ? inner.map((term) => ({ ...term, weight: null }))
      : single;
  }
}

/** In `3 * votes > 2 * replicas`, one vote is worth 3. */
function weightOf({ weight }: SizeTerm, operator: string, other: Node): number | null {
  if (weight === null || operator === "+" || operator === "-") return weight;
  return operator === "*" && other.type === "NumericLiteral" ? weight * other.value : null;
}

function operandsOf(node: Node): readonly Node[] {
  if (node.type === "BinaryExpression") return /^([-+*/|]|<<|>>>?)$/.test(node.operator) ? [node.left, node.right] : [];
  if (node.type === "UnaryExpression") return /[-+~]/.test(node.operator) ? [node.argument] : [];
  return isCall(node) && ROUNDING.includes(nameIn(node)) ? node.arguments : [];
}

function contentsOf(node: Node): readonly Node[] {
  return /^(ArrayExpression|ObjectExpression|ObjectProperty)$/.test(node.type) ? childrenOf(node).flatMap(contentsOf) : [node];
}

/** As in `missing--` or `missing -= stake`. */
function isStep({ type }: Node): boolean {
  return type === "UpdateExpression" || type === "AssignmentExpression";
}
