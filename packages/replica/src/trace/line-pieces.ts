import { isLongAndUnescaped, SEARCHED_LENGTH_MIN, sum, type UntimedClientEvent, type UntimedReplicaEvent } from "@bft/core";
import { lineOf } from "./format.ts";

type Event = UntimedReplicaEvent | UntimedClientEvent;

/** Takes the place of a long string while the rest of an event is encoded. */
const GAP = "\0gap";
const ENCODED_GAP = JSON.stringify(GAP).slice(1, -1);

/**
 * Returns strings that together equal `lineOf(event)`.
 *
 * `JSON.stringify` copies a string character by character, and its result is copied again before it can be written.
 * So a long string that needs no escapes is left out of the JSON, and becomes a piece of its own.
 */
export function linePieces(event: Event & { readonly at: number }): readonly string[] {
  if (!hasLongString(event)) return [lineOf(event)];
  const long: string[] = [];
  const json = JSON.stringify(event, (_, value: unknown) => {
    if (typeof value !== "string" || !isLongAndUnescaped(value)) return value;
    long.push(value);
    return GAP;
  });
  if (long.length === 0) return [json, "\n"];
  const around = json.split(ENCODED_GAP);
  // A client can put `GAP` into an operation, and then there are too many gaps.
  if (around.length !== long.length + 1) return [lineOf(event)];
  return around.flatMap((piece, i) => [piece, long[i] ?? "\n"]);
}

/** A replacer slows `JSON.stringify` down, so only events with a long operation get one. */
function hasLongString(event: Event): boolean {
  if (event.kind === "executed") return event.requests.some(hasLongOperation);
  return event.kind === "invoked" && hasLongOperation(event);
}

function hasLongOperation({ operations }: { readonly operations: readonly string[] }): boolean {
  return operations.some((operation) => operation.length >= SEARCHED_LENGTH_MIN);
}

/** UTF-8 needs at most this many bytes for each UTF-16 code unit. */
const UTF8_BYTES_MAX = 3;

export function piecesBytesMax(pieces: readonly string[]): number {
  return UTF8_BYTES_MAX * sum(pieces, (piece) => piece.length);
}

/** Returns the position after the last piece. */
export function writePieces(buffer: Buffer, start: number, pieces: readonly string[]): number {
  let end = start;
  for (const piece of pieces) end += buffer.write(piece, end);
  return end;
}
