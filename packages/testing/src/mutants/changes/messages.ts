import type { Node } from "@babel/types";
import { distinct } from "@bft/core";
import { type CodeRoles, SENDING } from "./roles.ts";
import {
  bare,
  childrenOf,
  fieldOf,
  isCall,
  isFunction,
  isMember,
  isWithin,
  lineOf,
  nameIn,
  type UnchangedCode,
  type Weakening,
} from "./syntax.ts";
import { argumentsOf, type CallNode, type ValueFlow } from "./values.ts";

/** Leaves out each call that sends. */
export function messagesIn(roles: CodeRoles): readonly (Weakening | UnchangedCode)[] {
  const { values } = roles;
  const { nodes } = values.syntax;
  const calls = nodes.filter(isCall);
  const sending = calls.filter((call) => values.calls(call, ...SENDING));
  const foreign = calls.filter((call) => values.calledBy(call).length === 0 && !/^(bind|call)$/.test(nameIn(call)));
  const handedOn = foreign.flatMap((call) => (isMember(call.callee) ? [call.callee.object, ...call.arguments] : call.arguments));
  const hidden = handedOn.filter((node) => values.isForeign(node, "tell"));
  return [
    ...sending.flatMap((call) => omissionsOf(call, roles, [])),
    ...hidden.map((node) => ({ node, what: `the messages that line ${lineOf(node)} sends without a call of tell` })),
  ];
}

/**
 * One mutant for a helper that sends all messages would say nothing.
 * @param alsoAt the calls to which this one leads
 */
function omissionsOf(node: CallNode, roles: CodeRoles, alsoAt: readonly Node[]): readonly Weakening[] {
  const { values } = roles;
  const { syntax } = values;
  const helper = syntax.functionAround(node) ?? node;
  const given = argumentsOf(node).map(bare);
  const [literal] = given.flatMap((each) => (each.type === "ObjectExpression" && fieldOf(each, "kind")) || []);
  const isParameter = (each: Node) => values.variableOf(each)?.writes.some((write) => syntax.parentOf(write) === helper);
  const callers = values.callersOf(helper);
  if (isUnused(helper, values)) return [];
  const isForwarding = given.slice(0, 1).some(isParameter) && literal === undefined && values.takersOf(helper).length === 0;
  const isShared =
    callers.length > 1 || callers.some((caller) => syntax.functionAround(caller) !== syntax.functionAround(helper));
  if (isForwarding && isShared && onlyCalls(helper, node, roles) && !callers.some((caller) => alsoAt.includes(caller)))
    return callers.flatMap((caller) => omissionsOf(caller, roles, [...alsoAt, node]));

  const text = syntax.textOf(node);
  const [message = node] = given;
  const kinds = isForwarding ? kindsOf(message, values) : [];
  if (kinds.length > 1)
    return kinds.map((variant) => {
      const replacement = `void (${syntax.textOf(message)}.kind === ${JSON.stringify(variant)} || ${text})`;
      return { kind: "message", node, replacement, change: `"${variant}" is not sent`, alsoAt, variant };
    });
  const change = literal?.type === "StringLiteral" ? `"${literal.value}" is not sent` : `${text} sends nothing`;
  return [{ kind: "message", node, replacement: "undefined", change, alsoAt }];
}

/** Whether this is a named function inside another, whose name stands nowhere else. */
function isUnused(helper: Node, { syntax }: ValueFlow): boolean {
  const owner = helper.type === "FunctionDeclaration" ? helper : syntax.parentOf(helper);
  const id = owner?.type === "FunctionDeclaration" || owner?.type === "VariableDeclarator" ? owner.id : null;
  if (id?.type !== "Identifier" || syntax.functionAround(owner ?? id) === undefined) return false;
  return syntax.nodes.every((node) => node === id || node.type !== "Identifier" || node.name !== id.name);
}

/** Whether a helper does nothing but this call, and perhaps logs. */
function onlyCalls(helper: Node, call: Node, roles: CodeRoles): boolean {
  if (!isFunction(helper) || !isWithin(call, helper.body)) return false;
  const effects = helper.body.type === "BlockStatement" ? helper.body.body.flatMap(childrenOf) : [helper.body];
  return effects.map(bare).every((each) => each === call || roles.isIdle(each));
}

/** The kinds of all messages that a parameter gets. Empty unless each is known. */
function kindsOf(parameter: Node, values: ValueFlow): readonly string[] {
  const messages = values.sourcesOf(parameter).flatMap((each) => values.sourcesOf(each));
  const fields = messages.map((message) => values.fieldsOf(message, "kind"));
  const kinds = fields.flat().flatMap((field) => values.trailOf(field).filter((each) => values.sourcesOf(each).length === 0));
  const areKnown = fields.every(({ length }) => length > 0) && kinds.every(({ type }) => type === "StringLiteral");
  return areKnown ? distinct(kinds.map(nameIn)) : [];
}
