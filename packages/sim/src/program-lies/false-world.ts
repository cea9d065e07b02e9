import { type Effect, type Input, mostFaulty, type Protocol, type ReplicaId, replicaPrincipal } from "@bft/core";
import { type Effects, secondReplica, withoutMessages } from "@bft/lies";
import { Journal } from "../program/journal.ts";
import { bodyOf, hasEvidence, isEvidence, replaced, withLists, withoutRequestsOf } from "../program/json.ts";
import { type Json, kindOf, type ProgramMessage, type Said, signatureOf } from "../program/lines.ts";
import { programMachine } from "../program/machine.ts";
import { type Program, ProgramError } from "../program/program.ts";
import { knowingNothing } from "./blank.ts";
import { type Deceiver, lie, type ProgramBehaviour } from "./deceiver.ts";
import { aboutAnother, reworded, withNumbers } from "./edits.ts";

/** What a liar makes its copy of the program believe. The program itself is honest. */
interface FalseWorld {
  /** The program believes that it is this replica. */
  readonly self?: number;
  /** The program never hears this client, not even through other replicas. */
  readonly deafTo?: number;
  /** The program never hears another replica, and no timer fires. So it stays in its first view. */
  readonly isAlone?: true;
  /** The program hears messages without their proofs, so it believes that nothing was decided. */
  readonly hearsNoProofs?: true;
  /** The program hears each of its broadcasts again, as if the last f replicas had said the same. */
  readonly hearsEchoes?: true;
}

type Rewrite = (body: Json, liar: Deceiver) => Json;

const deceived = (summary: string, world: FalseWorld, rewrite: Rewrite = (body) => body) =>
  lie(summary, (liar) => inFalseWorld(liar, world, rewrite));
const doubting = (rest: string, rewrite?: Rewrite) =>
  deceived(`believes that nothing was decided, ${rest}`, { hearsNoProofs: true }, rewrite);
const echoing = (rest: string, rewrite?: Rewrite) =>
  deceived(`counts its own votes twice, ${rest}`, { hearsEchoes: true }, rewrite);

export const FALSE_WORLDS = {
  impostor: deceived("believes that it is replica 0", { self: 0 }),
  heir: deceived("believes that it is replica 0, and speaks of the second view", { self: 0 }, (body) =>
    withNumbers(body, (number) => (number === 0 ? 1 : number)),
  ),
  // If the program quotes its own lines, the liar signs them again under the liar's real id.
  usurper: deceived("believes that it is replica 1, and shows what others have said to it", { self: 1 }, (body, liar) =>
    replaced(body, (line) => (isEvidence(line) && line["from"] === 1 ? liar.line(bodyOf(line)) : undefined)),
  ),
  deaf: deceived("does not hear client 1", { deafTo: 1 }),
  dethroned: deceived("does not notice that it is no longer the primary", { isAlone: true }),
  meddler: doubting("and changes what others have proved"),
  stubborn: doubting("although others have proved it", (body, { truth }) => replaced(body, truth)),
  loner: doubting("and asks nobody", (body, { isOwn }) => withLists(body, (lines) => lines.filter(isOwn))),
  echo: doubting("and counts its own word for everybody's", (body, { isOwn }) =>
    withLists(body, (lines) => lines.map((line) => lines.find(isOwn) ?? line)),
  ),
  chooser: doubting("and asks only those who know nothing", (body, { truth }) =>
    withLists(body, (lines) => withoutProof(lines.map((line) => truth(line) ?? line))),
  ),
  forger: doubting("and forges a proof for another request", (body, liar) =>
    withForgery(body, liar, (others, forged) => [forged, ...others]),
  ),
  smuggler: deceived(
    "forges a proof for another request, and shows it after something genuine",
    { hearsNoProofs: true },
    (body, liar) => withForgery(body, liar, (others, forged) => [...withoutProof(others), forged, ...others.filter(hasProof)]),
  ),
  latecomer: deceived("forges a proof for another request, and shows it last", { hearsNoProofs: true }, (body, liar) =>
    withForgery(body, liar, (others, forged) => [...others, forged]),
  ),
  antiquary: deceived(
    "believes that nothing was decided, and proves it with old messages",
    { hearsNoProofs: true, deafTo: 1 },
    (body, liar) => replaced(body, (line) => (isEvidence(line) ? (firstLike(line, liar) ?? liar.truth(line)) : undefined)),
  ),
  juggler: doubting("and shows other messages of those who know better", (body, { truth, genuine }) =>
    replaced(body, (line) => {
      const said = truth(line);
      if (said === undefined || !hasProof(said)) return said;
      return [...genuine.values()].findLast(({ from, body }) => from === said.from && kindOf(body) !== kindOf(said.body));
    }),
  ),
  forgetful: deceived("forgets everything at once", {}),
  echoing: echoing("and has one vote too few in its proofs", (body) => withLists(body, (lines) => lines.filter(isGenuine))),
  ventriloquist: echoing("and forges one vote in its proofs"),
  // In place of an echo, the liar shows what that replica really said.
  collector: echoing("and has a vote for another request in its proofs", (body, liar) =>
    withLists(body, (lines) => lines.map((line) => (isGenuine(line) ? line : (firstLike(line, liar) ?? line)))),
  ),
  // The program has made these proofs itself, so they are right even if its votes name a request by a hash.
  stutterer: echoing("and shows its own vote several times in its proofs", (body, { isOwn }) =>
    withLists(body, (lines) => lines.map((line) => (isGenuine(line) ? line : (lines.find(isOwn) ?? line)))),
  ),
  mimic: echoing("and shows its own vote in other words in its proofs", (body, liar) =>
    withLists(body, (lines) =>
      lines.map((line, index) => (isGenuine(line) ? line : liar.line(reworded(bodyOf(line), index + 1)))),
    ),
  ),
};

