import type { Node } from "@babel/types";
import { distinct } from "@bft/core";
import { bare, fieldOf, isFunction, lineOf, nameIn, type UnchangedCode, type Weakening } from "./syntax.ts";
import type { ValueFlow } from "./values.ts";

/** Lets each certificate do with one vote less. */
export function certificatesIn(values: ValueFlow, hasStakes: boolean): readonly (Weakening | UnchangedCode)[] {
  const { syntax } = values;
  const objects = syntax.nodes.filter((node) => node.type === "ObjectExpression");
  const tables = objects
    .filter((node) => fieldOf(node, "messages") || fieldOf(node, "start"))
    .flatMap((node) => fieldOf(node, "certificates") ?? []);
  const listsOf = (table: Node) => values.trailOf(table).filter((node) => node.type === "ObjectExpression");
  const fields = distinct(tables.flatMap(listsOf)).flatMap(({ properties }) => properties);
  const entries = fields.flatMap((field) => (field.type === "ObjectProperty" ? bare(field.value) : []));
  // These can get into the table in ways that are not followed.
  const loose = objects
    .filter((node) => fieldOf(node, "of") && (fieldOf(node, "same") || values.sourcesOf(node).length > 0))
    .filter((node) => !entries.some((entry) => values.trailOf(entry).includes(node)));
  const hidden = tables.filter((table) => listsOf(table).length === 0);
  return [
    ...[...entries, ...loose].flatMap((rule) => smaller(rule, values, hasStakes)),
    ...hidden.map((node) => ({ node, what: `each single certificate that line ${lineOf(node)} doesn't list` })),
  ];
}

function smaller(node: Node, values: ValueFlow, hasStakes: boolean): readonly Weakening[] {
  const { syntax } = values;
  const sizes = values.fieldsOf(node, "votes").flatMap((each) => values.trailOf(each).filter(isFunction));
  const votes = sizes.flatMap((each) => syntax.resultsOf(each));
  // No certificate has fewer votes than one.
  if (votes.length > 0 && votes.every((each) => each.type === "NumericLiteral" && each.value <= 1)) return [];
  const isPlain =
    node.type === "ObjectExpression" && node.properties.every((each) => !["", "votes", "fewer"].includes(nameIn(each)));
  const { field, needs } = hasStakes ? byStake(isPlain) : byHeads(isPlain);
  const text = syntax.textOf(node);
  const rule = isPlain ? `{ ...${text}, ${field} }` : `((rule) => ({ ...rule, ${field} }))(${text})`;
  const owner = syntax.ancestorsOf(syntax.typedOf(node)).find((each) => nameIn(each) !== "") ?? node;
  const change = `the certificate ${nameIn(owner)} needs ${needs}`;
  const alsoAt = values.trailOf(node);
  if (owner.type !== "ObjectProperty" || !owner.shorthand)
    return [{ kind: "threshold", node, replacement: rule, change, alsoAt }];
  // Only an expression can be replaced, and the name in `{ polka }` is also a key.
  const table = syntax.parentOf(owner) ?? owner;
  const replacement = `{ ...${syntax.textOf(table)}, ${text}: ${rule} }`;
  return [{ kind: "threshold", node: table, replacement, change, alsoAt, variant: text }];
}

function byHeads(isPlain: boolean) {
  return { field: isPlain ? "fewer: 1" : "fewer: (rule.fewer ?? 0) + 1", needs: "one vote less" };
}

/** With stakes, bft refuses `fewer`, and most sizes between f+1 and a quorum. */
function byStake(isPlain: boolean) {
  if (isPlain) return { field: "votes: ({ faults }) => faults + 1", needs: "only f+1 votes" };
  const field = "votes: (cluster) => Math.min(cluster.faults + 1, (rule.votes?.(cluster) ?? Infinity) - 1)";
  return { field, needs: "fewer votes, and at most f+1" };
}
