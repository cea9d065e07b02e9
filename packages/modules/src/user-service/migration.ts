import { sha256 } from "@bft/net";
import { type AnyNode, type Identifier, parse } from "acorn";
import { findNodeAround, full, simple } from "acorn-walk";
import { withoutLoopCounters } from "./built-in-loops.js";
import { UserService } from "./user-service.js";

/** Identifies a module's `migrate`, by digests of its built code. So comments and layout make no difference. */
export interface Migration {
  readonly own: string;
  /** The module's declarations that the function names, directly or through others. */
  readonly helpers: string;
}

/** Null if the built service has no `migrate`. */
export function migrationOf(built: string): Migration | null {
  const code = withoutLoopCounters(built);
  const text = new UserService({ code, defaultName: "service" }).migrationText();
  if (text === null) return null;
  const declarations = declarationsIn(code);
  const used = new Set([text]);
  for (const each of used) for (const name of namesIn(each)) used.add(declarations.get(name) ?? text);
  const [, ...helpers] = used;
  return { own: sha256(Buffer.from(shapeOf(text))), helpers: sha256(Buffer.from(helpers.join("\n"))) };
}

/**
 * A function's syntax tree as text, without what tools change on their own: a linter adds braces around a single
 * statement, and the bundler renames a local variable as soon as the module declares the same name elsewhere.
 */
function shapeOf(text: string): string {
  const tree = parsePart(text);
  const variables = variablesIn(tree);
  const locals = variables.filter(({ isBound }) => isBound).map(({ node }) => node.name);
  for (const { node } of variables) if (locals.includes(node.name)) node.name = `#${locals.indexOf(node.name)}`;
  return JSON.stringify(tree, (key, value: AnyNode | null) => {
    if (key === "start" || key === "end" || key === "shorthand") return undefined;
    let node = value;
    while (node?.type === "BlockStatement" && node.body.length === 1) node = node.body[0] ?? null;
    return node?.type === "Literal" ? node.raw : node;
  });
}

/** The text of a method is no expression, and that of a bound function is no code at all. */
function parsePart(text: string): AnyNode {
  for (const source of [`(${text})`, `({${text}})`]) {
    try {
      return parse(source, { ecmaVersion: "latest" });
    } catch {
      // Try the next form.
    }
  }
  return parse(JSON.stringify(text), { ecmaVersion: "latest" });
}

/** The text of each top-level declaration of the module, by name. */
function declarationsIn(code: string): ReadonlyMap<string, string> {
  const program = parse(code, { ecmaVersion: "latest" });
  const module = findNodeAround(program, code.indexOf('"use strict"'), "BlockStatement")?.node as AnyNode | undefined;
  const statements = module?.type === "BlockStatement" ? module.body : [];
  const found = new Map<string, string>();
  for (const node of statements.flatMap((each): AnyNode[] =>
    each.type === "VariableDeclaration" ? each.declarations : [each],
  )) {
    if (!("id" in node) || !node.id) continue;
    full(node.id, (part) => {
      if (part.type === "Identifier") found.set(part.name, code.slice(node.start, node.end));
    });
  }
  return found;
}

/** The names of the variables that the code reads or writes, without those of properties. */
function namesIn(text: string): readonly string[] {
  return variablesIn(parsePart(text)).map(({ node }) => node.name);
}

function variablesIn(tree: AnyNode) {
  const found: { node: Identifier; isBound: boolean }[] = [];
  simple(tree, {
    Identifier: (node) => found.push({ node, isBound: false }),
    Pattern: (node) => node.type === "Identifier" && found.push({ node, isBound: true }),
  });
  return found;
}
