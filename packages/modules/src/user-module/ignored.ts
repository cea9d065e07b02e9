import { type IgnoredField, ignoredFieldOf, ignoredRuleOf } from "@bft/core";
import type { CustomProtocol } from "@bft/core/protocols";
import { isInLibrary, Places, splitOrigin } from "./origin.ts";

/** For a file that a user names, and not for a cluster's copy. @throws RangeError if `bft` would ignore a field */
export function refuseIgnoredFields(name: string, built: string, declared: unknown): void {
  const ignored = ignoredFieldOf(declared as CustomProtocol);
  if (ignored !== null) throw new RangeError(refusalOf(name, built, ignored));
}

/** Why `bft` refuses the `rules` that `start` has returned. Null if it calls all that look like rules. */
export function whyIgnoredRules(name: string, built: string, declared: unknown, rules: object): string | null {
  const isCode = (field: string, value: unknown) => typeof value === "function" || field === "invariants";
  const functions = [rules, Object.getPrototypeOf(rules)]
    .filter((owner) => owner !== null && owner !== Object.prototype)
    .flatMap((owner) => Object.entries(Object.getOwnPropertyDescriptors(owner)))
    .flatMap(([field, { value }]) => (isCode(field, value) && !mightUse(built, field) ? field : []));
  const ignored = ignoredRuleOf(declared as CustomProtocol, functions);
  return ignored && refusalOf(name, built, ignored);
}

/** Whether the code might read a field with this name, as `this.accept` or `this[kind]` does. */
export function mightUse(built: string, field: string): boolean {
  return new RegExp(`\\.${escaped(field)}\\b|"${escaped(field)}"(?!:)`).test(splitOrigin(built).code);
}

export function refusalOf(name: string, built: string, { path, why }: IgnoredField): string {
  return `${placeOfField(built, path) ?? name}: ${why}`;
}

/**
 * Where the user's files define a field, such as `mine.ts:12:3`. Null for a computed name.
 * An object doesn't know its source, so this looks for each name of the path after the one before. Of several matches
 * for the first name, the least indented one is most likely a field of the export.
 */
export function placeOfField(built: string, path: readonly string[]): string | null {
  const { code, origin } = splitOrigin(built);
  const places = new Places("", origin);
  const lines = code.split("\n");
  const definitionsOf = (field: string) => {
    const name = escaped(field);
    const pattern = new RegExp(`(?! )(?<=(?:^|[{,]) *)"?${name}"?(?=[:(,]| }| =|$)|(?<=(?:var|function) )${name}\\b`, "g");
    return lines.flatMap((text, line) =>
      [...text.matchAll(pattern)].flatMap(({ index: column }) => {
        const place = places.at(line + 1, column + 1);
        return place === null || isInLibrary(place) ? [] : { line, column, place };
      }),
    );
  };
  const [first = "", ...rest] = path;
  let [found] = definitionsOf(first).sort((a, b) => a.column - b.column);
  for (const field of rest) {
    const { line = 0, column = 0 } = found ?? {};
    const all = definitionsOf(field);
    found = all.find((each) => each.line > line || (each.line === line && each.column > column)) ?? all.at(-1) ?? found;
  }
  return found?.place ?? null;
}

function escaped(text: string): string {
  return text.replace(/[^\w]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
