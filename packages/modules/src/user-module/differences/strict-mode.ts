import { types } from "node:util";
import type { MemberExpression } from "acorn";
import type { Inspection } from "./inspection.ts";
import { fieldOf, isStrict, type Located, ownerOf, rootOf, useOf } from "./script.ts";

// Node.js runs an ES module in strict mode. A built protocol or lie is a script, which usually is not strict.

const THROWS = "Node.js would throw an error here";
const NO_EFFECT = `this changes nothing, because the field is read-only, or belongs to a frozen object or to no object; ${THROWS}`;
const CONSTANTS = ["undefined", "NaN", "Infinity"];
const GLOBAL_OBJECT = ["globalThis", "global"];
/** The bundler and the simulator add writes to these. */
const OURS = ["module", "bftWatch", "globalThis"];

/** The nodes that Node.js runs in strict mode, although the script doesn't. */
function lenient<Node extends Located>(code: Inspection, nodes: readonly Node[]): readonly Node[] {
  return nodes.filter((each) => code.sourceOf(each)?.isModule === true && !isStrict(each));
}

/** Warns of what the text shows, even in code that never runs. */
export function findLeniency(code: Inspection, builtIns: readonly string[]): void {
  findUndeclared(code, builtIns);
  findFrozen(code);
  findArguments(code);
  for (const { node, place } of lenient(code, code.all("CallExpression")))
    if (code.textOf(node.callee) === "eval") code.warn(place, "eval sees other variables than in Node.js, and is not strict");
}

/** The bundler renames each variable that has the name of a global in use, so scopes make no difference here. */
function findUndeclared(code: Inspection, builtIns: readonly string[]): void {
  const names = code.all("Identifier");
  const globals = code
    .all("MemberExpression")
    .filter((each) => GLOBAL_OBJECT.includes(rootOf(each.node)) && useOf(each) === "writes");
  const declared = new Set([
    ...builtIns,
    ...names.filter((each) => useOf(each) === "declares").map(({ node }) => node.name),
    ...globals.map(({ node }) => fieldOf(node)),
  ]);
  for (const { node, parents, place } of names.filter((each) => code.sourceOf(each)?.isModule && useOf(each) === "writes")) {
    const isOwnName = parents.some((each) => each.type === "FunctionExpression" && each.id?.name === node.name);
    if (!declared.has(node.name)) code.warn(place, `${node.name} is not declared; ${THROWS}`, "untestable");
    else if (CONSTANTS.includes(node.name) || isOwnName) code.warn(place, `${node.name} is a constant; ${THROWS}`, "untestable");
  }
}

/** Real replicas have no probes, so this finds the plainest case for them. */
function findFrozen(code: Inspection): void {
  const isChanged = (name: string) => code.all("Identifier").some((each) => each.node.name === name && useOf(each) === "writes");
  const frozen = code
    .all("VariableDeclarator")
    .filter(
      ({ node: { init }, parents }) =>
        parents[1]?.type === "Program" && init?.type === "CallExpression" && code.textOf(init.callee) === "Object.freeze",
    )
    .map(({ node }) => rootOf(node.id))
    .filter((name) => !isChanged(name));
  for (const each of lenient(code, code.all("MemberExpression")))
    if (useOf(each) === "writes" && frozen.includes(code.textOf(each.node.object)))
      code.warn(each.place, NO_EFFECT, "untestable");
}

function findArguments(code: Inspection): void {
  const nodes = lenient(code, code.all("Identifier", "MemberExpression"));
  for (const each of nodes.filter(({ node }) => node.type === "Identifier" && node.name === "arguments")) {
    const owner = ownerOf(each);
    const parameters = owner?.params.map(rootOf) ?? [];
    const isTied = ({ node }: Located) => parameters.includes(code.textOf(node)) || rootOf(node) === "arguments";
    if (fieldOf(each.parents[0]) === "callee") code.warn(each.place, `an ES module has no arguments.callee; ${THROWS}`);
    else if (nodes.some((other) => ownerOf(other) === owner && useOf(other) === "writes" && isTied(other)))
      code.warn(each.place, "arguments and the parameters change together, unlike in Node.js; use ...rest");
  }
}

/** Makes the code warn of a write without effect, and of a `this` that strict mode would not provide. */
export function probeLeniency(code: Inspection): void {
  for (const each of lenient(code, code.all("MemberExpression"))) probeWrite(code, each);
  const firstUses = new Map(
    lenient(code, code.all("ThisExpression"))
      .map((each) => [ownerOf(each), each.place] as const)
      .reverse(),
  );
  for (const [owner, place] of firstUses) {
    const probe = code.add((self: unknown) => {
      if (self === globalThis)
        code.warn(place, 'this function is called without an object, so Node.js would have no "this" here');
      else if (types.isBoxedPrimitive(self)) code.warn(place, '"this" is an object here, but Node.js would leave it a primitive');
    });
    if (owner !== undefined) code.text.appendLeft(owner.body.start + 1, `${probe}(this);`);
  }
}

/** `a.b += 1` becomes `probe(a, "b").value += 1`, and `delete a.b` becomes `probe(a, "b").delete()`. */
function probeWrite(code: Inspection, located: Located<MemberExpression>): void {
  const { node, parents, place } = located;
  const { object, property } = node;
  const [parent] = parents;
  const deletion = parent?.type === "UnaryExpression" && parent.operator === "delete" ? parent : null;
  if ((deletion === null && useOf(located) !== "writes") || object.type === "Super" || OURS.includes(rootOf(node))) return;
  const onIgnored = () => code.warn(place, NO_EFFECT, "untestable");
  const probe = code.add((owner: Fields, key: PropertyKey) => new Field(owner, key, onIgnored));
  const use = deletion === null ? ").value" : ").delete()";
  if (deletion !== null) code.text.update(deletion.start, node.start, " ");
  code.text.prependRight(node.start, `${probe}(`);
  if (node.computed) code.text.update(object.end, property.start, ",(").update(property.end, node.end, `)${use}`);
  else code.text.update(object.end, node.end, `,"${fieldOf(node)}"${use}`);
}

type Fields = Record<PropertyKey, unknown>;

/** Changes a field as code outside strict mode does, but says if the change is ignored. */
class Field {
  readonly #owner: Fields;
  readonly #key: PropertyKey;
  readonly #onIgnored: () => void;

  constructor(owner: Fields, key: PropertyKey, onIgnored: () => void) {
    this.#owner = owner;
    this.#key = key;
    this.#onIgnored = onIgnored;
  }

  get value(): unknown {
    return this.#owner[this.#key];
  }

  set value(value: unknown) {
    if (!Reflect.set(this.#object("set"), this.#key, value, this.#owner)) this.#onIgnored();
  }

  delete(): boolean {
    const isDeleted = Reflect.deleteProperty(this.#object("delete"), this.#key);
    if (!isDeleted) this.#onIgnored();
    return isDeleted;
  }

  #object(verb: string): object {
    if (this.#owner !== null && this.#owner !== undefined) return Object(this.#owner);
    throw new TypeError(`Cannot ${verb} the property '${String(this.#key)}' of ${this.#owner}`);
  }
}
