import type { Principal, ReplicaId } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import type { Ports } from "../../base/messages.ts";
import { HAND_OVER_TIMER, type Machine } from "../../runtime/machine.ts";
import { measureDelays } from "../../runtime/recovery/asking.ts";
import { askToJoin } from "../../runtime/recovery/asking-to-join.ts";
import { charging, isAffordable, isInBudget, spend } from "../../runtime/recovery/budget.ts";
import { driveCatchUp, paceStatusTimer } from "../../runtime/recovery/catch-up.ts";
import { digestCheckpoints, takeCheckpoint } from "../../runtime/recovery/checkpoint.ts";
import type { StableCheckpoint } from "../../runtime/recovery/messages.ts";
import { type Rule, type RuleTable, STATE_RULES } from "../../runtime/recovery/rules.ts";
import { driveTransfer, replaceTarget } from "../../runtime/recovery/state-transfer.ts";
import { proposalBytesMax, type ReplicaConfig, startOf } from "../../runtime/replication/config.ts";
import { epochOf, firstViewOf } from "../../runtime/replication/epochs.ts";
import type { ClientMessage } from "../../runtime/replication/messages.ts";
import { NOTHING_SAVED, type SavedState } from "../../runtime/replication/replica-base.ts";
import { onFetchSession, refusalOf, whyNotPooled } from "../../runtime/replication/requests.ts";
import type { Service } from "../../state/service.ts";
import { inspect, memory } from "./describe.ts";
import type { DropReason } from "./drop-reasons.ts";
import { COSTS, payloadBytesMax } from "./hardening/budget.ts";
import * as catchUp from "./hardening/catch-up.ts";
import { mayBeRelayed, onVouchTimer, VOUCH_TIMER } from "./hardening/pre-prepares.ts";
import * as retransmission from "./hardening/retransmission.ts";
import { adjustTimer, onInterval, onViewChangeTimer, VIEW_CHANGE_TIMER } from "./hardening/view-change-timer.ts";
import { type PbftMessage, type PbftSigned, pbftCodec } from "./messages.ts";
import { acceptProposals } from "./new-view.ts";
import { advanceSlot, executeNext, onPrePrepare, onVote, propose, reasonToDropVote } from "./normal-case.ts";
import { onRequest } from "./request.ts";
import { ReplicaState } from "./state.ts";
import { recover, restate } from "./storage.ts";
import * as viewChange from "./view-change.ts";

type ReplicaMessage = Exclude<PbftMessage, ClientMessage>;

const RULES: RuleTable<ReplicaState, ReplicaMessage, DropReason> = {
  "pre-prepare": { reasonToDrop: reasonToDropVote, on: onPrePrepare },
  prepare: { reasonToDrop: reasonToDropVote, on: onVote },
  commit: { reasonToDrop: reasonToDropVote, on: onVote },
  ...STATE_RULES,
  "view-change": { reasonToDrop: viewChange.reasonToDropViewChange, on: viewChange.onViewChange },
  "new-view": { reasonToDrop: viewChange.reasonToDropNewView, on: viewChange.onNewView },
  "short-new-view": { reasonToDrop: viewChange.reasonToDropNewView, on: viewChange.onShortNewView },
  status: { reasonToDrop: retransmission.reasonToDropStatus, on: retransmission.onStatus },
  "fetch-batch": { on: retransmission.onFetchBatch },
  batch: { reasonToDrop: retransmission.reasonToDropBatch, on: retransmission.onBatch },
  "fetch-committed": { on: catchUp.onFetchCommitted },
  decided: { reasonToDrop: catchUp.reasonToDropDecided, on: catchUp.onDecided },
  committed: { reasonToDrop: catchUp.reasonToDropCommitted, on: catchUp.onCommitted },
};

const CARRIES_BATCH: ReadonlySet<PbftMessage["kind"]> = new Set(["pre-prepare", "batch", "committed"]);

/** @throws RangeError on a bad configuration, RecoveryError if the saved data cannot be read */
export function pbftReplica(
  config: ReplicaConfig,
  ports: Ports,
  service: Service,
  saved: SavedState = NOTHING_SAVED,
): Required<Omit<Machine<PbftMessage>, "remembered" | "rehearse" | "forInvariants" | "proofOf" | "askedByRules">> {
  const r: ReplicaState = new ReplicaState(config, ports, service, {
    timers: { digest: "checkpoint", vouch: VOUCH_TIMER },
    costs: COSTS,
    status: () =>
      r.sign({ kind: "status", view: r.view, inView: r.inView, lastExecuted: r.lastExecuted, stableSeq: r.stable.seq }),
    discard: (stable) => discard(r, stable),
    enterEpoch: () => catchUp.enterEpoch(r),
    ask: (source) => catchUp.askForCommitted(r, source),
  });
  recover(r, saved);
  return {
    // These checks run before the message is decoded, because decoding a large view-change takes as long as a hundred
    // signature checks.
    reasonToLeaveUnread(via, { signer, payload, attachment }) {
      const message = pbftCodec.kindOf(payload);
      if (message === null || via.role !== "replica") return null;
      if (attachment !== null && attachment.length > proposalBytesMax(config)) return { message, reason: "batch-too-large" };
      // Only the primary accepts a relayed request of a client.
      // A request to join (recovery/asking-to-join.ts) is for all replicas.
      if (message === "request" && signer.role === "client" && !r.isPrimary) return { message, reason: "not-primary" };
      const isCheap = isAffordable(r, via.id, message) && payload.length <= payloadBytesMax(r, message);
      return isCheap ? null : { message, reason: "budget-exceeded" };
    },
    reasonToDrop: (from, message, arrival) => reasonToDrop(r, from, message) ?? whyNotPooled(r, message, arrival),
    step(input) {
      if (input.kind === "start") onStatusTimer(r, true);
      else if (input.kind === "message") charging(r, input, () => onMessage(r, input.signed, input.via));
      else onTimer(r, input.timer);
      advance(r);
      paceStatusTimer(r, input, retransmission.STATUS_TIMER, r.viewTimer.failedViews > 0);
      r.saveStable(() => restate(r));
      checkInvariants(r);
      return r.takeEffects();
    },
    inspect: () => inspect(r),
    state: () => r.state.snapshot(),
    held: r.state.held,
    memory: () => memory(r),
  };
}

