import type { AnyNode, Program } from "acorn";
import { fullAncestor } from "acorn-walk";
import type MagicString from "magic-string";

const DISAGREE = "replicas would disagree";
const AT_ONCE = "a service must return its result immediately";
const NOT_COUNTED = "its steps cannot be counted";
export const HOST = "a service can use only the language and its store";

/** These globals could differ between replicas, act after the operation has ended, or run without being metered. */
export const FORBIDDEN_IN_REALM: ReadonlyMap<string, string> = new Map([
  ...because(DISAGREE, "Date Intl WeakRef FinalizationRegistry SharedArrayBuffer Atomics"),
  ...because(NOT_COUNTED, "WebAssembly"),
  ...because(AT_ONCE, "Promise"),
]);

/** These are all the other globals of Node 20. Those that later versions add are not allowed. */
export const ALLOWED_IN_REALM: ReadonlySet<string> = new Set(
  `Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol RegExp Error AggregateError EvalError
  RangeError ReferenceError SyntaxError TypeError URIError globalThis JSON Math ArrayBuffer DataView Uint8Array Int8Array Uint16Array
  Int16Array Uint32Array Int32Array Float32Array Float64Array Uint8ClampedArray BigUint64Array BigInt64Array BigInt Map Set WeakMap
  WeakSet Proxy Reflect decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape eval isFinite isNaN console`.split(
    /\s+/,
  ),
);

/**
 * The build also looks for globals that aren't part of JavaScript, because they deserve a better message than "not
 * defined".
 * The bundler handles `require` itself.
 */
const FORBIDDEN_IN_SOURCE = [
  ...FORBIDDEN_IN_REALM,
  ...because(DISAGREE, "Math.random crypto performance"),
  ...because(AT_ONCE, "setTimeout setInterval setImmediate queueMicrotask"),
  ...because(HOST, "process fetch Buffer TextEncoder TextDecoder URL URLSearchParams structuredClone atob btoa global"),
  ...because(HOST, "window navigator document localStorage sessionStorage XMLHttpRequest WebSocket Worker AbortController"),
];

function because(why: string, names: string): [name: string, why: string][] {
  return names.split(" ").map((name) => [name, why]);
}

export function forbiddenSentence(name: string, why = DISAGREE): string {
  return `${name} is not available in a service: ${why}`;
}

/**
 * The bundler renames the forbidden globals to these marks. Only the bundler can tell a global from a local variable.
 */
const MARKED = new Map(FORBIDDEN_IN_SOURCE.map(([name, why]) => [`bft_forbidden_${name.replace(".", "_")}`, { name, why }]));

export const FORBIDDEN_MARKS: Readonly<Record<string, string>> = Object.fromEntries(
  [...MARKED].map(([mark, { name }]) => [name, mark]),
);

export interface Finding {
  readonly start: number;
  readonly sentence: string;
  /** True if even libraries must not contain this. */
  readonly always: boolean;
}

/** Also turns the marks in `text` back into the names of the globals. `typeof x` is allowed. */
export function findForbidden(program: Program, text: MagicString): readonly Finding[] {
  const findings: Finding[] = [];
  fullAncestor(program, (each, _state, ancestors) => {
    const node = each as AnyNode;
    const { start, end } = node;
    const sentence = syntaxProblem(node);
    if (sentence !== null) findings.push({ start, sentence, always: true });
    const marked = node.type === "Identifier" ? MARKED.get(node.name) : undefined;
    if (marked === undefined) return;
    const { name, why } = marked;
    text.overwrite(start, end, name);
    const parent = ancestors.at(-2) as AnyNode | undefined;
    if (parent?.type === "UnaryExpression" && parent.operator === "typeof") return;
    findings.push({ start, sentence: forbiddenSentence(name, why), always: false });
  });
  return findings.sort((a, b) => a.start - b.start);
}

function syntaxProblem(node: AnyNode): string | null {
  if ("async" in node && node.async) return forbiddenSentence("async", AT_ONCE);
  if (node.type === "AwaitExpression") return forbiddenSentence("await", AT_ONCE);
  if (node.type === "ImportExpression") return forbiddenSentence("import()", "all modules are loaded at the start");
  if (node.type === "MetaProperty" && node.meta.name === "import") return forbiddenSentence("import.meta", DISAGREE);
  const isEval = node.type === "CallExpression" && node.callee.type === "Identifier" && node.callee.name === "eval";
  return isEval ? forbiddenSentence("eval", NOT_COUNTED) : null;
}
