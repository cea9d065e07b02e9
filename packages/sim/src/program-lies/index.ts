import { invariant, objectOf, type ReplicaConfig, range } from "@bft/core";
import { commonLies, type Effects, inGroup, type Lie, twin, withoutMessages } from "@bft/lies";
import type { Declaration } from "../program/declaration.ts";
import { found, hasEvidence, isEvidence, isRequest, replaced } from "../program/json.ts";
import { TWIN } from "../program/lie-effects.ts";
import { canonical, type Json, type ProgramMessage } from "../program/lines.ts";
import { ProgramRun } from "../program/run.ts";
import { Deceiver, lie, onRequestOnly, type ProgramBehaviour } from "./deceiver.ts";
import { aboutAnother, EDITS, withEachNumber, withNonsense, withNumbers } from "./edits.ts";
import { FALSE_WORLDS } from "./false-world.ts";
import { offeredLies } from "./offered.ts";
import { RECYCLE, recycle, SEARCH_LIES } from "./spoiled.ts";

const IMPATIENT_CLOCK_RATE = 100;
/** Higher than any number that replicas reach, but not so high that programs refuse it for its size. */
const FAR_AHEAD = 50_000_001;

const repeating = (summary: string, versions: (body: Json) => readonly Json[]) =>
  lie(summary, (liar) => (_, honest) => honest.flatMap((effect) => [...liar.sayVersions(effect, versions), effect]));

const hasty = (summary: string, change: (number: number, config: ReplicaConfig) => number) =>
  lie(summary, (liar) => {
    const tell = liar.editing((body) => withNumbers(body, (number) => change(number, liar.config)));
    return (input, honest) => impatient(tell(input, honest));
  });

const parrot = lie("repeats in its own name what others say", (liar) => (input, honest) => {
  if (input.kind !== "message" || input.signed.kind !== "message" || !liar.random.chance(0.5)) return honest;
  return [...honest, ...liar.say(liar.others, input.signed.message.body)];
});

/** A lie that PBFT also has gets the same name, so that scenarios work with both. */
const LIES = inGroup<(liar: Deceiver) => ProgramBehaviour>("programs", {
  ...commonLies(objectOf(["wrong-reply", "stale-replay", "amnesia", "withhold", "delay"], () => "everything")),
  equivocate: lie("tells one half of the replicas about another request", (liar) =>
    liar.editing((body, _, to) => (liar.halves[1].includes(to) ? aboutAnother(body, liar, true) : null)),
  ),
  "double-vote": lie("says everything twice, the second time about another request", (liar) => {
    const tell = liar.editing((body) => body);
    const second = (body: Json) => [aboutAnother(body, liar, true)].filter((other) => other !== null);
    return (input, honest) => tell(input, honest).flatMap((effect) => [effect, ...liar.sayVersions(effect, second)]);
  }),
  "commit-early": parrot,
  ...EDITS,
  silent: lie("sends nothing", ({ journal }) => (_, honest) => {
    const rest = withoutMessages(honest);
    journal.isDeceived ||= rest.length < honest.length;
    return rest;
  }),
  some: lie("speaks only to the first half of the replicas", (liar) =>
    liar.replacing((signed, to) => {
      liar.journal.isDeceived = true;
      const half = to.filter((each) => each <= liar.config.replicas / 2);
      return liar.send(half, signed);
    }),
  ),
  hasty: hasty("loses patience at once", (number) => number),
  restless: hasty("loses patience at once, and asks for views that are far ahead", () => FAR_AHEAD),
  ambitious: hasty(
    "always asks for the next view that it would lead",
    (view, { self, replicas }) => view - (view % replicas) + replicas + self,
  ),
  nonsense: lie("loses patience at once, and sends each message with nonsense in each of its places", (liar) => {
    const seen = new Set<string>();
    const versions = (body: Json) => withNonsense(body, seen);
    return (_, honest) => impatient(honest).flatMap((effect) => [...liar.sayVersions(effect, versions), effect]);
  }),
  parrot,
  courier: lie("passes on forged lines in the way that the program passes on genuine ones", courier),
  ...FALSE_WORLDS,
  leaping: repeating("says everything with a number that is far too high, too", (body) =>
    found(body, isRequest).length === 0 ? [] : withEachNumber(body, FAR_AHEAD),
  ),
  vague: repeating("says everything first with null in place of a number", (body) => withEachNumber(body, null)),
  countless: repeating("says everything first with a number missing", (body) => withEachNumber(body, undefined)),
  [RECYCLE]: recycle,
  // Plans run a twin as two processes (rounds/plan.ts). Only a scenario, which names a lie, gets this simpler one.
  [TWIN]: onRequestOnly(
    lie("runs twice with one key, and the network chooses in each round who hears which copy", twin as never),
  ),
});

/** These lies change no message. So they also work if a program signs its messages itself. */
const WITHOUT_EDITS = [TWIN, "silent", "some", "withhold", "delay", "stale-replay", "parrot", "amnesia", "wrong-reply"];

/** The group of the others, for such a program. No plan draws them, but the course and scenarios name some. */
export const UNFIT = "unfit";

/** A lie that the program offers replaces one of ours with the same name. */
export function liesFor(declared: Declaration | null): readonly Lie<ProgramMessage>[] {
  const offered = declared === null ? inGroup(UNFIT, SEARCH_LIES) : inGroup("told by the program", offeredLies(declared));
  const ours = LIES.map((each) =>
    declared?.signs !== true || WITHOUT_EDITS.includes(each.name)
      ? each
      : { ...each, group: UNFIT, occasion: { ...each.occasion, share: 0 } },
  );
  return [...ours.filter(({ name }) => !offered.some((each) => each.name === name)), ...offered].map((each) => ({
    ...each,
    create(liar) {
      const { run } = liar.context;
      invariant(run instanceof ProgramRun, "a program lies only within a run");
      return run.journal.effects.watch(each.name, each.create(new Deceiver(liar, run.journal, () => run.launch())));
    },
  }));
}

function impatient(effects: Effects<ProgramMessage>): Effects<ProgramMessage> {
  return effects.map((effect) =>
    effect.kind === "start-timer" ? { ...effect, delayMs: Math.max(1, effect.delayMs / IMPATIENT_CLOCK_RATE) } : effect,
  );
}

/**
 * If a message contains exactly one signed line, the liar reuses that message as an envelope for forged lines.
 * For each message that the liar sends or hears, it forges a line from each replica with the same content.
 */
function courier(liar: Deceiver): ProgramBehaviour {
  /** The liar forges each message only once, because the other replicas might answer each forgery. */
  const forged = new Set<string>();
  let envelope: Json = null;

  function forgeries(body: Json): readonly Json[] {
    if (found(body, isEvidence).length === 1) envelope = body;
    if (envelope === null || hasEvidence(body) || forged.has(canonical(body))) return [];
    forged.add(canonical(body));
    const lines = range(liar.config.replicas).map((from) => ({ ...liar.line(body), from }));
    return lines.map((line) => replaced(envelope, (part) => (isEvidence(part) ? line : undefined)));
  }

  return (input, honest) => {
    const bodies = liar
      .seen(input, honest)
      .flatMap((signed) => (signed.kind === "message" ? forgeries(signed.message.body) : []));
    return [...honest, ...bodies.flatMap((body) => liar.say(liar.others, body))];
  };
}
