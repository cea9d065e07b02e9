import type { ProtocolName } from "@bft/core";
import { protocolNamed, registerProtocol } from "@bft/core/protocols";
import { addLies, liesFor } from "@bft/lies";
import { addChecks, checksOf, type Violation } from "@bft/observe";
import type { Plan } from "../plan/plan.js";
import type { SimProtocol } from "./sim-protocol.js";

const added = new Map<ProtocolName, SimProtocol>();

/** Adds a protocol that is not a JavaScript module, such as a program in another language. */
export function addSimProtocol(protocol: SimProtocol): void {
  const { name } = protocol.core;
  registerProtocol(protocol.core);
  addLies(name, protocol.lies);
  addChecks(name, protocol);
  added.set(name, protocol);
}

/** @throws RangeError if there is no such protocol */
export function simProtocolNamed(name: ProtocolName): SimProtocol {
  const core = protocolNamed(name);
  const hasBudgets = name === "pbft" || core.usesRuntime === true;
  return added.get(name) ?? { core, lies: liesFor(name), ...checksOf(name), ...(hasBudgets && { hasBudgets }) };
}

/** The kinds of messages that links lose in random plans. With certificates, each phase is a kind of its own. */
export function losableOf(protocol: ProtocolName): readonly string[] {
  const { codec, usesRuntime = false, words } = simProtocolNamed(protocol).core;
  return usesRuntime ? [...codec.kinds, ...words.phases.map(({ name }) => name)] : codec.kinds;
}

/** Such a run is expensive, because a program's ticks and repetitions go on until the deadline. */
export function isStallOfProgram({ protocol }: Plan, { checker }: Pick<Violation, "checker">): boolean {
  return checker === "liveness" && simProtocolNamed(protocol).core.hasSecretViews === true;
}
