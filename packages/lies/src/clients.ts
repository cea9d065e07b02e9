import {
  type ClientEffect,
  type ClientId,
  type ClientInput,
  clientCodec,
  clientPrincipal,
  getOrCreate,
  INTEGER_MAX,
  LatestMap,
  NO_OPERATION,
  type ReplicaId,
  type Request,
  range,
  type Signed,
  sameItems,
  type Timestamp,
  WIRE_LIMITS,
} from "@bft/core";
import { signAs } from "./base/keys.ts";
import { type BehaviourInfo, hasFired, type LiarContext, type Lies, replicaIds, startTimer } from "./lie.ts";

type ClientEffects = readonly ClientEffect[];

export type ClientBehaviour = (input: ClientInput, honest: ClientEffects) => ClientEffects;

export interface ClientLiarContext extends Pick<LiarContext, "ports" | "random"> {
  readonly self: ClientId;
  readonly replicas: number;
  /** Maximum number of outstanding requests. */
  readonly window: number;
}

const { sessionLengthMax } = WIRE_LIMITS;

/** The lie of somebody who has stolen a client's key. Random plans revoke that key. */
export const THIEF = "use-up-timestamps";
/** Random plans with this lie also take backups. */
export const NO_OPS = "no-ops";
/** Random plans use these lies only in the scene `excess`. */
export const CLIENT_EXCESSES: readonly string[] = [THIEF, NO_OPS];
/** These lies aim at time. Random plans use them only if an option names them. */
export const CLIENT_DELAYS: readonly string[] = ["accomplice", "tell-few", "broken-chain"];

const CLIENT_LIES: Lies<(context: ClientLiarContext) => ClientBehaviour> = {
  "same-timestamp": {
    summary: "signs two requests under one timestamp and sends them to different replicas",
    holds: "only one of the two executes, the same one on every replica, and other clients are not affected",
    create(context) {
      const secondRequests = new LatestMap<number, Signed<Request>>(2 * context.window);
      let earlier: readonly string[] = [];
      return sendingVersions(context, (truth, to) => {
        const { timestamp, operations } = truth.message;
        const second = getOrCreate(secondRequests, timestamp, () => {
          const isOther = earlier.length > 0 && !sameItems(earlier, operations);
          const others = isOther ? earlier : [...operations, ...operations];
          earlier = operations;
          return signRequest(context, { ...truth.message, operations: others });
        });
        return (to + timestamp) % 2 === 0 ? truth : second;
      });
    },
  },
  "split-request": {
    summary: "sends replicas different versions of a request: the original, its operations twice, a broken signature, or a read",
    holds: "each timestamp executes at most once, the same on every replica, and no primary is deposed for it",
    create: (context) =>
      sendingVersions(context, (truth, to) => {
        const { operations, readOnly, timestamp } = truth.message;
        const version = (to + timestamp) % 4;
        if (version === 0) return signRequest(context, { ...truth.message, operations: [...operations, ...operations] });
        if (version === 1) return broken(truth);
        return version === 2 ? signRequest(context, { ...truth.message, readOnly: !readOnly }) : truth;
      }),
  },
  "backwards-timestamps": {
    summary: "uses a lower timestamp for each request than for the one before",
    holds: "each timestamp executes at most once, the same on every replica; the client harms only itself",
    // Breaks the rule that each timestamp must be higher than the previous one (§4.1).
    create: (context) => withTimestamps(context, ({ after, timestamp }) => after + sessionLengthMax / 2 - (timestamp - after)),
  },
  "maximal-timestamps": {
    summary: "uses the highest timestamps of a session, 2^40 after the last one, again and again",
    holds: "each timestamp executes at most once, the same on every replica; the client harms only itself",
    // Soon, no higher timestamp is left for the client's next request (§4.1).
    create: (context) =>
      withTimestamps(context, ({ after, timestamp }) => after + sessionLengthMax - (timestamp % (context.window + 1))),
  },
  [THIEF]: {
    summary: "begins a session, and then jumps to the last timestamps that there are, or close to them",
    holds: "after its key is revoked, the next owner of the identity gets answers",
    create(context) {
      const last = context.random.pick([INTEGER_MAX, INTEGER_MAX, INTEGER_MAX - 1_000, 2 ** 52 + 1, 2 ** 52 - 1]);
      let hasBegun = false;
      const jump = altering(({ message }) => {
        const [after, timestamp] = [last - 1, last] as [Timestamp, Timestamp];
        return signRequest(context, { ...message, after, timestamp, previous: null, oldest: timestamp, readOnly: false });
      });
      return (input, honest) => {
        hasBegun ||= honest.some(({ kind }) => kind === "accepted");
        return hasBegun ? jump(input, honest) : honest;
      };
    },
  },
  [NO_OPS]: {
    summary: "sends only the no-ops with which a backup begins",
    holds: "replicas hold a state for each client, so a backup of another client still finds its own",
    create: (context) =>
      altering(({ message }) => signRequest(context, { ...message, operations: [NO_OPERATION], readOnly: false })),
  },
  "replay-requests": {
    summary: "resends its old requests to random replicas",
    holds: "replicas answer executed requests from the client table, and never execute them again",
    create({ replicas, random }) {
      const old = new LatestMap<number, Signed<Request>>(64);
      return (_input, honest) =>
        honest.flatMap((effect) => {
          if (!sendsRequest(effect)) return [effect];
          const again = random.sample([...old.values()], 3);
          old.set(effect.signed.message.timestamp, effect.signed);
          return [effect, ...again.flatMap((signed) => send([random.below(replicas) as ReplicaId], signed))];
        });
    },
  },
  "bad-signatures": {
    summary: "sends requests with invalid signatures",
    holds: "replicas neither execute nor relay them, and depose no primary because of them",
    create: () => altering(broken),
  },
  accomplice: {
    summary: "sends useless requests that compete with those of others: many to all replicas, or one to each in turn",
    holds: "even with a lying primary, other clients wait no longer than the bound that follows from f and the timeout",
    create: accomplice,
  },
  "tell-few": {
    summary: "keeps sending requests to only some of the replicas",
    holds: "replicas relay a waiting request to the leader, so no view fails, and no timeout grows",
    create: tellFew,
  },
  "broken-chain": {
    summary: "sends a chain of requests that must execute in order; the first comes late, and only to some replicas",
    holds: "replicas relay the requests that the leader has discarded as too early, so no correct leader is replaced",
    create: brokenChain,
  },
};

