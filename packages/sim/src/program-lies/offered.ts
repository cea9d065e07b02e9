import { mapFields, messageIdOf, type ReplicaId, type Signed } from "@bft/core";
import type { Effects } from "@bft/lies";
import type { Declaration } from "../program/declaration.ts";
import { INVENTED, isInvented } from "../program/invention.ts";
import { ON_CUE, VERSATILE } from "../program/lie-effects.ts";
import type { ProgramMessage, Said } from "../program/lines.ts";
import { type Deceiver, lie, onRequestOnly, type ProgramBehaviour } from "./deceiver.ts";
import { Forger } from "./invented/forger.ts";

/** A liar that always lies is soon ignored, so some liars tell the truth in between. */
const SHARES = [1, 1, 0.7, 0.4];
/** How many different lies replace one message. */
const AT_ONCE = [1, 2, 4];

/** Lies that need the program, because only it can hash and sign. bft chooses when, and to whom. */
export function offeredLies({ lies, fields }: Declaration) {
  const names = Object.keys(lies);
  const each = mapFields(lies, (summary, name) => lie(summary, (liar) => onRequest(liar, () => [name])));
  if (names.length === 0 && !fields) return each;
  const changesOf = (liar: Deceiver, signed: Signed) => forgerFor(liar, signed)?.changes() ?? [];
  const invented = lie("changes any field of a message, and signs the result", (liar) =>
    onRequest(liar, (signed) => changesOf(liar, signed)),
  );
  return {
    ...each,
    [VERSATILE]: lie("tells all of these lies", (liar) =>
      onRequest(liar, (signed) => (names.length > 0 ? names : changesOf(liar, signed))),
    ),
    ...(fields && { [INVENTED]: invented }),
    [ON_CUE]: onRequestOnly(lie("tells these lies where a transcript says so", (liar) => onCue(liar, names))),
  };
}

function forgerFor({ journal }: Deceiver, signed: Signed): Forger | undefined {
  const origin = journal.run.declared?.fields && journal.originOf(signed);
  return origin && new Forger((signed.message as Said).body, origin.fields, journal.liarMemory);
}

function toldInvented(liar: Deceiver, signed: Signed, name: string, deceived: readonly ReplicaId[]): Effects<ProgramMessage> {
  const { journal } = liar;
  const forger = forgerFor(liar, signed);
  const effects = (forger?.tell(name) ?? []).flatMap((body) => liar.say(deceived, body));
  const wrapped = forger?.wrapped ?? [];
  if (liar.ownIn(effects).some((each) => journal.originOf(each) !== undefined)) journal.effects.repeat(name);
  for (const id of liar.ownIn(effects).map(messageIdOf)) {
    // Two lies can give the same message, which keeps its first name.
    if (journal.inventions.has(id)) continue;
    journal.inventions.set(id, { lie: name, topic: journal.topicOf(signed), ...(wrapped.length > 0 && { wrapped }) });
    journal.effects.name(id, name);
  }
  return effects;
}

function told(liar: Deceiver, signed: Signed, name: string, deceived: readonly ReplicaId[]): Effects<ProgramMessage> {
  if (isInvented(name)) return toldInvented(liar, signed, name, deceived);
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
    const cues = journal.cuesFor(config.self, journal.topicOf(signed), forgerFor(liar, signed));
    const names = cues.filter((name) => offered.includes(name) || isInvented(name));
    const lies = names.flatMap((name) => told(liar, signed, name, to));
    return lies.length === 0 ? null : [...lies, ...liar.send(to, signed)];
  });
}

function onRequest(liar: Deceiver, namesFor: (signed: Signed) => readonly string[]): ProgramBehaviour {
  const { random } = liar;
  const [share, atOnce] = [random.pick(SHARES), random.pick(AT_ONCE)];
  const audience = random.pick(["all", "all", "one", "some"] as const);
  /** Engines keep the first message of a sender, or the last one. So the truth can come before or after the lie. */
  const truth = random.pick(["never", "never", "before", "after"] as const);

  return liar.replacing((signed, to) => {
    if (signed.kind !== "message" || !random.chance(share)) return null;
    const deceived = audience === "all" ? to : random.sample(to, audience === "one" ? 1 : 1 + random.below(to.length));
    const lies: Effects<ProgramMessage>[] = [];
    const names = namesFor(signed);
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
