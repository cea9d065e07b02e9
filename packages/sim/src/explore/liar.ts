import { getOrCreate, type Signed } from "@bft/core";
import { claimOf } from "@bft/core/pbft";
import { type Proof, type Vote, withProofs } from "./contents.js";
import type { Message } from "./messages.js";
import { signedBy } from "./processes.js";
import type { Replicas } from "./replicas.js";

/** The lists of votes from which a proof can be made. */
export type Choices = readonly (readonly Message[])[];

/**
 * A liar hears everything, and signs whatever any replica says in any run. So it can vote for both sides, or show old certificates.
 * It needs no state: a lie is possible once the other replicas have signed the votes in it.
 */
export function liesOf({ messages, protocol }: Replicas) {
  const known = new Map<Proof, Choices>();

  /** In a quorum, any replica that would ever sign the same vote can replace the original signer. */
  function choicesFor(proof: Proof): Choices {
    return getOrCreate(known, proof, () => {
      let choices: Choices = [[]];
      for (const vote of proof.votes) {
        const { bySigner } = messages.contentIn(vote);
        const alike = bySigner.filter(({ isHonest }, signer) => signer === vote.signerId || (proof.isQuorum && isHonest));
        const isNew = (chosen: readonly Message[], { signer }: Message) => chosen.every((each) => each.signer !== signer);
        choices = choices.flatMap((chosen) => alike.filter((each) => isNew(chosen, each)).map((each) => [...chosen, each]));
      }
      return choices;
    });
  }

  return {
    /** For each form of this lie, the choices for each of its proofs. */
    partsOf({ content }: Message): readonly (readonly Choices[])[] {
      return content.isSent ? [...content.forms.values()].map(({ proofs }) => proofs.map(choicesFor)) : [[]];
    },
    /** Builds a lie from the votes of one run, which `real` returns. Null if too few votes have been signed. */
    made(lie: Message, real: (vote: Message) => Signed | null): Signed | null {
      if (!lie.content.isSent) return lie.signed;
      for (const { signed, proofs } of lie.content.forms.values()) {
        const chosen = proofs.map((proof) => choicesFor(proof).find((votes) => votes.every((vote) => real(vote) !== null)));
        if (chosen.includes(undefined)) continue;
        const next = (): readonly Vote[] => (chosen.shift() ?? []).map((vote) => claimOf(real(vote) as Signed));
        const message = withProofs(protocol, signed.message, next);
        return signedBy(lie.signer, { ...signed, message, payload: protocol.codec.encode(message) });
      }
      return null;
    },
  };
}
