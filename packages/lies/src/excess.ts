import {
  type Claimed,
  INTEGER_MAX,
  joinerId,
  type MessageBase,
  mostVoters,
  PAYLOAD_BYTES_MAX,
  type ReplicaId,
  type Request,
  range,
  type SessionId,
  type Signed,
  type Timestamp,
  WIRE_LIMITS,
} from "@bft/core";
import { type Batch, claimOf, makeBatch } from "@bft/core/pbft";
import { type Behaviour, type Effects, firstTimeCheck, hasFired, inGroup, type Liar, type Lie, startTimer } from "./lie.ts";

// These lies say little that is false. They make correct replicas store, send, compute or wait too much.
export const EXCESS = "sizes and floods";

/** How a protocol's liar tells these lies. What is missing is told in a way that suits every protocol. */
export interface Excesses<L> {
  readonly pad?: (liar: L) => Behaviour;
  readonly flood?: (liar: L) => Behaviour;
  readonly join?: (liar: L) => Behaviour;
  readonly nest?: (liar: L) => Behaviour;
  readonly oversize?: (liar: L) => Behaviour;
  readonly boast?: (liar: L) => Behaviour;
}

const TEXTS = {
  pad: {
    summary: "pads some of its messages until they just fit into a frame",
    holds: "correct replicas neither keep the padding nor pass it on, so their own messages still fit",
  },
  nest: {
    summary: "hides things deep in its messages: certificates inside the votes of certificates, and forged requests",
    holds: "replicas check every level, and accept only what they can show to others",
  },
  oversize: {
    summary: "as leader proposes one huge batch, or as many large ones as the others take, and then falls silent",
    holds: "the next leader takes over, because all that it must repeat fits into its messages",
  },
  flood: {
    summary: "sends one replica many thousands of valid messages at once, from time to time",
    holds: "each sender has a budget, so the replica checks and logs only a part of them",
  },
  join: {
    summary: "asks again and again to join as if it had lost its disk; as leader, it proposes nothing else",
    holds: "each join hands the lead to the next replica, and a replica can join only once in a number of batches",
  },
  boast: {
    summary: "hides its proposals from some, never votes, and keeps saying that it is far ahead or about to stop",
    holds: "nobody waits for a replica because of its word alone, and its word restarts no timer",
  },
} as const;

/** The names of these lies. Random plans use them only in the scene `excess`. */
export const EXCESS_NAMES: readonly string[] = Object.keys(TEXTS);

/** @param seat the replica that leads first */
export function excessLies(own: Excesses<Liar>, seat: 0 | 1 = 0): readonly Lie[] {
  const all = { pad: padAttachments, flood: (liar: Liar) => flooding(liar), join: askingToJoin, ...own };
  const lies = Object.entries(all).map(([name, create]) => [name, { ...TEXTS[name as keyof typeof TEXTS], create }] as const);
  return inGroup(EXCESS, Object.fromEntries(lies), { share: 0, seat });
}

/** Each padded message takes long to simulate, and one is enough to do harm. */
export const PADDED_MAX = 3;

/** Adds an attachment, which no signature covers. */
function padAttachments(liar: Liar): Behaviour {
  const isNew = firstTimeCheck(64);
  let left = PADDED_MAX;
  return liar.replacing((signed, to) => {
    if (left === 0 || signed.attachment !== null || !liar.random.chance(0.3) || !isNew(signed.kind)) return null;
    left -= 1;
    const room = liar.random.pick([PAYLOAD_BYTES_MAX - signed.payload.length, liar.config.batchBytesMax]);
    return liar.send(to, { ...signed, attachment: new Uint8Array(room) });
  });
}

const FLOOD_TIMER = "lie: flood";
export const FLOOD_MESSAGES = 16_000;
const RECENT_MAX = 16;

/**
 * Repeats some messages in turn. The pauses between floods grow, so that long runs stay quick.
 * @param invent returns other messages than the liar's recent ones, and how many of them make a flood
 */
export function flooding(liar: Liar, invent: (recent: readonly Signed[]) => Flood | null = () => null): Behaviour {
  const { random, others } = liar;
  let recent: readonly Signed[] = [];
  let pauseMs = 0;
  return (input, honest) => {
    const own = honest.flatMap((effect) => (effect.kind === "reply" ? [] : (liar.own(effect) ?? [])));
    if (own.length > 0) recent = [...recent, ...own].slice(-RECENT_MAX);
    const isDue = hasFired(input, FLOOD_TIMER);
    if (!isDue && pauseMs > 0 && input.kind !== "start") return honest;
    pauseMs = pauseMs === 0 ? 200 + random.below(800) : 3 * pauseMs;
    const effects = [...honest, startTimer(FLOOD_TIMER, pauseMs)];
    if (!isDue || recent.length === 0) return effects;
    const { messages, count } = invent(recent) ?? { messages: [random.pick(recent)], count: FLOOD_MESSAGES };
    const to = random.pick(others);
    return effects.concat(range(count).flatMap((index) => liar.send([to], messages[index % messages.length] as Signed)));
  };
}

