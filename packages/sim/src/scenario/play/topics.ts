import {
  ascending,
  type BatchName,
  batchNameOf,
  EMPTY_DIGEST,
  idRanges,
  listed,
  type Principal,
  type ReasonTable,
  replicaList,
  type Statement,
  shortDigest,
  type TraceEvent,
  type ViewChangeClaim,
  viewName,
  withoutIds,
  withViewNames,
} from "@bft/core";
import { operationsText, resultText } from "./words.ts";

/** What a `show` step can list, event by event (docs/reference/scenarios.md). */
export const EVENT_TOPICS = [
  "requests",
  "pre-prepares",
  "prepares",
  "commits",
  "executions",
  "replies",
  "checkpoints",
  "views",
  "view-changes",
  "new-views",
  "recovery",
  "refusals",
  "evidence",
] as const;
export type EventTopic = (typeof EVENT_TOPICS)[number];

/** `messages` counts what was sent, and `state` is a table of the replicas. */
export const TOPICS = [...EVENT_TOPICS, "messages", "state"] as const;
export type Topic = (typeof TOPICS)[number];

/** One thing that a replica or a client did. Its sentence lacks the subject, so that several replicas can share it. */
export interface Act {
  readonly at: number;
  readonly topic: EventTopic;
  readonly actor: Pick<Principal, "role"> & { readonly id: number };
  /** A verb whose third person ends with an added s. */
  readonly verb: string;
  readonly rest: string;
}

type EventOf<Kind extends TraceEvent["kind"]> = Extract<TraceEvent, { kind: Kind }>;
type Said = readonly [topic: EventTopic, verb: string, rest: string];
type NameBatch = (digest: string) => string;

const FETCHED: Readonly<Record<string, string>> = {
  "fetch-batch": "a batch",
  "fetch-committed": "committed batches, with their proofs",
  "fetch-state": "the state of a checkpoint",
};

/** Batches are named by their operations. */
export function actsIn(events: readonly TraceEvent[], replicas: number, reasons: ReasonTable<string>): readonly Act[] {
  const nameOf = batchNamesIn(events);
  const sentBefore = new Set<string>();

  function ofSent({ id, to, statement }: EventOf<"sent">): Said | null {
    const fetched = statement.kind === "other" ? FETCHED[statement.message] : undefined;
    if (fetched !== undefined) return ["recovery", "ask", `for ${fetched}`];
    const told = ofStatement(statement, nameOf);
    if (told === null) return null;
    const [topic, text] = told;
    const isRepeated = sentBefore.has(id);
    sentBefore.add(id);
    if (isRepeated) return [topic, "resend", text];
    const isBroadcast = to.length === replicas - 1;
    return [topic, "send", isBroadcast || to.length === 0 ? text : `${text}, to ${replicaList(to)}`];
  }

  const acts = joinSends(events).flatMap((event): Act | [] => {
    const { at } = event;
    if (event.kind === "answered") {
      const rest = `the answer ${listed(event.results.map(resultText))}`;
      return { at, topic: "replies", actor: { role: "client", id: event.client }, verb: "accept", rest };
    }
    if (!("replica" in event)) return [];
    const said = event.kind === "sent" ? ofSent(event) : ofEvent(event, nameOf, reasons);
    if (said === null) return [];
    const [topic, verb, rest] = said;
    return { at, topic, actor: { role: "replica", id: event.replica }, verb, rest };
  });
  return acts.sort((a, b) => a.at - b.at || placeInStep(a) - placeInStep(b));
}

/** In one step, a replica can report a message before its cause. People expect the cause first. */
function placeInStep({ topic, verb }: Act): number {
  if (topic === "views" && verb === "ask") return -1;
  return topic === "replies" ? 1 : 0;
}

/** Makes one event of the copies that a replica sends at the same moment. */
function joinSends(events: readonly TraceEvent[]): readonly TraceEvent[] {
  const joined: TraceEvent[] = [];
  const receiversOf = new Map<string, number[]>();
  for (const event of events) {
    if (event.kind !== "sent") {
      joined.push(event);
      continue;
    }
    const key = `${event.id} ${event.at}`;
    const to = receiversOf.get(key) ?? [];
    if (!receiversOf.has(key)) joined.push({ ...event, to });
    receiversOf.set(key, to);
    to.push(...event.to.filter((id) => !to.includes(id)));
  }
  return joined;
}

function batchNamesIn(events: readonly TraceEvent[]): NameBatch {
  const names = new Map<string, string>([[EMPTY_DIGEST, "the null request"]]);
  const batches = events.flatMap((event) => (event.kind === "sent" ? (event.batches ?? []) : []));
  for (const batch of batches)
    if (batch.count > 0 && !(batch.isUnproven && names.has(batch.digest))) names.set(batch.digest, batchText(batch));
  return (digest) => names.get(digest) ?? `batch ${shortDigest(digest)}`;
}

