import { getOrCreate } from "../../../base/collections.ts";
import { MEMORY_BOUNDS } from "../../replication/memory-bounds.ts";

/** The values of the fields that say what a message is about, such as its sequence number and its view. */
type VotePlace = readonly (number | string)[];

/** A message with `counts: "first"`. `hash` stands for its content. */
export type FirstVote = Readonly<{ from: number; kind: string; slot: number | null; place: VotePlace; hash: string }>;

/** Of one sender and kind, in the order of their places. Nothing is known about the places up to `floor`. */
type Displaced = { readonly votes: FirstVote[]; floor: VotePlace | null };

/**
 * The first votes that later messages have displaced from `heard`, so that a liar can't flood a replica and vote again.
 *
 * A correct sender resends such a vote, which must count again, so its hash stays. Memory is bounded, so only the
 * hashes of the highest places stay, and no vote counts for a lower place. That costs a correct sender nothing, because
 * it resends fewer messages than this keeps.
 */
export class FirstVotes {
  /** By the sequence number with `window`, and then by sender and kind. */
  readonly #slots = new Map<number | null, Map<string, Displaced>>();

  add(vote: FirstVote): void {
    const senders = getOrCreate(this.#slots, vote.slot, () => new Map<string, Displaced>());
    const displaced = getOrCreate(senders, keyOf(vote), (): Displaced => ({ votes: [], floor: null }));
    const { votes } = displaced;
    if (votes.some(({ place }) => compared(place, vote.place) === 0) || isBelow(vote, displaced)) return;
    votes.splice(votes.findLastIndex(({ place }) => compared(place, vote.place) < 0) + 1, 0, vote);
    if (votes.length > MEMORY_BOUNDS.heard.also.displaced) displaced.floor = votes.shift()?.place ?? null;
  }

  /** Whether the sender might have said something else for this place. */
  contradicts(vote: FirstVote): boolean {
    const displaced = this.#slots.get(vote.slot)?.get(keyOf(vote));
    if (displaced === undefined) return false;
    const differs = ({ place, hash }: FirstVote) => compared(place, vote.place) === 0 && hash !== vote.hash;
    return isBelow(vote, displaced) || displaced.votes.some(differs);
  }

  forget(upTo: number): void {
    for (const slot of this.#slots.keys()) if (slot !== null && slot <= upTo) this.#slots.delete(slot);
  }
}

function keyOf({ from, kind }: FirstVote): string {
  return `${from} ${kind}`;
}

function isBelow({ place }: FirstVote, { floor }: Displaced): boolean {
  return floor !== null && compared(place, floor) <= 0;
}

function compared(a: VotePlace, b: VotePlace): number {
  const index = a.findIndex((each, at) => each !== b[at]);
  if (index < 0) return 0;
  return (a[index] ?? "") < (b[index] ?? "") ? -1 : 1;
}
