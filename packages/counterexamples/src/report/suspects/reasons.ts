// Why a line is a suspect: the step that the report asks about, and the part that the line has in that step.
import { capital, distinct, listed, truthy } from "@bft/core";
import type { Candidate } from "./ranking.ts";
import type { Reached } from "./source-slice.ts";

/** Of a longer way from a value to its step, a reason names only the first lines. */
const LINES_MAX = 3;

/** @param earlier the suspects that the report names before this one */
export function reasonFor(suspect: Candidate, earlier: readonly Candidate[]): string {
  const alike = earlier.find(({ question }) => question === suspect.question);
  const step = alike === undefined ? `${capital(suspect.question.why)}.` : `The same step as for ${placeText(alike, suspect)}.`;
  const isRare = suspect.isRare && alike?.isRare !== true;
  return truthy([step, partOf(suspect), isRare && "No sample run without liars goes this way."]).join(" ");
}

function placeText({ source }: Candidate, from: Candidate): string {
  return source.path === from.source.path ? `line ${source.line}` : `${source.file}:${source.line}`;
}

function partOf(suspect: Candidate): string {
  const { evaluation, question, field, link, isParting } = suspect;
  if (evaluation.role === "volatile" && question.isAfterRestart) return "It reads this variable, which its restart has reset.";
  if (isParting) return "The two sides of the fork get different values here.";
  if (field !== null && evaluation.written.has(field))
    return `It reads ${field}, which this line has ${evaluation.erased.has(field) ? "reset" : "set"}.`;
  if (field !== null) return `It reads the field ${field}. This line has led to that field's last change.`;
  if (link === null) return ownPartOf(suspect);
  if (link === "caller") return `This line calls ${linesText(suspect)}.`;
  if (link === "input") return `This value goes into ${linesText(suspect)}.`;
  if (link === "guard") return question.did === "accept" ? "This check lets the message through." : "This check doesn't stop it.";
  if (evaluation.role !== "condition") return `This loop leads to ${linesText(suspect, 1)}.`;
  return `It gets to ${linesText(suspect, 1)} because this condition is ${Boolean(evaluation.value)}.`;
}

/** The line is the one that acts. */
function ownPartOf({ question }: Candidate): string {
  if (question.did === "skip") return "This line makes it skip a part of its rules.";
  if (question.did === "accept" || question.did === "refuse") return "This line gives that verdict.";
  return question.did === "wait" ? "This line decides when the timer starts anew." : "This line takes that step.";
}

/** The lines on the way from the suspect to its step. */
function linesText({ from, source }: Candidate, most = LINES_MAX): string {
  const way: string[] = [];
  for (let next: Reached | null = from; next !== null; next = next.from) {
    const place = next.evaluation.source();
    if (place !== null && (place.line !== source.line || place.path !== source.path))
      way.push(place.path === source.path ? String(place.line) : `${place.file}:${place.line}`);
  }
  const lines = distinct(way).slice(0, most);
  return lines.length === 0 ? "that step" : `line${lines.length > 1 ? "s" : ""} ${listed(lines)}`;
}
