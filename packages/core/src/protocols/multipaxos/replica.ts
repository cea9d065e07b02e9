import type { ReplicaId, SeqNum } from "../../base/ids.ts";
import { invariant } from "../../base/invariant.ts";
import { majorityQuorums } from "../../base/quorum.ts";
import { crashReplica } from "../../runtime/crash-tolerant/replica.ts";
import { HAND_OVER_TIMER } from "../../runtime/machine.ts";
import type { ClientMessage } from "../../runtime/replication/messages.ts";
import type { Protocol } from "../../runtime/replication/protocol.ts";
import { onAccept, onHeartbeat, onPrepare } from "./acceptor.ts";
import { inspect } from "./describe.ts";
import type { PaxosDropReason } from "./drop-reasons.ts";
import * as catchUp from "./hardening/catch-up.ts";
import { acceptAgain, heartbeat, isUnanswered, onAccepted, onAlive, propose } from "./leader.ts";
import { executeNext } from "./learner.ts";
import { type PaxosMessage, paxosCodec, recordCodec } from "./messages.ts";
import * as proposer from "./proposer.ts";
import { acceptedRecord, follow, ownerOf, PaxosState } from "./state.ts";
import { recover, restate } from "./storage.ts";

type Handler<M> = (r: PaxosState, from: ReplicaId, message: M, attachment: Uint8Array | null) => PaxosDropReason | null;
type ReplicaMessage = Exclude<PaxosMessage, ClientMessage>;

const HANDLERS: { readonly [M in ReplicaMessage as M["kind"]]: Handler<M> } = {
  prepare: onPrepare,
  promise: proposer.onPromise,
  refused: proposer.onRefused,
  accept: onAccept,
  accepted: onAccepted,
  heartbeat: onHeartbeat,
  alive: onAlive,
  fetch: catchUp.onFetch,
  chosen: catchUp.onChosen,
  "fetch-snapshot": catchUp.onFetchSnapshot,
  snapshot: catchUp.onPart,
};

const TICK_TIMER = "tick";
const DOZE_TICKS = 8;

/** These messages can have large answers. Each replica gets at most `ANSWERS_MAX` such answers per tick. */
const COSTLY: ReadonlySet<PaxosMessage["kind"]> = new Set(["prepare", "fetch", "fetch-snapshot"]);
const ANSWERS_MAX = 64;

export const paxosReplica: Protocol<PaxosMessage>["replica"] = (config, ports, service, saved) => {
  const r = new PaxosState(config, majorityQuorums(config.replicas, config.faults), ports, service, paxosCodec, recordCodec);
  recover(r, saved);
  return crashReplica(r, {
    leadership: () => ({ view: r.promised, leader: r.leader }),
    reasonToDrop: (from, message) => reasonToDrop(r, from, message),
    onMessage(from, { kind, message, attachment }) {
      if (COSTLY.has(kind)) r.answered.set(from, (r.answered.get(from) ?? 0) + 1);
      const handle = HANDLERS[kind] as Handler<ReplicaMessage>;
      return handle(r, from, message, attachment);
    },
    onTimer(timer) {
      if (timer === null || timer === TICK_TIMER) tick(r);
      if (timer === proposer.SILENCE_TIMER) proposer.onSilence(r);
      if (timer === HAND_OVER_TIMER) proposer.handOver(r);
    },
    remind: (leader) => r.send(leader, r.sign({ kind: "alive", ballot: r.promised, executed: r.lastExecuted })),
    advance: () => advance(r),
    join(ballot) {
      // While this replica abstained, it kept the proposed values only in memory.
      for (const { seq, accepted } of r.instances.from(r.nextToExecute)) if (accepted) r.save(acceptedRecord(seq, accepted));
      follow(r, ballot);
      r.heard = true;
    },
    restate: () => restate(r),
    inspect: () => inspect(r),
  });
};

function reasonToDrop(r: PaxosState, from: ReplicaId, message: PaxosMessage): PaxosDropReason | null {
  if (COSTLY.has(message.kind) && (r.answered.get(from) ?? 0) >= ANSWERS_MAX) return "budget-exceeded";
  if (message.kind === "chosen" || message.kind === "snapshot") return catchUp.reasonToDropAnswer(r, from, message);
  const isForOwner = message.kind === "prepare" || message.kind === "accept" || message.kind === "heartbeat";
  return isForOwner && ownerOf(message.ballot, r.system.replicas) !== from ? "ballot-not-of-sender" : null;
}

/** A follower needs frequent ticks only to catch up, or to help another replica to do so. */
function mayDoze(r: PaxosState): boolean {
  const isFollower = r.leading === null && r.candidacy === null;
  return isFollower && r.answered.size === 0 && !catchUp.isBehind(r);
}

function startTick(r: PaxosState): void {
  r.isDozing = mayDoze(r) && r.lastExecuted === r.executedAtTick;
  r.executedAtTick = r.lastExecuted;
  r.emit({ kind: "start-timer", timer: TICK_TIMER, delayMs: (r.isDozing ? DOZE_TICKS : 1) * r.heartbeatMs });
}

function tick(r: PaxosState): void {
  startTick(r);
  r.tick += 1;
  r.answered.clear();
  if (r.speaksAsLeader(!isUnanswered(r))) {
    heartbeat(r);
    acceptAgain(r);
  }
  proposer.prepareAgain(r);
  catchUp.driveCatchUp(r);
}

function advance(r: PaxosState): void {
  order(r);
  // A finished snapshot moves the window, so more instances can be ordered.
  if (catchUp.finishSnapshot(r)) order(r);
  catchUp.continueCatchUp(r);
  proposer.adjustSilence(r);
  // Tick at once, so that a replica that is behind loses no time by having dozed.
  if (r.isDozing && !mayDoze(r)) tick(r);
  checkInvariants(r);
}

function order(r: PaxosState): void {
  let executed: SeqNum;
  do {
    executed = r.lastExecuted;
    proposer.leadWhenPromised(r);
    propose(r);
    while (executeNext(r)) catchUp.takeSnapshot(r);
    // Repeat after an execution: it makes room for more instances, and it can make a promise count
    // (`leadWhenPromised`).
  } while (r.lastExecuted > executed);
}

function checkInvariants(r: PaxosState): void {
  invariant(r.entered === null || r.entered === r.promised, "a replica follows the highest ballot that it knows");
  invariant(r.leading === null || (r.leader === r.self && r.standing === "voting"), "a leader leads its own ballot");
  invariant(r.low <= r.snapshot.seq && r.snapshot.seq <= r.lastExecuted, "all discarded instances were executed");
  const { seq } = r.undigested ?? r.snapshot;
  invariant(r.lastExecuted < seq + r.config.checkpointInterval, "a replica takes a snapshot every K instances");
  invariant(r.instances.size <= r.high - r.low, "a replica keeps only instances in (low, high]");
}
