import { getOrCreate, isObject } from "@bft/core";
import type { FieldAdapter } from "./invention.ts";
import type { Json } from "./lines.ts";
import { type Action, isShallow } from "./program.ts";

/** A search asks more of these questions than its replay, so they are no part of a run that must repeat. */
export function isAboutFields(line: string): boolean {
  return line.startsWith('{"type":"show"') || line.startsWith('{"type":"forge"');
}

/** @param ask gives one line to the liar's program */
export function fieldAdapter(ask: (line: string) => readonly Action[]): FieldAdapter {
  const trees = new Map<Json, Json>();
  const treeOf = (body: Json) => ask(JSON.stringify({ type: "show", body })).find((action) => action.do === "fields")?.fields;
  return {
    show: (body) => getOrCreate(trees, body, () => treeOf(body) ?? null),
    forge(body, fields, sign) {
      const forged = ask(JSON.stringify({ type: "forge", body, fields, sign })).find((action) => action.do === "send")?.body;
      return forged === undefined || !isShallow(forged) ? null : withExactPlace(forged, body);
    },
  };
}

/** A false round can be too large for JSON. The receiver's adapter could not read that label, so the true one stays. */
function withExactPlace(forged: Json, truth: Json): Json {
  if (!isObject(forged) || !isObject(truth)) return forged;
  const inexact = ["height", "round"].filter((name) => typeof forged[name] === "number" && !Number.isSafeInteger(forged[name]));
  return { ...forged, ...Object.fromEntries(inexact.map((name) => [name, truth[name] ?? 0])) };
}
