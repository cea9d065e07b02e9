export const DISAGREE = "replicas would disagree";
export const AT_ONCE = "a service must return its result immediately";
export const NOT_COUNTED = "its steps cannot be counted";
export const HOST = "a service can use only the language and its store";

/** These globals could differ between replicas, act after the operation has ended, or run without being metered. */
export const FORBIDDEN_IN_REALM: ReadonlyMap<string, string> = new Map([
  ...because(DISAGREE, "Date Intl WeakRef FinalizationRegistry SharedArrayBuffer Atomics"),
  ...because(NOT_COUNTED, "WebAssembly"),
  ...because(AT_ONCE, "Promise"),
]);

/** The build refuses every global that is not on the list. For these, it can give a better reason. */
export const REASONS: ReadonlyMap<string, string> = new Map([
  ...FORBIDDEN_IN_REALM,
  ...because(DISAGREE, "Math.random crypto performance Temporal"),
  ...because(AT_ONCE, "setTimeout setInterval setImmediate queueMicrotask"),
  ...because(HOST, "process fetch Buffer TextEncoder TextDecoder URL URLSearchParams structuredClone atob btoa global"),
  ...because(HOST, "window navigator document localStorage sessionStorage XMLHttpRequest WebSocket Worker AbortController"),
]);

function because(why: string, names: string): [name: string, why: string][] {
  return names.split(" ").map((name) => [name, why]);
}

export function forbiddenSentence(name: string, why = DISAGREE): string {
  return `${name} is not available in a service: ${why}`;
}