export const CLIENT_BEHAVIOURS: readonly BehaviourInfo[] = Object.entries(CLIENT_LIES).map(([name, { summary, holds }]) => {
  return { name, group: "clients", summary, holds };
});

export function createClientBehaviour(name: string, context: ClientLiarContext): ClientBehaviour {
  const lie = new Map(Object.entries(CLIENT_LIES)).get(name);
  if (lie !== undefined) return lie.create(context);
  const names = Object.keys(CLIENT_LIES).join(", ");
  throw new RangeError(`unknown client behaviour "${name.slice(0, 40)}"; available behaviours: ${names}`);
}

function signRequest({ self, ports }: ClientLiarContext, message: Request): Signed<Request> {
  return signAs(clientPrincipal(self), ports, message, clientCodec.encode(message));
}

function broken(truth: Signed<Request>): Signed<Request> {
  return { ...truth, signature: truth.signature.map((byte, index) => (index === 0 ? byte ^ 1 : byte)) };
}

function send(to: readonly ReplicaId[], signed: Signed<Request>): ClientEffects {
  return to.map((replica) => ({ kind: "send", to: replica, signed }));
}

function sendsRequest(effect: ClientEffect): effect is ClientEffect & { kind: "send"; signed: Signed<Request> } {
  return effect.kind === "send" && effect.signed.kind === "request";
}

/** For a repeated request, `lie` must return the same replacement. */
function altering(lie: (truth: Signed<Request>) => Signed<Request>): ClientBehaviour {
  return (_input, honest) => honest.map((effect) => (sendsRequest(effect) ? { ...effect, signed: lie(effect.signed) } : effect));
}

function withTimestamps(context: ClientLiarContext, odd: (truth: Request) => number): ClientBehaviour {
  return altering(({ message }) => signRequest(context, { ...message, timestamp: odd(message) as Timestamp }));
}

/** For the same request and replica, `version` must always return the same. */
function sendingVersions(
  { replicas }: ClientLiarContext,
  version: (truth: Signed<Request>, to: ReplicaId) => Signed<Request>,
): ClientBehaviour {
  return (_input, honest) => {
    const isNew = honest.some(({ kind }) => kind === "submitted");
    const first = honest.find(sendsRequest);
    return honest.flatMap((effect) => {
      if (!sendsRequest(effect)) return [effect];
      if (isNew && effect !== first) return [];
      return (isNew ? replicaIds(replicas) : [effect.to]).flatMap((to) => send([to], version(effect.signed, to)));
    });
  };
}

const TIMER = "lie: requests";
/** This pause is so short that every replica always has a useless request pending. */
const TURN_MS = 240;
/** The useless requests must end, because a replica might not catch up while the cluster is busy. */
const REQUESTS_MAX = 400;

/**
 * A backup runs a timer only for its oldest request.
 * So while a useless request is the oldest, the primary can ignore other clients.
 */
