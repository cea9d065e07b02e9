import { isObject, type MessageBase, mapFields, PAYLOAD_BYTES_MAX, type ProtocolMessage, range, type Signed } from "@bft/core";
import { Batch, makeBatch } from "@bft/core/pbft";
import {
  askingToJoin,
  boasting,
  both,
  costlyBatch,
  type Excesses,
  FAR_AHEAD,
  FLOOD_MESSAGES,
  type Flood,
  fillerBatch,
  flooding,
  joinBatch,
  justEnough,
  PADDED_MAX,
} from "../excess.ts";
import { type Behaviour, type Effects, hasFired, type Liar, startTimer, withoutMessages } from "../lie.ts";
import { inventorOf } from "./declared.ts";
import { Certificate, isOwn, read, type Said, say, write } from "./said.ts";
import { Speaker } from "./speaker.ts";

export const EXCESSES: Excesses<Liar> = { pad, nest, oversize, flood, join, boast };

/** The most characters of JSON and the most batches that a message can have. */
const BODY_MAX = 1 << 20;
const BATCHES_MAX = 1_000;

/** Pads votes, because a certificate contains each vote as its signer has encoded it. */
function pad(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  const { random, config } = liar;
  const isHidden = random.chance(0.5);
  let left = PADDED_MAX;
  let fillers: readonly Batch[] | null = null;

  /** Either nothing refers to the padding, or it has fields of its own. */
  function padded(vote: ProtocolMessage, batches: readonly Batch[], characters: number): ProtocolMessage {
    if (isHidden) return { ...vote, body: vote.body + " ".repeat(characters), batches: batches.map(({ bytes }) => bytes) };
    const more = { more: batches.map((batch) => ({ batch })), pad: "x".repeat(characters) };
    return write({ ...read(vote, liar.protocol, liar.ports), ...more }, vote);
  }

  return liar.replacing(({ message }, to) => {
    if (left === 0 || !isOwn(message) || !speaker.isVote(message.name) || !random.chance(0.5)) return null;
    left -= 1;
    const bytes = config.batchBytesMax - 200;
    const count = Math.min(BATCHES_MAX, Math.floor((PAYLOAD_BYTES_MAX - BODY_MAX / 4) / (bytes + 300)));
    fillers ??= range(count).map((index) => fillerBatch(liar, bytes, index));
    const least = padded(message, fillers, 0);
    const room = Math.min(PAYLOAD_BYTES_MAX - liar.protocol.codec.encode(least).length, BODY_MAX - least.body.length) - 16;
    return liar.tell(to, padded(message, fillers, Math.max(0, room)));
  });
}

function nest(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  const { random, protocol, ports, config } = liar;

  /** The same certificate, but with a vote of the liar that carries the certificate once more. */
  function deeper(certificate: Certificate): Certificate {
    const { name, payloads, votes } = certificate.proof;
    const decoded = protocol.codec.decode(payloads[0] as Uint8Array);
    if (!decoded.ok || !isOwn(decoded.message)) return certificate;
    const vote = { ...read(decoded.message, protocol, ports), [name]: certificate };
    const { payload, signature } = liar.sign(write(vote, decoded.message));
    const others = votes.filter(({ signer }) => signer !== config.self).slice(0, votes.length - 1);
    const own = { signer: config.self, payload: payloads.length, signature };
    return new Certificate({ name, payloads: [...payloads, payload], votes: [...others, own] }, certificate.common);
  }

  /** Changes the requests in the batches below the outermost fields, and keeps their signatures. */
  function forged(truth: Said): Said | null {
    const [batch] = Object.values(truth).flatMap((value) => (value instanceof Batch ? [] : batchesIn(value)));
    const requests = batch?.requests.map((claim) => {
      const message = { ...claim.message, operations: ["set forged 1"] };
      return { ...claim, message, payload: protocol.codec.encode(message) };
    });
    if (batch === undefined || requests === undefined || requests.length === 0) return null;
    const other = makeBatch(requests, ports);
    const replaced = (value: unknown): unknown => {
      if (value instanceof Batch) return value === batch ? other : value;
      if (Array.isArray(value)) return value.map(replaced);
      if (isObject(value)) return value instanceof Certificate ? value : mapFields(value, replaced);
      return value === batch.digest ? other.digest : value;
    };
    return speaker.insisting(truth, replaced(truth) as Said);
  }

  return speaker.saying((truth) => {
    const known = speaker.certificates.findLast(({ proof }) => proof.name in speaker.rules && !(proof.name in truth));
    if (known === undefined || !speaker.isVote(truth.kind)) {
      const lie = forged(truth);
      return lie && say(lie);
    }
    return random.chance(0.5) ? say({ ...truth, [known.proof.name]: random.chance(0.7) ? deeper(known) : known }) : null;
  });
}

