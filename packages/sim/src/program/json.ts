import { isObject } from "@bft/core";
import { isSigned, type Json, type JsonObject, type RequestLine } from "./lines.ts";

/** A line that a replica signed, inside another message: for example, a vote in a proof. */
export function isEvidence(value: Json): value is JsonObject {
  return isSigned(value) && value["type"] === "message";
}

export function isRequest(value: Json): value is JsonObject & RequestLine {
  return isSigned(value) && value["type"] === "request";
}

export function partsOf(value: Json): readonly Json[] {
  return typeof value === "object" && value !== null ? Object.values(value) : [];
}

export function found<T extends Json>(value: Json, isWanted: (part: Json) => part is T): readonly T[] {
  return isWanted(value) ? [value] : partsOf(value).flatMap((part) => found(part, isWanted));
}

/** If `replace` returns undefined for a part, it is tried on the contents of that part. */
export function replaced(value: Json, replace: (part: Json) => Json | undefined): Json {
  const instead = replace(value);
  if (instead !== undefined) return instead;
  if (Array.isArray(value)) return value.map((part) => replaced(part, replace));
  if (!isObject(value)) return value;
  // Some programs use ids and numbers as names of fields.
  const renamed = (name: string) => String(replace(name) ?? name);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [renamed(name), replaced(part, replace)]));
}

export function hasEvidence(value: Json): boolean {
  return isEvidence(value) || partsOf(value).some(hasEvidence);
}

export function bodyOf(line: Json): Json {
  return isEvidence(line) ? (line["body"] ?? null) : line;
}

/** Applies `change` to each list of signed lines. An object whose values are all signed lines counts as such a list. */
export function withLists(body: Json, change: (lines: readonly Json[]) => readonly Json[]): Json {
  return replaced(body, (part) => {
    const parts = partsOf(part);
    if (isSigned(part) || parts.length === 0 || !parts.every(isEvidence)) return undefined;
    const lines = change(parts);
    if (Array.isArray(part)) return lines;
    const names = Object.keys(part as object);
    return Object.fromEntries(lines.map((line, index) => [names[index] ?? "", line]));
  });
}

export function withoutEvidence(body: Json): Json {
  const rest = filtered(body, (each) => !isEvidence(each));
  const isProof = (part: Json) => part !== rest && partsOf(part).some(hasEvidence);
  return replaced(rest, (part) => (isProof(part) ? filtered(part, (each) => !hasEvidence(each)) : undefined));
}

/** Leaves out this client's requests, from lists and tables. Null if the value itself is about such a request. */
export function withoutRequestsOf(client: string, value: Json): Json | null {
  const requests = found(value, isRequest);
  if (!requests.some(({ from }) => from === client)) return value;
  if (isRequest(value)) return null;
  const isCollection = Array.isArray(value) || partsOf(value).every((part) => found(part, isRequest).length > 0);
  const parts = Object.entries(value as JsonObject).map(([name, part]) => [name, part, withoutRequestsOf(client, part)] as const);
  const kept = parts.filter(([, part, rest]) => rest !== null || part === null);
  if (!isCollection && kept.length < parts.length) return null;
  return Array.isArray(value) ? kept.map(([, , rest]) => rest) : Object.fromEntries(kept.map(([name, , rest]) => [name, rest]));
}

function filtered(value: Json, keeps: (part: Json) => boolean): Json {
  if (Array.isArray(value)) return value.filter(keeps);
  return isObject(value) ? Object.fromEntries(Object.entries(value).filter(([, part]) => keeps(part))) : value;
}

/** `isSigned` is true inside a line that somebody else signed. */
export type Place = Readonly<{ path: readonly string[]; value: Json; isSigned: boolean }>;

export function placesIn(value: Json, path: Place["path"] = [], inside = false): readonly Place[] {
  if (typeof value !== "object" || value === null) return [];
  const within = inside || isSigned(value);
  return Object.entries(value).flatMap(([name, part]) => {
    const place = { path: [...path, name], value: part, isSigned: within };
    return [place, ...placesIn(part, place.path, within)];
  });
}

/** If `instead` is undefined, the copy lacks this place. */
export function changedAt(value: Json, [name, ...rest]: Place["path"], instead: Json | undefined): Json {
  if (name === undefined) return instead ?? null;
  if (Array.isArray(value)) {
    const index = Number(name);
    if (rest.length === 0 && instead === undefined) return value.toSpliced(index, 1);
    return value.with(index, changedAt(value[index], rest, instead));
  }
  const { [name]: old = null, ...others } = value as JsonObject;
  return rest.length === 0 && instead === undefined ? others : { ...others, [name]: changedAt(old, rest, instead) };
}
