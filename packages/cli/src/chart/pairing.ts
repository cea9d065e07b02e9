import { requestKey } from "@bft/cluster/account/request-key";
import { getOrCreate, operationsText, type Statement, type TraceEvent, truthy } from "@bft/core";
import { wordsOf } from "@bft/core/protocols";
import { Arrivals, resultsText, SHORT_NEW_VIEW } from "@bft/observe/account";
import { type ChartMessage, type Fate, PHASES, type Phase } from "@bft/observe/chart";
import type { Arranged } from "./arrange.js";
import { phaseName } from "./chart.js";
import { type Obstacle, obstacleOn, snapshotAfter, UNKNOWN } from "./collect.js";
import { type EventOf, requestIn, type Topic, topicOf } from "./selection.js";

/** A message whose fate can still change. `request` names the request that it submits or answers. */
export type Transmission = { -readonly [Field in keyof ChartMessage]: ChartMessage[Field] } & { readonly request?: string };

type About = Pick<Transmission, "id" | "phase" | "view" | "seq" | "detail" | "digest" | "request" | "relayedFor"> & {
  readonly label?: string;
};

/** Finds out when each message arrived, and what happened to it. */
export function pairMessages(
  { placed, before: first, seqs: charted, requests }: Arranged,
  protocol: string,
  lanes: ReadonlyMap<string, number>,
) {
  const messages: Transmission[] = [];
  const topics = new Map<string, Topic>();
  /** All copies that replicas have sent, by id and receiver. */
  const copies = new Map<string, Transmission[]>();
  /** The copy that arrived last, by id and receiver. */
  const arrived = new Map<string, Transmission>();
  const invokedRows = new Map<string, number>();
  const snapshots = [...first];
  /** What was in the way of a copy when it was sent. */
  const obstacles = new Map<Transmission, Obstacle>();
  let currentRow = 0;
  const arrivals = new Arrivals((id, event) => {
    const from = event.kind === "took" ? lanes.get(event.via) : undefined;
    return truthy([nextCopy(id, `replica ${event.replica}`, currentRow, from)]);
  });

  const handlers: { readonly [Kind in TraceEvent["kind"]]?: (event: EventOf<Kind>, row: number) => void } = {
    invoked: (event, row) => invokedRows.set(requestKey(event), row),
    "fell-back": (event, row) => invokedRows.set(requestKey(event), row),
    delivered: ({ id, to }, row) => arrive(nextCopy(id, to, row), row, "taken"),

    sent(event, row) {
      const { id, replica, statement } = event;
      if (statement.kind !== "other") arrivals.settle(replica);
      const topic = topicOf(statement);
      if (topic === null) return send(event, row, inOwnWords(id, statement));
      topics.set(id, topic);
      const { phase, view, seqs, detail, digest } = topic;
      const seq = seqs.find((each) => charted.has(each)) ?? seqs[0] ?? null;
      send(event, row, { id, phase, view, seq, detail, digest });
    },

    relayed(event, row) {
      const { id, signer, message } = event;
      const phase = message === "request" ? message : phaseOf(message === SHORT_NEW_VIEW ? "new-view" : message);
      if (phase === null) return;
      const { view = null, digest = null, seqs = [] } = topics.get(id) ?? {};
      const detail = `relayed for ${signer}`;
      send(event, row, { id, phase, view, seq: seqs[0] ?? null, detail, digest, relayedFor: signer });
    },

    replied(event, row) {
      const { id, seq, view, results } = event;
      const detail = resultsText(results);
      const request = requestKey(event);
      send(event, row, { id, phase: "reply", view, seq, detail, digest: detail, request });
    },

    took(event, row) {
      for (const copy of arrivals.took(event, () => truthy([unannounced(event, row)]))) arrive(copy, row, "taken");
    },

    dropped(event, row) {
      const { id, replica, from, message, reason } = event;
      const match = arrivals.dropped(event);
      const copy = match.copies.find(({ fate }) => fate !== "dropped");
      if (copy !== undefined) return arrive(copy, copy.arrivedRow ?? row, "dropped", reason);
      if (id === null || message !== "request") return;
      const known = messages.find((each) => each.id === id && each.request !== undefined && each.phase === "request");
      if (known?.request) arrive(addRequest(id, known.request, from, `replica ${replica}`, row), row, "dropped", reason);
    },

    lost({ id, to, because }, row) {
      const message = copiesBefore(row + 1, id, to).find(({ fate }) => fate === "unknown");
      if (message !== undefined) Object.assign(message, { fate: "lost", because });
    },

    // A client does not record when replies arrive, so the chart shows them arriving with the answer.
    answered(event, row) {
      const request = requestKey(event);
      for (const message of messages)
        if (message.request === request && message.phase === "reply" && message.sentRow < row) message.arrivedRow ??= row;
    },
  };
  for (const { event, row } of placed) {
    if ("replica" in event) snapshots[event.replica] = snapshotAfter(snapshots[event.replica] ?? UNKNOWN, event);
    currentRow = row;
    handlers[event.kind]?.(event as never, row);
  }
  for (const [message, obstacle] of obstacles)
    if (obstacle === "kind" && message.fate === "unknown")
      Object.assign(message, { fate: "lost", because: "its link drops this kind of message" });
  return messages;

  /** The arrow for an arrival of which no copy is under way. */
  function unannounced(event: EventOf<"took">, row: number): Transmission | undefined {
    const { id, replica, via, signer, message, view, seq } = event;
    const [from, to] = [lanes.get(via), `replica ${replica}`];
    // `dropped` has to guess which sender's copy was dropped.
    // If it chose the copy that arrives now, that copy was taken after all.
    const guessed = copiesBefore(row, id, to).find((each) => each.from === from && each.fate === "dropped");
    if (guessed !== undefined) return guessed;
    const request = requestIn(event);
    if (request !== null && via === signer) return addRequest(id, request, via, to, row);
    // Either the message arrives a second time, or the sender's trace lacks it.
    const before = arrived.get(`${id} ${lanes.get(to)}`);
    const phase = before?.phase ?? (request === null ? phaseOf(message) : "request");
    if (phase === null) return undefined;
    const detail = before === undefined ? "not in the sender's trace" : "repeated";
    const earlier = before?.from === from ? before?.sentRow : undefined;
    return add(via, to, earlier ?? Math.max(0, row - 1), { id, phase, view, seq, detail, digest: before?.digest ?? null });
  }

  /**
   * A client does not record where it sends a request. So the chart adds the message only when a replica receives it.
   */
  function addRequest(id: string, request: string, from: string, to: string, row: number) {
    const rowBefore = Math.max(0, row - 1);
    const detail = operationsText(requests.get(request)?.operations ?? []) || null;
    const sentRow = Math.min(invokedRows.get(request) ?? rowBefore, rowBefore);
    return add(from, to, sentRow, { id, phase: "request", view: null, seq: null, detail, digest: null, request });
  }

  function send(event: EventOf<"sent" | "relayed" | "replied">, row: number, about: About): void {
    const isReply = event.kind === "replied";
    for (const receiver of isReply ? [event.client] : event.to) {
      const message = add(`replica ${event.replica}`, `${isReply ? "client" : "replica"} ${receiver}`, row, about);
      if (message === undefined) continue;
      getOrCreate(copies, `${about.id} ${message.to}`, () => []).push(message);
      const obstacle = isReply ? null : obstacleOn(snapshots, event, receiver, wordsOf(protocol));
      if (obstacle !== null) obstacles.set(message, obstacle);
    }
  }

  function add(sender: string, receiver: string, sentRow: number, about: About) {
    const [from, to] = [lanes.get(sender), lanes.get(receiver)];
    if (from === undefined || to === undefined) return undefined;
    const { label = phaseName(about.phase, protocol) } = about;
    const fate = { arrivedRow: null, fate: "unknown", because: null, lying: false } as const;
    const message: Transmission = { ...about, from, to, label, sentRow, ...fate };
    messages.push(message);
    return message;
  }

  function copiesBefore(row: number, id: string, to: string): readonly Transmission[] {
    return (copies.get(`${id} ${lanes.get(to)}`) ?? []).filter(({ sentRow }) => sentRow < row);
  }

  /**
   * Returns the first copy that is still under way. `from` is the sender's lane.
   * Nothing crosses a link that drops it. But a link can keep a message until its receiver is up again.
   */
  function nextCopy(id: string, to: string, row: number, from?: number): Transmission | undefined {
    const open = copiesBefore(row, id, to).filter(
      (each) => each.fate === "unknown" && (from === undefined || each.from === from),
    );
    const kept = open.find((each) => obstacles.get(each) === "down");
    return open.find((each) => !obstacles.has(each)) ?? (kept && afterRestart(kept, to, row));
  }

  /** A replica that is down receives nothing. So the arrival gets an arrow of its own, below the restart. */
  function afterRestart(kept: Transmission, receiver: string, row: number): Transmission {
    const copy = { ...kept, sentRow: row - 1, detail: "arrives after the restart" };
    Object.assign(kept, { fate: "lost", because: `${receiver} is down` });
    messages.push(copy);
    copies.get(`${copy.id} ${copy.to}`)?.push(copy);
    return copy;
  }

  function arrive(message: Transmission | undefined, row: number, fate: Fate, because?: string): void {
    if (message === undefined) return;
    Object.assign(message, { arrivedRow: row, fate, because: because ?? null });
    arrived.set(`${message.id} ${message.to}`, message);
  }
}

/** Describes a message from a user's program. */
export function inOwnWords(id: string, statement: Statement): About & { readonly label: string } {
  const [label = "", ...words] = (statement.kind === "other" ? statement.message : statement.kind).split(" ");
  return { id, label, phase: phaseOf(label) ?? "other", view: null, seq: null, detail: words.join(" ") || null, digest: null };
}

function phaseOf(message: string): Phase | null {
  return PHASES.find((phase) => phase === message && phase !== "request" && phase !== "reply") ?? null;
}
