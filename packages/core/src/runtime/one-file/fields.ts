import { isObject } from "../../base/collections.ts";
import { nearest } from "../../base/nearest.ts";
import { isClassic, unknownPartIn } from "../classic/check.ts";
import { hasShares } from "./budgets.ts";
import type { CertificateRule, ChainRule, Protocol, Rules } from "./interface.ts";

// The runtime skips a field that it can't use, because a stored cluster must start with its copy of a module, whatever
// that copy declares. A file that a user names must not have such a field: `bft` would run and test another protocol
// than the user has written.

/** A field that `bft` would ignore. `path` leads to it from the default export, and `why` has the remedy. */
export type IgnoredField = Readonly<{ path: readonly string[]; why: string }>;

/** Says what is wrong with the value of a field, in words that follow the field's name. */
type FieldCheck = (value: unknown, own: Protocol) => string | null;

/** `protocolOfModule` refuses a wrong value. */
const CHECKED_LATER: FieldCheck = () => null;

function must(be: string, suits: (value: unknown) => boolean): FieldCheck {
  return (value) => (suits(value) ? null : `must be ${be}`);
}

const isFunction = (value: unknown) => typeof value === "function";
const aFunction = (example: string) => must(`a function, such as ${example}`, isFunction);
const aSwitch = must("true or false", (value) => typeof value === "boolean");
const aWord = must("a string", (value) => typeof value === "string");

function withCertificates(check: FieldCheck): FieldCheck {
  const why = 'has no effect without "certificates"; remove it, or add: certificates: {}';
  return (value, own) => check(value, own) ?? (value !== false && own.certificates === undefined ? why : null);
}

function withTable(check: FieldCheck): FieldCheck {
  const why = 'has no effect without a table of "messages"; remove it, or declare the messages';
  return (value, own) => check(value, own) ?? (value !== false && !declaresMessages(own) ? why : null);
}

const FIELDS: Readonly<Record<keyof Protocol, FieldCheck>> = {
  title: aWord,
  tolerates: CHECKED_LATER,
  stakes: must(
    "true, or percentages such as { liars: 20, crashes: 20 }",
    (value) => typeof value === "boolean" || hasShares(value),
  ),
  replicas: aFunction("(f) => 3 * f + 1"),
  crashes: aFunction("() => 1"),
  clientsAsk: CHECKED_LATER,
  messages: withCertificates(must('a table, such as { vote: { view: "number" } }', looksLikeTable)),
  records: withTable(CHECKED_LATER),
  certificates: must('an object, such as { qc: { of: "vote", same: ["view"] } }', isObject),
  decides: withTable(must('a list, such as ["commit"]', Array.isArray)),
  chain: withTable(must('an object, such as { of: "block", header: […] }', (value) => isObject(value) && "of" in value)),
  window: withCertificates(aSwitch),
  skipsLateVotes: withCertificates(aSwitch),
  phases: withCertificates(must('a list, such as ["propose", "vote"]', Array.isArray)),
  words: withCertificates(must('an object, such as { view: "round" }', isObject)),
  invariants: withCertificates(whyNoInvariants),
  start: CHECKED_LATER,
};
const CERTIFICATE_FIELDS: Readonly<Record<keyof CertificateRule, FieldCheck>> = {
  of: CHECKED_LATER,
  same: CHECKED_LATER,
  votes: aFunction("({ faults }) => 2 * faults + 1"),
  fewer: must("a whole number", Number.isInteger),
  keep: withTable(aSwitch),
  forward: withTable(aSwitch),
};
const CHAIN_FIELDS: Readonly<Record<keyof ChainRule, FieldCheck>> = { of: CHECKED_LATER, header: CHECKED_LATER };
const WORDS: Readonly<Record<keyof NonNullable<Protocol["words"]>, FieldCheck>> = { view: aWord, seq: aWord, leader: aWord };

