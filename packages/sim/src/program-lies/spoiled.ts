import { isObject, mapFields, messageIdOf, type SignedOf } from "@bft/core";
import { withoutMessages } from "@bft/lies";
import { lyingReplicas } from "../plan/plan.ts";
import { bodyOf, changedAt, hasEvidence, isEvidence, isRequest, partsOf } from "../program/json.ts";
import { ON_CUE } from "../program/lie-effects.ts";
import { canonical, isSigned, type Json, kindOf, type Said } from "../program/lines.ts";
import { topicIn, withRound } from "../program/topic.ts";
import { type Deceiver, lie, onRequestOnly, type ProgramBehaviour } from "./deceiver.ts";
import { aboutAnother } from "./edits.ts";
import { fieldOf } from "./stock.ts";

/** The lie that fills one field with something else of its type. */
export const RECYCLE = "recycle";

/** What can stand in place of one part of a message. */
type Spoil = (part: Json, liar: Deceiver, field: string) => readonly Json[];

const SPOILS = {
  "other-request": (part, liar) => (partsOf(part).some(isRequest) ? [aboutAnother(part, liar, false) ?? part] : []),
  "no-request": (part) => (isRequest(part) ? [null] : []),
  "filled-gap": (part, { requests }) => (part === null ? [...requests.values()] : []),
  "higher-number": (part) => (typeof part === "number" ? [part + 1, part + 2] : []),
  "lower-number": (part) => (typeof part === "number" ? [part - 1, part - 2].filter((number) => number >= 0) : []),
  "shorter-list": (part) => (Array.isArray(part) ? part.map((_, index) => part.toSpliced(index, 1)) : []),
  "repeated-entry": (part) => (Array.isArray(part) ? part.map((_, index) => part.with(index, part.at(index - 1))) : []),
  "older-line": (part, { genuine }) =>
    isEvidence(part)
      ? [...genuine.values()].filter(({ from, body }) => from === part["from"] && kindOf(body) === kindOf(bodyOf(part)))
      : [],
  [RECYCLE]: (part, liar, field) => {
    const held = field === "" ? [] : liar.stock.alternativesTo(part, field);
    const signedAgain = (each: Json) => (liar.isOwn(part) && isEvidence(each) ? [liar.line(bodyOf(each))] : []);
    return liar.random.sample(held, Math.min(1, held.length)).flatMap((each) => [each, ...signedAgain(each)]);
  },
} satisfies Readonly<Record<string, Spoil>>;

export type SpoilName = keyof typeof SPOILS;

/** The cue to say what another replica has said. So a liar votes for what its own program has not accepted. */
export const SAME_VOTE = "same-vote";
export const FILIBUSTER = "filibuster";

/** How many versions of a message one cue makes. A program refuses most, and keeps one. */
const VERSIONS_MAX = 4;

/** The lies that the search tells for a program that offers none. */
export const SEARCH_LIES = {
  [ON_CUE]: onRequestOnly(lie("also sends messages with one part changed, and copies votes", onCue)),
  [FILIBUSTER]: onRequestOnly(lie("says nothing, except that it asks for the next view that a liar leads", filibuster)),
};

/** For the runs in which a liar gets no cues. */
export const recycle = onRequestOnly(
  lie("fills one field with a value or certificate from any earlier message", (liar) =>
    liar.editing((body) => liar.random.pick([body, ...recycled(body, liar)])),
  ),
);

function recycled(body: Json, liar: Deceiver): readonly Json[] {
  const { type } = topicIn(body, null);
  return versionsOf(body, SPOILS[RECYCLE], liar).filter((each) => topicIn(each, null).type === type);
}

