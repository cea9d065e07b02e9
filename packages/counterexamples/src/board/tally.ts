import { groupBy } from "@bft/core";
import type { Threshold } from "../recording/declaration.ts";
import type { Letter } from "../recording/notes.ts";
import { NIL } from "../recording/reading.ts";
import type { VoteCount } from "../recording/run-index.ts";
import type { MessageOutcome } from "./fates.ts";
import type { CellTally } from "./picture.ts";
import type { BoardMessage, BoardRun } from "./run.ts";
import { isAddressedTo } from "./thresholds.ts";

// A cell has one set of slots, although its votes can be for several things. The slots belong to the ballot that has
// enough votes, else to the one that the replica has voted for, else to that of its proposal, else to the largest.

/** A message in a cell. */
export type CellArrival = Readonly<{ shown: BoardMessage; outcome: MessageOutcome }>;

/** `excuses` says why a message that has come in time fills no slot. */
export type CellCount = Readonly<{
  tally: CellTally | null;
  counted: ReadonlySet<BoardMessage>;
  excuses: ReadonlyMap<BoardMessage, string>;
}>;

/** The votes for one thing. `proposal` is the one for that batch which the replica has made or accepted. */
type Ballot = Readonly<{
  votes: readonly BoardMessage[];
  peak: VoteCount<Letter>;
  proposal: BoardMessage | undefined;
  has: number;
}>;

const NO_COUNT: CellCount = { tally: null, counted: new Set(), excuses: new Map() };

/** Fills the slots of one replica for one kind of message in one view. The run's index counts the votes. */
export class CellSlots {
  readonly #run: BoardRun;
  readonly #replica: number;
  readonly #proposals: readonly BoardMessage[];
  /** The smallest comes first. */
  readonly #thresholds: readonly Threshold[];

  /** @param proposals those of this view that the replica has made or accepted */
  constructor(run: BoardRun, kind: string, replica: number, proposals: readonly BoardMessage[]) {
    const ofKind = run.thresholds.filter(({ of }) => of === kind).sort((a, b) => a.needs - b.needs);
    this.#run = run;
    this.#replica = replica;
    this.#proposals = proposals;
    // Certificates that compare other fields would need slots of their own.
    this.#thresholds = ofKind.filter(({ same }) => same.toSorted().join() === ofKind[0]?.same.toSorted().join());
  }

  count(arrivals: readonly CellArrival[]): CellCount {
    const [threshold] = this.#thresholds;
    if (threshold === undefined) return NO_COUNT;
    const heard = arrivals.flatMap(({ shown, outcome }) =>
      outcome.isInTime && isAddressedTo(shown, this.#replica) ? shown : [],
    );
    const ballots = [...groupBy(heard, (vote) => this.#run.index.ballotOf(vote.letter, threshold.same).join()).values()];
    const [main = this.#ballotOf([], threshold)] = ballots
      .map((votes) => this.#ballotOf(votes, threshold))
      .sort((a, b) => this.#rankOf(b, threshold) - this.#rankOf(a, threshold) || b.has - a.has);
    const counted = new Set(main.votes.filter(({ letter }) => main.peak.counted.includes(letter)));
    const excuses = heard.flatMap((vote) => (counted.has(vote) ? [] : [[vote, this.#excuseFor(vote, main, threshold)] as const]));
    return { tally: this.#tallyOf(main, threshold), counted, excuses: new Map(excuses) };
  }

  #ballotOf(votes: readonly BoardMessage[], threshold: Threshold): Ballot {
    const digest = votes[0]?.saying.digest;
    const proposal = this.#proposals.find(({ saying }) => digest === undefined || saying.digest === digest);
    const letters = votes.map(({ letter }) => letter);
    const peak = this.#run.index.peak(letters, this.#replica);
    if (!this.#hasProposalSlot(threshold)) return { votes, peak, proposal, has: peak.stake };
    // No number of votes makes up for the proposal.
    const has = proposal === undefined ? Math.min(peak.stake, threshold.needs) : peak.stake + 1;
    return { votes, peak, proposal, has };
  }

  #hasProposalSlot({ countsProposal }: Threshold): boolean {
    return countsProposal && this.#run.plan.stakes === undefined;
  }

  #sizeOf(threshold: Threshold): number {
    return threshold.needs + Number(this.#hasProposalSlot(threshold));
  }

  #rankOf({ votes, proposal, has }: Ballot, threshold: Threshold): number {
    const reasons = [
      has >= this.#sizeOf(threshold),
      votes.some(({ letter }) => letter.from === this.#replica),
      proposal !== undefined,
    ];
    return reasons.reduce((rank, holds) => 2 * rank + Number(holds), 0);
  }

  #excuseFor(vote: BoardMessage, main: Ballot, threshold: Threshold): string {
    if (main.peak.held.includes(vote.letter)) return "counted only once";
    if (this.#run.index.isSecond(vote.letter, this.#replica)) return "only its sender's first one counts";
    if (main.votes.includes(vote)) return this.#whyApart(vote, main);
    const [other = vote] = main.votes;
    const { digest } = vote.saying;
    if (digest !== null && digest !== other.saying.digest) return `for ${this.#run.batches.nameOf(digest)}`;
    const [mine, theirs] = [vote, other].map((each) => this.#run.index.ballotOf(each.letter, threshold.same));
    return `with another ${threshold.same.find((_, index) => mine?.[index] !== theirs?.[index])}`;
  }

  /** A restart lies between this vote and those in the slots. */
  #whyApart({ letter }: BoardMessage, { peak }: Ballot): string {
    const arrivalOf = (each: Letter) => this.#run.index.arrival(each, this.#replica) ?? 0;
    const isLater = peak.held.every((each) => arrivalOf(each) < arrivalOf(letter));
    return isLater ? "a restart parts it from the others" : "forgotten in a restart";
  }

  #tallyOf({ votes, proposal, has }: Ballot, threshold: Threshold): CellTally {
    const digest = (votes[0] ?? (this.#hasProposalSlot(threshold) ? proposal : undefined))?.saying.digest ?? null;
    const sizes = groupBy(this.#thresholds, (each) => this.#sizeOf(each));
    return {
      batch: digest === null || digest === NIL ? null : this.#run.batches.indexOf(digest),
      isNil: digest === NIL,
      has,
      goals: [...sizes].map(([needs, [{ name }]]) => ({ name, needs })),
      isStake: this.#run.plan.stakes !== undefined,
      proposal: this.#hasProposalSlot(threshold) ? { from: proposal?.letter.from ?? null } : null,
    };
  }
}
