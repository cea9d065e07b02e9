import type { Signed } from "@bft/core";
import { getOrCreate } from "../collections.js";
import { contentsOf, type Proof, proofsIn, type Vote, voteOf } from "./contents.js";
import { arrivalOf, type Cause, type Processes, signedBy, type Words } from "./processes.js";

/** All messages with the same content from the same signer count as one. */
export interface Message extends Cause {
  readonly id: number;
  readonly signed: Signed;
  readonly signer: number;
  readonly view: number;
  readonly isProposal: boolean;
  /** Votes with the same topic can cause something together. */
  readonly topic: string;
  readonly content: Content;
  /** Whether its signer signs it in some run without lying. */
  isHonest: boolean;
  /** The replicas to which it then sends it, as bits. The others can get it only as a lie. */
  receivers: number;
}

/** What a message says, whoever signs it. */
export interface Content {
  readonly bySigner: readonly Message[];
  /** Real messages with this content: one for each way to prove it with votes that say something else. */
  readonly forms: Map<string, { readonly signed: Signed; readonly proofs: readonly Proof[] }>;
  /** False if it appears only inside other messages. */
  isSent: boolean;
  /** True if any replica sends it to a single other one, not to all. */
  isSentToOne: boolean;
}

/** `receivers` is 0 for a message that only liars learn, because it is inside another one. */
export type Said = { readonly message: Message; readonly receivers: number };

/** Everything that any replica says in any run, with the signature of each replica. */
export class Messages {
  readonly all: Message[] = [];
  readonly contentOf: (value: unknown) => string;
  /** Grows whenever a replica can hear something new. */
  changes = 0;
  readonly #processes: Processes;
  readonly #contents = new Map<string, Content>();

  constructor(processes: Processes) {
    this.#processes = processes;
    this.contentOf = contentsOf(processes.protocol);
  }

  contentIn({ message, payload }: Pick<Vote, "message" | "payload">, attachment: Uint8Array | null = null): Content {
    return getOrCreate(this.#contents, `${this.contentOf({ message, payload })} ${attachment !== null}`, () => {
      const bySigner: Message[] = [];
      const content = { bySigner, forms: new Map(), isSent: false, isSentToOne: false };
      for (let signer = 0; signer < this.#processes.plan.replicas; signer++) {
        const signed = signedBy(signer, { kind: message.kind, message, payload, attachment });
        const about = { ...arrivalOf(signed), ...this.#processes.topicOf(signed) };
        bySigner.push({ ...about, id: this.all.length + signer, signer, content, isHonest: false, receivers: 0 });
      }
      this.all.push(...bySigner);
      return content;
    });
  }

  /** Notes that a correct replica sends this. Returns the message, and those inside it that this replica has signed. */
  say({ signed, receivers }: Pick<Words, "signed" | "receivers">): readonly Said[] {
    const { id } = signed.signer;
    const proofs = proofsIn(this.#processes.protocol, signed.message);
    const content = this.contentIn(signed, signed.attachment);
    const form = proofs.map(({ votes }) => votes.map((vote) => this.contentIn(vote).bySigner[0]?.id).sort()).join(" ");
    getOrCreate(content.forms, form, () => ({ signed, proofs }));
    const message = content.bySigner[id] as Message;
    if ((message.receivers | receivers) !== message.receivers) this.changes += 1;
    message.receivers |= receivers;
    content.isSent = true;
    content.isSentToOne ||= receivers > 0;
    // Certificates contain a proposal without its attachment.
    const inside = [...(signed.attachment === null ? [] : [voteOf(signed)]), ...proofs.flatMap(({ votes }) => votes)];
    const own = inside.filter(({ signerId }) => signerId === id).map((vote) => this.contentIn(vote).bySigner[id] as Message);
    for (const each of [message, ...own]) each.isHonest = true;
    const hidden = own.filter((each) => !isPublic(each.content));
    return [{ message, receivers }, ...hidden.map((each) => ({ message: each, receivers: 0 }))];
  }
}

/** Whether replicas always send this to all others. */
export function isPublic({ isSent, isSentToOne }: Content): boolean {
  return isSent && !isSentToOne;
}
