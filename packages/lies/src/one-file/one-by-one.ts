import { type Claimed, type Effect, LatestMap, requestText } from "@bft/core";
import { makeBatch, type Request } from "@bft/core/pbft";
import { both, EXCESS } from "../excess.ts";
import { type Behaviour, hasFired, inGroup, type Liar, type Lie, startTimer } from "../lie.ts";
import { batchOf, isOwn } from "./said.ts";
import { Speaker } from "./speaker.ts";

export const ONE_BY_ONE: readonly Lie[] = inGroup(
  EXCESS,
  {
    "one-by-one": {
      summary: "as leader proposes only the oldest request, and the next one just before the others lose patience",
      holds: "leaders take turns, or the others replace one that lets a request wait for several timeouts",
      create: oneByOne,
    },
  },
  { share: 0, seat: 0, onlyLeaders: true },
);

function oneByOne(liar: Liar): Behaviour {
  const speaker = Speaker.of(liar);
  const oldestOf = rememberingLeftOut();
  const onlyOldest = speaker.saying((said, toAll) => {
    const requests = batchOf(said)?.requests ?? [];
    const oldest = speaker.isProposal(said, toAll) ? oldestOf(requests) : requests;
    const isChanged = oldest.length !== requests.length || oldest[0] !== requests[0];
    const batch = isChanged && makeBatch(oldest, liar.ports);
    const lie = batch ? speaker.insisting(said, speaker.changed(said, { batch })) : speaker.supporting(said);
    return lie && (() => [lie]);
  });
  return both(paced(speaker, liar.random.pick([0.2, 0.6, 0.9]) * liar.config.viewChangeTimeoutMs), onlyOldest);
}

type Requests = readonly Claimed<Request>[];

const KNOWN_MAX = 256;

/**
 * The honest leader believes that it has proposed the whole batch, so its next batch has newer requests. If a client
 * paces itself, there always are some. The returned function therefore remembers the requests that it has left out.
 */
function rememberingLeftOut(): (requests: Requests) => Requests {
  /** Null once the liar has proposed the request. */
  const known = new LatestMap<string, Claimed<Request> | null>(KNOWN_MAX);
  return (requests) => {
    for (const request of requests)
      if (!known.has(requestText(request.message))) known.set(requestText(request.message), request);
    const oldest = [...known.values()].find((request) => request !== null);
    if (requests.length === 0 || oldest === undefined) return requests.slice(0, 1);
    known.set(requestText(oldest.message), null);
    return [oldest];
  };
}

const PACE_TIMER = "lie: pace";
const WAITING_MAX = 16;

/** Lets each proposal wait for `pauseMs` after the one before. Never resends one. */
function paced({ proposalName }: Speaker, pauseMs: number): Behaviour {
  let waiting: readonly Effect[] = [];
  const isProposal = (effect: Effect) =>
    "signed" in effect && isOwn(effect.signed.message) && effect.signed.message.name === proposalName;
  return (input, honest) => {
    const due = hasFired(input, PACE_TIMER) ? waiting.slice(0, 1) : [];
    const isTimed = waiting.length > 0 && due.length === 0 && input.kind !== "start";
    const proposals = honest.filter((effect) => effect.kind === "broadcast" && isProposal(effect));
    waiting = [...waiting.slice(due.length), ...proposals].slice(-WAITING_MAX);
    const timer = !isTimed && waiting.length > 0 ? [startTimer(PACE_TIMER, pauseMs)] : [];
    return [...honest.filter((effect) => !isProposal(effect)), ...due, ...timer];
  };
}
