import type { Node } from "@babel/types";
import { bare, isCall, lineOf, nameIn, rangeOf, type UnchangedCode, type Weakening } from "./syntax.ts";
import type { ValueFlow } from "./values.ts";

/**
 * Gives each remembered field its first value again whenever the replica starts. The field stays in its object, so
 * invariants still see it, and `advance` still runs again when it changes.
 */
export function memoryIn(values: ValueFlow): readonly (Weakening | UnchangedCode)[] {
  const { syntax } = values;
  return syntax.nodes.filter(isCall).flatMap((call) => {
    const [initial] = call.arguments;
    if (initial === undefined || !values.calls(call, "remember", "rememberEach")) return [];
    const parts = fieldsIn(initial, values);
    const fields = new Map(parts.filter(isField).map((field) => [nameIn(field), field]));
    const forgetting = values.calls(call, "remember") ? forgettingOnce : forgettingEach;
    const changes = [...fields].map(([name, node]): Weakening => {
      const wrapper = forgetting(syntax.textOf(call.callee), JSON.stringify(name));
      return {
        kind: "memory",
        node,
        replacement: `${syntax.textOf(node)} /* again at each restart */`,
        change: `${name} is forgotten at a restart`,
        edit: { ...rangeOf(call), text: `(${wrapper})(${syntax.textOf(initial)})` },
      };
    });
    const hidden = parts.filter((part) => !isField(part));
    return [
      ...changes,
      ...hidden.map((node) => ({ node, what: `the remembered fields that line ${lineOf(node)} doesn't list` })),
    ];
  });
}

function forgettingOnce(remember: string, key: string): string {
  return `(bftFirst) => Object.assign(${remember}(bftFirst), { ${key}: bftFirst[${key}] })`;
}

function forgettingEach(rememberEach: string, key: string): string {
  const slot = `(seq) => { if (!bftSeen.has(seq)) bftLog(seq)[${key}] = bftFirst[${key}]; bftSeen.add(seq); return bftLog(seq); }`;
  return `(bftFirst, bftLog = ${rememberEach}(bftFirst), bftSeen = new Set()) => ${slot}`;
}

function isField(node: Node): boolean {
  return node.type === "ObjectProperty" && !node.computed && nameIn(node) !== "";
}

/** The fields of an object, also through variables, functions and `...`. What can't be followed is returned itself. */
function fieldsIn(typed: Node, values: ValueFlow, seen: readonly Node[] = []): readonly Node[] {
  const node = bare(typed);
  const follow = (other: Node) => fieldsIn(other, values, [...seen, node]);
  if (seen.includes(node)) return [];
  if (node.type === "ObjectExpression")
    return node.properties.flatMap((each) => (each.type === "SpreadElement" ? follow(each.argument) : each));
  const sources = values.sourcesOf(node);
  return sources.length > 0 ? sources.flatMap(follow) : [node];
}
