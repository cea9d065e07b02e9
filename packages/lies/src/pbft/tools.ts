import { type Digest, INTEGER_MAX, type Input, noOp, type SeqNum, type Signed, type View } from "@bft/core";
import {
  type Batch,
  type Claimed,
  claimOf,
  makeBatch,
  type NewView,
  type PbftMessage,
  type PrePrepare,
  type Request,
  readBatch,
  type ViewChange,
  type Vote,
} from "@bft/core/pbft";
import { orderFrom } from "@bft/observe";
import { type Behaviour, type Effects, isFrom, Liar, type Lies } from "../lie.ts";

export type PbftBehaviour = Behaviour<PbftMessage>;
export type PbftLies = Lies<(liar: PbftLiar) => PbftBehaviour>;
export type PbftLie = PbftLies[string];
export type PbftEffects = Effects<PbftMessage>;
export type PbftInput = Input<PbftMessage>;

/** Null tells the truth. */
type Instead = PbftMessage | readonly PbftMessage[] | null;
type ByKind = { readonly [K in PbftMessage["kind"]]?: (truth: Extract<PbftMessage, { kind: K }>) => Instead };

export class PbftLiar extends Liar<PbftMessage> {
  get nullDigest(): Digest {
    return noOp(this.ports).digest;
  }

  leads(view: number): boolean {
    return view % this.config.replicas === this.config.self;
  }

  isFromPrimary(proposal: Signed<PrePrepare>): boolean {
    return isFrom(proposal.message.view % this.config.replicas, proposal);
  }

  statusOfOther(input: PbftInput) {
    if (input.kind !== "message" || input.signed.kind !== "status") return null;
    const { via, signed } = input;
    return via.role === "replica" && via.id !== this.config.self ? { ...signed.message, from: via.id } : null;
  }

  rewriting(lies: ByKind): PbftBehaviour {
    return this.replacing(({ message, attachment }, to) => {
      const lie = (lies[message.kind] as ((truth: PbftMessage) => Instead) | undefined)?.(message) ?? null;
      if (lie === null) return null;
      return [lie].flat().flatMap((each) => this.tell(to, each, each.kind === message.kind ? attachment : null));
    });
  }

  omitting(kinds: readonly PbftMessage["kind"][], lie: PbftBehaviour = (_input, honest) => honest): PbftBehaviour {
    return (input, honest) => lie(input, honest).filter((effect) => kinds.every((kind) => kind !== this.own(effect)?.kind));
  }

  rebatched({ message }: Signed<PrePrepare>, requests: readonly Claimed<Request>[]): Signed<PrePrepare> {
    const { digest, bytes } = makeBatch(requests, this.ports);
    return this.sign<PrePrepare>({ ...message, digest }, bytes);
  }

  /** Signs a pre-prepare as it appears in O, without a batch. */
  proposal(view: View, seq: SeqNum, digest: Digest): Claimed<PrePrepare> {
    return claimOf(this.sign<PrePrepare>({ kind: "pre-prepare", view, seq, digest }));
  }

  /** A new-view with this V and the O that follows from V (§4.4). Ignores certificates beyond the window. */
  newViewOf(view: View, viewChanges: readonly Claimed<ViewChange>[]): NewView {
    const low = Math.max(0, ...viewChanges.map(({ message }) => message.stableSeq));
    const high = low + 2 * this.config.checkpointInterval;
    const prepared = viewChanges.flatMap((each) => each.message.prepared.map(({ prePrepare }) => prePrepare.message));
    const inWindow = prepared.filter(({ seq }) => seq <= high);
    const prePrepares = orderFrom(inWindow, low, this.nullDigest).map(({ seq, digest }) =>
      this.proposal(view, seq as SeqNum, digest),
    );
    return { kind: "new-view", view, viewChanges, prePrepares };
  }

  /** Claims that the next checkpoint is stable. The caller must add a false proof C (§4.4). */
  oneCheckpointLater(truth: ViewChange): ViewChange {
    const stableSeq = later(truth.stableSeq, this.config.checkpointInterval);
    return { ...truth, stableSeq, prepared: truth.prepared.filter(({ prePrepare }) => prePrepare.message.seq > stableSeq) };
  }

  /** Replaces the liar's own view-change in V. */
  withFalseViewChange({ view, viewChanges }: NewView, falsify: (truth: ViewChange) => ViewChange | null): NewView | null {
    const own = viewChanges.find(({ signerId }) => signerId === (this.config.self as number));
    const lie = own === undefined ? null : falsify(own.message);
    if (lie === null) return null;
    const replaced = viewChanges.map((each) => (each === own ? claimOf(this.sign(lie)) : each));
    return this.newViewOf(view, replaced);
  }
}

export function slotName({ view, seq }: Pick<Vote, "view" | "seq">): string {
  return `${view}/${seq}`;
}

export function later(seq: number, by: number): SeqNum {
  return Math.min(seq + by, INTEGER_MAX) as SeqNum;
}

/** Returns a well-formed digest that matches no data. */
export function otherDigest(digest: Digest): Digest {
  return `${digest.startsWith("f") ? "0" : "f"}${digest.slice(1)}` as Digest;
}

export function batchOf({ message, attachment }: Signed<PrePrepare>): Batch | null {
  return attachment && readBatch(attachment, message.digest);
}
