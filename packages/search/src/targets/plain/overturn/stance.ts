import { getOrCreate } from "@bft/core";
import { Batch } from "@bft/core/pbft";
import { ballotOf } from "../ballots.ts";
import { Certificate, Envelope, type Fields, partsIn } from "../envelopes.ts";
import { preimageOf } from "../forgery/hashes.ts";
import type { NodeState } from "../node-state.ts";
import type { Setting } from "../setting.ts";

/** What a message or a remembered value says about a decision. */
export type Stance = "for" | "neutral" | "against";

/**
 * Guesses stances without knowing the protocol. A value is `for` the decision if it names that batch with that number,
 * directly or through hashes and certificates, as a later block of its chain does. A wrong guess only wastes a try.
 */
export class Stances {
  /** The number and the batch of the decision. */
  readonly seq: number;
  readonly batch: Batch;
  readonly #ofBoth: Stance;
  readonly #setting: Setting;
  readonly #earlier: readonly Batch[];
  readonly #known = new Map<object, Stance>();
  readonly #proofs = new Map<object, number>();

  /**
   * @param executed ends with the decision
   * @param ofBoth the stance of a value that has both sides, such as a log in which a rival follows the decision
   */
  constructor(setting: Setting, executed: readonly Batch[], ofBoth: Stance = "against") {
    this.#ofBoth = ofBoth;
    this.seq = executed.length;
    this.batch = executed.at(-1) as Batch;
    this.#setting = setting;
    this.#earlier = executed.slice(0, -1);
  }

  of(value: unknown): Stance {
    if (typeof value === "string" || value instanceof Batch) {
      const batch = this.#batchNamed(value);
      if (batch === undefined) return this.of(preimageOf(this.#setting, value));
      if (batch === this.batch) return "for";
      return this.#earlier.includes(batch) ? "neutral" : "against";
    }
    if (typeof value !== "object" || value === null) return "neutral";
    if (value instanceof Envelope) return this.of(value.message);
    let stance = this.#known.get(value);
    if (stance === undefined) {
      stance = this.#ofRecord(value as Fields);
      this.#known.set(value, stance);
    }
    return stance;
  }

  /** Grows with the view and the phase of the latest certificate for the decision in this value. -1 if it has none. */
  proofIn(value: object): number {
    return getOrCreate(this.#proofs, value, () => {
      let strongest = -1;
      for (const part of partsIn(value))
        if (part instanceof Certificate && this.of(part) !== "neutral") strongest = Math.max(strongest, this.#strengthOf(part));
      return strongest;
    });
  }

  /** The strongest proof that a replica has formed or remembers. */
  proofAt({ formed, memory }: NodeState): number {
    return Math.max(...[formed, ...memory.values()].map((value) => this.proofIn(value)));
  }

  /** The order of requests (`NodeState.first`) with which a leader proposes a rival. */
  get rivalOrder(): number {
    return Number(this.#setting.batches.find((batch) => !this.#earlier.includes(batch)) === this.batch);
  }

  #strengthOf(certificate: Certificate): number {
    const { phases } = this.#setting;
    const { votes } = certificate;
    const vote = votes[0] as Envelope;
    if (votes.length === 1 || this.of(certificate) !== "for" || ballotOf(this.#setting, vote) === null)
      return Math.max(...votes.map(({ message }) => this.proofIn(message)));
    return vote.view * (phases.length + 1) + Math.max(1, phases.indexOf(vote.message.kind));
  }

  #ofRecord(record: Fields): Stance {
    const seq = record[this.#setting.seqField];
    let own: Stance = "neutral";
    let ofParts: Stance = "neutral";
    let hasHash = false;
    for (const field in record) {
      const part = record[field];
      const batch = this.#batchNamed(part);
      hasHash ||= preimageOf(this.#setting, part) !== undefined;
      if (batch === undefined) ofParts = stronger(ofParts, this.of(part), this.#ofBoth);
      else if (seq === this.seq) own = stronger(own, batch === this.batch ? "for" : "against");
      else if (seq === undefined) own = stronger(own, this.of(batch), this.#ofBoth);
    }
    // A block with an id, but without a digest, executes the empty batch.
    if (seq === this.seq && record["digest"] === null && hasHash)
      return this.batch === this.#setting.batches.at(-1) ? "for" : "against";
    if (seq === this.seq && own !== "neutral") return own;
    // Without numbers, a block takes the side of its parent.
    return ofParts === "neutral" ? own : ofParts;
  }

  #batchNamed(value: unknown): Batch | undefined {
    if (value instanceof Batch) return value;
    return typeof value === "string" ? this.#setting.batches.find(({ digest }) => digest === value) : undefined;
  }
}

export function stronger(a: Stance, b: Stance, ofBoth: Stance = "against"): Stance {
  return a === "neutral" || b === ofBoth ? b : a;
}
