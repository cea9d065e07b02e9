import { type Effect, type MessageBase, messageIdOf, type ReplicaId } from "@bft/core";
import { getOrCreate, LatestMap } from "../collections.js";
import type { Behaviour, Liar } from "./lie.js";

/** Sends each proposal (or, without `ofProposals`, each other message) to only `count()` random replicas. The messages themselves are true. */
export function toSome(liar: Liar, ofProposals: boolean, count: () => number): Behaviour {
  const told = new LatestMap<string, readonly ReplicaId[]>(256);
  return liar.replacing((signed, to) => {
    const { batches = [] } = signed.message as { readonly batches?: readonly unknown[] };
    const isProposal = signed.attachment !== null || batches.length > 0;
    if (isProposal !== ofProposals) return null;
    // Remember the receivers, so that a replica can't get the message by asking for it again.
    const some = getOrCreate(told, messageIdOf(signed), () => liar.random.sample(liar.others, count()));
    return to.flatMap((each) => (some.includes(each) ? liar.send([each], signed) : []));
  });
}

/** A message is delayed by one of these shares of a timeout. The liar uses its own timeouts, because the other replicas' are probably equal. */
const SHARES = [0.5, 0.8, 0.95];
const TIMER = "lie: last moment ";

export function lastMoment(liar: Liar): Behaviour {
  const { random } = liar;
  const running = new Map<string, number>();
  const held = new LatestMap<string, Effect<MessageBase>>(64);
  let count = 0;
  return (input, honest) => {
    const due = input.kind === "timer-fired" ? held.get(input.timer) : undefined;
    if (input.kind === "timer-fired") {
      held.delete(input.timer);
      running.delete(input.timer);
    }
    const effects = honest.flatMap((effect): readonly Effect<MessageBase>[] => {
      if (effect.kind === "start-timer") running.set(effect.timer, effect.delayMs);
      if (effect.kind === "cancel-timer") running.delete(effect.timer);
      if (effect.kind === "reply" || liar.own(effect) === null || running.size === 0) return [effect];
      const timer = `${TIMER}${count++ % 64}`;
      held.set(timer, effect);
      const delayMs = Math.max(1, Math.floor(random.pick(SHARES) * random.pick([...running.values()])));
      return [{ kind: "start-timer", timer, delayMs }];
    });
    return due === undefined ? effects : [due, ...effects];
  };
}
