import { getOrCreate, groupBy, isObject } from "@bft/core";
import { bodyOf, isEvidence, isRequest, partsOf } from "../program/json.ts";
import { isSigned, type Json } from "../program/lines.ts";
import { topicIn } from "../program/topic.ts";

/**
 * All parts of the lines that a liar has held, however old. JSON has no declared types, so two parts count as being of
 * one type if they have the same shape, or if their fields have the same name.
 */
export class Stock {
  /** By type, and then by fingerprint. */
  readonly #parts = new Map<string, Map<string, Json>>();

  add(part: Json, field = ""): void {
    const fingerprint = fingerprintOf(part);
    const shelves = typesOf(part, field).map((type) => getOrCreate(this.#parts, type, () => new Map<string, Json>()));
    const isKnown = shelves.some((shelf) => shelf.has(fingerprint));
    for (const shelf of shelves) shelf.set(fingerprint, part);
    if (isKnown || isRequest(part)) return;
    const content = bodyOf(part);
    if (typeof content !== "object" || content === null) return;
    for (const [name, inner] of Object.entries(content)) this.add(inner, fieldOf(name, field));
  }

  /** What else could stand in this field. */
  alternativesTo(part: Json, field: string): readonly Json[] {
    const alike = new Map(typesOf(part, field).flatMap((type) => [...(this.#parts.get(type) ?? [])]));
    for (const each of this.#certificatesLike(part)) alike.set(fingerprintOf(each), each);
    alike.delete(fingerprintOf(part));
    return [...alike.values()];
  }

  /** A liar can collect signed lines about one view and number, even if nobody has sent them as a list. */
  #certificatesLike(part: Json): readonly Json[] {
    const [first = null] = partsOf(part);
    if (!Array.isArray(part) || !isEvidence(first)) return [];
    const lines = [...(this.#parts.get(shapeOf(first))?.values() ?? [])];
    const subjectOf = (line: Json) => {
      const names = partsOf(bodyOf(line)).filter((each) => typeof each === "string" || isRequest(each));
      return fingerprintOf([{ ...topicIn(bodyOf(line), null) }, names]);
    };
    return [...groupBy(lines, subjectOf).values()].map((group) => group.slice(0, part.length));
  }
}

/** All entries of a list, or of a table by numbers, are in the same field. */
export function fieldOf(name: string, outer: string): string {
  return /^\d+$/.test(name) ? `${outer}[]` : name;
}

function typesOf(part: Json, field: string): readonly string[] {
  return [`field ${field}`, ...(partsOf(part).length > 0 ? [shapeOf(part)] : [])];
}

function shapeOf(part: Json): string {
  if (isRequest(part)) return "request";
  if (isEvidence(part)) return `signed ${topicIn(bodyOf(part), null).type}`;
  if (Array.isArray(part)) return `list of ${shapeOf(part[0] ?? null)}`;
  return isObject(part) ? `{${Object.keys(part).sort()}}` : typeof part;
}

function fingerprintOf(part: Json): string {
  return JSON.stringify(part, (_, each: Json) => (isSigned(each) ? { sig: each["sig"] } : each));
}