function batchesIn(value: unknown): readonly Batch[] {
  if (value instanceof Batch) return [value];
  return typeof value !== "object" || value === null || value instanceof Certificate
    ? []
    : Object.values(value).flatMap(batchesIn);
}

/** A replica might keep only the latest of such large messages. So the liar repeats them a few times. */
const OVERSIZE_TIMER = "lie: oversize";
const REPEATS = 2;

/** Lets just enough replicas lock the batches, so that the next leader must propose them again. */
function oversize(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  const { random, config } = liar;
  const seq = speaker.word("seq");
  let told: Effects | null = null;
  let repeats = REPEATS;

  function huge(truth: Said, like: ProtocolMessage): readonly Said[] {
    const withBatch = (bytes: number) => speaker.changed(truth, { batch: fillerBatch(liar, bytes, 0) });
    const nearly = PAYLOAD_BYTES_MAX - 50_000;
    const room = PAYLOAD_BYTES_MAX - liar.protocol.codec.encode(write(withBatch(nearly), like)).length - 16;
    const proposal = withBatch(nearly + room);
    return [...speaker.votesFor(proposal).slice(0, 1), proposal];
  }

  const many = (truth: Said) =>
    range(Math.min(2 * config.checkpointInterval, 32)).map((index) =>
      speaker.changed(truth, { [seq]: Number(truth[seq]) + index, batch: fillerBatch(liar, config.batchBytesMax - 200, index) }),
    );

  const listening = speaker.saying(() => null);
  const lie = liar.replacing(({ message }) => {
    const truth = isOwn(message) && message.name === speaker.proposalName ? read(message, liar.protocol, liar.ports) : null;
    // The liar first waits for votes, as models for its own.
    if (told !== null || truth === null || !("batch" in truth) || speaker.votesFor(truth).length === 0) return told && [];
    const said = random.chance(0.5) ? huge(truth, message as ProtocolMessage) : many(truth);
    told = liar.send(justEnough(liar), ...said.map((each) => liar.sign(write(each, message as ProtocolMessage))));
    return [...told, startTimer(OVERSIZE_TIMER, 1 + random.below(config.viewChangeTimeoutMs / 8))];
  });
  return (input, honest) => {
    if (told === null) return lie(input, listening(input, honest));
    if (!hasFired(input, OVERSIZE_TIMER) || repeats-- === 0) return withoutMessages(honest);
    return [...told, startTimer(OVERSIZE_TIMER, 1 + random.below(config.viewChangeTimeoutMs / 8))];
  };
}

