import type { AnyNode, Position, Program } from "acorn";
import { fullAncestor } from "acorn-walk";
import { fieldOf, type Located, useOf } from "../user-module/differences/script.ts";
import { LANGUAGE_GLOBALS } from "../user-module/language.ts";
import { AT_ONCE, DISAGREE, forbiddenSentence, NOT_COUNTED, REASONS } from "./forbidden.ts";

const NOT_LISTED = "it is not declared, and is none of the globals that bft lists for services";

export interface Finding {
  readonly start: number;
  readonly at: Position | undefined;
  readonly sentence: string;
  /** True if even libraries must not contain this. */
  readonly always: boolean;
}

/**
 * `typeof x` is allowed. The bundler renames each variable that has the name of a global in use, so a name that the
 * program declares nowhere is a global.
 */
export function findForbidden(program: Program): readonly Finding[] {
  const findings: Finding[] = [];
  const names: (Pick<Located, "node" | "parents"> & { readonly name: string })[] = [];
  fullAncestor(program, (each, _state, ancestors) => {
    const node = each as AnyNode;
    const sentence = syntaxProblem(node);
    if (sentence !== null) findings.push({ start: node.start, at: node.loc?.start, sentence, always: true });
    const name = nameOf(node);
    if (name !== null) names.push({ name, node, parents: ancestors.slice(0, -1).reverse() as AnyNode[] });
  });
  const isTest = ({ parents: [parent] }: (typeof names)[number]) =>
    parent?.type === "UnaryExpression" && parent.operator === "typeof";
  const declared = names.filter((each) => useOf(each) === "declares");
  // After `typeof define`, a file can use `define` in a branch that never runs.
  const tested = names.filter((each) => isTest(each) && !REASONS.has(each.name));
  const known = new Set([...LANGUAGE_GLOBALS, "arguments", ...[...declared, ...tested].map(({ name }) => name)]);
  if (declared.some(({ name }) => name === "Math")) known.add("Math.random");
  for (const { name, node } of names.filter((each) => !known.has(each.name) && !isTest(each)))
    findings.push({
      start: node.start,
      at: node.loc?.start,
      sentence: forbiddenSentence(name, REASONS.get(name) ?? NOT_LISTED),
      always: false,
    });
  return findings.sort((a, b) => a.start - b.start);
}

function nameOf(node: AnyNode): string | null {
  if (node.type === "Identifier") return node.name;
  const isOfMath = node.type === "MemberExpression" && node.object.type === "Identifier" && node.object.name === "Math";
  return isOfMath && fieldOf(node) === "random" ? "Math.random" : null;
}

function syntaxProblem(node: AnyNode): string | null {
  if ("async" in node && node.async) return forbiddenSentence("async", AT_ONCE);
  if (node.type === "AwaitExpression") return forbiddenSentence("await", AT_ONCE);
  if (node.type === "ImportExpression") return forbiddenSentence("import()", "all modules are loaded at the start");
  if (node.type === "MetaProperty" && node.meta.name === "import") return forbiddenSentence("import.meta", DISAGREE);
  const isEval = node.type === "CallExpression" && node.callee.type === "Identifier" && node.callee.name === "eval";
  return isEval ? forbiddenSentence("eval", NOT_COUNTED) : null;
}
