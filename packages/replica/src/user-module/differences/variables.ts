import type { AnyNode } from "acorn";
import type { Inspection } from "./inspection.js";
import { fieldOf, type Located, rootOf, useOf } from "./script.js";

// The bundler puts the top-level variables of all files into one scope. It declares them with `var`, and gives each a
// name that no other variable has.

/**
 * Makes the code warn if it uses a `let`, `const` or `class` before the declaration has run, as in a cycle of imports.
 * @param isVar whether the user has declared this name with `var` in this file
 */
export function probeEarlyUses(code: Inspection, isVar: (file: string, name: string) => boolean): void {
  const names = code.all("Identifier").filter((each) => code.sourceOf(each) !== undefined);
  const waiting = new Set<string>();
  const ends: (readonly [position: number, name: string])[] = [];
  for (const each of names.filter((name) => useOf(name) === "declares")) {
    const [declarator, , scope] = each.parents.filter(({ type }) => !/Pattern|Rest/.test(type));
    if (declarator?.type !== "VariableDeclarator" || scope?.type !== "Program") continue;
    const [name, word] = [each.node.name, code.wordAt(each)];
    const isUsers = (word !== "" && name.replace(/\d+$/, "") === word.replace(/\d+$/, "")) || name.endsWith("_default");
    if (!isUsers || isVar(each.file, word)) continue;
    waiting.add(name);
    ends.push([declarator.end, name]);
  }
  for (const each of names.filter((name) => waiting.has(name.node.name) && useOf(name) !== "declares")) {
    const { node, parents, place } = each;
    const what = `${code.wordAt(each)} is used before its declaration has run; Node.js would throw an error here`;
    const probe = code.add(() => waiting.has(node.name) && code.warn(place, what));
    const [parent] = parents;
    const key = parent?.type === "Property" && parent.shorthand ? `${node.name}:` : "";
    if (useOf(each) === "reads") code.around(node, `${key}(${probe}(),`, ")");
    else if (parent?.type === "AssignmentExpression" || parent?.type === "UpdateExpression")
      code.around(parent, `(${probe}(),`, ")");
  }
  for (const [position, name] of ends) code.text.appendLeft(position, `,bftDeclared=${code.add(() => waiting.delete(name))}()`);
}

/** A function or a class whose `name` is not the one that it has in Node.js. */
type Renamed = Readonly<{ name: string; variable: string; isClass: boolean }>;

function renamedIn(code: Inspection): readonly Renamed[] {
  return code.all("Identifier").flatMap((each) => {
    const { name } = each.node;
    const [parent, outer] = each.parents;
    if (parent === undefined || !("id" in parent) || parent.id !== each.node) return [];
    const named = parent.type === "VariableDeclarator" ? parent.init : parent;
    if (!named || !/Function|Class/.test(named.type) || code.sourceOf(each) === undefined || code.wordAt(each) === name)
      return [];
    const variable = outer?.type === "VariableDeclarator" ? rootOf(outer.id) : name;
    return { name, variable, isClass: named.type.startsWith("Class") };
  });
}

function nameReads(code: Inspection) {
  return code
    .all("MemberExpression")
    .filter((each) => fieldOf(each.node) === "name" && code.sourceOf(each) && useOf(each) === "reads");
}

function warnOfName(code: Inspection, { place }: Located, renamed: Renamed | undefined): void {
  if (renamed === undefined) return;
  code.warn(
    place,
    `this name can be "${renamed.name}", unlike in Node.js, because bundling changes names; use a field of your own`,
  );
}

/** Warns of `Vote.name` and `vote.constructor.name` if the bundler has renamed `Vote`. */
export function findNames(code: Inspection): void {
  const renamed = renamedIn(code);
  const canBe = (object: AnyNode) => (each: Renamed) =>
    [each.name, each.variable].includes(code.textOf(object)) || (each.isClass && fieldOf(object) === "constructor");
  for (const each of nameReads(code)) warnOfName(code, each, renamed.find(canBe(each.node.object)));
}

/** Makes the code warn if it reads such a name in any other way. */
export function probeNames(code: Inspection): void {
  const renamed = new Map(renamedIn(code).map((each) => [each.name, each]));
  if (renamed.size === 0) return;
  // A call around `a?.b` would keep `a?.b.name` from ending early.
  for (const each of nameReads(code).filter(
    ({ node }) => node.object.type !== "Super" && !code.textOf(node.object).includes("?."),
  )) {
    const probe = code.add((value: unknown) => {
      if (typeof value === "function") warnOfName(code, each, renamed.get(value.name));
      return value;
    });
    code.around(each.node.object, `(${probe}(`, "))");
  }
}