function reasonToDrop(r: ReplicaState, from: Principal, message: PbftMessage): DropReason | null {
  if (message.kind === "request" || message.kind === "fetch-session") return refusalOf(r.config, from, message);
  if (from.role !== "replica" || from.id >= r.config.replicas) return "not-from-a-replica";
  if (from.id === r.self) return "own-message";
  if (message.kind === "reply" || message.kind === "last-session") return "not-for-a-replica";
  // A new-view can be relayed, so `onMessage` charges the replica that delivers it, and not its signer.
  if (message.kind !== "new-view" && !isInBudget(r, from.id, message.kind)) return "budget-exceeded";
  const rule: Rule<ReplicaState, ReplicaMessage, DropReason> = RULES[message.kind];
  return rule.reasonToDrop?.(r, message, from.id) ?? null;
}

function onMessage(r: ReplicaState, received: PbftSigned, via: Principal): void {
  const { signer, kind } = received;
  const reason = reasonToDrop(r, signer, received.message);
  if (reason !== null) return r.drop(signer, kind, reason);
  // Attachments are not signed, so a liar could add one to any message to fill the memory.
  const signed = CARRIES_BATCH.has(kind) ? received : { ...received, attachment: null };
  if (signed.kind === "request" || signed.kind === "fetch-session") {
    const refusal = signed.kind === "request" ? onRequest(r, signed, via) : onFetchSession(r, signed.message, via);
    if (refusal !== null) r.drop(signer, kind, refusal);
    return;
  }
  const from = signer.id as ReplicaId;
  if (via.role !== "replica" || (via.id !== from && !mayBeRelayed(r, received))) return r.drop(signer, kind, "relayed");
  if (!isInBudget(r, via.id, kind)) return r.drop(via, kind, "budget-exceeded");
  spend(r, via.id, kind);
  const rule = RULES[kind as ReplicaMessage["kind"]] as Rule<ReplicaState, PbftMessage, DropReason>;
  rule.on(r, signed, from);
}

/** Discards the log up to a stable checkpoint (§4.3). */
function discard(r: ReplicaState, checkpoint: StableCheckpoint): void {
  catchUp.keepBatches(r, checkpoint);
  r.log.discard(checkpoint.seq);
  // Some pre-prepares in O might have been beyond the window until now (§4.4).
  acceptProposals(r);
  if (r.lastAssigned < r.lastExecuted) r.lastAssigned = r.lastExecuted;
}

function onTimer(r: ReplicaState, timer: string): void {
  if (timer === VIEW_CHANGE_TIMER) viewChange.giveUp(r, onViewChangeTimer(r));
  if (timer === VOUCH_TIMER) onVouchTimer(r);
  if (timer === HAND_OVER_TIMER) viewChange.handOver(r);
  if (timer === retransmission.STATUS_TIMER) onStatusTimer(r, false);
}

function onStatusTimer(r: ReplicaState, isStart: boolean): void {
  retransmission.onStatusTimer(r);
  viewChange.prepareNewView(r);
  askToJoin(r);
  catchUp.tellEndOfEpoch(r);
  if (!isStart) {
    viewChange.giveUp(r, onInterval(r));
    driveCatchUp(r);
    driveTransfer(r);
  }
  measureDelays(r, retransmission.lastUsed(r));
}

function advance(r: ReplicaState): void {
  replaceTarget(r);
  // The fetched state must be on disk before this replica votes again.
  if (r.stateIsFetched) return;
  viewChange.announceNewView(r);
  advanceSlots(r);
  // Once the digest of a state is complete, its checkpoint can become stable, which moves the window.
  if (digestCheckpoints(r)) advanceSlots(r);
  catchUp.continueCatchUp(r);
  adjustTimer(r);
}

function advanceSlots(r: ReplicaState): void {
  let before: number;
  do {
    before = r.lastExecuted;
    propose(r);
    for (const slot of r.touched) advanceSlot(r, slot);
    r.touched.clear();
    while (executeNext(r)) takeCheckpoint(r);
  } while (r.lastExecuted > before);
}

/** A failed invariant stops the replica. So no message may break these invariants, even if more than f replicas lie. */
function checkInvariants(r: ReplicaState): void {
  invariant(r.lastExecuted >= r.stable.seq, "the state at the stable checkpoint was executed or fetched");
  invariant(r.lastExecuted <= r.high, "nothing above H was executed");
  const isSigned = r.stable.certificate.length >= r.system.quorum;
  invariant(isSigned || r.stable.seq === 0 || r.stable.seq === startOf(r.config), "a quorum signed the stable checkpoint");
  const { number } = r.state.epoch;
  invariant(epochOf(r.view) === number, "a replica votes only in the epoch of its state");
  const announced = r.newView?.message.view ?? firstViewOf(number, r.system.replicas);
  invariant(!r.inView || announced === r.view, "a view after the first of its epoch starts with its new-view");
  invariant(r.inView || r.viewChanges.get(r.self)?.message.newView === r.view, "a view ends with a view-change");
}
