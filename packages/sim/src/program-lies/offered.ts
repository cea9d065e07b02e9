import { mapFields, messageIdOf, type ReplicaId, type Signed } from "@bft/core";
import type { Effects } from "@bft/lies";
import type { Declaration } from "../program/declaration.js";
import { ON_CUE, VERSATILE } from "../program/lie-effects.js";
import type { ProgramMessage } from "../program/lines.js";
import { type Deceiver, lie, onRequestOnly, type ProgramBehaviour } from "./deceiver.js";

/** A liar that always lies is soon ignored, so some liars tell the truth in between. */
const SHARES = [1, 1, 0.7, 0.4];
/** How many different lies replace one message. */
const AT_ONCE = [1, 2, 4];

/** Lies that the program tells itself, because only it can hash and sign. bft chooses when, and to whom. */
export function offeredLies({ lies }: Declaration) {
  const names = Object.keys(lies);
  const each = mapFields(lies, (summary, name) => lie(summary, (liar) => onRequest(liar, [name])));
  if (names.length === 0) return each;
  return {
    ...each,
    [VERSATILE]: lie("tells all of these lies", (liar) => onRequest(liar, names)),
    [ON_CUE]: onRequestOnly(lie("tells these lies where a transcript says so", (liar) => onCue(liar, names))),
  };
}

function told(liar: Deceiver, signed: Signed, name: string, deceived: readonly ReplicaId[]): Effects<ProgramMessage> {
  const sends = liar.journal.originOf(signed)?.lie(name, deceived) ?? [];
  const effects = sends.flatMap(({ to, body }) => {
    const others = liar.others.filter((id) => to.includes(id));
    return liar.say(others, body);
  });
  for (const each of liar.ownIn(effects)) liar.journal.effects.name(messageIdOf(each), name);
  return effects;
}

/** Sends the lies and then the truth to everybody. The script chooses who hears which. */
function onCue(liar: Deceiver, offered: readonly string[]): ProgramBehaviour {
  const { journal, config } = liar;
  return liar.replacing((signed, to) => {
    if (signed.kind !== "message") return null;
    const names = journal.cuesFor(config.self, journal.topicOf(signed)).filter((name) => offered.includes(name));
    const lies = names.flatMap((name) => told(liar, signed, name, to));
    return lies.length === 0 ? null : [...lies, ...liar.send(to, signed)];
  });
}

function onRequest(liar: Deceiver, names: readonly string[]): ProgramBehaviour {
  const { random } = liar;
  const [share, atOnce] = [random.pick(SHARES), random.pick(AT_ONCE)];
  const audience = random.pick(["all", "all", "one", "some"] as const);
  /** Engines keep the first message of a sender, or the last one. So the truth can come before or after the lie. */
  const truth = random.pick(["never", "never", "before", "after"] as const);

  return liar.replacing((signed, to) => {
    if (signed.kind !== "message" || !random.chance(share)) return null;
    const deceived = audience === "all" ? to : random.sample(to, audience === "one" ? 1 : 1 + random.below(to.length));
    const lies: Effects<ProgramMessage>[] = [];
    // Most lies fit only some types of messages.
    for (const name of random.sample(names, names.length)) {
      const effects = lies.length < atOnce ? told(liar, signed, name, deceived) : [];
      if (effects.length > 0) lies.push(effects);
    }
    if (lies.length === 0) return null;
    const truths = liar.send(truth === "never" ? to.filter((id) => !deceived.includes(id)) : to, signed);
    return truth === "after" ? [...lies.flat(), ...truths] : [...truths, ...lies.flat()];
  });
}
