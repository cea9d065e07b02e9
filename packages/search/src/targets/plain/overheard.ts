import { areAlike, getOrCreate, stakeOf, type Tally } from "@bft/core";
import { type Envelope, type Post, votesIn } from "./envelopes.ts";

const NONE: readonly never[] = [];

/** Whether liars can know this message. They hear all that leaves a replica. */
export function isPublic({ envelope, to }: Post): boolean {
  return to !== envelope.from;
}

/** What the liars know of a growing log: the messages of correct replicas, the votes in them, and their own. */
export class Overheard {
  readonly #log: readonly Post[];
  readonly #correct: readonly number[];
  readonly #all = new Set<Envelope>();
  readonly #byKind = new Map<string, Envelope[]>();
  readonly #groups = new Map<Tally, { readonly groups: Envelope[][]; read: number }>();
  #read = 0;

  constructor(log: readonly Post[], correct: readonly number[]) {
    this.#log = log;
    this.#correct = correct;
  }

  /** The oldest comes first. */
  ofKind(kind: string): readonly Envelope[] {
    this.#catchUp();
    return this.#byKind.get(kind) ?? NONE;
  }

  /** The votes of a tally, in groups that count together. */
  groupsOf(tally: Tally): readonly (readonly Envelope[])[] {
    const votes = this.ofKind(tally.of);
    const known = getOrCreate(this.#groups, tally, () => ({ groups: [], read: 0 }));
    for (; known.read < votes.length; known.read++) {
      const vote = votes[known.read] as Envelope;
      const group = known.groups.findLast((each) => areAlike(tally.same, (each[0] as Envelope).message, vote.message));
      if (group === undefined) known.groups.push([vote]);
      else group.push(vote);
    }
    return known.groups;
  }

  /** One vote of each certificate that the liars can form. */
  formable(tally: Tally, liars: readonly number[]): readonly Envelope[] {
    const isEnough = (group: readonly Envelope[]) =>
      stakeOf(tally, new Set(liars.concat(group.map(({ from }) => from)))) >= tally.needed;
    return this.groupsOf(tally).flatMap((group) => (isEnough(group) ? (group[0] as Envelope) : []));
  }

  /** False if the lie has a signature that a correct replica has kept to itself. An imitating twin can hold one. */
  allows(lie: Envelope): boolean {
    const votes = votesIn(lie);
    if (votes.length > 0) this.#catchUp();
    return votes.every((vote) => (this.#correct.includes(vote.from) ? this.#all.has(vote) : this.allows(vote)));
  }

  #catchUp(): void {
    for (; this.#read < this.#log.length; this.#read++) {
      const post = this.#log[this.#read] as Post;
      const isCorrect = this.#correct.includes(post.author);
      if (!isCorrect || isPublic(post)) this.#add(post.envelope, isCorrect);
    }
  }

  #add(envelope: Envelope, showsVotes: boolean): void {
    if (!this.#all.has(envelope)) getOrCreate(this.#byKind, envelope.message.kind, () => []).push(envelope);
    else if (this.#correct.includes(envelope.from)) return;
    this.#all.add(envelope);
    if (showsVotes) for (const vote of votesIn(envelope)) this.#add(vote, true);
  }
}
