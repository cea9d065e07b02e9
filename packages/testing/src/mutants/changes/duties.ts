import type { Node, ObjectExpression } from "@babel/types";
import { bare, fieldOf, nameIn, type Weakening } from "./syntax.ts";
import type { ValueFlow } from "./values.ts";

/** Weakens what a file leaves to `bft`: each forward, each option of a message, and each way to decide. */
export function dutiesIn(values: ValueFlow): readonly Weakening[] {
  const objects = values.syntax.nodes.filter((node) => node.type === "ObjectExpression");
  const lists = objects.flatMap((node) => fieldOf(node, "decides") ?? []).flatMap((list) => values.trailOf(list));
  const paths = lists.flatMap((list) => (list.type === "ArrayExpression" ? list.elements : [])).flatMap((path) => path ?? []);
  return [
    ...objects.flatMap((node) => optionsOf(node, values)),
    ...paths.flatMap((path) => values.trailOf(path)).flatMap((path) => weakerPaths(path, values)),
  ];
}

/** What a field is set to, if that is a literal. */
function literalOf(object: Node, field: string, values: ValueFlow): unknown {
  const literal = values.fieldsOf(object, field).flatMap((each) => values.trailOf(each).map(bare));
  return literal.flatMap((each) => (each.type.endsWith("Literal") && "value" in each ? [each.value] : []))[0];
}

function optionsOf(node: ObjectExpression, values: ValueFlow): readonly Weakening[] {
  const { syntax } = values;
  const name = nameIn(syntax.ancestorsOf(syntax.typedOf(node)).find((each) => nameIn(each) !== "") ?? node);
  const changed = (kind: Weakening["kind"], fields: string, change: string): Weakening => {
    return { kind, node, replacement: `{ ...${syntax.textOf(node)}, ${fields} }`, change, variant: fields };
  };
  if (fieldOf(node, "of") && literalOf(node, "forward", values) === true)
    return [changed("message", "forward: false, keep: true", `the certificate ${name} is not forwarded`)];
  if (!fieldOf(node, "signed")) return [];
  const counts = literalOf(node, "counts", values);
  // With `counts: "each"`, the messages of the current view are always resent.
  const resendsEarlier = fieldOf(node, "resend") !== undefined && !(counts === "each" && literalOf(node, "resend", values) === 1);
  return [
    ...(resendsEarlier ? [changed("message", "resend: undefined", `earlier messages "${name}" are not resent`)] : []),
    ...(counts === "first" ? [changed("check", "counts: undefined", `a sender's later messages "${name}" count, too`)] : []),
  ];
}

function weakerPaths(node: Node, values: ValueFlow): readonly Weakening[] {
  const { syntax } = values;
  if (node.type === "ArrayExpression" && node.elements.length > 1) {
    const names = node.elements.map((each) => (each === null ? "" : syntax.textOf(each)));
    return names.slice(1).map((name) => {
      const replacement = `[${names.filter((each) => each !== name).join(", ")}]`;
      return { kind: "check", node, replacement, change: `${replacement} decides without ${name}`, variant: name };
    });
  }
  const ancestor = node.type === "ObjectExpression" ? literalOf(node, "ancestor", values) : undefined;
  if (typeof ancestor !== "number" || ancestor < 1) return [];
  const replacement = `{ ...${syntax.textOf(node)}, ancestor: ${ancestor - 1}, when: undefined }`;
  return [{ kind: "threshold", node, replacement, change: "a decision needs one block less, of any view" }];
}
