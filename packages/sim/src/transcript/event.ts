import { type Happening, happeningText, type TraceEvent } from "@bft/core";
import { isHosted, wordsOf } from "@bft/core/protocols";
import { simProtocolNamed } from "../protocols/registry.js";

/** Formats an event as one line without control characters. */
export function formatEvent(event: TraceEvent, text = happeningText(event)): string {
  return `${timeText(event.at).padStart(9)} ms  ${actor(event).padEnd(10)}  ${text}`;
}

/** Returns a function that formats an event in the words of this protocol. That function returns null for events that the protocol omits. */
export function formatterFor(protocol: string): (event: TraceEvent) => string | null {
  const { textOf = happeningText } = simProtocolNamed(protocol);
  return (event) => {
    const text = textOf(event);
    return text === null ? null : inWordsOf(protocol, formatEvent(event, text));
  };
}

/** A message that a replica sends or receives, in a line of `formatEvent`. */
const MESSAGE = /^(.*? ms {2}replica \d+ +(?:to [\d, ]+: |receives ))([a-z-]+)/;

/** Returns the line with the protocol's own name for the message, such as `vote`. Traces have the same few names for all protocols. */
export function inWordsOf(protocol: string, line: string): string {
  if (!isHosted(protocol)) return line;
  const names: Readonly<Record<string, string | undefined>> = wordsOf(protocol).messages;
  return line.replace(MESSAGE, (_, before: string, name: string) => before + (names[name] ?? name));
}

/** Events that don't belong in a transcript. */
const UNIMPORTANT = new Set<string>([
  "delivered",
  "lost",
  "took",
  "relayed",
  "timer-fired",
  "dropped",
  "retained",
  "replied",
  "wrote",
]);

/** True for a replica's decision or vote, something that a client sees, or a fault. */
export function isImportant(event: TraceEvent): boolean {
  return event.kind === "sent" ? event.statement.kind !== "other" : !UNIMPORTANT.has(event.kind);
}

function timeText(at: number): string {
  return String(Math.round(at * 1000) / 1000);
}

function actor(event: Happening): string {
  if ("replica" in event) return `replica ${event.replica}`;
  if ("client" in event) return `client ${event.client}`;
  return event.kind === "delivered" || event.kind === "lost" ? "network" : "world";
}
