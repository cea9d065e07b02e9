import { without } from "../../../base/collections.ts";
import { type Digest, type ReplicaId, replicaPrincipal, type SeqNum } from "../../../base/ids.ts";
import type { Signed } from "../../../base/messages.ts";
import { moreThanFaulty } from "../../../base/quorum.ts";
import { firstWith, stakeOfOne } from "../../../base/stakes.ts";
import { PAYLOAD_BYTES_MAX } from "../../../base/wire/link-limits.ts";
import { due } from "../../crash-tolerant/state.ts";
import { notUpgraded } from "../../earlier-releases/upgrade.ts";
import { intervalsToWait, measureDelays, noteAnswer, quickestFirst } from "../../recovery/asking.ts";
import { spendOnBytes } from "../../recovery/budget.ts";
import {
  ANSWER_SLOTS_MAX,
  answerPull,
  compareProgress,
  driveCatchUp,
  isOvertaken,
  pullFrom,
  repeatCheckpoints,
  report,
} from "../../recovery/catch-up.ts";
import { driveTransfer } from "../../recovery/state-transfer.ts";
import { readBatch } from "../../replication/batch.ts";
import type { Links } from "../links/links.ts";
import type { RuntimeReason } from "./drop-reasons.ts";
import type { Instance } from "./instance.ts";
import type { ExecutedBatch, FetchBatch, FetchDecisions, Status } from "./messages.ts";
import type { RuntimeState } from "./state.ts";

// The runtime cannot know which of the protocol's messages a replica lacks.
// So a replica that makes no progress says in its status that it is stuck, and the other replicas resend their latest
// messages. The other rules for replicas that are behind are in recovery/.

type Running = RuntimeState & { readonly instance: Instance; readonly links: Links | null };

/** Announces a planned stop, so that the other replicas don't wait for this one as a leader. */
export function leave(r: RuntimeState): void {
  r.leaving.add(r.self);
  r.resting.tellAll();
  r.broadcast(r.sign({ kind: "leaving" }));
}

export function onTick(r: Running): void {
  r.helped.clear();
  r.witnesses.askedFor = null;
  r.instance.fetching.onInterval();
  const used = lastUsed(r);
  const isLate = r.catchUp.ahead !== null || [...r.heard.values()].some(({ lastExecuted }) => lastExecuted > r.lastExecuted);
  const isWaiting = isLate || used > r.lastExecuted;
  r.stuckTicks = isWaiting && r.lastExecuted === r.executedAtTick ? r.stuckTicks + 1 : 0;
  r.executedAtTick = r.lastExecuted;
  // A replica that is about to stop skips this status, because a status would tell the others that the replica is back.
  if (!r.leaving.delete(r.self)) report(r, isWaiting, r.status(due(r.stuckTicks + 1 - intervalsToWait(r))));
  driveCatchUp(r);
  driveTransfer(r);
  measureDelays(r, used);
}

/** The highest sequence number that this replica expects to be decided. */
function lastUsed({ lastExecuted, pool, instance }: Running): SeqNum {
  return Math.max(lastExecuted + Math.min(pool.size, 1), instance.lastVoted) as SeqNum;
}

export function onStatus(r: Running, { message, payload }: Signed<Status>, from: ReplicaId): void {
  const { executed, stable, isStuck } = message;
  r.leaving.delete(from);
  // Each answer to `fetch-decisions` ends with a status. If the answer has helped, this replica asks for more.
  const { pull, turns } = r.catchUp;
  if (pull?.source === from && (pull.upTo !== null || isOvertaken(r))) {
    turns.onAnswered(pull.age);
    r.catchUp.pull = null;
    if (executed > r.lastExecuted) pullFrom(r, from);
  }
  const heard = { payload, lastExecuted: executed };
  if (r.reports.answered.has(from)) r.heard.set(from, heard);
  else {
    compareProgress(r, from, heard, lastUsed(r) > r.lastExecuted);
    repeatCheckpoints(r, from, executed, stable);
  }
  if (!isStuck || r.helped.has(from)) return;
  r.helped.add(from);
  if (r.standing === "voting") resend(r, from, executed);
  r.links?.offer(from, executed);
  // The sender might be waiting for an answer to a message that this replica has missed.
  // So this replica says that it is stuck, too, which makes the sender resend its messages.
  if (r.stuckTicks === 0) r.send(from, r.status(true));
}

