import type { Random } from "@bft/basics/random";
import { distinct, getOrCreate, type MessageBase, range, type Signed, VIEWS_PER_EPOCH, type View } from "@bft/core";
import {
  type Claimed,
  claimOf,
  makeBatch,
  type NewView,
  type PbftMessage,
  type PbftSigned,
  type PrePrepare,
  type Prepare,
  type Request,
  type ViewChange,
  type Vote,
} from "@bft/core/pbft";
import { orderFrom } from "@bft/observe";
import { arrivalOf, type Processes, run, START, signedBy } from "../../replicas/processes.ts";
import type { Tuning } from "../../tuning/table.ts";

type Slot = Pick<Vote, "view" | "seq" | "digest">;
type Certificate = ViewChange["prepared"][number];

/**
 * What a prepared certificate needs (§4.2): prepares that match in three fields, from different replicas, none of them
 * from the primary, and enough of them. A forged one breaks one of these rules, or none.
 */
const RULES = ["view", "seq", "digest", "different", "backups", "enough"] as const;
type Rule = (typeof RULES)[number];

/**
 * Builds messages of the built-in PBFT from all that the liars have heard in a run. It never signs for a correct
 * replica.
 */
export class PbftForger {
  readonly #processes: Processes;
  readonly #tuning: Tuning["machines"];
  readonly #anyValue: number;
  readonly #liars: readonly number[];
  readonly #nullDigest: Vote["digest"];
  /** What correct replicas have sent, by kind. */
  readonly #heard = new Map<string, Claimed<PbftMessage>[]>();

  constructor(processes: Processes, { machines, forgeries }: Tuning) {
    this.#anyValue = forgeries.anyValue;
    this.#processes = processes;
    this.#tuning = machines;
    this.#liars = processes.plan.liars.map(({ replica }) => replica);
    this.#nullDigest = makeBatch([], processes.partsOf(0).ports).digest;
  }

