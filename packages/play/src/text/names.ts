import { ascending, capital, listed } from "@bft/core";
import type { Phase, Request, Run } from "../run/run.ts";

export function replicas(ids: readonly number[]): string {
  return `replica${ids.length === 1 ? "" : "s"} ${listed(ascending(ids))}`;
}

export function nameOr({ contents }: Run, says: string | null, empty = "nothing"): string {
  return (says === null ? "" : contents.shortNameOf(says)) || empty;
}

/** Capitalises the name. Otherwise, a person called "free" could book the seat and leave it free. */
export function bookingFor(name: string): string {
  return `cas seat free ${capital(name)}`;
}

export function passengerOf(operation: string): string | null {
  return /^cas seat free ([^ ]+)$/.exec(operation)?.[1] ?? null;
}

export function passengersOf(requests: readonly Request[]): readonly string[] {
  return requests.flatMap(({ operation }) => passengerOf(operation) ?? []);
}

export function answerText(operation: string, value: string | null = null, ok = true): string {
  if (!ok) return `refused: ${value ?? ""}`;
  if (passengerOf(operation) === null) return value ?? "nothing";
  return value === "yes" ? "booked" : "seat taken";
}

export function phaseNames({ facts: { words }, hasPhases }: Run): Partial<Record<Phase, string>> {
  if (!hasPhases) return { request: "Request", word: "Message" };
  const [propose = "Propose", prepare = "Vote", commit = "Decided"] = words.phases.map(({ name }) => capital(name));
  return { request: "Request", propose, prepare, commit, reply: "Reply" };
}

export function clipped(name: string, length: number): string {
  return name.length > length ? `${name.slice(0, length - 1)}…` : name;
}
