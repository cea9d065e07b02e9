import type { AnyNode } from "acorn";
import { isUnlistedMember, unlistedAmong, unlistedText } from "../globals.ts";
import { isInLibrary } from "../origin.ts";
import type { Inspection, Probe } from "./inspection.ts";
import { fieldOf, type Located, useOf } from "./script.ts";

// A replay gives a protocol or a lie the same inputs again. Random numbers and the time are not among these inputs.

const RANDOM = /^(Math\.random|crypto\.(random\w+|getRandomValues|generate\w+))$/;
const CLOCK = /^(Date(\.now)?|performance\.now|(process|os)\.uptime|process\.hrtime|Temporal\.Now|Intl\.DateTimeFormat)$/;
/** Code that uses one of them has one of these words. */
export const MENTIONS = /random|crypto|Date|perf_hooks|performance|uptime|hrtime|Temporal/;
/** These lead to the same objects as the global variables do. */
const DETOUR = /^(globalThis|global|perf_hooks)\.|\.(default|webcrypto)$/;

type Use = Located & Readonly<{ name: string }>;

function warningOf(name: string): string {
  const instead = RANDOM.test(name)
    ? "a protocol can use replica.hash, and a lie liar.random"
    : "a protocol can use replica.waited";
  return `${name} gives other values in each run, so seeds and replays might not repeat; ${instead}`;
}

/**
 * Reports the first use in the user's own files of each such function, and of each global that is not on the list.
 * @param builtIns the names of the global variables that Node.js has by itself
 */
export function findUnrepeatable(code: Inspection, builtIns: readonly string[]): void {
  const unlisted = unlistedAmong(builtIns);
  const isTest = ({ parents: [parent] }: Use) => parent?.type === "UnaryExpression" && parent.operator === "typeof";
  const reported = new Set<string>();
  for (const use of builtInUsesIn(code).filter((each) => code.sourceOf(each) !== undefined)) {
    const { name, place } = use;
    const isUnlisted = !isTest(use) && (unlisted.has(name) || isUnlistedMember(name));
    if (reported.has(name) || !(isUnlisted || isUnrepeatable(use))) continue;
    reported.add(name);
    code.warn(place, isUnrepeatable(use) ? warningOf(name) : unlistedText(name), "unrepeatable");
  }
}

/** Most of a package never runs. So it warns only when it calls such a function, and names the user's line. */
export function probeUnrepeatable(code: Inspection): void {
  for (const { node, parents, name } of unrepeatableUsesIn(code).filter(({ file }) => isInLibrary(file))) {
    const warn = () => code.warn(null, `a package calls ${name}. ${warningOf(name)}`);
    const apply = (real: Probe, self: unknown, args: unknown[]) => {
      warn();
      return Reflect.apply(real, self, args);
    };
    const watched = (value: Probe) => (typeof value === "function" ? new Proxy(value, { apply }) : value);
    const call = callOf(node, parents[0]);
    if (call !== null) code.around(call, `(${code.add(warn)}(),`, ")");
    else if (node.type === "MemberExpression") code.around(node, `${code.add(watched)}(`, ")");
  }
}

function callOf(node: AnyNode, parent: AnyNode | undefined) {
  return (parent?.type === "CallExpression" || parent?.type === "NewExpression") && parent.callee === node ? parent : null;
}

export function unrepeatableUsesIn(code: Inspection): readonly Use[] {
  return builtInUsesIn(code).filter(isUnrepeatable);
}

function isUnrepeatable({ name, node, parents }: Use): boolean {
  if (name !== "Date") return RANDOM.test(name) || CLOCK.test(name);
  // `new Date(0)` and `Date.UTC` don't read the clock, but `Date(0)` does.
  const call = callOf(node, parents[0]);
  return call !== null && (call.type === "CallExpression" || call.arguments.length === 0);
}

/** Each place that reads a global or one of its members. */
function builtInUsesIn(code: Inspection): readonly Use[] {
  const declared = new Set(code.all("Identifier").flatMap((each) => (useOf(each) === "declares" ? each.node.name : [])));
  /** By file and variable: the built-in object that it holds, as after `const { random } = Math`. */
  const aliases = new Map<string, string>();
  const joined = (owner: string, field: string | null) => `${owner}.${field}`.replace(DETOUR, "");

  /** Such as `Math.random`. */
  function builtInName(node: AnyNode | null | undefined, file: string): string {
    if (node?.type === "Identifier") return declared.has(node.name) ? (aliases.get(`${file} ${node.name}`) ?? "") : node.name;
    if (node?.type === "MemberExpression") return joined(builtInName(node.object, file), fieldOf(node));
    if (node?.type !== "CallExpression") return "";
    return /^(?:__toESM\()?require\d*\("(?:node:)?(\w+)"\)(?:, 1)?\)?$/.exec(code.textOf(node))?.[1] ?? "";
  }

  for (const { node, file } of code.all("VariableDeclarator")) {
    const name = builtInName(node.init, file);
    if (node.id.type === "Identifier") aliases.set(`${file} ${node.id.name}`, name);
    for (const part of node.id.type === "ObjectPattern" ? node.id.properties : [])
      if (part.type === "Property") aliases.set(`${file} ${code.textOf(part.value)}`, joined(name, code.textOf(part.key)));
  }
  return code.all("Identifier", "MemberExpression").flatMap((each) => {
    const name = builtInName(each.node, each.file);
    return name !== "" && useOf(each) === "reads" ? { ...each, name } : [];
  });
}
