import { operationsText, type Statement, type TraceEvent } from "@bft/core";
import { resultsText } from "../account/words.ts";
import type { MessageCopy } from "../messages/fates.ts";
import { requestKey } from "../messages/reading.ts";
import { SHORT_NEW_VIEW } from "../messages/short-new-views.ts";
import type { Arranged } from "./arrange.ts";
import { type ChartMessage, PHASES, type Phase } from "./chart.ts";
import { type EventOf, phaseName, type ReadEvent, requestIn, type Topic, topicOf } from "./selection.ts";

/** A message whose fate can still change. `request` names the request that it submits or answers. */
export type Transmission = { -readonly [Field in keyof ChartMessage]: ChartMessage[Field] } & { readonly request?: string };

type Read<Kind extends TraceEvent["kind"]> = EventOf<Kind> & Pick<ReadEvent, "copies">;

type About = Pick<Transmission, "id" | "phase" | "view" | "seq" | "detail" | "digest" | "request" | "relayedFor"> & {
  readonly label?: string;
};

/** Gives each copy of a message an arrow, from the row of its sending to the row of its arrival. */
export function pairMessages(
  { placed, seqs: charted, requests }: Arranged,
  protocol: string,
  lanes: ReadonlyMap<string, number>,
) {
  const messages: Transmission[] = [];
  const topics = new Map<string, Topic>();
  const arrows = new Map<MessageCopy, Transmission>();
  /** The arrow that arrived last, by id and receiver. */
  const arrived = new Map<string, Transmission>();
  const invokedRows = new Map<string, number>();

  const handlers: { readonly [Kind in TraceEvent["kind"]]?: (event: Read<Kind>, row: number) => void } = {
    invoked: (event, row) => invokedRows.set(requestKey(event), row),
    "fell-back": (event, row) => invokedRows.set(requestKey(event), row),
    delivered: (event, row) => arrive(event, row, () => undefined),

    sent(event, row) {
      const { id, statement } = event;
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

    took: (event, row) => arrive(event, row, () => unannounced(event, row)),
    dropped: (event, row) => arrive(event, row, () => droppedRequest(event, row)),

    // A client does not record when replies arrive, so the chart shows them arriving with the answer.
    answered(event, row) {
      const request = requestKey(event);
      for (const message of messages)
        if (message.request === request && message.phase === "reply" && message.sentRow < row) message.arrivedRow ??= row;
    },
  };
  for (const { event, row } of placed) handlers[event.kind]?.(event as never, row);
  // The chart tells of an arrival only if it has a row for it.
  for (const [{ fate, because, arrivedAt }, arrow] of arrows)
    if (arrivedAt === null || arrow.arrivedRow !== null) Object.assign(arrow, { fate, because });
  return messages;

  /** @param otherwise makes an arrow if the chart doesn't have the copy's sending */
  function arrive({ kind, copies: [copy] = [] }: ReadEvent, row: number, otherwise: () => Transmission | undefined): void {
    const arrow = copy && (arrows.get(copy) ?? afterRestart(copy, row) ?? otherwise());
    if (copy === undefined || arrow === undefined) return;
    arrows.set(copy, arrow);
    // A replica can drop a message that it has taken in an earlier row.
    arrow.arrivedRow = kind === "dropped" ? (arrow.arrivedRow ?? row) : row;
    arrived.set(`${arrow.id} ${arrow.to}`, arrow);
  }

  /** A replica that is down receives nothing. So the arrival gets an arrow of its own, below the restart. */
  function afterRestart({ continues }: MessageCopy, row: number): Transmission | undefined {
    const kept = continues && arrows.get(continues);
    if (kept === undefined) return undefined;
    const arrow = { ...kept, sentRow: row - 1, detail: "arrives after the restart" };
    messages.push(arrow);
    return arrow;
  }

  function droppedRequest({ id, replica, from, message }: EventOf<"dropped">, row: number): Transmission | undefined {
    if (id === null || message !== "request") return undefined;
    const known = messages.find((each) => each.id === id && each.request !== undefined && each.phase === "request");
    return known?.request ? addRequest(id, known.request, from, `replica ${replica}`, row) : undefined;
  }

  function unannounced(event: Read<"took">, row: number): Transmission | undefined {
    const { id, replica, via, signer, message, view, seq } = event;
    const [from, to] = [lanes.get(via), `replica ${replica}`];
    const request = requestIn(event);
    if (request !== null && via === signer) return addRequest(id, request, via, to, row);
    // Either the chart leaves out this sending as a repetition, or the sender's trace lacks it.
    const before = arrived.get(`${id} ${lanes.get(to)}`);
    const phase = before?.phase ?? (request === null ? phaseOf(message) : "request");
    if (phase === null) return undefined;
    const isInTrace = (event.copies?.[0]?.sentAt ?? null) !== null;
    const detail = before === undefined && !isInTrace ? "not in the sender's trace" : "repeated";
    const earlier = before?.from === from ? before?.sentRow : undefined;
    return add(via, to, earlier ?? Math.max(0, row - 1), {
      id,
      phase,
      view,
      seq,
      detail,
      digest: before?.digest ?? topics.get(id)?.digest ?? null,
    });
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

  function send({ replica, copies = [] }: Read<"sent" | "relayed" | "replied">, row: number, about: About): void {
    for (const copy of copies) {
      const arrow = add(`replica ${replica}`, copy.to, row, about);
      if (arrow !== undefined) arrows.set(copy, arrow);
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
}

/** Describes a message from a user's program. */
export function inOwnWords(id: string, statement: Statement): About & { readonly label: string } {
  const [label = "", ...words] = (statement.kind === "other" ? statement.message : statement.kind).split(" ");
  return { id, label, phase: phaseOf(label) ?? "other", view: null, seq: null, detail: words.join(" ") || null, digest: null };
}

function phaseOf(message: string): Phase | null {
  return PHASES.find((phase) => phase === message && phase !== "request" && phase !== "reply") ?? null;
}
