import { toHex } from "../../../base/bytes.ts";
import { getOrCreate } from "../../../base/collections.ts";
import type { ReplicaId } from "../../../base/ids.ts";
import { PAYLOAD_BYTES_MAX } from "../../../base/wire/link-limits.ts";
import { isMostlyUpgraded } from "../../earlier-releases/upgrade.ts";
import { Batch } from "../../replication/batch.ts";
import { largestBatch } from "../../replication/config.ts";
import { MEMORY_BOUNDS } from "../../replication/memory-bounds.ts";
import type { Request } from "../../replication/messages.ts";
import type { ReplicaBase } from "../../replication/replica-base.ts";
import type { Message } from "../interface.ts";
import type { Forms } from "./forms.ts";
import { codec, type PackedCertificate } from "./messages.ts";
import { Certified, certifiedBy, partsIn } from "./values.ts";

// Release 0.4.0 accepted messages of any form and batches of any size. What it has stored must stay valid: a lock, a
// parent or a proof can contain a liar's vote, and nobody can tidy that vote, because its signature covers each byte.
// Nor can anybody tell such a certificate from one that a liar puts together today.
//
// So in the epochs before the later rules (earlier-releases/upgrade.ts), the reader accepts these forms, and skips what
// is not declared. A vote that arrives on its own must still have today's form. What a liar could still gain is size,
// and this file takes that away.

type Replica = Pick<ReplicaBase<Request>, "config" | "system" | "state"> & { readonly forms: Forms };

/** Room for the fields of a message, and for the votes of correct replicas. */
const REST_BYTES = 1 << 16;
/** One for the parent, and one for the view. Proofs can have more, but witnesses can take their place (catch-up.ts). */
const PROPOSAL_CERTIFICATES = 2;

/** Decides which large parts of a message can be from an earlier release. */
export class EarlierForms {
  readonly #r: Replica;
  /** The large parts that each replica has shown lately. */
  readonly #shown = new Map<ReplicaId, Set<string>>();

  constructor(r: Replica) {
    this.#r = r;
  }

  get areValid(): boolean {
    return !this.#r.state.hasLaterRules;
  }

  /**
   * False in the epochs after n-f replicas have announced their upgrade, which no liar can prevent.
   * Too few replicas are then left to certify an oversized batch.
   */
  get canBeLarge(): boolean {
    return this.areValid && !isMostlyUpgraded(this.#r.state.clients, this.#r.system);
  }

  /**
   * True if no correct replica is known to have accepted one of the message's large parts.
   * An upgraded replica accepts only what another correct one has. So each such part goes back to an earlier release.
   * @param held all values that this replica holds
   */
  isInDoubt(message: Message, from: ReplicaId, held: () => Iterable<unknown>): boolean {
    const parts = partsIn([message]);
    const large = parts.flatMap((part) => this.#largeIn(part));
    if (large.length === 0) return false;
    this.#noteShown(from, large);
    const own = partsIn(held());
    const known = new Set(own.flatMap((part) => this.#largeIn(part)));
    const certified = certifiedBy([...parts, ...own]);
    const isShown = (id: string) => [...this.#shown.values()].filter((ids) => ids.has(id)).length >= this.#r.system.weakQuorum;
    return !large.every((id) => known.has(id) || certified.has(id) || isShown(id));
  }

  #noteShown(from: ReplicaId, ids: readonly string[]): void {
    const shown = getOrCreate(this.#shown, from, () => new Set<string>());
    for (const id of ids) shown.add(id);
    for (const id of shown) if (shown.size > MEMORY_BOUNDS.largePartsShown.also.ofSender) shown.delete(id);
  }

  /** Names an oversized batch by its digest, and an oversized vote by its signature. */
  #largeIn(part: Batch | Certified): readonly string[] {
    if (part instanceof Batch) return this.#r.forms.isUsualBatch(part) ? [] : [part.digest];
    return this.#largeVotes(Certified.packed(part), this.#voteBytesMax);
  }

  #largeVotes({ payloads, votes }: PackedCertificate, bytesMax: number): readonly string[] {
    return payloads.flatMap((payload, index) => {
      const vote = payload.length > bytesMax ? codec.decode(payload) : null;
      if (!vote?.ok || vote.message.kind !== "own") return [];
      if (this.#r.forms.isWellFormed(vote.message))
        return vote.message.certificates.flatMap((inner) => this.#largeVotes(inner, bytesMax));
      return votes.filter((each) => each.payload === index).map(({ signature }) => toHex(signature));
    });
  }

  /**
   * Up to this size, a vote of an earlier form counts even if only one replica shows it, which might be locked on it.
   * At first, a proposal must fit into a frame if each of its certificates has f such votes.
   * A liar can keep the earlier rules for good, so later it gets only what it has anyway: the size of a batch.
   */
  get #voteBytesMax(): number {
    const { config, forms } = this.#r;
    // Without a table, a liar can pad even a vote of today's form.
    if (forms.table === null) return Number.POSITIVE_INFINITY;
    const batch = largestBatch(config);
    const votes = Math.min(forms.certificatesMax, PROPOSAL_CERTIFICATES) * config.faults;
    const share = (PAYLOAD_BYTES_MAX - batch - REST_BYTES) / Math.max(1, votes);
    return this.canBeLarge ? share : Math.min(share, batch);
  }
}
