import { groupBy } from "@bft/core";
import type { AnyNode, Identifier } from "acorn";
import type { Bundle } from "../build.ts";
import { Inspection } from "../differences/inspection.ts";
import { fieldOf, type Located, useOf } from "../differences/script.ts";
import { unrepeatableUsesIn } from "../differences/unrepeatable.ts";
import { STATELESS_MODULES } from "./built-ins.ts";

/** A built module that tells `bftWatch.roots` how to read each variable that can outlast a call. */
export interface Exposed {
  readonly built: string;
  /** The first use of something that has a state outside the module, such as `Math.random (mine.js:3:7)`. */
  readonly outside: string | null;
}

/** Each copy of a module has these for itself. */
const OWN_GLOBALS = ["process", "globalThis", "global", "module", "exports"];
const REPLICA = {
  constants: ["id", "input", "replicas", "faults", "rounds"],
  methods: ["tell", "heard", "heardAll", "sign", "coin", "output", "stop"],
};
const STATELESS_MODULE = new RegExp(`^require\\("(node:)?(${Object.keys(STATELESS_MODULES).join("|")})"\\)$`);

/** @param bundle from `instrumented`, after which the body of each loop is a block */
export function exposed({ built, files }: Bundle): Exposed {
  const code = new Inspection(built, files, () => undefined, [], /./);
  const names = code.all("Identifier");
  const uses = groupBy(
    names.filter((each) => useOf(each) !== "declares" && !isExport(code, each)),
    ({ node }) => node.name,
  );
  const declarations = names.filter((each) => useOf(each) === "declares");
  const isGlobal = (name: string) => !declarations.some(({ node }) => node.name === name);

  exposeBound(code);
  for (const each of declarations) exposeVariable(code, each, uses.get(each.node.name) ?? []);
  for (const each of [...code.all("ThisExpression", "Super"), ...(uses.get("arguments") ?? [])]) exposeReceiver(code, each);
  for (const each of code.all("ClassBody")) exposeClass(code, each);
  for (const name of OWN_GLOBALS) {
    const use = uses.get(name)?.find((each) => code.sourceOf(each) !== undefined || each.parents.some(isDeferred));
    if (use === undefined) continue;
    const call = /module|exports/.test(name) ? adding(name, name, use) : "bftWatch.roots?.addGlobals(globalThis)";
    const program = use.parents.at(-1) as AnyNode;
    // A copy gets its `process` at the first use, which would look like a change.
    if (name === "process") runFirstIn(code, program, adding("process.env", "process.env", use));
    runFirstIn(code, program, call);
  }

  const unseen = ["eval", "Function", "require"].filter(isGlobal).flatMap((name) => uses.get(name) ?? []);
  const escapes = unseen.filter(
    ({ parents: [parent] }) => parent !== undefined && "callee" in parent && !STATELESS_MODULE.test(code.textOf(parent)),
  );
  const [first] = [...unrepeatableUsesIn(code), ...escapes.map((each) => ({ ...each, name: escapeName(code, each) }))];
  return { built: code.built, outside: first === undefined ? null : labelOf(first.name, first) };
}

function escapeName(code: Inspection, { node, parents: [call = node] }: Located<Identifier>): string {
  return /^require\("([\w:/]+)"\)$/.exec(code.textOf(call))?.[1] ?? node.name;
}