/** Each version differs in one part. All signatures stay valid, because the liar signs its own lines again. */
function versionsOf(value: Json, spoil: Spoil, liar: Deceiver, field = ""): readonly Json[] {
  const whole = spoil(value, liar, field);
  if (liar.isOwn(value) && hasEvidence(bodyOf(value)))
    return [...whole, ...versionsOf(bodyOf(value), spoil, liar).map((body) => liar.line(body))];
  if (typeof value !== "object" || value === null || isSigned(value)) return whole;
  const inside = Object.entries(value).flatMap(([name, part]) =>
    versionsOf(part, spoil, liar, fieldOf(name, field)).map((version) => changedAt(value, [name], version)),
  );
  return [...whole, ...inside];
}

function linesIn(value: Json): number {
  return partsOf(value).reduce<number>((sum, part) => sum + linesIn(part), Number(isEvidence(value)));
}

/** Sends the lies and then the truth. The script chooses who hears which. */
function onCue(liar: Deceiver): ProgramBehaviour {
  const { journal, config, random } = liar;
  const copied = new Set<string>();
  const cuesFor = (signed: SignedOf<Said>) => journal.cuesFor(config.self, journal.topicOf(signed));

  function tell(name: string, body: Json, to = liar.others) {
    const effects = liar.say(to, body);
    for (const each of liar.ownIn(effects)) journal.effects.name(messageIdOf(each), name);
    return effects;
  }

  function spoiled(body: Json, name: string): readonly Json[] {
    if (!Object.hasOwn(SPOILS, name)) return [];
    const [truth, { round }] = [canonical(body), topicIn(body, null)];
    const changed = name === RECYCLE ? recycled(body, liar) : versionsOf(body, SPOILS[name as SpoilName], liar);
    const all = changed.filter((each) => topicIn(each, null).round === round);
    const versions = random.sample(all, all.length);
    // The versions that hide most come first. But an old certificate must be whole to convince anybody.
    if (name !== RECYCLE) versions.sort((a, b) => linesIn(a) - linesIn(b));
    return versions.slice(0, VERSIONS_MAX).filter((each) => canonical(each) !== truth);
  }

  function copy(signed: SignedOf<Said>) {
    if (!cuesFor(signed).includes(SAME_VOTE)) return [];
    const body = inNameOf(config.self, signed.message);
    if (copied.has(canonical(body))) return [];
    copied.add(canonical(body));
    return tell(SAME_VOTE, body);
  }

  const spoil = liar.replacing((signed, to) => {
    if (signed.kind !== "message") return null;
    liar.note(signed);
    const lies = cuesFor(signed).flatMap((name) => spoiled(signed.message.body, name).flatMap((body) => tell(name, body, to)));
    return [...lies, ...liar.send(to, signed)];
  });
  return (input, honest) => {
    if (input.kind !== "message") return spoil(input, honest);
    liar.note(input.signed);
    return [...spoil(input, honest), ...(input.signed.kind === "message" ? copy(input.signed) : [])];
  };
}

/** As in the paper, some programs name the sender in a vote. */
const SENDERS = ["i", "id", "replica", "sender", "from"];

function inNameOf(self: number, { from, body }: Said): Json {
  return isObject(body) ? mapFields(body, (value, name) => (value === from && SENDERS.includes(name) ? self : value)) : body;
}

/** If f replicas can take the others along, no correct replica ever leads. */
function filibuster(liar: Deceiver): ProgramBehaviour {
  const { journal, config } = liar;
  const liars = lyingReplicas(journal.run.plan);
  const leader = Math.min(config.self, ...liars);
  let asked = 0;
  return (input, honest) => {
    const rest = withoutMessages(honest);
    if (input.kind !== "message" || input.signed.kind !== "message" || liars.includes(input.signed.message.from)) return rest;
    const { round } = journal.topicOf(input.signed);
    const complaints = [...(journal.saidOnTimeout.get(config.self)?.values() ?? [])];
    if (round <= asked || complaints.length === 0) return rest;
    asked = leader + config.replicas * Math.ceil((round - leader) / config.replicas);
    return [...rest, ...complaints.flatMap((body) => liar.say(liar.others, withRound(body, asked)))];
  };
}
