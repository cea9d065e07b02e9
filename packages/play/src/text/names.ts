import { listed } from "@bft/core";
import { nameOf } from "../run/contents.js";
import type { Phase, Request, Run } from "../run/run.js";

export const NUMBERS = ["No", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine", "Ten"];

export function capital(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

export function replicas(ids: readonly number[]): string {
  return `replica${ids.length === 1 ? "" : "s"} ${listed(ids.toSorted((a, b) => a - b))}`;
}

export function nameOr({ contents }: Run, says: string | null, empty = "nothing"): string {
  return (says === null ? "" : contents.nameOf(says)) || empty;
}

/** The name is capitalised, so it is never the value "free". */
export function bookingFor(name: string): string {
  return `cas seat free ${capital(name)}`;
}

export function passengerOf(operation: string): string | null {
  return /^cas seat free ([^ ]+)$/.exec(operation)?.[1] ?? null;
}

export function peopleIn(requests: readonly Request[]): string {
  return listed(requests.flatMap(({ operation }) => passengerOf(operation) ?? []));
}

export function answerText(operation: string, answer: Readonly<{ ok: boolean; value: string | null }>): string {
  if (!answer.ok) return `refused: ${answer.value ?? ""}`;
  if (passengerOf(operation) === null) return answer.value ?? "nothing";
  return answer.value === "yes" ? "booked" : "seat taken";
}

/** `says` is a key of `Contents`. */
export function replyText(operation: string, says: string | null): string {
  const success = passengerOf(operation) === null ? "ok" : "yes";
  return answerText(operation, { ok: true, value: says?.startsWith("answer ") ? says.slice("answer ".length) : success });
}

export function askingText(requests: readonly Request[]): string {
  const people = requests.flatMap(({ operation }) => passengerOf(operation) ?? []);
  const want = people.length === 1 ? "wants" : people.length === 2 ? "both want" : "all want";
  if (people.length === requests.length) return `${listed(people)} ${want} the seat`;
  const [first] = requests;
  if (first?.operation === "get seat") return "A client asks who has the seat";
  return `A client asks for “${nameOf(first?.operation ?? "")}”`;
}

export function phaseNames({ facts: { words }, hasPhases }: Run): Partial<Record<Phase, string>> {
  if (!hasPhases) return { request: "Request", word: "Message" };
  const [propose = "Propose", prepare = "Vote", commit = "Decided"] = words.phases.map(({ name }) => capital(name));
  return { request: "Request", propose, prepare, commit, reply: "Reply" };
}
