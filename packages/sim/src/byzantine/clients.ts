import type { ClientEffect, ClientId, ClientInput, ReplicaId, Request, Signed, Timestamp } from "@bft/core";
import { clientCodec, clientPrincipal, WIRE_LIMITS } from "@bft/core";
import { getOrCreate, LatestMap, sameItems } from "../collections.js";
import { signAs } from "../world/keys.js";
import { type BehaviourInfo, type LiarContext, type Lies, replicaIds } from "./lie.js";

/** A lying client. It gets an honest client's input and effects, and returns its own effects instead. */
export type ClientBehaviour = (input: ClientInput, honest: readonly ClientEffect[]) => readonly ClientEffect[];

/** A lying client knows only its own key and the public facts about the cluster. */
export interface ClientLiarContext extends Pick<LiarContext, "ports" | "random"> {
  readonly self: ClientId;
  readonly replicas: number;
  readonly faults: number;
  /** Maximum number of outstanding requests. */
  readonly window: number;
}

const { sessionLengthMax } = WIRE_LIMITS;

const CLIENT_LIES: Lies<(context: ClientLiarContext) => ClientBehaviour> = {
  "same-timestamp": {
    summary: "signs two requests under one timestamp and sends them to different replicas",
    holds: "only one of the two executes, the same one on every replica, and other clients are not affected",
    create(context) {
      /** The client signs two requests for each timestamp. This map contains the second request of each pair. */
      const seconds = new LatestMap<number, Signed<Request>>(2 * context.window);
      let earlier: readonly string[] = [];
      return sendingVersions(context, (truth, to) => {
        const { timestamp, operations } = truth.message;
        const second = getOrCreate(seconds, timestamp, () => {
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
        const { message } = truth;
        const { operations, readOnly, timestamp } = message;
        const version = (to + timestamp) % 4;
        if (version === 0) return signRequest(context, { ...message, operations: [...operations, ...operations] });
        if (version === 1) return broken(truth);
        return version === 2 ? signRequest(context, { ...message, readOnly: !readOnly }) : truth;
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
  "replay-requests": {
    summary: "resends its old requests to random replicas",
    holds: "replicas answer executed requests from the client table, and never execute them again",
    create({ replicas, random }) {
      const old = new LatestMap<number, Signed<Request>>(64);
      return (_input, honest) =>
        honest.flatMap((effect) => {
          const request = requestIn(effect);
          if (request === null) return [effect];
          const again = random.sample([...old.values()], 3);
          old.set(request.message.timestamp, request);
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
};

export const CLIENT_BEHAVIOURS: readonly BehaviourInfo[] = Object.entries(CLIENT_LIES).map(([name, { summary, holds }]) => {
  return { name, group: "clients", summary, holds };
});

/** @throws RangeError if there is no client behaviour with this name */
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

function send(to: readonly ReplicaId[], signed: Signed<Request>): readonly ClientEffect[] {
  return to.map((replica) => ({ kind: "send", to: replica, signed }));
}

function requestIn(effect: ClientEffect): Signed<Request> | null {
  return effect.kind === "send" && effect.signed.kind === "request" ? effect.signed : null;
}

/** Replaces each request. If the client sends a request again, `lie` must return the same replacement. */
function altering(lie: (truth: Signed<Request>) => Signed<Request>): ClientBehaviour {
  return (_input, honest) =>
    honest.map((effect) =>
      effect.kind === "send" && effect.signed.kind === "request" ? { ...effect, signed: lie(effect.signed) } : effect,
    );
}

function withTimestamps(context: ClientLiarContext, odd: (truth: Request) => number): ClientBehaviour {
  return altering(({ message }) => signRequest(context, { ...message, timestamp: odd(message) as Timestamp }));
}

/** Sends each new request to all replicas. If the client resends a request, `version` must choose the same message again. */
function sendingVersions(
  { replicas }: ClientLiarContext,
  version: (truth: Signed<Request>, to: ReplicaId) => Signed<Request>,
): ClientBehaviour {
  return (_input, honest) => {
    const isNew = honest.some(({ kind }) => kind === "submitted");
    const first = honest.find((effect) => requestIn(effect) !== null);
    return honest.flatMap((effect) => {
      const truth = requestIn(effect);
      if (truth === null || effect.kind !== "send") return [effect];
      if (isNew && effect !== first) return [];
      return (isNew ? replicaIds(replicas) : [effect.to]).flatMap((to) => send([to], version(truth, to)));
    });
  };
}

const TIMER = "lie: requests";
/** The time between requests to different replicas. It is short enough that every replica always has a waiting request. */
const TURN_MS = 240;
/** Limits the number of useless requests, because a replica might not catch up while the cluster is busy. */
const REQUESTS_MAX = 400;

/** Sends useless requests. A backup's timer runs only for its oldest request, so while that one is useless, no timer protects other clients. */
function accomplice(context: ClientLiarContext): ClientBehaviour {
  const { random, replicas, window } = context;
  const floods = random.chance(0.5);
  const delayMs = floods ? random.pick([400, 1_600]) : TURN_MS;
  const outstanding = new Set<number>();
  /** The honest client's first request. It identifies the session. */
  let first: Request | null = null;
  let sent = 0;

  const next = (model: Request): readonly ClientEffect[] => {
    const to = floods ? replicaIds(replicas) : [(sent % replicas) as ReplicaId];
    const timestamp = (model.after + ++sent) as Timestamp;
    outstanding.add(timestamp);
    const oldest = Math.min(...outstanding) as Timestamp;
    return send(to, signRequest(context, { ...model, timestamp, previous: null, oldest, repliers: null }));
  };

  return (input, honest) => {
    if (input.kind === "message" && input.signed.kind === "reply") outstanding.delete(input.signed.message.timestamp);
    const others = honest.filter((effect) => requestIn(effect) === null);
    const isTurn = first === null || (input.kind === "timer-fired" && input.timer === TIMER);
    const model = first ?? honest.map(requestIn).find((request) => request !== null)?.message ?? null;
    first = model;
    if (model === null || !isTurn) return others;
    const oldest = Math.min(...outstanding, model.after + sent + 1) - model.after;
    const room = Math.max(0, Math.min(oldest + window - 1, REQUESTS_MAX) - sent);
    const requests = Array.from({ length: floods ? room : Math.min(1, room) }, () => next(model)).flat();
    return [...others, ...requests, { kind: "start-timer", timer: TIMER, delayMs }];
  };
}