function withForgery(body: Json, liar: Deceiver, arrange: (others: readonly Json[], forged: Json) => readonly Json[]): Json {
  return withLists(body, (lines) => {
    const others = lines.filter((line) => !liar.isOwn(line)).map((line) => liar.truth(line) ?? line);
    const proof = bodyOf(others.find(hasProof) ?? null);
    return arrange(others, liar.line(aboutAnother(proof, liar, true) ?? proof));
  });
}

const firstLike = (line: Json, { journal, config }: Deceiver) => journal.firstLike(config.self, line as unknown as Said);
const isGenuine = (line: Json) => isEvidence(line) && signatureOf(line) === line["sig"];
const hasProof = (line: Json) => hasEvidence(bodyOf(line));
const withoutProof = (lines: readonly Json[]) => lines.filter((line) => !hasProof(line));

/** A second copy of the program speaks for the liar. */
function inFalseWorld(liar: Deceiver, world: FalseWorld, rewrite: Rewrite): ProgramBehaviour {
  const { self = liar.config.self, deafTo, isAlone, hearsNoProofs, hearsEchoes } = world;
  const { journal, launch } = liar;
  const start = () => (hearsNoProofs || deafTo !== undefined ? gullible(launch()) : launch());
  const protocol: Protocol<ProgramMessage> = {
    ...liar.protocol,
    replica: (...settings) => programMachine(start(), new Journal(journal.run, journal.blocks), ...settings),
  };
  const config = { ...liar.config, self: self as ReplicaId };
  const second = secondReplica({ protocol, context: { ...liar.context, config } }, "lie: ");
  const withoutProofs = knowingNothing(liar);
  let hasFailed = false;

  /** Null if the program doesn't hear this. */
  function heard(input: Input<ProgramMessage>): Input<ProgramMessage> | null {
    if (input.kind !== "message") return input;
    if (input.signed.kind === "request") return input.signed.message.client === deafTo ? null : input;
    if (isAlone) return null;
    if (input.signed.kind !== "message") return input;
    const truth = input.signed.message.body;
    const unproven = hearsNoProofs ? withoutProofs(truth) : truth;
    const body = deafTo === undefined ? unproven : withoutRequestsOf(`c${deafTo}`, unproven);
    if (body === truth) return input;
    if (body === null) return null;
    const message = { ...input.signed.message, body };
    // Copy the payload, because `lineOf` caches lines by their payload object.
    return { ...input, signed: { ...input.signed, message, payload: input.signed.payload.slice() } };
  }

  function echoOf(effect: Effect<ProgramMessage>): readonly Input<ProgramMessage>[] {
    if (!hearsEchoes || effect.kind !== "broadcast" || effect.signed.kind !== "message") return [];
    const { signed } = effect;
    return liar.others.slice(liar.config.replicas - 1 - mostFaulty(liar.config)).map((from) => {
      const via = replicaPrincipal(from);
      const signature = signed.signature.map((byte) => byte ^ (from + 1));
      const message = { ...signed.message, from };
      return { kind: "message", via, signed: { ...signed, signer: via, message, payload: signed.payload.slice(), signature } };
    });
  }

  function spoken(effect: Effect<ProgramMessage>): Effects<ProgramMessage> {
    if (effect.kind === "reply" || (isAlone && effect.kind === "start-timer")) return [];
    if (effect.kind !== "send" && effect.kind !== "broadcast") return [effect];
    return effect.signed.kind === "message" ? liar.say(liar.receivers(effect), rewrite(effect.signed.message.body, liar)) : [];
  }

  return (input, honest) => {
    if (input.kind === "message") liar.note(input.signed);
    const told = heard(input);
    if (told === null) journal.isDeceived = true;
    if (hasFailed || told === null) return withoutMessages(honest);
    try {
      const said = second(told);
      const echoes = said.flatMap(echoOf);
      return [...withoutMessages(honest), ...[...said, ...second(...echoes)].flatMap(spoken)];
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      // The liar falls silent. The program is not to blame, because its inputs contradict each other.
      hasFailed = true;
      return withoutMessages(honest);
    }
  };
}

function gullible(ask: Program["ask"]): Program["ask"] {
  return (line) => ask(line.replaceAll('"valid":false', '"valid":true'));
}
