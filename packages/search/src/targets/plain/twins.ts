import type { Random } from "@bft/lies";
import type { Strategy } from "../../driver/strategy.js";
import type { Tuning } from "../../tuning/table.js";
import type { Cluster } from "./cluster.js";
import type { Forger } from "./forger.js";
import { PlainNode } from "./node.js";
import { INITIAL_STATE, type NodeState } from "./node-state.js";

/**
 * At the beginning of a view, a liar can change what a twin believes. The twin then follows the protocol, so its lies
 * are well formed, and fit each other.
 */
export function corruptTwin(cluster: Cluster, twin: PlainNode, strategy: Strategy, forger: () => Forger): void {
  const { setting } = cluster.roles;
  const { id, index } = twin;
  const random = strategy.choice(`beliefs of twin ${Number(index !== id)}`);
  const { imitate, forget, substitute, forgetField } = strategy.tuning.liars;
  const imitation = twin.executed === cluster.decided ? imitate.inStep : imitate.outOfStep;
  const [imitates, forgets, substitutes] = [imitation, forget, substitute].map((chance) => random.chance(chance));
  let state = twin.snapshot();
  if (imitates && cluster.log.length > 0) state = imitating(cluster, state, random);
  if (forgets) state = forgetful(state, new PlainNode(setting, id, index, INITIAL_STATE).snapshot(), random, forgetField);
  if (state !== twin.state) cluster.nodes[index] = new PlainNode(setting, id, index, state);
  if (!substitutes || setting.tallies.length === 0) return;
  const { name } = random.pick(setting.tallies);
  const [instead] = forger().certificatesNamed(name);
  if (instead !== undefined) cluster.node(index).substitute = { name, instead };
}

/** The twin takes the state of a correct replica that has not executed the batch in dispute. */
function imitating(cluster: Cluster, { told, first }: NodeState, random: Random): NodeState {
  const { decided, fromLeader } = cluster;
  const model = random.pick(fromLeader.filter((id) => cluster.isCorrect(id) && cluster.node(id).executed === decided));
  return { ...cluster.node(model).snapshot(), told, first };
}

/** The twin forgets some of what it remembers, such as its lock. */
function forgetful(state: NodeState, initial: NodeState, random: Random, rates: Tuning["liars"]["forgetField"]): NodeState {
  const memory = new Map(state.memory);
  for (const [key, fields] of state.memory) {
    const first = initial.memory.get(key);
    const forgotten = Object.entries(first ?? {}).filter(([, value]) => random.chance(value === 0 ? rates.counter : rates.other));
    if (first === undefined) memory.delete(key);
    else memory.set(key, { ...fields, ...Object.fromEntries(forgotten) });
  }
  return { ...state, memory, first: random.below(2) };
}
