import { getOrCreate } from "@bft/core";
import { sha256 } from "@bft/net";
import { type AnyNode, type BlockStatement, type Identifier, parse } from "acorn";
import { findNodeAround, findNodeAt, full, fullAncestor, simple } from "acorn-walk";
import { withoutLoopCounters } from "./built-in-loops.ts";
import { UserService } from "./user-service.ts";

/** Identifies a module's `migrate`, by digests of its built code. So comments and layout make no difference. */
export interface Migration {
  readonly own: string;
  /** The rest of the module that can decide what the function does. */
  readonly helpers: string;
}

/** Null if the built service has no `migrate`. */
export function migrationOf(built: string): Migration | null {
  const code = withoutLoopCounters(built);
  const text = new UserService({ code, defaultName: "service" }).migrationText();
  if (text === null) return null;
  return { own: sha256(Buffer.from(shapeOf(text))), helpers: sha256(Buffer.from(helpersOf(text, code))) };
}

/**
 * The declarations that the function names, directly or through others, and the top-level code that can change these.
 * If the function can reach code without naming it, every part of the module counts. A needless difference only makes
 * `bft service upgrade` ask, whereas a missed one would skip a new migration.
 */
function helpersOf(text: string, code: string): string {
  const program = parse(code, { ecmaVersion: "latest" });
  const module = findNodeAround(program, code.indexOf('"use strict"'), "BlockStatement")?.node as BlockStatement;
  const textOf = ({ start, end }: AnyNode) => code.slice(start, end);
  if (usesThis(text) || !isWrittenAtTopLevel(module, (node) => textOf(node) === text)) return textOf(module);
  const declarations = declarationsIn(module);
  const statements = module.body.filter(({ type }) => !type.endsWith("Declaration") && type !== "ReturnStatement");
  const users = usersOf(declarations, statements);
  const used = new Set([text]);
  const reaching = new Set<AnyNode>();
  for (const each of used)
    for (const name of namesIn(each)) {
      const declaration = declarations.get(name);
      if (declaration === undefined) continue;
      used.add(textOf(declaration));
      // A value can also be changed through a helper, as by `addStep(…)`, or through another name.
      const isValue = declaration.type !== "FunctionDeclaration";
      const parts = new Set(users.get(declaration));
      for (const part of parts) {
        if (actsAtLoad(part)) used.add(textOf(part));
        if (!isValue || reaching.has(part)) continue;
        reaching.add(part);
        for (const user of users.get(part) ?? []) parts.add(user);
      }
    }
  const [, ...helpers] = used;
  return helpers.join("\n");
}

/** For each declaration, the top-level declarations and statements that name it. */
function usersOf(declarations: ReadonlyMap<string, AnyNode>, statements: readonly AnyNode[]): ReadonlyMap<AnyNode, AnyNode[]> {
  const users = new Map<AnyNode, AnyNode[]>();
  for (const part of new Set([...declarations.values(), ...statements]))
    for (const { node } of variablesIn(part)) {
      const declaration = declarations.get(node.name);
      if (declaration !== undefined) getOrCreate(users, declaration, () => []).push(part);
    }
  return users;
}

const ACTIONS = /^(?:Call|New|Assignment|Update|TaggedTemplate)Expression$|Statement$/;

/** Whether this part of the top level can change anything while the module loads. */
function actsAtLoad(part: AnyNode): boolean {
  let acts = false;
  fullAncestor(part, ({ type }, _, ancestors) => {
    acts ||= ACTIONS.test(type) && !ancestors.some((each) => each.type.includes("Function"));
  });
  return acts;
}

function usesThis(text: string): boolean {
  return findNodeAt(parsePart(text), undefined, undefined, "ThisExpression") !== undefined;
}

/** False for a function that another function has made, and that can remember that function's arguments. */
function isWrittenAtTopLevel(module: BlockStatement, isWanted: (node: AnyNode) => boolean): boolean {
  let isFound = false;
  fullAncestor(module, (node, _, ancestors) => {
    // A method's text includes its name, so the node is then the property.
    isFound ||= isWanted(node) && !ancestors.slice(0, -1).some(({ type }) => type.includes("Function"));
  });
  return isFound;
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
  for (const source of [`(${text})`, `({${text}})`, text]) {
    try {
      return parse(source, { ecmaVersion: "latest" });
    } catch {
      // Try the next form.
    }
  }
  return parse(JSON.stringify(text), { ecmaVersion: "latest" });
}

/** Each top-level declaration of the module, by name. */
function declarationsIn({ body: statements }: BlockStatement): ReadonlyMap<string, AnyNode> {
  const found = new Map<string, AnyNode>();
  for (const node of statements.flatMap((each): AnyNode[] =>
    each.type === "VariableDeclaration" ? each.declarations : [each],
  )) {
    if (!("id" in node) || !node.id) continue;
    full(node.id, (part) => {
      if (part.type === "Identifier") found.set(part.name, node);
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
