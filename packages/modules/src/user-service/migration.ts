import { sha256 } from "@bft/net";
import { type AnyNode, parse, tokenizer, tokTypes } from "acorn";
import { findNodeAround, full } from "acorn-walk";
import { UserService } from "./user-service.js";

/** Identifies a module's `migrate`, by digests of its built code. So comments and layout make no difference. */
export interface Migration {
  readonly own: string;
  /** The module's declarations that the function names, directly or through others. */
  readonly helpers: string;
}

/** Null if the built service has no `migrate`. */
export function migrationOf(code: string): Migration | null {
  const text = new UserService({ code, defaultName: "service" }).migrationText();
  if (text === null) return null;
  const declarations = declarationsIn(code);
  const used = new Set([text]);
  for (const each of used) for (const name of namesIn(each)) used.add(declarations.get(name) ?? text);
  return { own: sha256(Buffer.from(text)), helpers: sha256(Buffer.from([...used].join("\n"))) };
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

/** Leaves out the names of properties after a dot. */
function* namesIn(text: string): Generator<string> {
  let isProperty = false;
  for (const { type, start, end } of tokenizer(text, { ecmaVersion: "latest" })) {
    if (type === tokTypes.name && !isProperty) yield text.slice(start, end);
    isProperty = type === tokTypes.dot || type === tokTypes.questionDot;
  }
}
