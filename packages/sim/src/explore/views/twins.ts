import type { Random } from "../../base/random.js";
import type { Tactic } from "../tactic.js";
import { Actor } from "./actor.js";
import { type ActorState, UNBORN } from "./actor-state.js";
import type { Forger } from "./forger.js";
import type { Scene } from "./scene.js";

/**
 * At the beginning of a view, a liar can change what a twin believes. The twin then follows the protocol, so its lies
 * are well formed, and fit each other.
 */
export function mislead(scene: Scene, twin: Actor, tactic: Tactic, forger: () => Forger): void {
  const { setting } = scene.cast;
  const { id, index } = twin;
  const random = tactic.choice(`beliefs of twin ${Number(index !== id)}`);
  const isOutOfStep = twin.executed !== scene.decided;
  const [imitates, forgets, confuses] = [isOutOfStep ? 0.8 : 0.1, 0.15, 0.15].map((chance) => random.chance(chance));
  let state = twin.snapshot();
  if (imitates && scene.log.length > 0) state = imitating(scene, state, random);
  if (forgets) state = forgetful(state, new Actor(setting, id, index, UNBORN).snapshot(), random);
  if (state !== twin.state) scene.actors[index] = new Actor(setting, id, index, state);
  if (!confuses || setting.tallies.length === 0) return;
  const { name } = random.pick(setting.tallies);
  const [instead] = forger().certificatesNamed(name);
  if (instead !== undefined) scene.actor(index).confusion = { name, instead };
}

/** The twin takes the state of a correct replica that has not executed the batch in dispute. */
function imitating(scene: Scene, { told, first }: ActorState, random: Random): ActorState {
  const { decided, fromLeader } = scene;
  const model = random.pick(fromLeader.filter((id) => scene.isCorrect(id) && scene.actor(id).executed === decided));
  return { ...scene.actor(model).snapshot(), told, first };
}

/** The twin forgets some of what it remembers, such as its lock. */
function forgetful(state: ActorState, initial: ActorState, random: Random): ActorState {
  const memory = new Map(state.memory);
  for (const [key, fields] of state.memory) {
    const first = initial.memory.get(key);
    // A counter that begins with 0 is often the view, without which all messages are ignored.
    const forgotten = Object.entries(first ?? {}).filter(([, value]) => random.chance(value === 0 ? 0.1 : 0.7));
    if (first === undefined) memory.delete(key);
    else memory.set(key, { ...fields, ...Object.fromEntries(forgotten) });
  }
  return { ...state, memory, first: random.below(2) };
}
