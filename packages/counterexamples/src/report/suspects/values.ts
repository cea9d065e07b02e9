import { distinct, isObject, listed, truthy } from "@bft/core";
import type { MessageFields } from "../../recording/notes.ts";
import type { Evaluation, RuleCall } from "../evaluations.ts";
import { ids, type ReportNames, votesWithin } from "../names.ts";
import { isLink } from "../odd/traits.ts";

// What a quoted line gave, in the report's words.

/** A value can name so many batches, fields or items. */
const MENTIONS_MAX = 3;

/** A timer starts anew if the last argument of `waited` changes. */
export function restartText({ about = {} }: RuleCall): string {
  const [before, now] = [about["before"], about["round"]].map((each) => JSON.stringify(each));
  return `a new wait: the last argument of waited changes from ${before} to ${now}`;
}

/**
 * What a line gave, and unless it only passes a value on, the fields of the memory that it has read.
 * @param sides the text about one of its comparisons. Other fields are then left out, unless they are stale
 */
export function resultText(names: ReportNames, each: Evaluation, sides?: string): string | null {
  const isTest = each.role !== "plain" || typeof each.value === "boolean";
  const read = [...(isTest ? each.fields : [])].flatMap(([field, value]) => {
    const text = valueText(names, { role: "plain", value }, false);
    const since = each.stale.get(field);
    const age = since === undefined ? "" : ` (unchanged since ${names.view(since)})`;
    const isPlain = typeof value === "boolean" || sides?.includes(`${field} is `) === true;
    const isBeside = sides !== undefined && !sides.includes(field) && (age === "" || typeof value === "number");
    // A local variable can have the name of a field, and another value.
    const isShadowed = sides?.split(/[ (]/).some((word) => word.replace("?", "").startsWith(`${field}.`));
    return text === null || isBeside || isShadowed || (isPlain && age === "") ? [] : `${field} = ${text}${age}`;
  });
  const timers = [...each.oldTimers].map(([timer, since]) => `the timer "${timer}" not restarted since ${names.view(since)}`);
  const grounds = [...timers.slice(0, 1), ...read].slice(0, MENTIONS_MAX);
  const written = [...each.written].flatMap(([field, value]) => {
    const text = valueText(names, { role: "plain", value }, false);
    return text === null ? [] : `${field} = ${text}`;
  });
  if (written.length > 0) return written.join(", ");
  return truthy([valueText(names, each), grounds.length > 0 && `with ${grounds.join(", ")}`]).join(", ") || null;
}

export function valueText(
  names: ReportNames,
  { role, value }: Pick<Evaluation, "role" | "value">,
  hasSigners = true,
): string | null {
  if (role === "condition") return String(Boolean(value));
  if (value === null || typeof value === "boolean" || typeof value === "number") return String(value);
  if (value instanceof Map && [...value.values()].every((each) => typeof each?.kind === "string"))
    return value.size === 0 ? "no message" : `those of ${ids(value.keys())}`;
  const isShortList = Array.isArray(value) && value.length <= 2 * MENTIONS_MAX;
  if (isShortList && value.every((each) => ["number", "boolean"].includes(typeof each))) return `[${value.join(", ")}]`;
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