/** Whether this is part of the bundler's way to export the main file. No rule runs that, and it would cost time. */
function isExport(code: Inspection, { parents }: Located): boolean {
  const statement = code.textOf(parents.at(-2) as AnyNode);
  const [, exported] = /^__export\((\w+),/.exec(statement) ?? [];
  if (exported !== undefined) return code.text.original.includes(`\nmodule.exports = __toCommonJS(${exported});`);
  return /^(module\.exports = __toCommonJS\(|0 && \(module|var __(export|copyProps|toCommonJS) =)/.test(statement);
}

/** Whether the code inside this node can run later. */
function isDeferred({ type }: AnyNode): boolean {
  return type.includes("Function") || type === "ClassBody";
}

/** Only a variable that an inner function mentions outlasts its scope. One of the same name does no harm. */
function exposeVariable(code: Inspection, declaration: Located<Identifier>, uses: readonly Located[]): void {
  const scope = scopeOf(declaration);
  const captures = ({ parents }: Located) => parents.includes(scope) && parents.slice(0, parents.indexOf(scope)).some(isDeferred);
  const captured = uses.filter(captures);
  // To reach a function's fields, or to replace it, the rules need another use than a call.
  if (scope.type === "ClassExpression" || captured.length === 0 || (isFunction(declaration) && uses.every(isCalled))) return;
  const { name } = declaration.node;
  const method = captured.every(isUseOfReplica) ? "addUnlessReplica" : "add";
  const call = adding(name, code.wordAt(declaration) || name, declaration, method);
  if (scope.type !== "SwitchStatement") return runFirstIn(code, scope, call);
  for (const {
    consequent: [first],
  } of scope.cases)
    if (first !== undefined) code.text.appendLeft(first.start, `;${call};`);
}

function isFunction({ node, parents: [parent] }: Located): boolean {
  if (parent?.type === "VariableDeclarator") return parent.init?.type === "ArrowFunctionExpression";
  return parent?.type === "FunctionDeclaration" && parent.id === node;
}

function isCalled({ node, parents: [parent] }: Pick<Located, "node" | "parents">): boolean {
  return parent?.type === "CallExpression" && parent.callee === node;
}

/** Such as `replica.id` or `replica.tell(…)`, which can't change that object. */
function isUseOfReplica({ parents: [node, ...parents] }: Located): boolean {
  if (node === undefined) return false;
  const field = fieldOf(node) ?? "";
  if (REPLICA.methods.includes(field)) return isCalled({ node, parents });
  return REPLICA.constants.includes(field) && useOf({ node, parents }) === "reads" && parents[0]?.type !== "UnaryExpression";
}

function scopeOf({ node, parents }: Located): AnyNode {
  const [owner, ...outer] = parents.filter(({ type }) => !/Pattern$|^RestElement$|^VariableDeclarator$/.test(type));
  if (owner?.type === "VariableDeclaration" && owner.kind === "var")
    return outer.find(({ type }) => /Function|StaticBlock|Program/.test(type)) as AnyNode;
  const isNamed = (owner?.type === "FunctionDeclaration" || owner?.type === "ClassDeclaration") && owner.id === node;
  if (owner?.type !== "VariableDeclaration" && !isNamed) return owner as AnyNode;
  return outer.find(({ type }) => /Block|Program|SwitchStatement|^For/.test(type)) as AnyNode;
}

/** An arrow function captures the `this` and the `arguments` of the code around it. */
function exposeReceiver(code: Inspection, use: Located): void {
  const name = use.node.type === "Identifier" ? "arguments" : "this";
  const depth = use.parents.findIndex(({ type }) => /^Function|PropertyDefinition|StaticBlock|Program/.test(type));
  const arrow = use.parents.slice(0, depth).findLast(isDeferred);
  if (arrow !== undefined) runFirstIn(code, use.parents[depth] as AnyNode, adding(name, name, use));
}

/** Only the code of a class can read its private fields. */
function exposeClass(code: Inspection, body: Located<Extract<AnyNode, { type: "ClassBody" }>>): void {
  const keys = body.node.body.flatMap((each) => (each.type === "PropertyDefinition" ? each.key : []));
  const fields = keys.filter((key) => key.type === "PrivateIdentifier");
  const readers = fields.map(({ name }) => `bftWatch.roots?.addPrivate(it=>#${name} in it&&it.#${name})`);
  code.text.appendLeft(body.node.start + 1, `static{${[adding("this", "a class", body), ...readers].join(";")}}`);
}

/** A bound function hides its arguments. */
function exposeBound(code: Inspection): void {
  for (const call of code.all("CallExpression")) {
    const { callee, arguments: given } = call.node;
    if (fieldOf(callee) !== "bind") continue;
    const label = JSON.stringify(labelOf("a bound function", call));
    for (const each of given)
      code.around(each.type === "SpreadElement" ? each.argument : each, `(it=>(bftWatch.roots?.add(${label},()=>it),it))(`, ")");
  }
}

function labelOf(name: string, { place }: Located): string {
  return place === "" ? name : `${name} (${place})`;
}

function adding(expression: string, name: string, at: Located, method = "add"): string {
  return `bftWatch.roots?.${method}(${JSON.stringify(labelOf(name, at))},()=>${expression})`;
}

function runFirstIn(code: Inspection, scope: AnyNode, call: string): void {
  const inner = scope.type === "PropertyDefinition" ? scope.value : "body" in scope && scope.body;
  if (Array.isArray(inner)) {
    const first = inner.find((each) => !("directive" in each));
    if (first !== undefined) code.text.appendLeft(first.start, `;${call};`);
  } else if (inner && inner.type === "BlockStatement") runFirstIn(code, inner, call);
  else if (inner) code.around(inner, `(${call},`, ")");
}
