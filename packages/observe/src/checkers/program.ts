import { getOrCreate, range, requestText, stakeOf } from "@bft/core";
import { type Checker, checkerOf, type EventOf, finding, named } from "./checker.ts";
import type { Knowledge } from "./knowledge.ts";

/** Sets of replicas, as bits. */
type Who = number;

/**
 * A replica must not execute a request before a quorum has heard of it.
 * Otherwise, the others could decide on another request (§4.2).
 * The checker can't read messages, so it assumes that each message carries everything that its sender had heard.
 */
export function tooEarly(knowledge: Knowledge): Checker {
  /** What each replica can know about who has heard of each request. */
  const heard = new Map<number, Map<string, Who>>();
  /** What the sender of each message had heard. */
  const carried = new Map<string, ReadonlyMap<string, Who>>();
  /**
   * Most messages carry no news. So they share one copy of what their sender has heard, which each replica reads once.
   */
  const copies = new Map<number, ReadonlyMap<string, Who>>();
  const readers = new WeakMap<object, Who>();
  const asked = new Set<string>();
  const of = (replica: number) => getOrCreate(heard, replica, () => new Map<string, Who>());

  function learn(replica: number, request: string, who: Who): void {
    const known = of(replica);
    const before = known.get(request) ?? 0;
    const now = before | who | (1 << replica);
    if (now === before) return;
    known.set(request, now);
    copies.clear();
  }

  /**
   * A liar can pass on everything that any replica knows, and even a request that no correct replica has received yet.
   */
  function everything(): ReadonlyMap<string, Who> {
    const all = new Map<string, Who>([...asked].map((request) => [request, 0]));
    for (const known of heard.values()) for (const [request, who] of known) all.set(request, (all.get(request) ?? 0) | who);
    return all;
  }

  return checkerOf("too-early", {
    invoked({ client, timestamp }) {
      asked.add(`client ${client}#${timestamp}`);
      copies.clear();
    },
    behaves: () => copies.clear(),
    sent({ id, replica }) {
      const copy = getOrCreate(copies, replica, () => (knowledge.lies(replica) ? everything() : new Map(of(replica))));
      carried.set(`${id} replica ${replica}`, copy);
    },
    took({ replica, id, via, signer, timestamp }) {
      if (timestamp !== null) learn(replica, `${signer}#${timestamp}`, 0);
      const copy = carried.get(`${id} ${via}`);
      const before = (copy && readers.get(copy)) ?? 0;
      if (copy === undefined || (before >> replica) & 1) return;
      readers.set(copy, before | (1 << replica));
      for (const [request, who] of copy) learn(replica, request, who);
    },
    "block-received"({ replica }) {
      for (const [request, who] of everything()) learn(replica, request, who);
    },
    executed({ replica, seq, requests }) {
      for (const { client, timestamp, operations } of requests) {
        const who = of(replica).get(`client ${client}#${timestamp}`) ?? 0;
        const ids = range(knowledge.facts.replicas).filter((id) => (who >> id) & 1 || knowledge.liars.has(id));
        if (stakeOf(knowledge.facts, ids) >= knowledge.quorum) continue;
        const known = ids.length === 0 ? "no replica" : `only ${named("replica", ids)}`;
        const did = `executed "${operations.join("; ")}" as its number ${seq} although, as far as it knew, ${known} had heard of this request. At least ${knowledge.facts.stakes ? "stake " : ""}${knowledge.quorum} must have heard of it, because the others could decide something else`;
        return finding(replica, did, seq);
      }
      return null;
    },
  });
}

/** A single faulty replica must not delay an answer for longer than `withinMs`. */
export function prompt(withinMs: number): Checker {
  const open = new Map<string, EventOf<"invoked">>();
  const overdue = ({ at }: { readonly at: number }) => {
    const [oldest] = open.values();
    if (oldest === undefined || at - oldest.at <= withinMs) return null;
    const what = `client ${oldest.client} has waited ${withinMs} ms for the answer to "${oldest.operations.join("; ")}", although only one replica is faulty. It must not be able to hold up the work.`;
    return { what, replicas: [], seq: null };
  };
  return checkerOf("prompt", {
    invoked(event) {
      open.set(requestText(event), event);
      return overdue(event);
    },
    answered: (event) => void open.delete(requestText(event)),
    took: overdue,
    "timer-fired": overdue,
    healed: overdue,
  });
}

/** How many messages the replicas may read beyond those that time and timers explain. */
export const FLOOD = { stages: 10_000, anywhere: 100_000 } as const;
/** Each link may carry a message this often, for as long as a run lasts. */
const LINK_MS = 5;
/** A timer or an execution explains this many messages on each link. */
const PER_CAUSE = 2;

/**
 * Without this limit, replicas that answer each message with several others would never stop.
 * Replicas that merely repeat themselves never reach it, however long they have to wait.
 */
export function flood(messagesMax: number, { facts }: Knowledge): Checker {
  const links = facts.replicas ** 2;
  /** Since `since`, the replicas have read `count` messages, of which `excess` are unexplained. */
  let [since, count, excess, latest] = [0, 0, 0, 0];
  const explain = ({ at }: { readonly at: number }, causes: number) => {
    excess -= links * (causes * PER_CAUSE + Math.max(0, at - latest) / LINK_MS);
    latest = Math.max(latest, at);
    if (excess <= 0) [since, count, excess] = [at, 0, 0];
  };
  return checkerOf("flood", {
    "timer-fired": (event) => explain(event, 1),
    executed: (event) => explain(event, 1),
    decided: (event) => explain(event, 1),
    took(event) {
      if (event.via === `replica ${event.replica}`) return null;
      explain(event, 0);
      [count, excess] = [count + 1, excess + 1];
      if (excess <= messagesMax) return null;
      const what = `the replicas exchanged ${count} messages within ${Math.round(event.at - since)} ms, far more than their timers explain. Do they answer each message with several others?`;
      return { what, replicas: [], seq: null };
    },
  });
}
