import { distinct, groupBy, listed, truthy } from "@bft/core";
import {
  type Attack,
  type Classic,
  type ClassicMessage,
  type ClassicReplica,
  type ClassicRun,
  holdsSignatures,
  includesSignature,
  judge,
  kindAwaited,
  messageKey,
  play,
  possibleMessages,
  signaturesIn,
  type Told,
  withStart,
} from "@bft/core/classics";
import type { ObservedRun } from "./run.ts";

/** How many other lies `wrongKind` tries in the place of one, and for how many lies. */
const TRIES_MAX = 16;
/** A real run can be far longer than an attack, and the hints play it again and again. */
const MESSAGES_MAX = 5_000;

/** Where a violation rests on a part of the interface that textbooks mean differently, and what to write instead. */
export function pitfallsIn(classic: Classic, run: ObservedRun): readonly string[] {
  if (run.told.length > MESSAGES_MAX) return [];
  const attack: Attack = {
    ...run,
    liars: [...run.liars, ...run.down],
    script: run.told,
    lastRound: run.loop?.last ?? run.round,
  };
  return truthy([
    hiddenMessage(classic, attack),
    movedSignature(classic, run),
    wrongKind(classic, attack),
    untoldKind(classic, run),
  ]);
}

/** The broken promises, or else the error. */
function harmsOf(classic: Classic, attack: Attack): readonly string[] {
  try {
    return judge(play(classic, attack)).map(({ promise }) => promise);
  } catch (error) {
    return [String(error)];
  }
}

/** A correct replica's message has matched a call of `heard`, but no call of that step has returned it. */
function hiddenMessage(classic: Classic, attack: Attack): string | null {
  const steps: Map<string, string | null>[] = [];
  function start(replica: ClassicReplica) {
    const sentences = new Map<string, string | null>();
    const keyOf = (from: number, message: ClassicMessage) => `${from} ${messageKey(message)}`;
    function returning<Answer extends Iterable<readonly [number, ClassicMessage]>>(answer: Answer): Answer {
      for (const [from, message] of answer) sentences.set(keyOf(from, message), null);
      return answer;
    }
    steps.push(sentences);
    return classic.start({
      ...replica,
      heardAll: (fields) => returning(replica.heardAll(fields)),
      heard(fields) {
        for (const [from, message] of replica.heardAll(fields)) {
          if (attack.liars.includes(from) || sentences.has(keyOf(from, message))) continue;
          sentences.set(keyOf(from, message), `replica.heard has left out "${message.kind}" messages of correct replica ${from}`);
        }
        return returning(replica.heard(fields));
      },
    });
  }
  harmsOf(withStart(classic, start), attack);
  const [first] = truthy(steps.flatMap((sentences) => [...sentences.values()]));
  return first === undefined
    ? null
    : `${first}, because it returns one for each sender; ask with more fields, or use replica.heardAll`;
}

/** A liar shows a correct replica's signature with a field or a kind with which no correct replica has shown it. */
function movedSignature({ messages }: Classic, { told, liars }: ClassicRun): string | null {
  const truths = told.filter(({ from }) => !liars.includes(from));
  for (const { from: liar, round, message: lie } of told.filter(({ from }) => liars.includes(from))) {
    const fields = Object.entries(messages[lie.kind] ?? {}).flatMap(([name, type]) =>
      type === "replicas" || holdsSignatures(type) ? [] : name,
    );
    for (const signature of signaturesIn(lie)) {
      const sources = truths.filter((each) => each.round <= round && includesSignature(signaturesIn(each.message), signature));
      const [source] = sources;
      if (source === undefined || liars.includes(signature.from)) continue;
      // A scope can let a signature pass from one kind to another on purpose.
      const names = signature.scope === undefined ? ["kind", ...fields] : fields;
      const moved = names.find((name) => sources.every(({ message }) => name in message && message[name] !== lie[name]));
      if (moved === undefined) continue;
      const part = moved === "kind" ? `'${source.message.kind}'` : moved;
      const what = `liar ${liar} has moved a signature of replica ${signature.from} to a message with another ${moved}`;
      return `${what}; if it must not count there, declare "signatures for ${part}", and call replica.sign(value, ${part})`;
    }
  }
  return null;
}

/** A liar has counted for `waitsFor` with another round's kind, and no lie of the right kind does that harm. */
function wrongKind(classic: Classic, attack: Attack): string | null {
  if (classic.waitsFor === undefined || classic.waitsForKind !== undefined) return null;
  const { script, liars, replicas } = attack;
  const harms = harmsOf(classic, attack);
  const isHarmful = (changed: readonly Told[]) => harmsOf(classic, { ...attack, script: changed }).join() === harms.join();
  const strays = script.flatMap((lie, index) => {
    if (!liars.includes(lie.from)) return [];
    const inRound = script.filter(({ round }) => round === lie.round);
    const kinds = inRound.filter(({ from }) => !liars.includes(from)).map(({ message }) => message.kind);
    const fits = inRound.some(({ from, to, message }) => from === lie.from && to === lie.to && kinds.includes(message.kind));
    return fits || kinds[0] === undefined ? [] : { lie, index, kind: kinds[0] };
  });
  let mended = script;
  for (const { lie, index, kind } of strays.slice(0, TRIES_MAX)) {
    const others = someMessagesOf(classic, replicas, kind).map((message) => mended.with(index, { ...lie, message }));
    const other = others.find(isHarmful);
    if (other === undefined)
      return `in round ${lie.round}, waitsFor has counted a "${lie.message.kind}" of liar ${lie.from}; to count only "${kind}" there, declare waitsForKind`;
    mended = other;
  }
  return null;
}

/** `waitsForKind` names a kind that no correct replica tells in that round, as if the rounds began with 0. */
function untoldKind(classic: Classic, run: ClassicRun): string | null {
  const truths = run.told.filter(({ from }) => !run.liars.includes(from));
  for (const [round, told] of groupBy(truths, ({ round }) => round)) {
    const awaited = kindAwaited(classic, run, round);
    const kinds = distinct(told.map(({ message }) => message.kind));
    if (awaited === null || kinds.includes(awaited)) continue;
    const others = listed(kinds.map((kind) => `"${kind}"`));
    return `in round ${round}, waitsForKind waits for "${awaited}", but correct replicas tell only ${others}`;
  }
  return null;
}

function someMessagesOf(classic: Classic, replicas: number, kind: string): readonly ClassicMessage[] {
  const some: ClassicMessage[] = [];
  for (const message of possibleMessages(classic, replicas, [], { kind })) if (some.push(message) === TRIES_MAX) break;
  return some;
}
