import type { Signed } from "@bft/core";
import { getOrCreate } from "../collections.js";
import { type Proof, type Vote, voteOf, withProofs } from "./contents.js";
import type { Message } from "./messages.js";
import { signedBy } from "./processes.js";
import type { Replicas } from "./replicas.js";

/** The lists of votes from which a proof can be made. */
export type Choices = readonly (readonly Message[])[];

/**
 * A liar hears everything, and signs whatever any replica says in any run: so it votes for both sides, shows each replica another proposal, and hides
 * or shows old certificates. But it can't forge the votes of others. So it needs no state: a lie is possible once the votes in it have been signed.
 */
export class Lies {
  readonly #replicas: Replicas;
  readonly #choices = new Map<Proof, Choices>();

  constructor(replicas: Replicas) {
    this.#replicas = replicas;
  }

  /** For each form of this lie, the choices for each of its proofs. */
  partsOf({ content }: Message): readonly (readonly Choices[])[] {
    const forms = [...content.forms.values()].map(({ proofs }) => proofs.map((proof) => this.#choicesFor(proof)));
    return content.isSent ? forms : [[]];
  }

  /** Other replicas can sign the votes of a quorum, if they would ever say the same. */
  #choicesFor(proof: Proof): Choices {
    return getOrCreate(this.#choices, proof, () => {
      let choices: Choices = [[]];
      for (const vote of proof.votes) {
        const { bySigner } = this.#replicas.messages.contentIn(vote);
        const alike = bySigner.filter(({ isHonest }, signer) => signer === vote.signerId || (proof.isQuorum && isHonest));
        const isNew = (chosen: readonly Message[], { signer }: Message) => chosen.every((each) => each.signer !== signer);
        choices = choices.flatMap((chosen) => alike.filter((each) => isNew(chosen, each)).map((each) => [...chosen, each]));
      }
      return choices;
    });
  }

  /** Makes a lie from the votes that `real` returns, which are those of one run. Returns null if too few have been signed. */
  made(lie: Message, real: (vote: Message) => Signed | null): Signed | null {
    const { protocol } = this.#replicas;
    if (!lie.content.isSent) return lie.signed;
    for (const { signed, proofs } of lie.content.forms.values()) {
      const chosen = proofs.map((proof) => this.#choicesFor(proof).find((votes) => votes.every((vote) => real(vote) !== null)));
      if (chosen.includes(undefined)) continue;
      const next = (): readonly Vote[] => (chosen.shift() ?? []).map((vote) => voteOf(real(vote) as Signed));
      const message = withProofs(protocol, signed.message, next);
      return signedBy(lie.signer, { ...signed, message, payload: protocol.codec.encode(message) });
    }
    return null;
  }
}
