import { isOwnModule, type ProtocolName } from "@bft/core";
import { DEFAULT_PROTOCOL, protocolNamed } from "@bft/core/protocols";
import { type BehaviourInfo, behaviourOf, behavioursOf, CLIENT_BEHAVIOURS } from "@bft/sim/byzantine";
import { asMisuse, CliError, didYouMean } from "../command-line/errors.js";
import { allowOwnModules } from "../command-line/own-code.js";

type Behaviours = readonly BehaviourInfo[];

/** `name` can also be the path of the user's own module. */
export function behaviourNamed(protocol: ProtocolName, name: string): BehaviourInfo {
  if (!isOwnModule(name)) {
    const hint = `clients; use: bft byzantine client ${name}`;
    return find(name, behavioursOf(protocol), protocolNamed(protocol).title, CLIENT_BEHAVIOURS, hint);
  }
  allowOwnModules();
  return asMisuse(() => behaviourOf(protocol, name), "", "bad-lie");
}

export function clientBehaviourNamed(name: string): BehaviourInfo {
  return find(name, CLIENT_BEHAVIOURS, "clients", behavioursOf(DEFAULT_PROTOCOL), `replicas; use: bft byzantine 0 ${name}`);
}

function find(name: string, known: Behaviours, who: string, others: Behaviours, hint: string): BehaviourInfo {
  const isNamed = (behaviour: BehaviourInfo) => behaviour.name === name;
  const found = known.find(isNamed);
  if (found !== undefined) return found;
  if (others.some(isNamed)) throw new CliError("no-behaviour", `${name} is a lie for ${hint}`, 2);
  const names = known.map((behaviour) => behaviour.name);
  const what = `there is no lie "${name}" for ${who}${didYouMean(name, names)}`;
  throw new CliError("no-behaviour", `${what}; to see all lies: bft byzantine --list`, 2);
}