function accomplice(context: ClientLiarContext): ClientBehaviour {
  const { random, replicas, window } = context;
  const floods = random.chance(0.5);
  const delayMs = floods ? random.pick([400, 1_600]) : TURN_MS;
  const outstanding = new Set<number>();
  /** The honest client's first request, which identifies the session. */
  let first: Request | null = null;
  let sent = 0;

  const next = (model: Request): ClientEffects => {
    const to = floods ? replicaIds(replicas) : [(sent % replicas) as ReplicaId];
    const timestamp = (model.after + ++sent) as Timestamp;
    outstanding.add(timestamp);
    const oldest = Math.min(...outstanding) as Timestamp;
    return send(to, signRequest(context, { ...model, timestamp, previous: null, oldest, repliers: null }));
  };

  return (input, honest) => {
    if (input.kind === "message" && input.signed.kind === "reply") outstanding.delete(input.signed.message.timestamp);
    const effects: ClientEffect[] = honest.filter((effect) => !sendsRequest(effect));
    const isTurn = first === null || hasFired(input, TIMER);
    first ??= honest.find(sendsRequest)?.signed.message ?? null;
    if (first === null || !isTurn) return effects;
    const oldest = Math.min(...outstanding, first.after + sent + 1) - first.after;
    const last = Math.min(oldest + window - 1, REQUESTS_MAX, floods ? REQUESTS_MAX : sent + 1);
    while (sent < last) effects.push(...next(first));
    return [...effects, startTimer(TIMER, delayMs)];
  };
}

type Place = Readonly<{ timestamp: number; previous: number | null }>;
type Signer = (place: Place) => Signed<Request>;

/**
 * Drops the honest client's requests, and sends what `turn` makes of the first one, at once and whenever `TIMER` fires.
 * `turn` counts timestamps from the beginning of the session. `hasReply` says whether any has come since the last turn.
 */
function inTurns(context: ClientLiarContext, turn: (sign: Signer, hasReply: boolean) => ClientEffects): ClientBehaviour {
  let first: Request | null = null;
  let hasReply = false;
  return (input, honest) => {
    hasReply ||= input.kind === "message";
    const isTurn = first === null || hasFired(input, TIMER);
    first ??= honest.find(sendsRequest)?.signed.message ?? null;
    const model = first;
    const effects = honest.filter((effect) => !sendsRequest(effect));
    if (model === null || !isTurn) return effects;
    const at = (count: number) => (model.timestamp + count) as Timestamp;
    const sign: Signer = ({ timestamp, previous }) =>
      signRequest(context, {
        ...model,
        timestamp: at(timestamp),
        previous: previous === null ? null : at(previous),
        readOnly: false,
        repliers: null,
      });
    const sent = turn(sign, hasReply);
    hasReply = false;
    return [...effects, ...sent];
  };
}

/** Usually half of the replicas, which can end a view. Their ids are in a row, so the others lead in a row, too. */
function someOf({ random, replicas }: ClientLiarContext): readonly ReplicaId[] {
  const count = random.chance(0.7) ? Math.ceil(replicas / 2) : 1 + random.below(replicas - 1);
  return range(count, random.below(replicas)).map((id) => (id % replicas) as ReplicaId);
}

/** A replica that has a request suspects the leader, which has none. */
function tellFew(context: ClientLiarContext): ClientBehaviour {
  const { random, window } = context;
  const [pauseMs, atOnce] = random.pick([
    [300, 1],
    [500, 1],
    [1_000, 1],
    [3_000, 1],
    [8_000, window],
  ] as const);
  const always = random.chance(0.75) ? someOf(context) : null;
  let sent = 0;
  return inTurns(context, (sign) => {
    if (sent >= REQUESTS_MAX) return [];
    const to = always ?? someOf(context);
    const requests = range(atOnce, sent).map((timestamp) => sign({ timestamp, previous: null }));
    sent += atOnce;
    return [...requests.flatMap((signed) => send(to, signed)), startTimer(TIMER, pauseMs)];
  });
}

const CHAINS = 14;
/** The next chain begins after this time without a reply. */
const CHAIN_PAUSE_MS = 600;

/**
 * A replica discards a request that is ordered before its `previous` one, unless it has that one, too. So if the first
 * request arrives at the right moment, only some replicas keep the chain. Each chain tries a later moment.
 */
function brokenChain(context: ClientLiarContext): ClientBehaviour {
  const { random, window, replicas } = context;
  const length = Math.max(2, Math.floor(0.9 * window));
  const isReversed = random.chance(0.3);
  const spared = random.chance(0.75) ? 0 : random.below(replicas);
  const some = replicaIds(replicas).filter((id) => id !== spared || replicas === 1);
  let lateMs = 1 + random.next();
  let turns = 0;
  return inTurns(context, (sign, hasReply) => {
    const first = length * Math.floor(turns / 2);
    if (turns % 2 === 0 && turns > 0 && hasReply) return [startTimer(TIMER, CHAIN_PAUSE_MS)];
    if (turns >= 2 * CHAINS) return [];
    if (turns++ % 2 === 1) return [...send(some, sign({ timestamp: first, previous: null })), startTimer(TIMER, CHAIN_PAUSE_MS)];
    const chain = range(length - 1, first + 1).map((timestamp) => sign({ timestamp, previous: timestamp - 1 }));
    lateMs *= 1.4;
    const ordered = isReversed ? chain.toReversed() : chain;
    return [...ordered.flatMap((signed) => send(replicaIds(replicas), signed)), startTimer(TIMER, lateMs)];
  });
}
