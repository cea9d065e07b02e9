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

/** A service may use these globals, which are all the others in Node 20. Globals that later versions add are not allowed. */
export const ALLOWED_IN_REALM: ReadonlySet<string> = new Set(
  `Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol RegExp Error AggregateError EvalError
  RangeError ReferenceError SyntaxError TypeError URIError globalThis JSON Math ArrayBuffer DataView Uint8Array Int8Array Uint16Array
  Int16Array Uint32Array Int32Array Float32Array Float64Array Uint8ClampedArray BigUint64Array BigInt64Array BigInt Map Set WeakMap
  WeakSet Proxy Reflect decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape eval isFinite isNaN console`.split(
    /\s+/,
  ),
);

/** These globals aren't part of JavaScript, but deserve a better error message than "not defined". */
const ABSENT: ReadonlyMap<string, string> = new Map([
  ...because(DISAGREE, "crypto performance"),
  ...because(AT_ONCE, "setTimeout setInterval setImmediate queueMicrotask"),
  ...because(HOST, "process fetch require Buffer TextEncoder TextDecoder URL URLSearchParams structuredClone atob btoa global"),
  ...because(HOST, "window navigator document localStorage sessionStorage XMLHttpRequest WebSocket Worker AbortController"),
]);

function because(why: string, names: string): [name: string, why: string][] {
  return names.split(" ").map((name) => [name, why]);
}

const RANDOM = "Math.random";
const PREFIX = "bft_forbidden_";

export function forbiddenSentence(name: string, why = DISAGREE): string {
  return `${name} is not available in a service: ${why}`;
}

/** The bundler renames the forbidden globals to these marks. Only the bundler can tell a global from a local variable. */
export const FORBIDDEN_MARKS: Readonly<Record<string, string>> = Object.fromEntries(
  [...FORBIDDEN_IN_REALM.keys(), ...ABSENT.keys(), RANDOM]
    // The bundler handles `require` itself.
    .filter((name) => name !== "require")
    .map((name) => [name, PREFIX + name.replace(".", "_")]),
);

const NAMES = new Map(Object.entries(FORBIDDEN_MARKS).map(([name, mark]) => [mark, name]));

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
    const name = node.type === "Identifier" ? NAMES.get(node.name) : undefined;
    if (name === undefined) return;
    text.overwrite(start, end, name);
    const parent = ancestors.at(-2) as AnyNode | undefined;
    if (parent?.type === "UnaryExpression" && parent.operator === "typeof") return;
    const why = FORBIDDEN_IN_REALM.get(name) ?? ABSENT.get(name);
    findings.push({ start, sentence: forbiddenSentence(name, why), always: false });
  });
  return findings.sort((a, b) => a.start - b.start);
}

function syntaxProblem(node: AnyNode): string | null {
  switch (node.type) {
    case "FunctionDeclaration":
    case "FunctionExpression":
    case "ArrowFunctionExpression":
      return node.async ? forbiddenSentence("async", AT_ONCE) : null;
    case "AwaitExpression":
      return forbiddenSentence("await", AT_ONCE);
    case "ImportExpression":
      return forbiddenSentence("import()", "all modules are loaded at the start");
    case "CallExpression":
      return node.callee.type === "Identifier" && node.callee.name === "eval" ? forbiddenSentence("eval", NOT_COUNTED) : null;
    default:
      return null;
  }
}
