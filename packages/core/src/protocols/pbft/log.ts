import type { Digest, ReplicaId, SeqNum, View } from "../../base/ids.ts";
import type { Signed } from "../../base/messages.ts";
import type { Checkpointing } from "../../runtime/recovery/replica.ts";
import type { Batch } from "../../runtime/replication/batch.ts";
import { type Claimed, type ClaimedCertificate, type Commit, claimOf, type PrePrepare, type Prepare } from "./messages.ts";

/** The progress of a sequence number in the current view (§4.2). */
export type Phase =
  | { readonly name: "empty" }
  /**
   * The batch is missing, or waits in `unproven` until its clients' signatures are trusted (hardening/pre-prepares.ts).
   */
  | { readonly name: "proposed"; readonly prePrepare: Signed<PrePrepare>; readonly unproven: Batch | null }
  /** The pre-prepare and its batch are accepted. A backup has sent its prepare, if it may vote (`enterPrePrepared`). */
  | { readonly name: "pre-prepared"; readonly prePrepare: Signed<PrePrepare> }
  /** This replica has sent its commit, if it may vote. */
  | { readonly name: "prepared"; readonly prePrepare: Signed<PrePrepare> };

/** The proof that a batch committed holds in every view. */
export interface CommittedBatch {
  readonly batch: Batch;
  readonly view: View;
  readonly commits: readonly Claimed<Commit>[];
  /** Proves that the batch prepared on this replica in `view`. Null if this replica has only the commits. */
  readonly prepared: ClaimedCertificate | null;
}

/**
 * What a replica knows about one sequence number.
 * Per view, a liar can add at most one prepare, one commit and one batch.
 */
export class Slot {
  readonly seq: SeqNum;
  phase: Phase = { name: "empty" };
  /** Each replica's first votes in the current view. They can arrive before the pre-prepare. */
  readonly prepares = new Map<ReplicaId, Signed<Prepare>>();
  readonly commits = new Map<ReplicaId, Signed<Commit>>();
  /** The status interval in which the pre-prepare arrived, unless a new-view has brought it. */
  proposedIn: Readonly<{ view: View; interval: number; hadRoomIn?: number }> | null = null;
  committed: CommittedBatch | null = null;
  /** The certificate from the highest view in which this slot prepared here. A view-change includes it in P (§4.4). */
  certificate: ClaimedCertificate | null = null;
  readonly batches = new Map<Digest, Batch>();
  /** For each missing batch: the number of status intervals in which this replica has asked for it in this view. */
  readonly asked = new Map<Digest, number>();
  /** Replicas that have got the pre-prepare from `showPrePrepare`. */
  readonly shown = new Set<ReplicaId>();
  /** Replicas that contradicted themselves in this slot. Each is reported once. */
  readonly accused = new Set<ReplicaId>();

  constructor(seq: SeqNum) {
    this.seq = seq;
  }

  get prePrepare(): Signed<PrePrepare> | null {
    return this.phase.name === "empty" ? null : this.phase.prePrepare;
  }

  get unproven(): Batch | null {
    return this.phase.name === "proposed" ? this.phase.unproven : null;
  }

  get digest(): Digest | undefined {
    return this.prePrepare?.message.digest;
  }

  get batch(): Batch | undefined {
    return this.digest === undefined ? undefined : this.batchWith(this.digest);
  }

  batchWith(digest: Digest): Batch | undefined {
    return this.batches.get(digest) ?? (this.committed?.batch.digest === digest ? this.committed.batch : undefined);
  }
}

export function matching<V extends Prepare | Commit>(votes: Map<ReplicaId, Signed<V>>, digest: Digest | null): Signed<V>[] {
  return [...votes.values()].filter((vote) => vote.message.digest === digest);
}

/**
 * `prepared(m, v, n, i)`: this replica has a pre-prepare for m, v and n, and matching prepares, together from a quorum
 * (§4.2).
 */
export function prepared({ prePrepare, prepares }: Slot, quorum: number): ClaimedCertificate | null {
  if (prePrepare === null) return null;
  const backups = matching(prepares, prePrepare.message.digest);
  if (1 + backups.length < quorum) return null;
  // More prepares than necessary could make a new-view too large (certificates.ts).
  return { prePrepare: claimOf(prePrepare), prepares: backups.slice(0, quorum - 1).map(claimOf) };
}

/**
 * The commits for `digest`, if they are a quorum.
 * Together with `prepared`, they mean `committed-local(m, v, n, i)` (§4.2).
 */
export function committedBy({ commits }: Slot, digest: Digest, quorum: number): readonly Claimed<Commit>[] | null {
  const votes = matching(commits, digest);
  return votes.length >= quorum ? votes.map(claimOf) : null;
}

type WaterMarks = Pick<Checkpointing, "stable" | "high">;

/** The slots between the water marks h and H (§4.3). */
export class Log {
  readonly #slots = new Map<SeqNum, Slot>();
  readonly #marks: WaterMarks;

  constructor(marks: WaterMarks) {
    this.#marks = marks;
  }

  slot(seq: SeqNum): Slot | null {
    const known = this.#slots.get(seq);
    if (known !== undefined) return known;
    if (seq <= this.#marks.stable.seq || seq > this.#marks.high) return null;
    const slot = new Slot(seq);
    this.#slots.set(seq, slot);
    return slot;
  }

  peek(seq: SeqNum): Slot | null {
    return this.#slots.get(seq) ?? null;
  }

  slots(): Slot[] {
    return [...this.#slots.values()].sort((a, b) => a.seq - b.seq);
  }

  /**
   * A new view starts without votes.
   * Certificates stay, and so do their batches, because this replica's view-changes name them.
   * The batches that the old view proposed stay, too, because the next view probably proposes them again.
   */
  clearVotes(): void {
    for (const slot of this.#slots.values()) {
      const needed = [slot.certificate?.prePrepare.message.digest, slot.digest];
      for (const digest of slot.batches.keys()) if (!needed.includes(digest)) slot.batches.delete(digest);
      slot.phase = { name: "empty" };
      slot.asked.clear();
      slot.prepares.clear();
      slot.commits.clear();
      slot.shown.clear();
    }
  }

  /** Keeps only the committed batches up to `decided`, because replicas that are behind need them. */
  forgetVotes(decided: SeqNum): void {
    for (const [seq, { committed }] of [...this.#slots]) {
      this.#slots.delete(seq);
      if (seq > decided || committed === null) continue;
      const slot = new Slot(seq);
      slot.committed = { ...committed, prepared: null };
      this.#slots.set(seq, slot);
    }
  }

  discard(low: SeqNum): void {
    for (const seq of this.#slots.keys()) if (seq <= low) this.#slots.delete(seq);
  }
}