function resend(r: Running, to: ReplicaId, executed: number): void {
  // A replica that is behind our stable checkpoint needs decided batches first.
  // It can't use proposals and votes for later numbers yet.
  const isNear = (seq: number) => seq > executed && executed >= r.stable.seq;
  for (const told of r.instance.told.values()) {
    const isNeeded = (told.seq === undefined || isNear(told.seq)) && !r.instance.hasShown(to, told);
    // Release 0.4.0 stored even messages that it could not send (earlier-forms.ts).
    const fits = told.signed.payload.length <= PAYLOAD_BYTES_MAX;
    if ((told.to === null || told.to === to) && isNeeded && fits) r.send(to, told.signed);
  }
}

export function onFetchDecisions(r: Running, { message: { after } }: Signed<FetchDecisions>, from: ReplicaId): void {
  const decidedAt = (seq: SeqNum) => r.offered.batches.get(seq) ?? r.decisions.get(seq);
  const knowsWitnesses = isUpgraded(r, from);
  answerPull(r, from, (after + 1) as SeqNum, decidedAt, ({ because, epoch, batch, position }, seq) => {
    if (position !== undefined) return r.send(from, r.sign({ kind: "executed-block", seq, bytes: batch.bytes, position }));
    const proof = because && r.instance.sign(because, epoch);
    if (proof !== null && proof.payload.length <= PAYLOAD_BYTES_MAX) r.send(from, proof);
    // A proof from the time of the earlier rules can be too large, or in doubt (earlier-forms.ts).
    const needsWitnesses = proof === null || !r.state.hadLaterRulesAt(seq);
    if (needsWitnesses && knowsWitnesses) r.send(from, r.sign({ kind: "executed-batch", seq, bytes: batch.bytes }));
  });
  r.send(from, r.status(false));
}

function isUpgraded({ state, config, announced }: RuntimeState, id: ReplicaId): boolean {
  return state.hasLaterRules || announced.has(id) || !notUpgraded(state.clients, config.replicas).includes(id);
}

export function reasonToDropExecuted(r: RuntimeState, { seq, bytes }: ExecutedBatch): RuntimeReason | null {
  if (seq <= r.lastExecuted) return "below-window";
  if (seq > r.lastExecuted + ANSWER_SLOTS_MAX) return "above-window";
  return r.forms.isBatchSize(bytes) || r.earlierForms.canBeLarge ? null : "malformed";
}

/** The clients' signatures need no check, because the batch executes only if a correct replica has executed it. */
export function onExecutedBatch(r: RuntimeState, { message }: Signed<ExecutedBatch>, from: ReplicaId): void {
  const { kind, seq, bytes } = message;
  const { witnesses, nextToExecute: next } = r;
  const batch = readBatch(bytes, r.ports.hash(bytes));
  if (batch === null) return r.drop(replicaPrincipal(from), kind, "malformed");
  witnesses.add(from, seq, batch, kind === "executed-block" ? message.position : undefined);
  if (seq !== next || witnesses.askedFor === next || witnesses.agreedAt(next, r.system) !== null) return;
  witnesses.askedFor = next;
  const ahead = [...r.heard].flatMap(([id, { lastExecuted }]) => (lastExecuted >= next ? id : []));
  // After a partition or a restart, the statuses of the other replicas are still to come.
  const perhapsAhead = without(quickestFirst(r), ...ahead);
  const others = [...ahead, ...perhapsAhead].filter((id) => !witnesses.has(id, next));
  const missing = moreThanFaulty(r.config) - stakeOfOne(r.system, from);
  // If these don't all answer, `driveCatchUp` asks the other replicas in turn.
  for (const id of firstWith(r.system, others, missing)) r.rules.ask(id);
}

/** Sends the protocol's new questions for batches (fetching.ts). */
export function askForBatches(r: Running): void {
  for (const { digest, from } of r.instance.fetching.takeQuestions()) {
    const question = r.sign<FetchBatch>({ kind: "fetch-batch", digest: digest as Digest });
    if (from === null) r.broadcast(question);
    else r.send(from, question);
  }
}

export function onFetchBatch(r: Running, { message: { digest } }: Signed<FetchBatch>, from: ReplicaId): void {
  const bytes = r.instance.fetching.held(digest)?.bytes;
  if (bytes !== undefined && spendOnBytes(r, from, bytes.length)) r.send(from, r.sign({ kind: "batch", bytes }));
}

/** Call this when a message of `from` has proven a decision, and this replica has executed it. */
export function onDecision(r: RuntimeState, from: ReplicaId): void {
  noteAnswer(r, from);
  if (r.catchUp.pull?.source !== from) return;
  r.catchUp.stall.isGone = false;
  r.catchUp.pull.upTo = r.lastExecuted;
}
