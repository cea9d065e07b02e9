import { distinct, groupBy, isObject, listed, sum, truthy } from "@bft/core";
import type { MessageFields } from "../recording/notes.js";
import type { Quote } from "./counterexample.js";
import type { SourceQuestion } from "./drafts.js";
import type { Evaluation, QuotedSource, RuleCall } from "./evaluations.js";
import { ids, type ReportNames, votesWithin } from "./names.js";
import { isLink } from "./odd/traits.js";

// The lines of a protocol that have led to a step. This is dynamic slicing (Korel and Laski, 1988): from the statement
// that acts, follow what it has read and the conditions under which it ran. A report has room only for the nearest.

/** How far a line is from the one that acts. The nearest ones are quoted. */
const DISTANCES = {
  condition: 0.5,
  choice: 1,
  /** A choice that gives a batch, a lock or a certificate. */
  evidence: 0.5,
  plain: 0.25,
  caller: 1.5,
  memory: 1.5,
  /** An early return that was not taken is one of many. */
  guard: 1.5,
  /** An early return that is not taken, in a function whose verdict lets a message go out. */
  check: 2,
  /** The last of these comes first. Early checks tend to sort out special cases, and the last one is the rule. */
  lastCheck: -2,
  /** A variable that many rules read, such as the leader, says little about this one. */
  common: 2,
  /** A line that gets evidence for several batches has chosen between them. */
  rivals: -3,
  /** After a restart, what the replica has forgotten matters most. */
  forgotten: -10,
  /** A function that returns true or false is usually a named rule. */
  predicate: 0.25,
  /** A line that mentions an odd field of a lie. */
  odd: -3,
  /** A line that compares views, locks or amounts. */
  comparing: -1.5,
  /** A line that only loops, counts views, or tests whether something exists. */
  trivial: 3,
  /** A line about a disputed leader that has given both sides the same. */
  agreed: 2,
  /** A function that returns nothing has declined to act. */
  declining: -3,
  /** Whether requests wait matters only for a step that is not taken. */
  busy: 3,
  most: 5,
  /** With all these amounts, a line further away than this is left out, unless it is the nearest. */
  quoted: 3.75,
};
const COMMON_READERS = 4;
const COMPARING =
  /(view|round|(?<!b)lock|quorum|faults|stake|size|length)\S* ([<>]=?|[!=]==) | ([<>]=?|[!=]==) \S*(view|round|(?<!b)lock|quorum|faults)|\bvotes:|\.certificate\(/i;
const LOCK = /(?<![bB])lock|Lock|prefer/;
const TRIVIAL = /^if \((!?[\w.]+( [!=]== (null|undefined|"[^"]*"))?( && | \|\| |(?=\))))+\)/;

export function placeOf(source: QuotedSource | null | undefined): string {
  return `${source?.file}:${source?.line}`;
}

/** The lines behind these calls, the nearest first. @param rival the commit of the other side in a dispute */
export function nearest(
  names: ReportNames,
  question: SourceQuestion,
  calls: readonly RuleCall[],
  rival?: RuleCall,
): readonly Omit<Quote, "rank">[] {
  if (question.did === "wait") return calls.flatMap(restartOf);
  const { isAfterRestart = false, fields = [] } = question;
  const isSkip = question.did === "skip";
  const distances = new Map<Evaluation, number>();
  const visit = (each: Evaluation, distance: number) => {
    if (distance > DISTANCES.most || distance >= (distances.get(each) ?? Number.POSITIVE_INFINITY)) return;
    distances.set(each, distance);
    if (question.isBrief) return;
    for (const input of each.inputs) {
      const isEvidence = names.mentionsIn(input.value).length > 0 || [input.value].flat().some(isLink);
      const choice = typeof input.value === "boolean" ? DISTANCES.predicate : isEvidence ? DISTANCES.evidence : DISTANCES.choice;
      visit(input, distance + (input.role === "plain" ? DISTANCES.plain : choice) + (isCommon(input) ? DISTANCES.common : 0));
    }
    for (const condition of each.conditions) visit(condition, distance + DISTANCES.condition);
    // A function that returns nothing has only its conditions to explain that.
    if (isSkip && each.value === undefined) for (const test of each.tests) visit(test, distance);
    // Neither an earlier step nor an early return that was not taken holds a replica back.
    if (isSkip || question.isDirect) return;
    for (const writer of each.writers) visit(writer, distance + DISTANCES.memory + (isCommon(writer) ? DISTANCES.common : 0));
    for (const guard of each.guards) visit(guard, distance + DISTANCES.guard);
  };
  for (const { stack } of calls) for (const [depth, each] of stack.entries()) visit(each, depth * DISTANCES.caller);
  const conditions = question.did === "tell" ? calls.flatMap(({ stack }) => stack.flatMap((each) => each.conditions)) : [];
  const checks = conditions.flatMap((each) => [each, ...each.inputs]).map(checksIn);
  for (const check of checks.flat()) visit(check, DISTANCES.check);
  const lastChecks = checks.flatMap((each) => each.slice(-1));
  const otherSide = aboutLeader(question, rival);
  const isAgreed = (each: Evaluation) => {
    const other = otherSide.get(placeOf(each.source()));
    return other !== undefined && valueText(names, other) === valueText(names, each);
  };
  const ownSide = aboutLeader(question, calls[0]);
  for (const each of ownSide.values()) visit(each, isAgreed(each) ? DISTANCES.agreed : 0);
  const isForgotten = ({ role }: Evaluation) => isAfterRestart && role === "volatile";
  const rankOf = (each: Evaluation, distance: number) => {
    if (isForgotten(each)) return distance + DISTANCES.forgotten;
    const batches = distinct(each.inputs.flatMap(({ value }) => names.mentionsIn(value)).map((claim) => names.root(claim)));
    const { code = "" } = each.source() ?? {};
    const shifts = truthy([
      lastChecks.includes(each) && DISTANCES.lastCheck,
      each.role === "choice" && batches.length > 1 && DISTANCES.rivals,
      code.split(/\W+/).some((word) => fields.includes(word)) && DISTANCES.odd,
      !isSkip && /replica\.(isBusy|waiting)/.test(code) && DISTANCES.busy,
      typeof each.value === "number" && isCommon(each) && DISTANCES.trivial,
      isSkip && each.value === undefined && code.startsWith("return") && DISTANCES.declining,
      code.startsWith("for (") || (each.role === "condition" && TRIVIAL.test(code))
        ? DISTANCES.trivial
        : COMPARING.test(code) && DISTANCES.comparing,
    ]);
    return distance + sum(shifts, Number);
  };
  // After a restart, only what was forgotten matters, and the lines that read it.
  const forgotten = [...distances].filter(
    ([each, distance]) => isForgotten(each) || (each.inputs.some(isForgotten) && (each.role !== "plain" || distance === 0)),
  );
  // The report has already said what was sent. So a line that only acts is quoted if there is nothing else to quote.
  const written = new Set([...distances.keys()].flatMap(({ writers }) => writers));
  const isTelling = (each: Evaluation) =>
    each.role === "plain"
      ? typeof each.value === "boolean" || (written.has(each) && LOCK.test(each.source()?.code ?? ""))
      : each.role !== "volatile";
  const telling =
    forgotten.length > 0 ? forgotten : [...distances].filter(([each]) => isTelling(each) && !isOtherKind(each, isSkip));
  const ranked = (telling.length > 0 ? telling : [...distances].slice(0, 1)).map(([each, distance]) => ({
    each,
    rank: rankOf(each, distance),
  }));
  const quotes = ranked
    .sort((a, b) => a.rank - b.rank)
    .filter(({ rank }, index) => index === 0 || rank <= DISTANCES.quoted)
    .flatMap(({ each }) => {
      const source = each.source();
      const condition = each.conditions.find((other) => placeOf(other.source()) === placeOf(source));
      return source === null ? [] : { ...source, value: resultText(names, condition ?? ownSide.get(placeOf(source)) ?? each) };
    });
  // A quote goes on into the next line if its statement does.
  const isWithin = (one: QuotedSource) => quotes.some(({ line, code }) => line === one.line - 1 && code.endsWith(one.code));
  const lines = [...groupBy(quotes, placeOf).values()].map((all) => all.find(({ value }) => value !== null) ?? all[0]);
  return lines.filter((each) => !isWithin(each));
}

/** If a statement calls a function that ends with a bare `true` or `null`, the reasons are its false conditions. */
function checksIn({ inputs, tests }: Evaluation): readonly Evaluation[] {
  const verdicts = inputs.filter(({ role, value }) => role === "plain" && (value === null || typeof value === "boolean"));
  const isAtEnd = verdicts.some(({ conditions }) => conditions.length === 0);
  return isAtEnd ? tests.filter(({ value }) => !value) : [];
}

/** A timer starts anew if the last argument of `waited` changes. */
function restartOf({ stack: [statement], about = {} }: RuleCall): readonly Omit<Quote, "rank">[] {
  const source = statement?.source();
  const [before, now] = [about["before"], about["round"]].map((each) => JSON.stringify(each));
  return source ? [{ ...source, value: `a new wait: the last argument of waited changes from ${before} to ${now}` }] : [];
}

/** The last evaluation of each line that was about the disputed leader or its round. */
function aboutLeader({ disputed }: SourceQuestion, commit: RuleCall | undefined): ReadonlyMap<string, Evaluation> {
  const isAbout = ({ subject }: Evaluation) =>
    isLink(subject) ? subject.round === disputed?.round && subject.from === disputed.from : subject === disputed?.round;
  const about = (commit?.before ?? []).filter((each) => isAbout(each) && each.role !== "plain" && !isCommon(each));
  return new Map(about.map((each) => [placeOf(each.source()), each]));
}

/** A rule for another kind of message. */
function isOtherKind({ role, value, source }: Evaluation, isSkip: boolean): boolean {
  return (
    role === "condition" && (isSkip || !value) && /^if \(([\w.]*kind [!=]== "[^"]*"( (&&|\|\|) )?)+\)/.test(source()?.code ?? "")
  );
}

/** A number is usually a view or a leader, unless it is a threshold, a lock, or the result of a choice. */
function isCommon({ readers, value, source }: Evaluation): boolean {
  if (typeof value !== "number") return readers >= COMMON_READERS;
  const { code = "" } = source() ?? {};
  return (
    /^for \(|leader/i.test(code) ||
    ![/faults|quorum|\/|Math\.\w+\(\S*\s?\.\.\./i, LOCK, COMPARING].some((each) => each.test(code))
  );
}

/** A value can name so many batches. */
const MENTIONS_MAX = 3;

/** What a line gave, and for a test also the fields of the memory that it has read. */
function resultText(names: ReportNames, each: Evaluation): string | null {
  const isTest = each.role === "condition" || typeof each.value === "boolean";
  const read = [...(isTest ? each.fields : [])].flatMap(([field, value]) => {
    const text = valueText(names, { role: "plain", value }, false);
    return text === null || typeof value === "boolean" ? [] : `${field} = ${text}`;
  });
  const result = valueText(names, each);
  return read.length === 0 ? result : `${result}, with ${read.slice(0, MENTIONS_MAX).join(", ")}`;
}

function valueText(names: ReportNames, { role, value }: Pick<Evaluation, "role" | "value">, hasSigners = true): string | null {
  if (role === "condition") return String(Boolean(value));
  if (value === null || typeof value === "boolean" || typeof value === "number") return String(value);
  if (value instanceof Map && [...value.values()].every((each) => typeof each?.kind === "string"))
    return value.size === 0 ? "no message" : `those of ${ids(value.keys())}`;
  if (Array.isArray(value) && value.length === 0) return "[]";
  if ([value].flat().some(isLink)) return names.value(value);
  const mentions = distinct(names.mentionsIn(value).map((each) => names.claimText(each)));
  const votes = hasSigners && isObject(value) && "votes" in value ? votesWithin(value) : null;
  const parts = truthy([
    mentions.length <= MENTIONS_MAX && listed(mentions),
    votes && `signed by ${ids(votes.signers)}${unevenText(value)}`,
  ]);
  return parts.join(", ") || (typeof value === "string" && value.length < 24 ? JSON.stringify(value) : null);
}

/** A certificate whose declaration forgets a field in `same` mixes votes that don't belong together. */
function unevenText(certificate: unknown): string {
  const votes: readonly MessageFields[] = [Object(certificate).votes].flat().map((vote: unknown) => Object(Object(vote).message));
  const differs = (field: string) =>
    distinct(votes.map((vote) => vote[field]).filter((each) => typeof each !== "object")).length > 1;
  const fields = Object.keys(votes[0] ?? {}).filter(differs);
  return fields.length === 0 ? "" : `, whose votes differ in ${listed(fields)}`;
}
