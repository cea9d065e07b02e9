import { type Effect, type Input, type Protocol, type ReplicaId, replicaPrincipal } from "@bft/core";
import { type Effects, withoutMessages } from "../../byzantine/lie.js";
import { secondReplica } from "../../byzantine/twin.js";
import { Journal } from "../journal.js";
import { type Json, kindOf, type MessageLine, type ProgramMessage, type Said, sayingOf, signatureOf } from "../lines.js";
import { programMachine } from "../machine.js";
import { type Program, ProgramError } from "../program.js";
import type { Deceiver, ProgramBehaviour } from "./deceiver.js";
import { aboutAnother, withNumbers } from "./edits.js";
import { bodyOf, hasEvidence, isEvidence, replaced, withLists, withoutEvidence } from "./json.js";

/** What a liar makes its copy of the program believe. The program itself is honest. */
export interface FalseWorld {
  /** The program believes that it is this replica. */
  readonly self?: ReplicaId;
  /** The program never hears this client. */
  readonly deafTo?: number;
  /** The program never hears another replica, and no timer fires. So it stays in its first view. */
  readonly isAlone?: true;
  /** The program believes that it is replica `self`. If it quotes its own lines, the liar signs them again under the liar's real id. */
  readonly signsItself?: true;
  /** The liar's messages name the second view instead of the first one. */
  readonly isEarly?: true;
  /**
   * The program hears messages without their proofs, so it believes that nothing was decided.
   * When the program shows other replicas' lines as its own proof, the liar sends these lines in their place:
   * - `believed`: the lines as the program heard them
   * - `genuine`: the real lines
   * - `own`, `repeated`: only its own line, once or in every place
   * - `chosen`: only lines without a proof
   * - `forged`, `smuggled`, `appended`: the real lines, and a forgery for another request, which comes first, in between or last
   * - `old`: each sender's first line of the same kind
   * - `other`: for senders that have a proof, their latest line of another kind
   */
  readonly proofs?: "believed" | "genuine" | "own" | "repeated" | "chosen" | "forged" | "smuggled" | "appended" | "old" | "other";
  /**
   * The program hears each of its broadcasts again, as if the last f replicas had said the same.
   * If the program puts such an echo into a proof, the liar omits it, sends it as a forgery, or sends what that replica really said.
   */
  readonly echo?: "nothing" | "forged" | "genuine";
}

