import { range } from "../../../base/collections.ts";
import { type Principal, type ReplicaId, replicaPrincipal } from "../../../base/ids.ts";
import type { Signed, SignedOf } from "../../../base/messages.ts";
import { reasonToDropSender } from "../../crash-tolerant/replica.ts";
import { isMarked } from "../../earlier-releases/upgrade.ts";
import {
  HAND_OVER_TIMER,
  type Input,
  type Machine,
  type MachineStatus,
  SLOTS_SHOWN,
  type SlotStatus,
  type Turn,
} from "../../machine.ts";
import { askToJoin } from "../../recovery/asking-to-join.ts";
import { charging, isAffordable, isInBudget, mayAnswerAgain, renewBudgets, spend } from "../../recovery/budget.ts";
import { paceStatusTimer } from "../../recovery/catch-up.ts";
import { digestCheckpoints } from "../../recovery/checkpoint.ts";
import { type Rule, type RuleTable, STATE_RULES } from "../../recovery/rules.ts";
import { replaceTarget } from "../../recovery/state-transfer.ts";
import { areEnoughVouchers, noteLateVouchers, waitForVouchers } from "../../recovery/vouching.ts";
import { Batch } from "../../replication/batch.ts";
import { joinerIn } from "../../replication/epochs.ts";
import type { ClientMessage, Request } from "../../replication/messages.ts";
import type { SavedState } from "../../replication/replica-base.ts";
import { requestKey } from "../../replication/request-pool.ts";
import { onFetchSession, onRequest, whyNotPooled } from "../../replication/requests.ts";
import type { Message, Protocol } from "../interface.ts";
import type { LinkMessage } from "../links/messages.ts";
import {
  askForBatches,
  leave,
  onDecision,
  onExecutedBatch,
  onFetchBatch,
  onFetchDecisions,
  onStatus,
  onTick,
  reasonToDropExecuted,
} from "./catch-up.ts";
import { decided, undecided } from "./describe.ts";
import type { RuntimeReason } from "./drop-reasons.ts";
import type { Reaction } from "./instance.ts";
import { recover, restate } from "./log.ts";
import { codec, type ExecutedBatch, type FetchedBatch, type ProtocolMessage, type RuntimeMessage } from "./messages.ts";
import { carryOut, execute, Runtime, react, release, startInstance, TIMERS, type Unproven } from "./runtime.ts";
import type { Context, RuntimeState } from "./state.ts";
import { STATUS_TIMER } from "./timers.ts";
import { fieldsOf, type SignedVote } from "./values.ts";

/**
 * The protocol's rules run again after these messages, because they can change its requests, its state, its window or
 * its leader.
 */
const CONCERNS_PROTOCOL: ReadonlySet<string> = new Set([
  "request",
  "checkpoint",
  "stable-checkpoint",
  "state-nodes",
  "leaving",
  "batch",
]);

/** A replica with little stake can have to wait longer. Its status then names no turn. */
const TURNS_AHEAD_MAX = 128;

type HelpMessage = Exclude<RuntimeMessage, ClientMessage | ProtocolMessage>;

const RULES: RuleTable<Runtime, HelpMessage, RuntimeReason> = {
  ...STATE_RULES,
  status: { on: onStatus },
  "fetch-decisions": { on: onFetchDecisions },
  "executed-batch": { reasonToDrop: reasonToDropExecuted, on: onWitness },
  "executed-block": { reasonToDrop: reasonToDropExecuted, on: onWitness },
  "fetch-blocks": { on: onLinkMessage },
  "fetched-block": { on: onLinkMessage },
  "have-blocks": { on: onLinkMessage },
  "fetch-batch": { on: onFetchBatch },
  batch: { reasonToDrop: (r) => (r.instance.fetching.isWaiting ? null : "not-asked-for"), on: onBatch },
  leaving: { on: (r, _, from) => r.leaving.add(from) },
};

/**
 * Runs a protocol that declares its certificates. The protocol orders batches, and the runtime does everything else.
 * @throws RangeError if the protocol's code fails, RecoveryError if the records cannot be read
 */
