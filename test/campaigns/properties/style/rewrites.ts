import type { Random } from "@bft/basics/random";
import { groupBy } from "@bft/core";
import { isFunction, nameIn, rangeOf, Syntax } from "@bft/testing/mutants/changes/syntax";

type Node = Syntax["nodes"][number];

/** What a rewrite knows. In the `text` of a part, its own parts are already rewritten. `name` is a new one. */
type Place = Readonly<{ text(node: Node): string; parent: Node | undefined; syntax: Syntax; name: string }>;

/** Another spelling of a node in JavaScript, with the same meaning. Null if the rewrite doesn't fit there. */
type Rewrite = (node: Node, place: Place) => string | null;

const MIRRORED: Readonly<Record<string, string>> = { "<": ">", "<=": ">=", ">": "<", ">=": "<=", "===": "===", "!==": "!==" };

function soleStatementOf(node: Node): Node {
  const [first, second] = node.type === "BlockStatement" ? node.body : [];
  return first !== undefined && second === undefined ? soleStatementOf(first) : node;
}

function ofIf(rewrite: (test: string, branches: string, name: string) => string): Rewrite {
  return (node, { text, name }) => {
    if (node.type !== "IfStatement") return null;
    const otherwise = node.alternate ? ` else { ${text(node.alternate)} }` : "";
    return `{ ${rewrite(text(node.test), `{ ${text(node.consequent)} }${otherwise}`, name)} }`;
  };
}

/** Rewrites a comparison of a count with `quorum` or `faults`. */
function ofThreshold(rewrite: (count: string, operator: string, size: string, name: string) => string): Rewrite {
  return (node, { text, name }) => {
    if (node.type !== "BinaryExpression" || !/^[<>]=?$/.test(node.operator)) return null;
    if (!["quorum", "faults"].includes(nameIn(node.right))) return null;
    return rewrite(`(${text(node.left)})`, node.operator, text(node.right), name);
  };
}

/** Declares something at the beginning of `start`, and uses it below. */
function inStart(declaration: string, pattern: RegExp, use: string): Rewrite {
  return (node, { text, parent, name }) => {
    if (node.type !== "BlockStatement" || parent === undefined || nameIn(parent) !== "start") return null;
    return `{ ${declaration}\n${text(node).slice(1).replace(pattern, use)}`.replaceAll("NEW", name);
  };
}