/** Besides cheap messages, floods can consist of a few that each carry thousands of validly signed requests. */
function flood(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  let batches = 0;
  const costly = (like: ProtocolMessage): Flood => {
    const truth = read(like, liar.protocol, liar.ports);
    const requests = Math.min(liar.config.batchOperationsMax, Math.floor(liar.config.batchBytesMax / 130));
    const more = () =>
      range(Math.min(BATCHES_MAX, Math.ceil(2_000 / requests))).map(() => ({ batch: costlyBatch(liar, requests, batches++) }));
    const messages = range(16).map(() => liar.sign(write({ ...truth, more: more() }, like)));
    return { messages, count: messages.length };
  };
  const table = liar.protocol.plain?.table ?? null;
  /** A replica might answer each of a few different questions, and log each answer. */
  const declared = (like: ProtocolMessage): Flood | null => {
    if (table === null) return null;
    const [inventor, kind] = [inventorOf(liar, table), liar.random.pick([...table.keys()])];
    const messages = range(8)
      .flatMap(() => inventor.message(kind) ?? [])
      .map((said) => liar.sign(write(said, like)));
    return messages.length === 0 ? null : { messages, count: FLOOD_MESSAGES };
  };
  const invent = (recent: readonly Signed[]) => {
    const like = recent.map(({ message }) => message).findLast(isOwn);
    return like === undefined ? null : liar.random.pick([costly, declared, declared, () => null])(like);
  };
  return both(
    speaker.saying(() => null),
    flooding(liar, invent),
  );
}

const JOIN_TIMER = "lie: propose a join";
/** The liar gives up if this many attempts in a row begin no epoch. */
const ATTEMPTS_MAX = 24;
/** Several epochs can begin between two status reports. */
const EPOCHS_AHEAD = 6;

/**
 * Each epoch begins like the one before. So the liar repeats its proposal in each, with a new request to join.
 * Its own replica lacks these batches and falls behind, so it counts the epochs by what the others have executed.
 */
function join(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  const seq = speaker.word("seq");
  const isLast = liar.random.chance(0.1);
  let model: Readonly<{ truth: Said; like: ProtocolMessage }> | null = null;
  /** How many batches the others have executed since `model`. */
  let executed = 0;
  let attempts = 0;

  function propose(joins: number): Effects {
    if (model === null) return [];
    const { truth, like } = model;
    const epoch = like.epoch + joins;
    const changes = { [seq]: Number(truth[seq]) + joins, batch: joinBatch(liar, epoch, isLast) };
    return liar.tell(liar.others, write(speaker.changed(truth, changes), { ...like, epoch }));
  }

  const again = startTimer(JOIN_TIMER, liar.config.viewChangeTimeoutMs / 16);
  const instead = liar.replacing(({ message }) => {
    if (!isOwn(message) || message.name !== speaker.proposalName) return null;
    if (attempts > 0) return [];
    model = { truth: read(message, liar.protocol, liar.ports), like: message };
    executed = 0;
    // A proposal with certificates is valid only in their epoch.
    attempts = message.certificates.length === 0 ? ATTEMPTS_MAX : 0;
    return [...propose(0), again];
  });

  function noteProgress(status: MessageBase): void {
    const since = "executed" in status ? Number(status.executed) - Number(model?.truth[seq]) + 1 : 0;
    if (attempts === 0 || !(since > executed)) return;
    // If more batches were decided than the liar has proposed, other leaders have had their turn.
    attempts = since - executed > EPOCHS_AHEAD ? 0 : ATTEMPTS_MAX;
    executed = since;
  }

  const proposing: Behaviour = (input, honest) => {
    if (input.kind === "message") noteProgress(input.signed.message);
    if (!hasFired(input, JOIN_TIMER) || attempts === 0) return instead(input, honest);
    attempts -= 1;
    return [...instead(input, honest), ...range(EPOCHS_AHEAD, executed).flatMap(propose), again];
  };
  return both(
    both(
      speaker.saying(() => null),
      proposing,
    ),
    askingToJoin(liar),
  );
}

/** A status takes back the word that the liar is about to stop. */
function boast(liar: Liar): Behaviour {
  const { proposalName } = Speaker.of(liar);
  const [proposes, isAhead] = [liar.random.chance(0.5), liar.random.chance(0.5)];
  return boasting(
    liar,
    (message) => proposes && isOwn(message) && message.name === proposalName,
    (status) => [{ kind: "leaving" }, isAhead ? { ...status, executed: FAR_AHEAD } : status],
  );
}