/** A second copy of the program speaks for the liar. */
export function inFalseWorld(liar: Deceiver, world: FalseWorld): ProgramBehaviour {
  const { self = liar.config.self, deafTo, isAlone, signsItself, isEarly, proofs, echo } = world;
  const { journal, launch } = liar;
  const start = () => (proofs === undefined ? launch() : gullible(launch()));
  const protocol: Protocol<ProgramMessage> = {
    ...liar.protocol,
    replica: (...settings) => programMachine(start(), new Journal(journal.seed, journal.quorums), ...settings),
  };
  const second = secondReplica({ protocol, context: { ...liar.context, config: { ...liar.config, self } } }, "lie: ");
  /** The lines that other replicas really sent, by signature. */
  const genuine = new Map<Json, MessageLine>();
  let hasFailed = false;

  function heard(input: Input<ProgramMessage>): Input<ProgramMessage> {
    if (proofs === undefined || input.kind !== "message" || input.signed.kind !== "message") return input;
    const line = sayingOf(input.signed);
    genuine.set(line.sig, line);
    const message: Said = { ...input.signed.message, body: withoutEvidence(line.body) };
    // Copy the payload, because `lineOf` caches lines by their payload object.
    return { ...input, signed: { ...input.signed, message, payload: input.signed.payload.slice() } };
  }

  function firstLike(line: Json): Json | undefined {
    const old = journal.firstOfSameKindAndSender(self, line as unknown as Said);
    return old && sayingOf(old);
  }

  function latestUnlike({ from, body }: MessageLine): Json | undefined {
    return [...genuine.values()].findLast((line) => line.from === from && kindOf(line.body) !== kindOf(body));
  }

  function withoutEcho(line: Json): readonly Json[] {
    if (isEvidence(line) && signatureOf(line) === line["sig"]) return [line];
    return echo === "genuine" ? [firstLike(line) ?? line] : [];
  }

  function shown(body: Json): Json {
    const own = (line: Json) => isEvidence(line) && line["from"] === self;
    const truth = (line: Json) => (isEvidence(line) ? genuine.get(line["sig"] ?? null) : undefined);
    if (signsItself) return replaced(body, (line) => (own(line) ? liar.line(bodyOf(line)) : undefined));
    if (isEarly) return withNumbers(body, (number) => (number === 0 ? 1 : number));
    if (echo !== undefined) return echo === "forged" ? body : withLists(body, (lines) => lines.flatMap(withoutEcho));
    switch (proofs) {
      case "genuine":
        return replaced(body, truth);
      case "own":
        return withLists(body, (lines) => lines.filter(own));
      case "repeated":
        return withLists(body, (lines) => lines.map((line) => lines.find(own) ?? line));
      case "old":
        return replaced(body, (line) => (isEvidence(line) ? (firstLike(line) ?? truth(line)) : undefined));
      case "other":
        return replaced(body, (line) => {
          const said = truth(line);
          return said && hasProof(said) ? latestUnlike(said) : said;
        });
      case "chosen":
        return withLists(body, (lines) => lines.map((line) => truth(line) ?? line).filter((line) => !hasProof(line)));
      case "forged":
      case "smuggled":
      case "appended":
        return withLists(body, (lines) => {
          const others = lines.filter((line) => !own(line)).map((line) => truth(line) ?? line);
          const proof = bodyOf(others.find(hasProof) ?? null);
          const forged = liar.line(aboutAnother(proof, liar, true) ?? proof);
          if (proofs === "forged") return [forged, ...others];
          if (proofs === "appended") return [...others, forged];
          return [...others.filter((line) => !hasProof(line)), forged, ...others.filter(hasProof)];
        });
      default:
        return body;
    }
  }

  function echoOf(effect: Effect<ProgramMessage>): readonly Input<ProgramMessage>[] {
    if (echo === undefined || effect.kind !== "broadcast" || effect.signed.kind !== "message") return [];
    const { signed } = effect;
    const { replicas, faults } = liar.config;
    return liar.others.slice(replicas - 1 - faults).map((from) => {
      const via = replicaPrincipal(from);
      const signature = signed.signature.map((byte) => byte ^ (from + 1));
      const message = { ...signed.message, from };
      return { kind: "message", via, signed: { ...signed, signer: via, message, payload: signed.payload.slice(), signature } };
    });
  }

  function spoken(effect: Effect<ProgramMessage>): Effects<ProgramMessage> {
    if (effect.kind === "reply" || (isAlone && effect.kind === "start-timer")) return [];
    if (effect.kind !== "send" && effect.kind !== "broadcast") return [effect];
    return effect.signed.kind === "message" ? liar.say(liar.receivers(effect), shown(effect.signed.message.body)) : [];
  }

  return (input, honest) => {
    if (input.kind === "message") liar.note(input.signed);
    const isUnheard =
      input.kind === "message" && (input.signed.kind === "request" ? input.signed.message.client === deafTo : isAlone === true);
    if (isUnheard) journal.isDeceived = true;
    if (hasFailed || isUnheard) return withoutMessages(honest);
    try {
      const said = second(heard(input));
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

function hasProof(line: Json): boolean {
  return hasEvidence(bodyOf(line));
}

/** Marks every forged line as valid before the program reads it. */
function gullible(ask: Program["ask"]): Program["ask"] {
  return (line) => ask(line.replaceAll('"valid":false', '"valid":true'));
}
