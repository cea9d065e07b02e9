import type { AnyNode, Program } from "acorn";
import { ancestor } from "acorn-walk";
import type MagicString from "magic-string";
import type { Places, SourceLine } from "./origin.ts";

/** Statements that run one after the other, from `line` to `lastLine`. */
export type Stretch = SourceLine & Readonly<{ lastLine: number }>;

const LEAVING: readonly string[] = ["ReturnStatement", "ThrowStatement", "ContinueStatement", "BreakStatement"];

/**
 * Makes stretch `i` of the user's files set `bftWatch.ran[i]`. Call this before other text is added. V8's coverage
 * would count in all code of the search, and not only in the user's module.
 */
export function markStretches(text: MagicString, program: Program, places: Places): readonly Stretch[] {
  const stretches: Stretch[] = [];
  /** The nodes that contain a jump. The walk visits inner nodes first. */
  const leaving = new Set<AnyNode>();

  /** Null for code of the bundler, or of a library. */
  function markOf(first: AnyNode, last: AnyNode = first): string | null {
    // The source map has no entry for the `if` in `else if`.
    const begin = places.lineAt((first.type === "IfStatement" ? first.test : first).loc?.start);
    const end = places.lineAt(last.loc ? { ...last.loc.end, column: last.loc.end.column - 1 } : undefined);
    if (begin === null) return null;
    const lastLine = end?.file === begin.file ? Math.max(begin.line, end.line) : begin.line;
    return `bftWatch.ran[${stretches.push({ ...begin, lastLine }) - 1}]=1`;
  }

  function list(all: readonly AnyNode[]): void {
    const statements = all.filter((each) => each.type !== "FunctionDeclaration" && !("directive" in each));
    let first = 0;
    for (const [index, statement] of statements.entries()) {
      if (!leaving.has(statement) && index < statements.length - 1) continue;
      const start = statements[first] as AnyNode;
      const mark = markOf(start, statement);
      if (mark !== null) text.appendLeft(start.start, `${mark};`);
      first = index + 1;
    }
  }

  function branch(node: AnyNode | null | undefined): void {
    const mark = node && node.type !== "BlockStatement" ? markOf(node) : null;
    if (node && mark !== null) text.appendLeft(node.start, `{${mark};`).appendLeft(node.end, "}");
  }

  const loop = ({ body }: { readonly body: AnyNode }) => branch(body);
  ancestor(program, {
    Statement(node, _, ancestors) {
      const inFunction = ancestors.slice(ancestors.findLastIndex(({ type }) => type.includes("Function")) + 1);
      if (LEAVING.includes(node.type)) for (const each of inFunction) leaving.add(each as AnyNode);
    },
    BlockStatement: ({ body }) => list(body),
    SwitchCase: ({ consequent }) => list(consequent),
    IfStatement({ consequent, alternate }) {
      branch(consequent);
      branch(alternate);
    },
    ForStatement: loop,
    ForInStatement: loop,
    ForOfStatement: loop,
    WhileStatement: loop,
    ArrowFunctionExpression({ body, expression }, _, ancestors) {
      // A callback doesn't run for an empty list, which says little. The bundler exports with `() => name`.
      const isRule = expression && body.type !== "Identifier" && ancestors.at(-2)?.type !== "CallExpression";
      const mark = isRule ? markOf(body) : null;
      if (mark !== null) text.appendLeft(body.start, `(${mark},`).appendLeft(body.end, ")");
    },
  });
  return stretches;
}