  /** Call this once for each message that a correct replica has sent. */
  overhear(signed: Signed): void {
    const claim = claimOf(signed as Signed<PbftMessage>);
    const { message } = claim;
    getOrCreate(this.#heard, message.kind, () => []).push(claim);
    if (message.kind === "new-view") getOrCreate(this.#heard, "pre-prepare", () => []).push(...message.prePrepares);
  }

  /** The same text for messages of which a correct replica sends only one. Null if that kind is never forged. */
  placeOf(signed: Signed): string | null {
    const { signer, message } = signed as PbftSigned;
    if (message.kind === "view-change") return `${signer.id} view-change ${message.newView}`;
    if (message.kind === "pre-prepare") return `${signer.id} pre-prepare ${message.view} ${message.seq}`;
    return message.kind === "new-view" ? `${signer.id} new-view ${message.view}` : null;
  }

  /** Something else that the liar could say in place of `truth`. */
  instead(truth: Signed, random: Random): Signed | null {
    const { signer, message } = truth as PbftSigned;
    if (message.kind === "pre-prepare") return this.#proposal(signer.id, message, random);
    if (message.kind === "view-change") return this.#viewChange(signer.id, message, random);
    return message.kind === "new-view" ? this.#newView(signer.id, message, random) : null;
  }

  unasked(view: number, random: Random): readonly Signed[] {
    return [...this.#viewChangesAfter(view, random), ...(random.chance(this.#anyValue) ? this.#recombined(random) : [])];
  }

  /** For each kind, the liars repeat an earlier message with one field from another one, of any age. */
  #recombined(random: Random): readonly Signed[] {
    const kinds = [...this.#heard.values()].filter(({ length }) => length > 0);
    return kinds.flatMap((heard) => {
      const [field, value] = random.pick(Object.entries(random.pick(heard).message));
      const lie = { ...random.pick(heard).message, [field]: value };
      return this.#liars.map((liar) => this.#sign(liar, lie));
    });
  }

  /** Each liar asks for a later view: the next one, one that a liar leads, or the last one that there is. */
  #viewChangesAfter(view: number, random: Random): readonly Signed[] {
    const led = range(this.#processes.plan.replicas, view + 2).filter((later) => this.#liars.includes(this.#primaryOf(later)));
    const newView = random.pick([view + 1, random.pick(led), VIEWS_PER_EPOCH - 1]) as View;
    return this.#liars.map((liar) => this.#sign(liar, emptyViewChange(newView)));
  }

  /** A batch of any requests. They can be ones that no client has signed. */
  #proposal(liar: number, truth: PrePrepare, random: Random): Signed {
    const { requests, protocol, partsOf } = this.#processes;
    const isInvented = random.chance(this.#tuning.inventedRequests);
    const claims = random.sample(requests, random.pick(this.#tuning.forgedBatchSizes)).map(({ signed }) => {
      const claim = claimOf(signed as Signed<Request>);
      const message = { ...claim.message, operations: ["set x invented"] };
      return isInvented ? { ...claim, message, payload: protocol.codec.encode(message) } : claim;
    });
    const { digest, bytes } = makeBatch(claims, partsOf(liar).ports);
    return { ...this.#sign(liar, { ...truth, digest }), attachment: bytes };
  }

  /** Shows the first certificate that a correct replica accepts, or hides all certificates. */
  #viewChange(liar: number, truth: ViewChange, random: Random): Signed {
    const slots = this.#slotsBefore(truth, random);
    for (const broken of [...random.sample(RULES, RULES.length), null]) {
      const certificate = firstOf(slots, (slot) => this.#certificate(slot, broken));
      if (certificate === null) continue;
      const others = truth.prepared.filter((each) => seqOf(each) !== seqOf(certificate));
      const lie = this.#sign(liar, { ...truth, prepared: [...others, certificate].sort((a, b) => seqOf(a) - seqOf(b)) });
      if (broken === null || this.#isAccepted(lie)) return lie;
    }
    return this.#sign(liar, { ...truth, prepared: [] });
  }

  /** What a certificate in this view-change could claim, with the latest views first, because those win (§4.4). */
  #slotsBefore({ newView, stableSeq }: ViewChange, random: Random): readonly Slot[] {
    const votes = this.#of("prepare").map(({ message }) => message);
    const commits = this.#of("commit").map(({ message }) => message);
    const seqs = distinct(votes.map(({ seq }) => seq)).filter((seq) => seq > stableSeq);
    const digests = distinct([...votes.map(({ digest }) => digest), this.#nullDigest]);
    const views = range(Math.min(newView, this.#processes.plan.replicas)).map((back) => (newView - 1 - back) as View);
    const batches = seqs.flatMap((seq) => digests.map((digest) => ({ seq, digest })));
    const isRival = ({ seq, digest }: Omit<Slot, "view">) => commits.some((each) => each.seq === seq && each.digest !== digest);
    const chosen = random.chance(this.#tuning.contradict) ? batches.filter(isRival) : batches;
    const shuffled = random.sample(chosen, chosen.length);
    return views.flatMap((view) => shuffled.map((batch) => ({ view, ...batch })));
  }

  /** A certificate that breaks only this rule, if the liars have the votes for it. */
  #certificate(slot: Slot, broken: Rule | null): Certificate | null {
    const primary = this.#primaryOf(slot.view);
    const differences = ({ message }: Claimed<Vote>) =>
      (["view", "seq", "digest"] as const).filter((field) => message[field] !== slot[field]);
    const proposal = this.#of("pre-prepare").find((each) => differences(each).length === 0);
    if (proposal === undefined && !this.#liars.includes(primary)) return null;
    const heard = this.#of("prepare").filter((vote) => differences(vote).every((field) => field === broken));
    // The liars also vote for whatever the others have voted for, in case a replica compares the votes with each other.
    const vote = heard[0]?.message ?? { ...slot, kind: "prepare" };
    const own = this.#liars.map((liar) => claimOf(this.#sign<Prepare>(liar, vote)));
    const votes = [...new Map([...heard, ...own].map((each) => [each.signerId, each])).values()];
    const usable = votes.filter(({ signerId }) => signerId !== primary || broken === "backups" || broken === "different");
    const needed = this.#processes.quorum - (broken === "enough" ? 2 : 1);
    const prepares = (broken === "different" ? range(needed).flatMap(() => usable) : usable).slice(0, needed);
    if (prepares.length < needed) return null;
    const isValid =
      votes.filter((each) => each.signerId !== primary && differences(each).length === 0).length >= this.#processes.quorum - 1;
    if (broken !== null && isValid) return null;
    return { prePrepare: proposal ?? claimOf(this.#sign<PrePrepare>(primary, { ...slot, kind: "pre-prepare" })), prepares };
  }

  /** V has the liars' forged view-changes, and as few others as possible. O follows from it. */
  #newView(liar: number, { view }: NewView, random: Random): Signed | null {
    const lies = this.#liars.map((id) => claimOf(this.#viewChange(id, emptyViewChange(view), random) as Signed<ViewChange>));
    // View-changes for an earlier view lack what has prepared since.
    const shown = random.chance(this.#anyValue) ? (random.pick(this.#of("view-change"))?.message.newView ?? view) : view;
    const heard = this.#of("view-change").filter(({ message }) => message.newView === shown);
    const others = [...new Map(heard.map((each) => [each.signerId, each])).values()];
    const viewChanges = [...lies, ...random.sample(others, this.#processes.quorum - lies.length)];
    if (viewChanges.length < this.#processes.quorum) return null;
    const low = Math.max(...viewChanges.map(({ message }) => message.stableSeq));
    const prepared = viewChanges.flatMap(({ message }) => message.prepared.map(({ prePrepare }) => prePrepare.message));
    const prePrepares = orderFrom(prepared, low, this.#nullDigest).map((slot) =>
      claimOf(this.#sign(liar, { ...slot, kind: "pre-prepare", view } as PrePrepare)),
    );
    return this.#sign<NewView>(liar, { kind: "new-view", view, viewChanges, prePrepares });
  }

  /** Whether a view-change is valid doesn't depend on the receiver's state. So a new replica can tell. */
  #isAccepted(lie: Signed): boolean {
    const { start, plan } = this.#processes;
    const judge = start(plan.heal.core[0] as number);
    run(judge, START);
    return run(judge, arrivalOf(lie)).every(({ kind }) => kind !== "dropped");
  }

  #of<K extends PbftMessage["kind"]>(kind: K): readonly Claimed<Extract<PbftMessage, { kind: K }>>[] {
    return (this.#heard.get(kind) ?? []) as Claimed<Extract<PbftMessage, { kind: K }>>[];
  }

  #primaryOf(view: number): number {
    return view % this.#processes.plan.replicas;
  }

  #sign<M extends MessageBase>(liar: number, message: M): Signed<M> {
    const payload = this.#processes.protocol.codec.encode(message);
    return signedBy(liar, { kind: message.kind, message, payload, attachment: null }) as Signed<M>;
  }
}

const seqOf = ({ prePrepare }: Certificate) => prePrepare.message.seq;

function emptyViewChange(newView: View): ViewChange {
  return { kind: "view-change", newView, stableSeq: 0 as Vote["seq"], checkpoints: [], prepared: [] };
}

function firstOf<T, Result>(items: readonly T[], resultOf: (item: T) => Result | null): Result | null {
  for (const item of items) {
    const result = resultOf(item);
    if (result !== null) return result;
  }
  return null;
}
