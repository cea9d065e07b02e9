import type { ClientId, ReplicaId, SeqNum, View } from "../../base/ids.ts";
import type { Ports, Signed } from "../../base/messages.ts";
import { primaryOf } from "../../base/quorum.ts";
import { Lag } from "../../runtime/recovery/lag.ts";
import type { Verifier } from "../../runtime/recovery/messages.ts";
import { CheckpointingReplica, Offered, type StateRules } from "../../runtime/recovery/replica.ts";
import { type Batch, makeBatch } from "../../runtime/replication/batch.ts";
import type { ReplicaConfig } from "../../runtime/replication/config.ts";
import { KnownSignatures } from "../../runtime/replication/known-signatures.ts";
import { MEMORY_BOUNDS } from "../../runtime/replication/memory-bounds.ts";
import type { RequestKey } from "../../runtime/replication/request-pool.ts";
import type { Service } from "../../state/service.ts";
import { quorumsOf } from "./certificates.ts";
import type { DropReason } from "./drop-reasons.ts";
import { type CommittedBatch, Log, type Slot } from "./log.ts";
import {
  type Decided,
  type NewView,
  type PbftMessage,
  type PbftRecord,
  pbftCodec,
  recordCodec,
  type ShortNewView,
  type ViewChange,
} from "./messages.ts";

/** The state of one replica (§4). */
export class ReplicaState extends CheckpointingReplica<PbftMessage, PbftRecord, DropReason> {
  view = 0 as View;
  /** False from this replica's view-change until it accepts the new-view (§4.4). */
  inView = true;
  readonly log: Log = new Log(this);
  lastAssigned = 0 as SeqNum;

  readonly viewChanges = new Map<ReplicaId, Signed<ViewChange>>();
  /** Null during a view change, and in a view that needed none. */
  newView: Signed<NewView> | null = null;
  /** A short new-view waits here while some of its view-changes are missing (hardening/short-new-view.ts). */
  shortNewView: Signed<ShortNewView> | null = null;
  /** In this view, a correct primary proposes only numbers above min-s (§4.4). */
  minSeq = 0 as SeqNum;

  // The following fields are not in the paper.
  readonly viewTimer = new ViewChangeTimer();
  /** How often each replica has reported that it lacks the latest view-change or new-view. */
  readonly askedForView = new Map<ReplicaId, number>();
  override readonly catchUp = new CatchUp();
  override readonly offered = new Offered<CommittedBatch>();
  /** The service steps that fast reads have used in this status interval (hardening/budget.ts). */
  reads = { steps: 0, byClient: new Map<ClientId, number>() };
  /**
   * The highest number that prepared before a restart.
   * Until this replica has executed it, a fast read could return old data.
   */
  preparedBefore = 0 as SeqNum;
  /**
   * After a power failure, the replica might have forgotten prepares that it sent in `view`, up to `seq` (storage.ts).
   */
  forgotten: { readonly view: View; readonly seq: SeqNum } | null = null;

  readonly voteVerifier: Verifier;
  readonly nullBatch = makeBatch([], this.ports);
  /** The slots that have changed in this step, and so might enter another phase. */
  readonly touched = new Set<Slot>();

  constructor(config: ReplicaConfig, ports: Ports, service: Service, rules: StateRules) {
    super(rules, config, quorumsOf(config), ports, service, pbftCodec, recordCodec);
    const { count, bytes } = MEMORY_BOUNDS.knownVotes;
    const verify = new KnownSignatures(count(config), bytes()).before(this.ports.verify);
    this.voteVerifier = { config, system: this.system, ports: { ...ports, verify } };
  }

  get primary(): ReplicaId {
    return primaryOf(this.view, this.system);
  }

  get isPrimary(): boolean {
    return this.primary === this.self;
  }
}

export class ViewChangeTimer {
  /** What the view-change timer runs for. Null if the timer is stopped. */
  timedFor: RequestKey | `new-view ${number}` | null = null;
  /**
   * The view in which the timer started. A new view restarts the timer, so that the new primary gets a full timeout.
   */
  timedIn = 0 as View;
  /** How many requests had left the pool when the timer started. */
  removedAtStart = 0;
  failedViews = 0;
  calmIntervals = 0;
  wasUpToDate = true;
  /** True if a request was executed in this view. */
  hasViewWorked = false;
  /** True if a request was executed since the last call of `isIdle`. */
  hasWorked = false;
  /** The requests that were executed since the primary was last judged, and how many of them were late. */
  executed = 0;
  late = 0;
  slowPrimaries = 0;
  /** A request that this view's primary has left out of a batch with room, although it had waited for long. */
  leftOut: RequestKey | null = null;
  /** The same, if only batches that were proposed too early have left the request out. */
  heldBack: RequestKey | null = null;
  /** The latest status interval in which a batch was at least half full, while other requests waited. */
  halfFullIn = 0;
}

/** With MACs, commits prove nothing to a third replica, so catching up needs more (hardening/catch-up.ts). */
class CatchUp extends Lag {
  /** Each replica's latest `decided` message. */
  readonly decided = new Map<ReplicaId, Decided>();
  /** Received batches that fewer than f+1 replicas have confirmed. */
  readonly unconfirmed = new Map<SeqNum, Batch>();
  /** The sequence number of the last `decided` record on disk (`tellEndOfEpoch`). */
  writtenEnd: SeqNum | null = null;
}
