import type { Comment, Node } from "@babel/types";
import { KINDS } from "../mutant.ts";
import { ID_DIGITS } from "./ids.ts";
import { isWithin, lineOf, rangeOf, type Syntax, type Weakening } from "./syntax.ts";

/** A change with its id. */
export type NamedWeakening = Weakening & Readonly<{ id: string }>;

/** The reason for each skipped change, and a sentence for each comment that might not do what it should. */
export type SkipComments = Readonly<{ reasons: ReadonlyMap<NamedWeakening, string>; warnings: readonly string[] }>;

/** What one comment skips. Each problem completes "the comment ". */
type Effect = Readonly<{ skipped: readonly NamedWeakening[]; problems: readonly string[] }>;

/** Whether a comment is about the code that begins here. */
type Scope = (node: Node) => boolean;

/** A comment that is meant for bft, even if it has a slip, or other words before it. */
const MARK = /^[ \t*/]*bft[- ]?mutants?\b|\bbft-mutants:?\s+skip\b/im;
const SKIP = /^[ \t*/]*bft-mutants:?\s+skip\b(.*)/ms;
const KIND = `(?:${KINDS.join("|")})`;
const IDS = new RegExp(`\\b${KIND}-[\\da-f]{${ID_DIGITS}}\\b`, "g");
/** An id, also with a misspelt kind. */
const ID_LIKE = `\\w+-[\\da-f]{${ID_DIGITS}}\\b`;
/** The list after `skip`. Kinds count only before a sign such as a colon, because a reason can have them too. */
const HEAD = new RegExp(
  `^(?:[\\s,]+(?:${KIND}(?:s|-\\w+)?|(?!${KIND}-)${ID_LIKE}))+(?=\\s*(?:[:;(–—]|$)|\\s+-)|^(?:[\\s,]+${ID_LIKE})+`,
);
const STATEMENT = /(Statement|Declaration|Property)$/;

export function skipsIn(syntax: Syntax, source: string, changes: readonly NamedWeakening[]): SkipComments {
  const reasons = new Map<NamedWeakening, string>();
  const warnings: string[] = [];
  for (const comment of syntax.comments.filter(({ value }) => MARK.test(value))) {
    const subject = `the comment in line ${lineOf(comment)}`;
    const [, text] = SKIP.exec(comment.value) ?? [];
    if (text === undefined) {
      warnings.push(`${subject} skips nothing; write it as: // bft-mutants skip: the reason`);
      continue;
    }
    const reason = text
      .replace(HEAD, "")
      .replace(/(?<!\s)\s*\n[\s*]*/g, " ")
      .replace(/^[\s,:;–—-]+/, "")
      .trimEnd();
    const { skipped, problems } = effectOf(text, changes, scopesOf(comment, syntax, source));
    for (const change of skipped) if (!reasons.has(change)) reasons.set(change, reason || "no reason given");
    warnings.push(...problems.map((problem) => `${subject} ${problem}`));
  }
  return { reasons, warnings };
}

/** @param text what follows `skip` */
function effectOf(text: string, changes: readonly NamedWeakening[], scopes: readonly Scope[]): Effect {
  const listed: readonly string[] = HEAD.exec(text)?.[0].match(/[\w-]+/g) ?? [];
  const words = new Set([...listed, ...(text.match(IDS) ?? [])]);
  if (words.size === 0) return effectOnAll(text, ofKind(null, changes, scopes));
  const beforeColon = text.slice(0, text.indexOf(":") + 1);
  const skipped: NamedWeakening[] = [];
  const problems: string[] = [];
  for (const word of words) {
    const near = word.includes("-") ? withId(word, changes, scopes) : ofKind(word, changes, scopes);
    // A formatter can move a comment away from its code. An id in the reason counts only nearby.
    const found = firstFound([near, changes.filter(({ id }) => id === word && listed.includes(id))]);
    const isRemark = listed.length > 0 && !listed.includes(word) && !beforeColon.includes(word);
    if (isRemark && found.some((change) => !skipped.includes(change)))
      problems.push(`also skips ${word}, which its reason names; put that id before the colon, or remove it`);
    if (!isRemark && found.length === 0) problems.push(`skips no ${word}: its code has no such mutant`);
    skipped.push(...found);
  }
  return { skipped, problems };
}

/** A word right after `skip` can begin the reason, or be a misspelt kind. */
function effectOnAll(text: string, skipped: readonly NamedWeakening[]): Effect {
  if (skipped.length === 0) return { skipped, problems: ["skips nothing: its code has no mutant"] };
  if (skipped.length === 1 || /^\s*([:*–—-]|$)/.test(text)) return { skipped, problems: [] };
  return {
    skipped,
    problems: [`skips all ${skipped.length} mutants of its code; if you mean that, put a colon right after skip`],
  };
}

function ofKind(word: string | null, changes: readonly NamedWeakening[], scopes: readonly Scope[]): readonly NamedWeakening[] {
  const candidates = changes.filter(({ kind }) => word?.startsWith(kind) ?? true);
  return firstFound([
    ...scopes.map((isMeant) => candidates.filter(({ node }) => isMeant(node))),
    ...scopes.map((isMeant) => candidates.filter(({ alsoAt = [] }) => alsoAt.some(isMeant))),
  ]);
}

function withId(id: string, changes: readonly NamedWeakening[], scopes: readonly Scope[]): readonly NamedWeakening[] {
  return changes.filter((change) => change.id === id && scopes.some((isMeant) => isMeant(change.node)));
}

function firstFound(lists: readonly (readonly NamedWeakening[])[]): readonly NamedWeakening[] {
  return lists.find(({ length }) => length > 0) ?? [];
}

/** What a comment can be about. A later scope counts only if the one before has no mutant. */
function scopesOf(comment: Comment, syntax: Syntax, source: string): readonly Scope[] {
  const { start, end } = rangeOf(comment);
  const isAlone =
    source.slice(start - (comment.loc?.start.column ?? 0), start).trim() === "" && /^[ \t]*[\r\n]/.test(source.slice(end));
  const around = syntax.nodes.filter((node) => rangeOf(node).start <= start && end <= rangeOf(node).end);
  if (isAlone) {
    const next = syntax.nodes.find((node) => rangeOf(node).start >= end && node.type !== "EmptyStatement");
    if (next === undefined || !around.every((outer) => isWithin(next, outer))) return [];
    const isStatement = STATEMENT.test(next.type);
    return [(node) => lineOf(node) === lineOf(next) || (isStatement && isPartOf(next, node, syntax))];
  }
  const line = lineOf(comment);
  const touches = (node: Node) => lineOf(node) === line || node.loc?.end.line === line;
  const statements = syntax.nodes.filter((node) => STATEMENT.test(node.type) && [node, ...blocksOf(node)].some(touches));
  return [(node) => lineOf(node) === line, (node) => statements.some((statement) => isPartOf(statement, node, syntax))];
}

function blocksOf(node: Node): readonly Node[] {
  return node.type === "IfStatement" ? [node.consequent] : [];
}

/** Whether a formatter could put the node into the first line of the statement, unlike a block or an `else`. */
function isPartOf(statement: Node, node: Node, syntax: Syntax): boolean {
  if (!isWithin(node, statement)) return false;
  const between = syntax.ancestorsOf(node).filter((each) => isWithin(each, statement));
  const isInElse = (each: Node) => each.type === "IfStatement" && each.alternate && isWithin(node, each.alternate);
  return !between.some((each) => /^(BlockStatement|SwitchCase|ClassBody)$/.test(each.type) || isInElse(each));
}