export function runtimeReplica(title: string, protocol: Protocol, context: Context, saved: SavedState): Machine<RuntimeMessage> {
  const r = new Runtime(title, protocol, context);
  const recovered = recover(r, saved, r.reader, (decision) => execute(r, decision));
  r.takeEffects();
  r.endReplay(saved, { kind: "amnesia" });
  startInstance(r, recovered);
  return {
    reasonToLeaveUnread(via, { payload }) {
      const message = via.role === "replica" ? codec.kindOf(payload) : null;
      return message === null || isAffordable(r, via.id as ReplicaId, message) ? null : { message, reason: "budget-exceeded" };
    },
    reasonToDrop(from, message, arrival) {
      const forwardsRequests = !r.asksAll && r.leader !== r.self;
      return reasonToDrop(r, from, message) ?? (forwardsRequests ? null : whyNotPooled(r, message, arrival));
    },
    step(input) {
      charging(r, input, () => onInput(r, input));
      deliverBlocks(r);
      replaceTarget(r);
      // Once the digest of a state is complete, its checkpoint can become stable, which makes room for more batches.
      if (digestCheckpoints(r)) react(r);
      askForBatches(r);
      paceStatusTimer(r, input, STATUS_TIMER, r.instance.fetching.isWaiting);
      r.saveStable(() => [...restate(r, r.instance.remembered.saved(), r.instance.told.values()), ...(r.links?.records() ?? [])]);
      return r.takeEffects();
    },
    inspect: () => inspect(r),
    state: () => r.state.snapshot(),
    held: r.state.held,
    memory: () => r.instance.memory(),
    remembered: () => Object.fromEntries(r.instance.remembered.saved(r.lastExecuted)),
    rehearse: (values, timer) => r.instance.rehearse(values, timer),
    proofOf: (seq) => r.decisions.get(seq)?.because,
    askedByRules: () => r.instance.asked,
    forInvariants: () => (r.standing === "voting" ? { epoch: r.instance.epoch, state: r.instance.forInvariants() } : undefined),
  };
}

function reasonToDrop(r: Runtime, from: Principal, message: RuntimeMessage): string | null {
  const reason = reasonToDropSender(r, from, message);
  if (reason !== null || message.kind !== "own") return reason;
  if (message.epoch !== r.state.epoch.number) return message.epoch < r.state.epoch.number ? "earlier-epoch" : "later-epoch";
  return r.instance.reasonToDrop(message, from.id);
}

function onInput(r: Runtime, input: Input<RuntimeMessage>): void {
  if (input.kind === "message") return receive(r, input.signed, input.via);
  if (input.kind === "start" || input.timer === STATUS_TIMER) return onStatusTimer(r, input.kind === "start");
  if (input.timer === TIMERS.vouch) return onVouchTimer(r);
  if (r.links?.onTimer(input.timer)) return;
  if (input.timer === HAND_OVER_TIMER) leave(r);
  r.instance.timers.fire(input.timer);
  react(r);
}

function onStatusTimer(r: Runtime, isStart: boolean): void {
  // Drop the waiting requests that have become too old to execute.
  r.forgetExecuted();
  r.pool.allowForwarding();
  renewBudgets(r);
  askToJoin(r);
  if (!isStart) onTick(r);
  r.links?.onInterval();
  relayWaiting(r);
  r.emit({ kind: "start-timer", timer: STATUS_TIMER, delayMs: r.config.statusIntervalMs });
  react(r);
}

/**
 * A client can send its request to only some replicas. They would give up on a correct leader that has never seen it.
 * If clients ask all replicas, the leader usually has every request, so only the oldest one is relayed.
 */
function relayWaiting(r: Runtime): void {
  const asksOne = r.protocol.clientsAsk === "one";
  // Such a replica proposes its requests itself, as long as that works.
  const isStuck = r.stuckTicks * r.config.statusIntervalMs > r.config.viewChangeTimeoutMs;
  if (asksOne && !isStuck && r.standing === "voting") return;
  const leaderId = asksOne ? null : r.instance.leaderId;
  const overdue = r.pool.overdue();
  if (leaderId === r.self || r.isBehind) return;
  for (const request of r.asksAll ? overdue.slice(0, 1) : overdue) {
    if (leaderId !== null) r.send(leaderId, request);
    else if (r.asksAll) r.broadcast(request);
  }
}

function receive(r: Runtime, signed: SignedOf<RuntimeMessage>, via: Principal): void {
  const reason = reasonToDrop(r, signed.signer, signed.message) ?? onMessage(r, signed, via);
  if (reason !== null) return r.drop(signed.signer, signed.kind, reason);
  const isNews = signed.kind !== "request" || r.pool.size === 1 || r.instance.isHungry;
  if (isNews && CONCERNS_PROTOCOL.has(signed.kind)) react(r);
}

function onMessage(r: Runtime, signed: SignedOf<RuntimeMessage>, via: Principal): string | null {
  if (signed.kind === "request") return admitRequest(r, signed, via);
  if (signed.kind === "fetch-session") return onFetchSession(r, signed.message, via);
  const from = signed.signer.id as ReplicaId;
  if (via.role !== "replica" || via.id !== from) return "relayed";
  if (!isInBudget(r, from, signed.kind)) return "budget-exceeded";
  if (signed.kind === "own") return onOwn(r, signed, from);
  const rule = RULES[signed.kind as HelpMessage["kind"]] as Rule<Runtime, RuntimeMessage, RuntimeReason>;
  const reason = rule.reasonToDrop?.(r, signed.message, from) ?? null;
  if (reason !== null) return reason;
  spend(r, from, signed.kind);
  // Attachments are not signed, so a liar could add one to any message to fill the memory.
  rule.on(r, { ...signed, attachment: null }, from);
  return null;
}

