import { getOrCreate } from "../../base/collections.ts";
import type { Digest, ReplicaId, SeqNum } from "../../base/ids.ts";
import { CrashState, KEPT } from "../../runtime/crash-tolerant/state.ts";
import type { ArrivingState, StatePart } from "../../runtime/crash-tolerant/state-parts.ts";
import type { Value } from "../../runtime/replication/batch.ts";
import type { StateAt } from "../../runtime/replication/replica-base.ts";
import type { Ballot, PaxosMessage, PaxosRecord } from "./messages.ts";

export type Proposal = Readonly<{ ballot: Ballot; value: Value }>;

/** The i-th instance of the consensus algorithm chooses the i-th value (§3). */
export interface Instance {
  readonly seq: SeqNum;
  accepted: Proposal | null;
  /** Only the leader hears from all acceptors of `accepted`. */
  readonly acceptors: Set<ReplicaId>;
  /** The chosen value, and the ballot in which this replica learned it. */
  chosen: Proposal | null;
  proposedAt: number;
}

export function acceptedRecord(seq: SeqNum, { ballot, value }: Proposal): PaxosRecord {
  return { kind: "accepted", seq, ballot, value: value.bytes };
}

class Instances extends Map<SeqNum, Instance> {
  /** `seq` must be above `low`, and at most `high`. */
  at(seq: SeqNum): Instance {
    return getOrCreate(this, seq, (): Instance => ({ seq, accepted: null, acceptors: new Set(), chosen: null, proposedAt: 0 }));
  }

  from(from: SeqNum): Instance[] {
    return [...this.values()].filter(({ seq }) => seq >= from).sort((a, b) => a.seq - b.seq);
  }

  forgetUpTo(low: SeqNum): void {
    for (const seq of this.keys()) if (seq <= low) this.delete(seq);
  }
}

/** A single phase 1 covers all instances (§3). */
export interface Leading {
  readonly ballot: Ballot;
  next: SeqNum;
  /** For each instance, the highest proposal that phase 1 found. The leader must propose its value again (P2c). */
  readonly inherited: ReadonlyMap<SeqNum, Proposal>;
  readonly inheritedUpTo: SeqNum;
  /** `since` and `heardAt` are ticks: when this replica began to lead, and when it last heard from each acceptor. */
  readonly since: number;
  readonly heardAt: Map<ReplicaId, number>;
  /** An acceptor that is silent for this long no longer counts towards the leader's majority. */
  readonly patienceMs: number;
}

interface Candidacy {
  readonly ballot: Ballot;
  readonly from: SeqNum;
  readonly startedAt: number;
  readonly promises: Map<ReplicaId, PromiseSoFar>;
}

interface PromiseSoFar {
  readonly low: SeqNum;
  /** The instance at which the next message of a long promise begins. Null once the promise is complete. */
  readonly next: SeqNum | null;
  readonly accepted: ReadonlyMap<SeqNum, Proposal>;
}

export interface CatchUp {
  readonly asked: Set<ReplicaId>;
  source: ReplicaId;
  upTo: SeqNum;
  waited: number;
  waitMax: number;
  /** How far execution and the snapshot transfer had progressed by the last tick. */
  mark: string;
}

type Transfer = Readonly<{ source: ReplicaId; seq: SeqNum; stateDigest: Digest; state: ArrivingState }>;

interface Fetching {
  readonly from: SeqNum;
  readonly tick: number;
  /**
   * True if the asker is fetching a snapshot, or the instances right after it.
   * This replica then keeps more old instances for it.
   */
  readonly afterState?: boolean;
}

/** Each replica is a proposer, an acceptor and a learner (§2.5). */
export class PaxosState extends CrashState<PaxosMessage, PaxosRecord> {
  promised = 0 as Ballot;
  /** Equals `promised` if that ballot has a leader. */
  entered: Ballot | null = 0 as Ballot;
  /** False until this process learns that a ballot has lost its leader. A restart alone begins no phase 1. */
  hasSteppedDown = false;
  leading: Leading | null = null;
  candidacy: Candidacy | null = null;