export interface Flood {
  readonly messages: readonly Signed[];
  readonly count: number;
}

/** A replica can sign only one kind of request: that to join again. */
function joinRequest(liar: Liar, after: number, timestamp: number, operations: readonly string[] = ["join"]): Signed<Request> {
  const place = { client: joinerId(liar.config.self), session: 1 as SessionId, after: after as Timestamp, previous: null };
  const times = { timestamp: timestamp as Timestamp, oldest: timestamp as Timestamp };
  return liar.sign<MessageBase>({
    kind: "request",
    ...place,
    ...times,
    operations,
    readOnly: false,
    repliers: null,
  } as Request) as Signed<Request>;
}

function batchOf(liar: Liar, requests: readonly Signed<Request>[]): Batch {
  return makeBatch(requests.map(claimOf) as Claimed<Request>[], liar.ports);
}

/** A request with this `after` never executes. */
const NEVER = 2 ** 41;

/**
 * A batch of about this size, with one request that is validly signed but never executes. `variant` changes its digest.
 */
export function fillerBatch(liar: Liar, bytes: number, variant: number): Batch {
  const { operationLengthMax: length } = WIRE_LIMITS;
  const operations = range(Math.ceil(bytes / length)).map((index) => "x".repeat(Math.min(length, bytes - index * length)));
  return batchOf(liar, [joinRequest(liar, NEVER, NEVER + 1 + variant, operations)]);
}

/** A batch of this many small requests, each with a valid signature of its own. */
export function costlyBatch(liar: Liar, requests: number, variant: number): Batch {
  return batchOf(
    liar,
    range(requests, NEVER + 1 + variant * requests).map((timestamp) => joinRequest(liar, NEVER, timestamp)),
  );
}

/**
 * The batch with which the liar joins in this epoch. Now and then, it uses up all its timestamps.
 * All its joins have one session, so `after` counts only for the first, whoever has begun the earlier epochs.
 */
export function joinBatch(liar: Liar, epoch: number, isLast = false): Batch {
  return batchOf(liar, [isLast ? joinRequest(liar, INTEGER_MAX - 1, INTEGER_MAX) : joinRequest(liar, 0, epoch + 1)]);
}

const JOIN_TIMER = "lie: join";

/** Sends all replicas requests to join. The liar can't see its last timestamp, so it tries those that are possible. */
export function askingToJoin(liar: Liar): Behaviour {
  let epochs = 0;
  let isAsking = false;
  return (input, honest) => {
    epochs += honest.filter(({ kind }) => kind === "epoch-began").length;
    if (isAsking && input.kind !== "start" && !hasFired(input, JOIN_TIMER)) return honest;
    isAsking = true;
    const after = liar.random.chance(0.5) ? epochs : liar.random.below(epochs + 1);
    const asking: Effects = liar.send(liar.others, joinRequest(liar, after, after + 1));
    return [...honest, ...asking, startTimer(JOIN_TIMER, liar.config.statusIntervalMs)];
  };
}

const BOAST_TIMER = "lie: boast";
const BOAST_EVERY_MS = 40;
export const FAR_AHEAD = 1_000_000;

/**
 * Sends nothing but some proposals, and what `boasts` makes of its latest status.
 * @param isProposal true for the messages that only just enough replicas get
 */
export function boasting(
  liar: Liar,
  isProposal: (message: MessageBase) => boolean,
  boasts: (status: MessageBase) => readonly MessageBase[],
): Behaviour {
  const chosen = justEnough(liar);
  let latest: readonly Signed[] | null = null;
  let isTimed = false;
  const quiet = liar.replacing((signed, to) => {
    if (signed.kind === "status") latest = boasts(signed.message).map((message) => liar.sign(message));
    return isProposal(signed.message) ? liar.sendWithin(chosen, to, signed) : [];
  });
  return (input, honest) => {
    const effects = quiet(input, honest);
    if (isTimed && input.kind !== "start" && !hasFired(input, BOAST_TIMER)) return effects;
    isTimed = true;
    return [...effects, ...liar.send(liar.others, ...(latest ?? [])), startTimer(BOAST_TIMER, BOAST_EVERY_MS)];
  };
}

/** Tells `second` about the effects that `first` has left. */
export function both<M extends MessageBase>(first: Behaviour<M>, second: Behaviour<M>): Behaviour<M> {
  return (input, honest) => second(input, first(input, honest));
}

/** Enough replicas for a certificate, if the liar votes too, but too few to decide without it. */
export function justEnough(liar: Liar): readonly ReplicaId[] {
  return liar.random.sample(liar.others, mostVoters(liar.quorums, liar.quorums.quorum) - 1);
}
