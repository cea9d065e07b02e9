import { type ClientId, isSamePrincipal, type Principal, type ReplicaId, type SeqNum, type View } from "../../base/ids.ts";
import type { MessageBase, Signed } from "../../base/messages.ts";
import { utf8Length } from "../../base/wire/text.ts";
import { type OperationResult, REQUEST_STEPS_MAX, refused, StepBudget, succeeded } from "../../state/service.ts";
import { callOrdered, NO_OPERATION } from "../../state/service-calls.ts";
import type { Arrival, ExecutedRequest } from "../machine.ts";
import type { SkippedRequest } from "../trace/events.ts";
import { operationName } from "../trace/telling.ts";
import { bytesOfAnswer, bytesOfRequest } from "./active-clients.ts";
import type { CachedReply, Place } from "./client-table.ts";
import type { ReplicaConfig } from "./config.ts";
import { authorOf, isKnownAuthor, joinerIn } from "./epochs.ts";
import { executeJoin } from "./joining.ts";
import type { ClientMessage, FetchSession, Request } from "./messages.ts";
import { orderIn } from "./reconfiguration.ts";
import type { ReplicaBase } from "./replica-base.ts";
import { requestKey } from "./request-pool.ts";
import { isShared } from "./shared-request.ts";

type AnyReplica = Pick<
  ReplicaBase<ClientMessage>,
  "config" | "self" | "state" | "pool" | "activeClients" | "standing" | "send" | "reply"
>;

export function refusalOf(config: ReplicaConfig, from: Principal, request: Request | FetchSession) {
  if (!isSamePrincipal(from, authorOf(request))) return "not-from-the-client";
  if (!isKnownAuthor(config, request)) return "unknown-client";
  return request.kind === "fetch-session" || fits(config, request.operations) ? null : "request-too-large";
}

/** All replicas use this check, so backups accept every request that the primary accepts. */
function fits(config: ReplicaConfig, operations: readonly string[]): boolean {
  if (operations.length > config.batchOperationsMax) return false;
  let bytes = 0;
  for (const operation of operations) {
    const length = utf8Length(operation);
    bytes += length;
    if (length > config.operationBytesMax || bytes > config.batchBytesMax) return false;
  }
  return true;
}

/** If the request has been executed or never will be, answers it and returns the reason to drop it. */
export function answerAgain(r: AnyReplica, view: View, request: Request) {
  const { clients } = r.state;
  if (!clients.isPast(request)) return null;
  // A replica that asks to join needs no answer, because its own state shows the result.
  if (joinerIn(request) !== null) return "request-already-executed";
  const cached = clients.cached(request);
  if (cached !== null) reply(r, view, request, cached);
  else r.reply(request.client, clients.last(request.client));
  return cached === null ? "request-too-old" : "request-already-executed";
}

export function onFetchSession(r: AnyReplica, { client }: FetchSession, via: Principal): "relayed" | null {
  if (via.role === "replica") return "relayed";
  // A replica that does not vote might not know the client's last session.
  // Its answer could give the new session an outdated `after`.
  if (r.standing === "voting") r.reply(client, r.state.clients.last(client));
  return null;
}

export function reply(r: AnyReplica, view: View, { client, session }: Place, executed: CachedReply, ordered = true): void {
  const load = ordered ? r.activeClients.attachmentFor(client) : null;
  r.reply(client, { kind: "reply", view, client, session, ordered, ...executed }, load);
}

/**
 * If a batch has at most this many requests and bytes, all replicas reply, as in §4.1.
 * Otherwise, only each request's `repliers` must.
 */
const SMALL_BATCH = { requests: 4, bytes: 128 << 10 } as const;

export function repliedTo(
  r: Pick<AnyReplica, "self" | "pool">,
  { commands, bytes }: { readonly commands: readonly Request[]; readonly bytes: Uint8Array },
): ReadonlySet<Request> {
  const isAnswered = (request: Request) =>
    request.repliers === null || request.repliers.includes(r.self) || r.pool.get(requestKey(request))?.fromClient;
  const isLarge = commands.length > SMALL_BATCH.requests || bytes.length > SMALL_BATCH.bytes;
  return new Set(isLarge ? commands.filter(isAnswered) : commands);
}

export function reasonToDropRequest(r: AnyReplica, from: Principal, request: Request | FetchSession) {
  return refusalOf(r.config, from, request) ?? (request.kind === "request" && request.readOnly ? "reads-are-ordered" : null);
}

/**
 * The reason for which the pool would refuse a client's request, so that its signature needs no check. Under load, most
 * requests that arrive are such copies. A replica that would forward the copy must not call this function.
 */
export function whyNotPooled(r: AnyReplica, message: MessageBase, arrival: Arrival | undefined) {
  if (arrival === undefined || message.kind !== "request") return null;
  const request = message as Request;
  if (request.readOnly || joinerIn(request) !== null || r.state.clients.isPast(request)) return null;
  const { via, payload } = arrival;
  const relayedBy = via.role === "replica" ? via.id : null;
  const known = r.pool.get(requestKey(request));
  if (known === undefined) return r.pool.full({ message: request, payload }, relayedBy) ? "client-window-full" : null;
  // With its own copy, a client asks this replica for a reply.
  return known.fromClient || relayedBy !== null ? "request-known" : null;
}