  readonly instances = new Instances();
  /** This replica has executed and discarded all instances up to `low`. */
  low = 0 as SeqNum;
  /** The next snapshot, until its digest is complete. */
  undigested: Omit<StateAt, "stateDigest"> | null = null;
  /** The leader of `ballot` said that every instance up to `upTo` is chosen. */
  chosenUpTo = { ballot: 0 as Ballot, upTo: 0 as SeqNum };
  readonly executedBy = new Map<ReplicaId, SeqNum>();

  tick = 0;
  executedAtTick = 0;
  /** True while the next tick is several heartbeat intervals away. */
  isDozing = false;
  /** True if the silence timer must restart at the end of this step. */
  heard = false;
  silenceTimed = false;

  catchUp: CatchUp | null = null;
  transfer: Transfer | null = null;
  /** The snapshot part last sent to each replica, and the parts after it. */
  readonly cursors = new Map<ReplicaId, { current: StatePart; readonly parts: Iterator<StatePart, never> }>();
  /** Each replica's latest `fetch`. */
  readonly fetching = new Map<ReplicaId, Fetching>();
  readonly answered = new Map<ReplicaId, number>();

  /** The most instances that a promise covers: those in the window, and older ones for replicas that are behind. */
  get keptMax(): number {
    return (KEPT.intervals + 1) * this.config.checkpointInterval + this.window;
  }

  get leader(): ReplicaId | null {
    return this.entered === null ? null : ownerOf(this.entered, this.system.replicas);
  }
}

/**
 * §2.5: "Different proposers choose their numbers from disjoint sets of numbers." Ballot b belongs to replica b mod n.
 */
export function ownerOf(ballot: Ballot, replicas: number): ReplicaId {
  return (ballot % replicas) as ReplicaId;
}

export function nextBallot(self: ReplicaId, above: Ballot, replicas: number): Ballot {
  const own = above - ownerOf(above, replicas) + self;
  return (own > above ? own : own + replicas) as Ballot;
}

/** Promises a higher ballot, and saves it (§2.5). This acceptor then refuses lower ballots (P1a). */
export function follow(r: PaxosState, ballot: Ballot): void {
  if (ballot <= r.promised) return;
  r.promised = ballot;
  stepDown(r);
  r.save({ kind: "ballot", ballot });
}

/** After this call, the replica can lead again only in a higher ballot. */
export function stepDown(r: PaxosState): void {
  r.entered = null;
  r.hasSteppedDown = true;
  r.leading = null;
  r.candidacy = null;
  r.backoff.begin();
  r.heard = true;
  r.pool.clear();
}

export function lead(r: PaxosState, ballot: Ballot, inherited: Leading["inherited"]): void {
  const inheritedUpTo = Math.max(r.lastExecuted, ...inherited.keys()) as SeqNum;
  const patienceMs = r.backoff.longestMs(r.config.viewChangeTimeoutMs);
  r.leading = { ballot, next: r.nextToExecute, inherited, inheritedUpTo, since: r.tick, heardAt: new Map(), patienceMs };
}

/** Call this once the ballot's owner has finished phase 1, and so leads. */
export function enter(r: PaxosState, ballot: Ballot): void {
  follow(r, ballot);
  if (r.entered === ballot) return;
  r.entered = ballot;
  r.emit({ kind: "view-entered", view: ballot, primary: ownerOf(ballot, r.system.replicas) });
}

/** The leader has executed every instance up to `chosen`. `ballot` must not be below `promised`. */
export function noteLeader(r: PaxosState, from: ReplicaId, ballot: Ballot, chosen: SeqNum): void {
  enter(r, ballot);
  r.heard = true;
  noteExecuted(r, from, chosen);
  if (ballot > r.chosenUpTo.ballot || chosen > r.chosenUpTo.upTo) r.chosenUpTo = { ballot, upTo: chosen };
}

export function noteExecuted(r: PaxosState, from: ReplicaId, executed: SeqNum): void {
  if (executed > (r.executedBy.get(from) ?? 0)) r.executedBy.set(from, executed);
}
