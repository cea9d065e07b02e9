import { MISTAKES, templateOf } from "@bft/testing/mutants/usual-mistakes";

const EDITS: readonly (readonly [RegExp, string])[] = [
  [/ > /g, " >= "],
  [/ >= /g, " > "],
  [/ >= /g, " + 1 >= "],
  [/ === /g, " !== "],
  [/ && /g, " || "],
  [/\?\./g, "!."],
  [/\bif \(/g, "if (false && "],
  [/\bif \(/g, "if (true || "],
  [/faults \+ 1/g, "faults"],
  [/replicas - faults/g, "replicas"],
  [/replicas - faults/g, "faults + 1"],
];

/** The usual mistakes of a template, and each copy with one small edit of its code. */
export function weakenedCopiesOf(name: string): readonly string[] {
  const code = templateOf(name, "ts").replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, "");
  const edited = EDITS.flatMap(([pattern, replacement]) =>
    Array.from(
      code.matchAll(pattern),
      (match) => code.slice(0, match.index) + replacement + code.slice(match.index + match[0].length),
    ),
  );
  return [...MISTAKES.filter(({ protocol }) => protocol === name).map((each) => templateOf(each.name, "ts")), ...edited];
}
