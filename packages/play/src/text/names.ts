import { listed } from "@bft/core";
import { nameOf } from "../run/contents.js";
import type { Phase, Request, Run } from "../run/run.js";

export const NUMBERS = ["No", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine", "Ten"];

export function capital(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

export function replicas(ids: readonly number[]): string {
  return `replica${ids.length === 1 ? "" : "s"} ${listed([...ids].sort((a, b) => a - b))}`;
}

/** Returns the name of what a message says, or `empty` if it says nothing. */
export function nameOr({ contents }: Run, says: string | null, empty: string): string {
  return (says === null ? "" : contents.nameOf(says)) || empty;
}

/** The booking succeeds only if the seat is free, so the first request wins. The name is capitalised, so it is never the value "free". */
export function bookingFor(name: string): string {
  return `cas seat free ${capital(name)}`;
}

export function passengerOf(operation: string): string | null {
  return /^cas seat free ([^ ]+)$/.exec(operation)?.[1] ?? null;
}

/** Returns the names in bookings, such as `Alice and Bob`. */
export function peopleIn(requests: readonly Pick<Request, "operation">[]): string {
  return listed(requests.flatMap(({ operation }) => passengerOf(operation) ?? []));
}

export function answerText(operation: string, answer: NonNullable<Request["answer"]>): string {
  if (!answer.ok) return `refused: ${answer.value ?? ""}`;
  if (passengerOf(operation) === null) return answer.value ?? "nothing";
  return answer.value === "yes" ? "booked" : "seat taken";
}

/** Returns what a reply says, where `says` is a key of `Contents`. */
export function replyText(operation: string, says: string | null): string {
  const isPlain = says?.startsWith("answer ") === true;
  const value = isPlain ? (says?.slice("answer ".length) ?? "") : passengerOf(operation) === null ? "ok" : "yes";
  return answerText(operation, { at: 0, ok: true, value });
}

/** Returns text such as `Alice wants the seat`. */
export function askingText(requests: readonly Pick<Request, "operation">[]): string {
  const people = requests.flatMap(({ operation }) => passengerOf(operation) ?? []);
  const want = people.length === 1 ? "wants" : people.length === 2 ? "both want" : "all want";
  if (people.length === requests.length) return `${listed(people)} ${want} the seat`;
  const [first] = requests;
  if (first?.operation === "get seat") return "A client asks who has the seat";
  return `A client asks for “${nameOf(first?.operation ?? "")}”`;
}

export function phaseNames({ facts: { words }, hasPhases }: Run): ReadonlyMap<Phase, string> {
  if (!hasPhases)
    return new Map([
      ["request", "Request"],
      ["word", "Message"],
    ]);
  const [propose = "Propose", first = "Vote", second] = words.phases.map(({ name }) => capital(name));
  const end: [Phase, string][] = [
    ["commit", second ?? "Decided"],
    ["reply", "Reply"],
  ];
  // With only one round of votes, the leader answers the client first and then tells the other replicas.
  if (second === undefined) end.reverse();
  return new Map([["request", "Request"], ["propose", propose], ["prepare", first], ...end]);
}
