import { getOrCreate, type Signed } from "@bft/core";
import { claimOf } from "@bft/core/pbft";
import { contentsOf, type Proof, proofsIn, type Vote } from "../replicas/contents.ts";
import { type Arrival, arrivalOf, type Processes, signedBy, type Topic, type Words } from "../replicas/processes.ts";

/** All messages with the same content from the same signer count as one. */
export interface Message extends Arrival, Topic {
  readonly id: number;
  readonly signer: number;
  readonly content: Content;
  /** True if the signer signs this message in some run without lying. */
  isHonest: boolean;
  /** The replicas that get the message from an honest signer, as bits. The others can get it only as a lie. */
  receivers: number;
}

/** What a message says, whoever signs it. */
export interface Content {
  readonly bySigner: readonly Message[];
  /**
   * The same content can be backed by different votes.
   * For each set of votes, this has one message that was really sent.
   */
  readonly forms: Map<string, { readonly signed: Signed; readonly proofs: readonly Proof[] }>;
  /** False if the content appears only inside other messages. */
  isSent: boolean;
  isSentToOne: boolean;
}

/** `receivers` is 0 for a message inside another message. Only a liar can extract such a message and reuse it. */
export type Said = { readonly message: Message; readonly receivers: number };

type Choices = readonly (readonly Message[])[];

/** The messages that the search has met so far. */
export interface Messages {
  readonly all: readonly Message[];
  contentOf(value: unknown): string;
  say(words: Words): readonly Said[];
  choicesFor(proof: Proof): Choices;
  /** Grows whenever a replica can hear something new. */
  changes(): number;
}

/**
 * All messages that correct replicas send in any run. Each exists in n copies, one signed by each replica.
 * A liar can send any copy that has its own signature, so the search keeps no state for a liar
 * (docs/testing/search.md).
 */
export function messagesOf(processes: Processes): Messages {
  const all: Message[] = [];
  const contentOf = contentsOf(processes.protocol);
  const contents = new Map<string, Content>();
  const knownChoices = new Map<Proof, Choices>();
  let changes = 0;
  return { all, contentOf, say, choicesFor, changes: () => changes };

  function contentIn({ message, payload }: Pick<Vote, "message" | "payload">, attachment: Uint8Array | null = null): Content {
    return getOrCreate(contents, `${contentOf({ message, payload })} ${attachment !== null}`, () => {
      const bySigner: Message[] = [];
      const content = { bySigner, forms: new Map(), isSent: false, isSentToOne: false };
      for (let signer = 0; signer < processes.plan.replicas; signer++) {
        const signed = signedBy(signer, { kind: message.kind, message, payload, attachment });
        const about = { ...arrivalOf(signed), ...processes.topicOf(signed) };
        bySigner.push({ ...about, id: all.length + signer, signer, content, isHonest: false, receivers: 0 });
      }
      all.push(...bySigner);
      return content;
    });
  }

  /**
   * Notes what a correct replica sends.
   * Returns the message, and the messages inside it that the same replica has signed.
   */
  function say({ signed, receivers }: Words): readonly Said[] {
    const { id } = signed.signer;
    const proofs = proofsIn(processes.protocol, signed.message);
    const content = contentIn(signed, signed.attachment);
    const form = proofs.map(({ votes }) => votes.map((vote) => contentIn(vote).bySigner[0]?.id).sort()).join(" ");
    getOrCreate(content.forms, form, () => ({ signed, proofs }));
    const message = content.bySigner[id] as Message;
    if ((message.receivers | receivers) !== message.receivers) changes += 1;
    message.receivers |= receivers;
    content.isSent = true;
    content.isSentToOne ||= receivers > 0;
    // Certificates contain a proposal without its attachment.
    const inside = [...(signed.attachment === null ? [] : [claimOf(signed)]), ...proofs.flatMap(({ votes }) => votes)];
    const own = inside.filter(({ signerId }) => signerId === id).map((vote) => contentIn(vote).bySigner[id] as Message);
    for (const each of [message, ...own]) each.isHonest = true;
    const hidden = own.filter((each) => !isPublic(each.content));
    return [{ message, receivers }, ...hidden.map((each) => ({ message: each, receivers: 0 }))];
  }

  /**
   * Lists all sets of votes that can form this proof: in a quorum, any replica that honestly casts the same vote in
   * some run will do.
   * Call this after `findSteps`, which finds those replicas.
   */
  function choicesFor(proof: Proof): Choices {
    return getOrCreate(knownChoices, proof, () => {
      let choices: Choices = [[]];
      for (const vote of proof.votes) {
        const { bySigner } = contentIn(vote);
        const alike = bySigner.filter(({ isHonest }, signer) => signer === vote.signerId || (proof.isQuorum && isHonest));
        const isNew = (chosen: readonly Message[], { signer }: Message) => chosen.every((each) => each.signer !== signer);
        choices = choices.flatMap((chosen) => alike.filter((each) => isNew(chosen, each)).map((each) => [...chosen, each]));
      }
      return choices;
    });
  }
}

/** True if replicas always send this content to all others. */
export function isPublic({ isSent, isSentToOne }: Content): boolean {
  return isSent && !isSentToOne;
}