const SIZE = /(?<=[<>]=? )(?:replica\.)?(?:(q)uorum|(f)aults)\b/g;
const CALL = /replica\.(tell|remember|rememberEach|waited|certificate)\(/g;
const CALLS = ["tell", "remember", "rememberEach", "waited", "certificate"];

export const REWRITES = {
  "swapped branches": (node, { text }) => {
    if (node.type === "ConditionalExpression")
      return `!(${text(node.test)}) ? (${text(node.alternate)}) : (${text(node.consequent)})`;
    if (node.type !== "IfStatement") return null;
    return `if (!(${text(node.test)})) { ${node.alternate ? text(node.alternate) : ""} } else { ${text(node.consequent)} }`;
  },
  "an early return": (node, { text, parent, syntax }) => {
    if (node.type !== "IfStatement" || node.alternate || parent?.type !== "BlockStatement") return null;
    const isLast = parent.body.at(-1) === node && isFunction(syntax.parentOf(parent) ?? parent);
    return isLast ? `if (!(${text(node.test)})) return; ${text(node.consequent)}` : null;
  },
  "else after a return": (node, { text }) => {
    if (node.type !== "BlockStatement") return null;
    const returns = (each: Node) => each.type === "IfStatement" && !each.alternate && each.consequent.type === "ReturnStatement";
    return `{ ${node.body.reduceRight((rest, each) => (returns(each) ? `${text(each)} else { ${rest} }` : `${text(each)}\n${rest}`), "")} }`;
  },
  "one if for each condition": (node, { text }) => {
    if (node.type !== "IfStatement" || node.alternate || node.test.type !== "LogicalExpression") return null;
    const [left, right, body] = [node.test.left, node.test.right, node.consequent].map(text);
    if (node.test.operator === "&&") return `{ if (${left}) { if (${right}) ${body} } }`;
    return /^(return( false| null)?|continue);$/.test(body ?? "") ? `{ if (${left}) ${body} if (${right}) ${body} }` : null;
  },
  "a return for each condition": (node, { text }) => {
    const result = node.type === "ReturnStatement" ? node.argument : null;
    if (result?.type === "ConditionalExpression")
      return `{ if (${text(result.test)}) return ${text(result.consequent)}; return ${text(result.alternate)}; }`;
    if (result?.type !== "LogicalExpression" || result.operator === "??" || !/[=!]==/.test(text(result.left))) return null;
    const exit = result.operator === "&&" ? `if (!(${text(result.left)})) return false` : `if (${text(result.left)}) return true`;
    return `{ ${exit}; return ${text(result.right)}; }`;
  },
  "a call in each branch": (node, { text }) => {
    const call = node.type === "ReturnStatement" && node.argument?.type === "CallExpression" ? node.argument : null;
    const choice = call?.arguments.find((each) => each.type === "ConditionalExpression");
    if (choice === undefined) return null;
    const [yes, no] = [choice.consequent, choice.alternate].map((each) => text(node).replace(text(choice), () => text(each)));
    return `{ if (!(${text(choice.test)})) ${no} ${yes} }`;
  },
  "&& and ?: for an if": (node, { text }) => {
    if (node.type !== "IfStatement") return null;
    const [yes, no] = [node.consequent, node.alternate].map((each) => each && soleStatementOf(each));
    if (yes?.type !== "ExpressionStatement") return null;
    if (!no) return `(${text(node.test)}) && (${text(yes.expression)});`;
    return no.type === "ExpressionStatement"
      ? `(${text(node.test)}) ? (${text(yes.expression)}) : (${text(no.expression)});`
      : null;
  },
  "?: for &&": (node, { text }) =>
    node.type === "LogicalExpression" && node.operator === "&&" && node.left.type === "BinaryExpression"
      ? `(${text(node.left)} ? (${text(node.right)}) : false)`
      : null,
  "De Morgan": (node, { text, parent }) => {
    if (node.type !== "LogicalExpression" || node.operator === "??") return null;
    const isBoolean =
      parent?.type === "IfStatement" || [node.left, node.right].every((each) => "operator" in each && each.operator in MIRRORED);
    return isBoolean ? `!(!(${text(node.left)}) ${node.operator === "&&" ? "||" : "&&"} !(${text(node.right)}))` : null;
  },
  "flipped comparisons": (node, { text }) =>
    node.type === "BinaryExpression" && node.operator in MIRRORED
      ? `(${text(node.right)}) ${MIRRORED[node.operator]} (${text(node.left)})`
      : null,
  "negated comparisons": (node, { text }) =>
    node.type === "BinaryExpression" && node.operator === "===" ? `!((${text(node.left)}) !== (${text(node.right)}))` : null,
  "a comparison with false": ofIf((test, branches) => `if (Boolean(${test}) !== false) ${branches}`),
  "a named boolean": ofIf((test, branches, name) => `const ${name} = ${test}; if (${name}) ${branches}`),
  "a named refusal": ofIf((test, branches, name) => `let ${name}; ${name} = !(${test}); if (!${name}) ${branches}`),
  "a helper for a check": ofIf((test, branches, name) => `const ${name} = () => ${test}; if (${name}()) ${branches}`),
  "a method for a refusal": ofIf(
    (test, branches, name) =>
      `const ${name} = { bad() { if (${test}) return false; return true; } }; if (!${name}.bad()) ${branches}`,
  ),
  "refusals that log and count": inStart(
    "let NEWcount = 0; const NEW = (why) => { NEWcount++; console.assert(true, why); return false; };",
    /return false;/g,
    'return NEW("refused");',
  ),
  "returns that log": inStart("", /\b(return|continue);/g, '{ console.assert(true, "ignored"); $1; }'),
  let: (node, { text }) => (node.type === "VariableDeclaration" ? text(node).replace(/^const/, "let") : null),
  "functions for arrows": (node, { text }) => {
    if (node.type !== "ArrowFunctionExpression") return null;
    const body = node.body.type === "BlockStatement" ? text(node.body) : `{ return ${text(node.body)}; }`;
    return `function (${node.params.map(text).join()}) ${body}`;
  },
  "arrows for methods": (node, { text }) =>
    node.type === "ObjectMethod" ? `${text(node.key)}: (${node.params.map(text).join()}) => ${text(node.body)}` : null,
  "a replica that is named process": inStart("var process = replica;", /\breplica\./g, "process."),
  aliases: inStart(`const ${CALLS.map((call) => `NEW${call} = replica.${call}.bind(replica)`).join()};`, CALL, "NEW$1("),
  destructuring: inStart("const { tell: NEW } = replica;", /replica\.tell\(/g, "NEW.call(replica, "),
  "a helper that sends": inStart("const NEW = (message, to) => replica.tell(message, to);", /replica\.tell\(/g, "NEW("),
  "a name for the kind": (node, { text, parent, name }) =>
    node.type === "BlockStatement" && parent?.type === "ObjectMethod" && parent.params.map(nameIn)[0] === "message"
      ? `{ const { kind: ${name} } = message; ${text(node).replaceAll("message.kind", name)} }`
      : null,
  "sizes in fields": inStart("const NEW = { q: replica.quorum }; NEW.f = replica.faults;", SIZE, "NEW.$1$2"),
  "sizes in a list": inStart("const [NEWq, NEWf] = [replica.quorum, replica.faults];", SIZE, "NEW$1$2"),
  "sizes in a class": inStart(
    "class NEWs { constructor(a, b) { this.q = a; this.b = b; } get f() { return this.b; } } const NEW = new NEWs(replica.quorum, replica.faults);",
    SIZE,
    "NEW.$1$2",
  ),
  "sizes in parameters": ofThreshold((count, operator, size, name) => `((${name}) => ${count} ${operator} ${name})(${size})`),
  shares: ofThreshold((count, operator, size) => `${count} / ${size} ${operator} 1`),
  differences: ofThreshold((count, operator, size) => `0 ${operator} ${size} - ${count}`),
  "a helper for certificates": (node, { text, name }) => {
    if (node.type !== "Program") return null;
    const calls = text(node).replace(/\{ of: ("[\w-]+"), same: (\[[^\]]*\]) \}/g, `${name}($1, $2)`);
    return calls === text(node) ? null : `const ${name} = (of, same) => ({ of, same });\n${calls}`;
  },
  parentheses: (node, { text }) => (/^(Binary|Logical|Call)Expression$/.test(node.type) ? `(${text(node)})` : null),
  comments: (node, { text }) => (node.type === "MemberExpression" ? `${text(node)} /* see the paper */` : null),
} satisfies Record<string, Rewrite>;

/** The name of a rewrite. */
export type Style = keyof typeof REWRITES;

/** Applies the rewrite to this share of the places where it fits. */
export function rewritten(source: string, style: Style, random: Random, share: number): string {
  const syntax = new Syntax(source, false);
  const parts = groupBy(syntax.nodes, (node) => syntax.parentOf(node));
  const texts = new Map<Node, string>();
  const text = (node: Node) => texts.get(node) ?? "";
  let whole = source;
  for (const [index, node] of syntax.nodes.toReversed().entries()) {
    let { start: at } = rangeOf(node);
    let joined = "";
    for (const part of parts.get(node)?.toSorted((a, b) => rangeOf(a).start - rangeOf(b).start) ?? []) {
      // In `{ round }`, the key and the value are the same text.
      if (rangeOf(part).start < at) continue;
      joined += source.slice(at, rangeOf(part).start) + text(part);
      at = rangeOf(part).end;
    }
    texts.set(node, joined + source.slice(at, rangeOf(node).end));
    const other = REWRITES[style](node, { text, syntax, parent: syntax.parentOf(node), name: `x${source.length}_${index}` });
    if (other !== null && random.chance(share)) texts.set(node, other);
    whole = text(node);
  }
  return whole;
}