function batchText({ operations, count }: BatchName): string {
  const more = count > operations.length ? ` (and ${count - operations.length} more)` : "";
  return `${operationsText(operations)}${more}`;
}

function ofStatement(statement: Statement, nameOf: NameBatch): readonly [EventTopic, string] | null {
  switch (statement.kind) {
    case "pre-prepare":
    case "prepare":
    case "commit": {
      const { kind, seq, view, digest } = statement;
      return [`${kind}s`, `${kind} ${seq} in view ${viewName(view)}: ${nameOf(digest)}`];
    }
    case "checkpoint":
      return ["checkpoints", `checkpoint ${statement.seq}: state ${shortDigest(statement.stateDigest)}`];
    case "view-change":
      return ["view-changes", `view-change ${viewName(statement.newView)}: ${claimText(statement)}`];
    case "new-view": {
      const signers = listed(ascending(statement.viewChanges.map(({ replica }) => replica)));
      const proposals = statement.prePrepares.map(({ seq, digest }) => `${seq} = ${nameOf(digest)}`);
      const proposed = proposals.join(", ") || "nothing";
      return ["new-views", `new-view ${viewName(statement.view)} with the view-changes of ${signers}; it proposes ${proposed}`];
    }
    default:
      return null;
  }
}

function claimText({ stableSeq, prepared }: ViewChangeClaim): string {
  return `stable checkpoint ${stableSeq}, prepared ${idRanges(prepared.map(({ seq }) => seq)) || "nothing"}`;
}

function ofEvent(event: TraceEvent, nameOf: NameBatch, reasons: ReasonTable<string>): Said | null {
  switch (event.kind) {
    case "took":
      return event.message === "request" && event.via === event.signer
        ? ["requests", "get", `a request from ${event.via}`]
        : null;
    case "relayed":
      return event.message === "request" ? ["requests", "relay", `a request to ${replicaList(event.to)}`] : null;
    case "executed":
      return ["executions", "execute", `${event.seq}: ${executionText(event, nameOf)}`];
    case "replied": {
      const unordered = event.ordered ? "" : ", without ordering the request";
      return ["replies", "send", `the reply ${listed(event.results.map(resultText))}${unordered}`];
    }
    case "checkpoint-stable":
      return ["checkpoints", "hold", `checkpoint ${event.seq} as stable`];
    case "view-change-started":
      return ["views", "ask", `for view ${viewName(event.view)}: ${withViewNames(withoutIds(event.because))}`];
    case "view-entered":
      return ["views", "enter", `view ${viewName(event.view)}, whose primary is replica ${event.primary}`];
    case "started":
      if (event.at === 0) return null;
      return ["recovery", "start", `in view ${viewName(event.view)}, having executed up to ${event.lastExecuted}`];
    case "state-installed":
      return ["recovery", "install", `the state of checkpoint ${event.seq}`];
    case "abstaining":
      return ["recovery", "abstain", "from all votes"];
    case "votes-again":
      return ["recovery", "vote", `again, on numbers above ${event.seq}`];
    case "dropped":
      return ofDrop(event, reasons);
    case "evidence":
      return ["evidence", "hold", `proof that replica ${event.accused} signed two contradictory ${event.second.kind}s`];
    default:
      return null;
  }
}

/**
 * Leaves out the messages that only come late or twice, of which every run is full. Repeated requests stay, and so do
 * proposals for another view.
 */
function ofDrop({ message, reason }: EventOf<"dropped">, reasons: ReasonTable<string>): Said | null {
  const known = reasons[reason];
  const isForOtherView = message === "pre-prepare" && (reason === "view-old" || reason === "view-ahead");
  if (known?.kind === "fault" || known?.kind === "bound" || (known !== undefined && isForOtherView))
    return ["refusals", "refuse", `a ${message}: ${known.words}`];
  return message === "request" && known?.kind === "repeat" ? ["requests", "ignore", `a request: ${known.words}`] : null;
}

/** An `executed` event omits the requests that were executed before, so they show only in the name of the batch. */
function executionText({ digest, requests }: EventOf<"executed">, nameOf: NameBatch): string {
  const name = nameOf(digest);
  const operations = requests.flatMap((request) => request.operations);
  if (operations.length === 0) return digest === EMPTY_DIGEST ? name : `${name}, which changes nothing`;
  const effective = batchText(batchNameOf({ digest, operations }));
  return effective === name ? name : `${effective}; the batch was ${name}`;
}