export function whyEnded({ state }: Pick<AnyReplica, "state">): "cluster-ended" | null {
  return state.end === null ? null : "cluster-ended";
}

export type Leadership = Readonly<{ view: View; leader: ReplicaId | null; allKeep?: boolean; asksAll?: boolean }>;

/** The leader queues a new request, and followers forward it. With `allKeep`, followers queue it, too. */
export function onRequest(r: AnyReplica, leadership: Leadership, received: Signed<Request>, via: Principal) {
  const { view, leader, allKeep = false, asksAll = false } = leadership;
  // Drop the attachment, or a lying client could fill all replicas' memory.
  const signed = { ...received, attachment: null };
  const relayedBy = relayerOf(signed, via);
  const answered = answerAgain(r, view, signed.message) ?? whyEnded(r);
  if (answered !== null) return answered;
  if (leader !== r.self) {
    if ((relayedBy !== null && !asksAll) || (leader === null && !allKeep)) return "not-leader";
    if (!allKeep) {
      r.send(leader as ReplicaId, signed);
      return null;
    }
  }
  const key = requestKey(signed.message);
  const known = r.pool.get(key);
  if (known === undefined && r.pool.full(signed, relayedBy)) return "client-window-full";
  // A primary gets every request. So only `repliers`, or a second copy, shows that the client wants its reply.
  const isPrimary = allKeep && leader === r.self;
  if (known === undefined) r.pool.add(signed, relayedBy, !asksAll && !isPrimary);
  else known.fromClient ||= relayedBy === null;
  // Forwarding every copy would let a client flood the leader through all followers.
  if (leader !== null && leader !== r.self && r.pool.mayForward(key, leader)) r.send(leader, known?.request ?? signed);
  return known === undefined ? null : "request-known";
}

export function relayerOf({ signer }: Signed<Request>, via: Principal): ReplicaId | null {
  return via.role === "replica" && !isSamePrincipal(signer, via) ? via.id : null;
}

/**
 * After this many steps, a batch's other requests wait.
 * One request can overshoot, but a batch uses less than twice the limit.
 */
const BATCH_STEPS = REQUEST_STEPS_MAX;

/** What has become of the requests of a batch, as the effect `executed` reports it. */
export type BatchOutcome = Readonly<{ requests: readonly ExecutedRequest[]; skipped?: readonly SkippedRequest[] }>;

const POSTPONED = { because: "postponed" } as const;

/** Sends no replies, so that a replica can also use this function to replay its log. */
export function executeRequests<R extends Place & Pick<Request, "operations" | "oldest">>(
  r: Pick<ReplicaBase<MessageBase>, "service" | "system" | "state" | "pool" | "activeClients" | "canEnd" | "config">,
  seq: SeqNum,
  requests: readonly R[],
  onExecuted: (request: R, reply: CachedReply) => void = () => undefined,
): BatchOutcome {
  const { tree, serviceStore, clients } = r.state;
  serviceStore.now = seq;
  const executed: ExecutedRequest[] = [];
  const finish = (request: R, results: readonly OperationResult[]) => {
    const { client, timestamp, operations } = request;
    const reply: CachedReply = { timestamp, seq, results };
    clients.record(request, reply);
    r.activeClients.noteExecuted(client, seq, bytesOfRequest(operations) + bytesOfAnswer(results));
    executed.push({ client, timestamp, operations, results, ...(isShared(request) && { shared: true }) });
    onExecuted(request, reply);
  };
  const skipped: SkippedRequest[] = [];
  const skip = (request: R, why: Pick<SkippedRequest, "because" | "executedAt">) => {
    const { client, timestamp, operations } = request;
    if (joinerIn(request) === null)
      skipped.push({ client, timestamp, operation: operationName(operations[0] ?? ""), count: operations.length, ...why });
  };
  const seqForService = r.state.seqForService(seq);
  let used = 0;
  for (const [index, request] of requests.entries()) {
    const key = requestKey(request);
    const isPast = clients.isPast(request);
    if (!isPast && used >= BATCH_STEPS) {
      r.pool.putBack(key);
      skip(request, POSTPONED);
      continue;
    }
    const isAhead = !isPast && clients.isAhead(request);
    if (isPast || isAhead) skip(request, isPast ? clients.whyPast(request) : POSTPONED);
    if (isAhead && r.pool.postpone(key)) continue;
    r.pool.remove(key);
    if (isPast || isAhead) continue;
    const { client, operations } = request;
    if (joinerIn(request) !== null) {
      executeJoin(r, seq, request);
      continue;
    }
    const order = orderIn(r, operations);
    if (order !== null) {
      const { text, refusal } = order;
      finish(request, [refusal === null ? succeeded(null) : refused(refusal)]);
      if (refusal !== null) continue;
      r.state.endWith(seq, text, r.system.replicas);
      // The clients send all other requests to the next cluster.
      r.pool.clear();
      for (const later of requests.slice(index + 1)) skip(later, POSTPONED);
      break;
    }
    const steps = new StepBudget();
    const context = { client, seq: seqForService, steps };
    finish(request, callOrdered({ service: r.service, store: tree }, serviceStore, context, operations));
    used += steps.used;
  }
  for (const { client, operations } of executed)
    if (operations[0] === NO_OPERATION) r.state.held.hold(client as ClientId, seq, r.state.snapshot());
  return skipped.length === 0 ? { requests: executed } : { requests: executed, skipped };
}
