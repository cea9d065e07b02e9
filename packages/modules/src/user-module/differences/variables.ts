import type { Inspection } from "./inspection.ts";
import { useOf } from "./script.ts";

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
