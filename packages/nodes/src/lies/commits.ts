import type { Random } from "@bft/basics/random";
import { asBuffer, NO_BYTES } from "../abci/protobuf.ts";
import type { ExtendedCommit, ExtendedVote } from "../interface.ts";
import type { LieVariant } from "./lie.ts";
import { flipBit, randomBytes } from "./mutations.ts";

// The variants of the lies about an injected commit. CometBFT checks nothing inside a transaction, so the application
// must check each vote's validator, power and signature, that no vote counts twice, and that the votes are a quorum.
// Each variant breaks as few of these rules as it can, because one check that works would hide another that is missing.

type Votes = readonly ExtendedVote[];
type Variants = readonly LieVariant<ExtendedCommit>[];

const ADDRESS_BYTES = 20;
const INFLATION = 1_000n;

export function asAbsent(vote: ExtendedVote): ExtendedVote {
  return { ...vote, flag: "absent", extension: NO_BYTES, signature: NO_BYTES };
}

const counts = ({ flag }: ExtendedVote) => flag === "commit";
const powerOf = (votes: Votes) => votes.reduce((total, { power }) => total + power, 0n);

/** `kept` is the liar's own vote if that counts, and `other` is another one that counts. */
function changing(
  text: string,
  change: (votes: Votes, chosen: Readonly<Record<"kept" | "other", ExtendedVote>>, random: Random) => Votes,
): LieVariant<ExtendedCommit> {
  return ({ round, votes }, random, { address }) => {
    const counted = votes.filter(counts);
    const kept = counted.find((vote) => vote.address === address) ?? counted[0];
    const other = counted.findLast((vote) => vote !== kept);
    return kept && other ? { value: { round, votes: change(votes, { kept, other }, random) }, text } : null;
  };
}

function changingOne(text: string, change: (vote: ExtendedVote, random: Random) => Partial<ExtendedVote>) {
  return changing(text, (votes, { other }, random) => votes.with(votes.indexOf(other), { ...other, ...change(other, random) }));
}

const allBut = (votes: Votes, kept: ExtendedVote, change: (vote: ExtendedVote) => ExtendedVote) =>
  votes.map((vote) => (vote === kept ? vote : change(vote)));

/** The most votes that are still no quorum. */
function justTooFew(votes: Votes): Votes {
  const last = votes.findLastIndex(counts);
  const vote = votes[last];
  const isQuorum = 3n * powerOf(votes.filter(counts)) > 2n * powerOf(votes);
  return vote && isQuorum ? justTooFew(votes.with(last, asAbsent(vote))) : votes;
}

const flipped = (bytes: Uint8Array, random: Random) => flipBit(asBuffer(bytes), random)?.value ?? bytes;

export const MINORITIES: Variants = [
  changing("marked votes as absent until they were no quorum", justTooFew),
  changing("removed all votes but one", (_, { kept }) => [kept]),
  changing("removed all votes", () => []),
  changing("marked all votes but one as votes for nil, and kept their extensions", (votes, { kept }) =>
    allBut(votes, kept, (vote) => ({ ...vote, flag: "nil" })),
  ),
];

export const REPEATED_VOTES: Variants = [
  changing("put one vote into the place of every other", (votes, { kept }) => votes.map(() => kept)),
  changing("appended a second copy of one vote", (votes, { kept }) => [...votes, kept]),
];

export const FORGERIES: Variants = [
  changing(`multiplied the power of one vote by ${INFLATION}, and marked the others as absent`, (votes, { kept }) =>
    votes.map((vote) => (vote === kept ? { ...vote, power: INFLATION * vote.power } : asAbsent(vote))),
  ),
  changing(`multiplied the power of one vote by ${INFLATION}`, (votes, { kept }) =>
    votes.with(votes.indexOf(kept), { ...kept, power: INFLATION * kept.power }),
  ),
  changing("gave all votes the extension of one, and kept their signatures", (votes, { kept }) =>
    votes.map((vote) => (counts(vote) ? { ...vote, extension: kept.extension } : vote)),
  ),
  changingOne("flipped a bit in the signature of a vote", ({ signature }, random) => ({ signature: flipped(signature, random) })),
  changingOne("removed the signature of a vote, and flipped a bit in its extension", ({ extension }, random) => ({
    signature: NO_BYTES,
    extension: flipped(extension, random),
  })),
  changingOne("gave a vote the address of no validator", (_, random) => ({
    address: randomBytes(ADDRESS_BYTES, random).toString("hex").toUpperCase(),
  })),
  changingOne("marked a vote as absent, but gave it a false extension", ({ extension }, random) => ({
    flag: "absent",
    extension: flipped(extension, random),
  })),
  changing("reversed the order of the votes", (votes) => votes.toReversed()),
  (_, __, { olderCommit }) => olderCommit && { value: olderCommit, text: "took the votes of an earlier height" },
];
