import { CrashState, KEPT } from "../crash/state.js";
import type { ArrivingState } from "../crash/state-parts.js";
import type { Digest, ReplicaId, SeqNum } from "../ids.js";
import type { Value } from "../replication/batch.js";
import type { StateAt } from "../replication/replica-base.js";
import type { Ballot, PaxosMessage, SnapshotPart } from "./messages.js";
import type { PaxosRecord } from "./records.js";

export type Proposal = Readonly<{ ballot: Ballot; value: Value }>;

/** One instance of the consensus algorithm. The i-th instance chooses the i-th value (§3). */
export interface Instance {
  readonly seq: SeqNum;
  accepted: Proposal | null;
  /** The acceptors known to have accepted the proposal in `accepted`. Only the leader hears from all of them. */
  readonly acceptors: Set<ReplicaId>;
  /** The chosen value, and the ballot in which this replica learned it. */
  chosen: Proposal | null;
  proposedAt: number;
}

export function acceptedRecord(seq: SeqNum, { ballot, value }: Proposal): PaxosRecord {
  return { kind: "accepted", seq, ballot, value: value.bytes };
}

class Instances extends Map<SeqNum, Instance> {
  /** Creates the instance if it does not exist yet. The caller must ensure that `seq` is above `low` and not above `high`. */
  at(seq: SeqNum): Instance {
    const instance = this.get(seq) ?? { seq, accepted: null, acceptors: new Set(), chosen: null, proposedAt: 0 };
    this.set(seq, instance);
    return instance;
  }

  from(from: SeqNum): Instance[] {
    return [...this.values()].filter(({ seq }) => seq >= from).sort((a, b) => a.seq - b.seq);
  }

  forgetUpTo(low: SeqNum): void {
    for (const seq of this.keys()) if (seq <= low) this.delete(seq);
  }
}

/** The state of a leader. A single phase 1 covers all instances (§3). */
export interface Leading {
  readonly ballot: Ballot;
  next: SeqNum;
  /** For each instance, the proposal with the highest ballot that phase 1 found. Its value must be proposed again (P2c). */
  readonly inherited: ReadonlyMap<SeqNum, Proposal>;
  /** The last instance for which phase 1 found a proposal. The leader fills all earlier gaps with no-ops (§3). */
  readonly inheritedUpTo: SeqNum;
  /** `since` is the tick in which this replica began to lead. `heardAt` has the tick in which it last heard from each acceptor. */
  readonly since: number;
  readonly heardAt: Map<ReplicaId, number>;
  /** If no majority answers for this long, the leader sends heartbeats only rarely (`speaksAsLeader`). */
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
  /** The first instance of the next part; null if the promise is complete. */
  readonly next: SeqNum | null;
  readonly accepted: ReadonlyMap<SeqNum, Proposal>;
}

export interface CatchUp {
  readonly asked: Set<ReplicaId>;
  source: ReplicaId;
  upTo: SeqNum;
  waited: number;
  patience: number;
  /** How far execution and the snapshot transfer had progressed by the last tick. */
  mark: string;
}

type Transfer = Readonly<{ source: ReplicaId; seq: SeqNum; stateDigest: Digest; state: ArrivingState }>;

interface Fetching {
  readonly from: SeqNum;
  readonly tick: number;
  /** True if the replica fetches the state before `from`, or has fetched it and not caught up yet. */
  readonly afterState?: boolean;
}

/** Each replica is a proposer, an acceptor and a learner (§2.5). */
export class PaxosState extends CrashState<PaxosMessage, PaxosRecord> {
  promised = 0 as Ballot;
  /** `promised` if that ballot has a leader, otherwise null. Ballot 0 needs no phase 1, because no ballot is lower. */
  entered: Ballot | null = 0 as Ballot;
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
  /** True if the silence timer must restart, because the replica heard from the leader or the ballot changed. */
  heard = false;
  silenceTimed = false;

  catchUp: CatchUp | null = null;
  transfer: Transfer | null = null;
  /** The snapshot part last sent to each replica, and the parts after it. */
  readonly cursors = new Map<ReplicaId, { current: SnapshotPart; readonly parts: Iterator<SnapshotPart, never> }>();
  /** For each replica, the first instance in its latest `fetch` message, and the tick at which the message arrived. */
  readonly fetching = new Map<ReplicaId, Fetching>();
  readonly answered = new Map<ReplicaId, number>();

  /** Maximum number of instances to keep above `low`: the window, plus the instances kept for replicas that are behind. */
  get keptMax(): number {
    return (KEPT.intervals + 1) * this.config.checkpointInterval + this.window;
  }

  get leader(): ReplicaId | null {
    return this.entered === null ? null : ownerOf(this.entered, this.system.replicas);
  }
}

/** §2.5: "Different proposers choose their numbers from disjoint sets of numbers." Ballot b belongs to replica b mod n. */
export function ownerOf(ballot: Ballot, replicas: number): ReplicaId {
  return (ballot % replicas) as ReplicaId;
}

/** The lowest ballot above `above` that belongs to `self`. */
export function nextBallot(self: ReplicaId, above: Ballot, replicas: number): Ballot {
  const own = above - ownerOf(above, replicas) + self;
  return (own > above ? own : own + replicas) as Ballot;
}

/** Adopts a higher ballot and writes it to disk (§2.5). This acceptor then refuses lower ballots (P1a). */
export function follow(r: PaxosState, ballot: Ballot): void {
  if (ballot <= r.promised) return;
  r.promised = ballot;
  stepDown(r);
  r.save({ kind: "ballot", ballot });
}

/** Ends this replica's leadership or candidacy. It can lead again only in a higher ballot. */
export function stepDown(r: PaxosState): void {
  r.entered = null;
  r.leading = null;
  r.candidacy = null;
  r.patience.begin();
  r.heard = true;
  r.pool.clear();
}

export function lead(r: PaxosState, ballot: Ballot, inherited: Leading["inherited"]): void {
  const inheritedUpTo = Math.max(r.lastExecuted, ...inherited.keys()) as SeqNum;
  const patienceMs = r.patience.longestMs(r.config.viewChangeTimeoutMs);
  r.leading = { ballot, next: r.nextToExecute, inherited, inheritedUpTo, since: r.tick, heardAt: new Map(), patienceMs };
}

/** Notes that the ballot's owner has finished phase 1 and is now the leader. */
export function enter(r: PaxosState, ballot: Ballot): void {
  follow(r, ballot);
  if (r.entered === ballot) return;
  r.entered = ballot;
  r.emit({ kind: "view-entered", view: ballot, primary: ownerOf(ballot, r.system.replicas) });
}

/** Notes that the leader has executed every instance up to `chosen`. `ballot` must not be below the promised one. */
export function noteLeader(r: PaxosState, from: ReplicaId, ballot: Ballot, chosen: SeqNum): void {
  enter(r, ballot);
  r.heard = true;
  noteExecuted(r, from, chosen);
  if (ballot > r.chosenUpTo.ballot || chosen > r.chosenUpTo.upTo) r.chosenUpTo = { ballot, upTo: chosen };
}

export function noteExecuted(r: PaxosState, from: ReplicaId, executed: SeqNum): void {
  if (executed > (r.executedBy.get(from) ?? 0)) r.executedBy.set(from, executed);
}