function admitRequest(r: Runtime, signed: Signed<Request>, via: Principal): string | null {
  if (!mayAnswerAgain(r, signed.message, via)) return "budget-exceeded";
  const joiner = joinerIn(signed.message);
  const isNew = r.pool.get(requestKey(signed.message)) === undefined && !r.state.clients.isPast(signed.message);
  if (joiner !== null) {
    if (isMarked(signed.message)) r.announced.add(joiner);
    const isAllowed = r.joins.allow(r.state, joiner, signed.message) && !r.repeatedJoins.isRepeated(signed.message);
    if (isNew && !isAllowed) return "joined-recently";
  }
  const { asksAll } = r;
  // If clients ask all replicas, no replica forwards a request at once (see `relayWaiting`).
  const leader = asksAll ? null : r.instance.leaderId;
  // A client that asks one replica expects its reply.
  const isChosen = r.protocol.clientsAsk === "one" && via.role === "client";
  return onRequest(
    r,
    { view: r.viewForClients, leader, allKeep: r.toleratesLies || asksAll, asksAll: asksAll && !isChosen },
    signed,
    via,
  );
}

function onOwn(r: Runtime, { message: own, payload, signature }: Signed<ProtocolMessage>, from: ReplicaId): string | null {
  const { reader, isWindowed, lastExecuted, links } = r;
  if (links !== null && r.linkedKinds.has(own.name))
    return handle(r, from, () => links.receive(own, { from, payload, signature }, from));
  const { phases = [] } = r.protocol;
  const canWait = mayWaitForVouchers(r, own);
  const reason = handle(r, from, () => {
    const message = reader.message(own, !canWait);
    if (message === null) return "malformed";
    if (!r.instance.accepts(message, from)) return "refused";
    const doubt = reasonUnderEarlierRules(r, message, from);
    if (doubt !== null) return doubt;
    const heard = { from, message, payload, signature };
    if (!isWindowed) reader.note(heard);
    if (canWait && hold(r, heard)) return null;
    const { batch } = message;
    if (canWait && batch instanceof Batch && !reader.areSigned(batch)) return "malformed";
    return r.instance.react(heard);
  });
  if (r.lastExecuted > lastExecuted && !phases.includes(own.name)) onDecision(r, from);
  if (reason !== null || r.unproven.size === 0) return reason;
  const isVouched = ({ seq, batch, proposal }: Unproven) =>
    areEnoughVouchers(r, proposal.from, batch, r.instance.messages.about(seq));
  for (const { proposal, batch } of release(r, isVouched)) {
    reader.trust(batch);
    handle(r, proposal.from as ReplicaId, () => r.instance.react(proposal));
  }
  return null;
}

function onLinkMessage(r: Runtime, { message, signer }: Signed<Exclude<LinkMessage, ExecutedBatch>>, from: ReplicaId): void {
  const reason = handle(r, from, () => r.links?.onMessage(message, from) ?? null);
  if (reason !== null) r.drop(signer, message.kind, reason);
}

/** Gives the rules the blocks that lack nothing. A commit can end the wait of further ones. */
function deliverBlocks(r: Runtime): void {
  while (r.links !== null) {
    const blocks = r.links.admit(r.instance.view);
    const from = blocks[0]?.from as ReplicaId | undefined;
    if (from === undefined) return;
    const reason = handle(r, from, () => r.instance.reactToBlocks(blocks));
    if (reason === null) continue;
    r.links.waiting.clear();
    r.drop(replicaPrincipal(from), "own", reason);
  }
}

/** Keeps a liar from using what only the rules of earlier releases allow. */
function reasonUnderEarlierRules(r: Runtime, message: Message, from: ReplicaId): RuntimeReason | null {
  if (r.state.hasLaterRules) return null;
  const held = () => r.instance.held();
  if (r.earlierForms.isInDoubt(message, from, held)) return "oversized";
  return r.repeatedJoins.areProposedIn(message, r.instance.view, held) ? "repeated-join" : null;
}

/** Only the batch in the outermost field of a proposal is checked later, so it must be the only one. */
function mayWaitForVouchers({ isWindowed, toleratesLies, protocol }: RuntimeState, own: ProtocolMessage): boolean {
  const isProposal = isWindowed && own.name === protocol.phases?.[0];
  return isProposal && toleratesLies && own.batches.length === 1 && Boolean(fieldsOf(own)?.["batch"]);
}

/**
 * Holds `proposal` until f+1 replicas have voted for it (recovery/vouching.ts).
 * Returns false if its batch must be checked at once.
 */
