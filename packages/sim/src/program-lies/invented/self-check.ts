// Checks an adapter's kit on a true message: the unchanged tree must give that message again. If it doesn't, each lie
// also damages something else, the engine refuses it for that reason, and a search passes without having tested a rule.
// The check needs only `show` and `forge`, so it covers all languages, and the kits of earlier releases.

import { distinct, isObject, truthy } from "@bft/core";
import type { FieldAdapter, FieldGap } from "../../program/invention.ts";
import { canonical, type Json } from "../../program/lines.ts";
import { FIELDS_MAX, fieldsOf } from "./tree.ts";

export function gapsIn(body: Json, adapter: FieldAdapter): readonly FieldGap[] {
  const tree = adapter.show(body);
  if (fieldsOf(tree).every(({ value }) => isObject(value))) return [{ kind: "no-fields", fields: [] }];
  const hidden = hiddenIn(tree);
  return truthy<FieldGap>([hidden.length > 0 && { kind: "hidden", fields: hidden }, damageTo(body, tree, adapter)]);
}

/** In the note `$hidden`, a kit lists the fields of an object that it can't show. */
function hiddenIn(tree: Json): readonly string[] {
  const paths = [{ path: [], value: tree }, ...fieldsOf(tree)].flatMap(({ path, value }) => {
    const names = isObject(value) ? value["$hidden"] : null;
    return Array.isArray(names) ? names.filter((name) => typeof name === "string").map((name) => [...path, name]) : [];
  });
  return distinct(paths.map(nameOf));
}

const nameOf = (path: readonly string[]) => path.filter((step) => !/^\d/.test(step)).join(".");

function damageTo(body: Json, tree: Json, adapter: FieldAdapter): FieldGap | null {
  const rebuilt = adapter.forge(body, tree, false);
  const again = rebuilt === null ? null : adapter.show(rebuilt);
  if (again === null) return { kind: "not-rebuilt", fields: [] };
  const kept = new Set(leavesOf(again).map(({ text }) => text));
  const isWhole = fieldsOf(again).length < FIELDS_MAX;
  const lost = isWhole ? leavesOf(tree).filter(({ text }) => !kept.has(text)) : [];
  if (lost.length === 0 && contentOf(rebuilt) === contentOf(body)) return null;
  return { kind: "damaged", fields: distinct(lost.map(({ name }) => name)) };
}

/** Without their places, because a set is shown as a list in any order. */
function leavesOf(tree: Json) {
  const leaves = fieldsOf(tree).filter(({ value }) => typeof value !== "object");
  return leaves.map(({ path, value }) => ({ name: nameOf(path), text: `${nameOf(path)} ${canonical(value)}` }));
}

/** The bytes also have what a tree doesn't show. They are sorted, because an encoder can write a map in any order. */
function contentOf(body: Json): string {
  const data = isObject(body) ? body["data"] : null;
  const bytes = typeof data === "string" ? decoded(data) : canonical(body);
  return [...bytes.replace(/\s/g, "")].sort().join("");
}

function decoded(data: string): string {
  try {
    return atob(data);
  } catch {
    // Only the kits are bound to base64.
    return data;
  }
}