/** The first field of a module's default export that would have no effect. Null also if that export is no protocol. */
export function ignoredFieldOf(own: Protocol): IgnoredField | null {
  if (!isObject(own)) return null;
  if (isClassic(own)) return unknownPartIn(own);
  const within = (path: readonly string[], object: unknown, checks: Readonly<Record<string, FieldCheck>>) =>
    Object.entries(isObject(object) ? object : {}).flatMap(([field, value]) => {
      const check = Object.hasOwn(checks, field) ? checks[field] : undefined;
      const why = check === undefined ? unknownText(field, Object.keys(checks)) : value === undefined ? null : check(value, own);
      return why === null ? [] : { path: [...path, field], why: `"${[...path, field].join(".")}" ${why}` };
    });
  const all = [
    ...within([], own, FIELDS),
    ...Object.entries(own.certificates ?? {}).flatMap(([name, rule]) => within(["certificates", name], rule, CERTIFICATE_FIELDS)),
    ...within(["chain"], own.chain, CHAIN_FIELDS),
    ...within(["words"], own.words, WORDS),
  ];
  // A misspelt field can make others look needless.
  return all.find(({ path }) => !Object.hasOwn(FIELDS, path[0] ?? "")) ?? all[0] ?? null;
}

function unknownText(field: string, known: readonly string[]): string {
  const meant = nearest(field, known);
  return `is no field of a protocol; ${meant === null ? "remove it, or make it a constant" : `did you mean "${meant}"?`}`;
}

/** The rules that the runtime calls, for each kind of module. */
export const RULE_NAMES = {
  withCertificates: ["accepts", "justifies", "onMessage", "advance", "leaderOf"] satisfies (keyof Rules)[],
  withoutCertificates: ["onMessage", "restore", "onRequests", "onTick"] satisfies (keyof Rules)[],
  singleShot: ["send", "receive", "advance"],
};

/** Of the functions that `start` returns and that the module never calls itself, the first that is meant as a rule. */
export function ignoredRuleOf(own: Protocol, uncalled: readonly string[]): IgnoredField | null {
  if (uncalled.includes("invariants"))
    return { path: ["invariants"], why: 'bft never checks the "invariants" that start() returns; put them beside "start"' };
  const ofLog = own.certificates === undefined ? RULE_NAMES.withoutCertificates : RULE_NAMES.withCertificates;
  const called: readonly string[] = isClassic(own) ? RULE_NAMES.singleShot : ofLog;
  const all = Object.values(RULE_NAMES).flat();
  const name = uncalled.find((each) => !called.includes(each) && (all.includes(each) || nearest(each, all) !== null));
  if (name === undefined) return null;
  const meant = nearest(name, called);
  const remedy = meant === null ? `the rules of this protocol are ${called.join(", ")}` : `did you mean "${meant}"?`;
  return { path: [name], why: `bft never calls the rule "${name}"; ${remedy}` };
}

/** What a protocol that tolerates lies would gain from a table of its messages. Null if it has one, or needs none. */
export function adviceAbout(name: string, own: Protocol): string | null {
  if (own?.tolerates !== "lies" || declaresMessages(own)) return null;
  const risk =
    own.certificates === undefined ? "flood the replicas with valid ones" : "pad them until a certificate no longer fits";
  const gain = "A table of messages prevents that, and lets simulated liars falsify each field";
  return `note: ${name} does not declare its messages, so one liar might ${risk}. ${gain}; see one with: bft new protocol example --tolerates lies`;
}

/** A cluster's copy of a module can use the field `messages` for something else. */
export function declaresMessages({ messages, certificates }: Protocol): boolean {
  return certificates !== undefined && looksLikeTable(messages);
}

function looksLikeTable(messages: unknown): boolean {
  return isObject(messages) && Object.values(messages).some(isObject);
}

function whyNoInvariants(invariants: unknown): string | null {
  if (!isObject(invariants) || !Object.values(invariants).every(isFunction))
    return "must be named functions, such as { oneLock(replicas) { … } }";
  const odd = Object.keys(invariants).find((each) => !/^[\w-]{1,60}$/.test(each));
  return odd === undefined
    ? null
    : `has ${JSON.stringify(odd.slice(0, 60))}, which needs a name of up to 60 letters, digits, - and _`;
}