function hold(r: Runtime, proposal: SignedVote): boolean {
  const seq = r.instance.messages.slotOf(proposal.message);
  const { batch } = proposal.message;
  if (!(batch instanceof Batch) || seq === null || seq > r.lastExecuted + r.config.pipelineDepth) return false;
  if (!waitForVouchers(r, proposal.from as ReplicaId, batch)) return false;
  r.unproven.set(`${proposal.from} ${seq}`, { proposal, batch, seq });
  return true;
}

/** Too few replicas voted in time (recovery/vouching.ts). So this replica checks the signatures itself. */
function onVouchTimer(r: Runtime): void {
  noteLateVouchers(r);
  for (const { proposal, batch } of release(r)) {
    const from = proposal.from as ReplicaId;
    const reason = handle(r, from, () => (r.reader.areSigned(batch) ? r.instance.react(proposal) : "malformed"));
    if (reason !== null) r.drop(replicaPrincipal(from), "own", reason);
  }
}

/** Returns the reason to drop the message, or null. */
function handle(r: Runtime, from: ReplicaId, reaction: () => Reaction | RuntimeReason | null): string | null {
  const { checks } = r.reader;
  const changes = r.guard.handle(reaction);
  if (typeof changes === "string") {
    // A correct replica can pass on a liar's costly block that is no longer needed, or not yet.
    if (!["duplicate", "below-window", "surplus-block"].includes(changes)) spend(r, from, "own", (r.reader.checks - checks) / 2);
    return changes;
  }
  if (changes !== null) carryOut(r, changes, from);
  return null;
}

function onBatch(r: Runtime, { message: { bytes } }: Signed<FetchedBatch>, from: ReplicaId): void {
  const { fetching } = r.instance;
  if (!(r.forms.isBatchSize(bytes) || r.earlierForms.canBeLarge) || !fetching.isMissing(r.ports.hash(bytes)))
    return r.drop(replicaPrincipal(from), "batch", "not-asked-for");
  const batch = r.reader.batch(bytes);
  if (batch === null) r.drop(replicaPrincipal(from), "batch", "malformed");
  else fetching.add(batch);
}

/** For the protocol, `executed` then jumps, as after a state transfer. */
function onWitness(r: Runtime, signed: Signed<ExecutedBatch>, from: ReplicaId): void {
  onExecutedBatch(r, signed, from);
  for (let seq = r.nextToExecute; r.state.end === null && seq <= r.high; seq = r.nextToExecute) {
    const batch = r.witnesses.agreedAt(seq, r.system);
    if (batch === null) break;
    carryOut(r, {
      memory: [],
      told: [],
      decisions: [{ seq, epoch: r.state.epoch.number, batch, because: null, position: r.witnesses.positionOf(batch) }],
    });
    onDecision(r, r.catchUp.pull?.source ?? from);
  }
}

function inspect(r: Runtime): MachineStatus {
  const status = r.inspect(r.absoluteView(), r.instance.leaderId);
  return {
    ...status,
    ...(r.links !== null && { dag: r.links.report.status() }),
    /** Most callers do not need the slots, and describing them is slow. */
    get slots() {
      return describeSlots(r);
    },
    get turn() {
      // A mistake in a rule that only people need must not stop the replica.
      try {
        return nextTurn(r);
      } catch {
        return undefined;
      }
    },
    retained: {
      ...status.retained,
      slots: r.decisions.size,
      votes: r.instance.messages.size + (r.links?.waiting.size ?? 0),
      batches: r.decisions.size,
    },
  };
}

/** If the leader depends on the sequence number, each number is expected to be decided in its view 0. */
function nextTurn(r: Runtime): Turn | undefined {
  const { instance, nextToExecute: seq } = r;
  const { id, view, leader } = instance;
  if (r.links !== null || leader === null || instance.leaderOf(view, seq) !== leader) return undefined;
  const first = (holds: (ahead: number) => boolean) => range(TURNS_AHEAD_MAX).find(holds);
  const isBySeq = first((ahead) => instance.leaderOf(view, seq + ahead) !== leader) !== undefined;
  const leaderAt = (ahead: number) => (isBySeq ? instance.leaderOf(0, seq + ahead) : instance.leaderOf(view + ahead, seq));
  const wait = leader === id ? 0 : first((ahead) => ahead > 0 && leaderAt(ahead) === id);
  if (wait === undefined) return undefined;
  return isBySeq ? { unit: "seq", at: seq + wait } : { unit: "view", at: r.absoluteView(view + wait) };
}

function describeSlots(r: Runtime): readonly SlotStatus[] {
  const said = [...r.instance.said(r.lastExecuted - SLOTS_SHOWN)];
  const slots = [...r.recent.map((decision) => decided(r, decision, said)), ...undecided(r, said)];
  return slots.map((slot) => ({ ...slot, view: r.absoluteView(slot.view) })).slice(-SLOTS_SHOWN);
}
