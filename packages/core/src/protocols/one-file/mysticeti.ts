// Mysticeti-C: Babel et al., "Mysticeti: Reaching the Limits of Latency with Uncertified DAGs" (arXiv 2310.14821).
// Names such as IsCert are those of its Algorithms 1 to 3.
//
// There is only one message. In each round, each replica sends a block that links to a quorum of the round before.
//
//   round r      the leader's block
//   round r+1    a block that links to it is a vote
//   round r+2    a block that links to a quorum of votes is a certificate; a quorum of those commits the leader
//
// Unlike in the paper, each round has one leader, because `commit` takes one. There is no fast path (Mysticeti-FPC).

import type { BlockOf, Declared, Link } from "../../runtime/one-file/declared.ts";

const table = {
  messages: { block: { round: "number", parents: "link[replicas]", batch: "batch" } },
  certificates: {},
} as const;

type Block = BlockOf<typeof table, "block">;
/** A leader's slot: its block if that is to be committed. */
type Verdict = Block | "skip" | "undecided";

export default {
  title: "Mysticeti",
  tolerates: "lies",
  stakes: true,
  clientsAsk: "one",
  words: { view: "round" },
  ...table,

  start(replica) {
    const { dag } = replica;
    dag.repeatsLoneRequests = true;
    /** The round of this replica's last block. */
    const my = replica.remember({ round: 0 });
    /** The last round that this replica has begun with requests to order. */
    const work = replica.remember({ busyRound: 0 });

    const leaderOf = (round: number) => replica.leaderAt(round);
    const blocksAt = (round: number) => dag.at("block", round);
    const isQuorum = (blocks: readonly Link[]) => replica.stakeOf(blocks.map(({ from }) => from)) >= replica.quorum;
    /** A lying leader can have several. */
    const proposalsAt = (round: number) => blocksAt(round).filter(({ from }) => from === leaderOf(round));

    /** IsVote: the id of the last round's leader block that this block links to, if any. */
    const voteIn = cached((block) => {
      const round = block.round - 1;
      return block.links.find((link) => link.round === round && link.from === leaderOf(round))?.id ?? null;
    });

    /** The votes for a block of this round's leader. With null: the blocks that vote for none. */
    const votesFor = (round: number, id: string | null) => blocksAt(round + 1).filter((block) => voteIn(block) === id);

    /** IsCert: the id of the leader block for which a quorum of this block's parents votes, if any. */
    const certificateIn = cached((block) => {
      const parents = block.links.filter(({ round }) => round === block.round - 1).flatMap((link) => dag.get(link) ?? []);
      return proposalsAt(block.round - 2).find(({ id }) => isQuorum(parents.filter((each) => voteIn(each) === id)))?.id ?? null;
    });

    /** SkippedProposer: a quorum has not voted, so there will never be a certificate. */
    function isSkipped(round: number): boolean {
      return isQuorum(votesFor(round, null));
    }

    /** TryDirectDecide, with SupportedProposer. */
    function decideDirectly(round: number): Verdict {
      if (isSkipped(round)) {
        dag.explain(round, "a quorum of the next round does not link to it", { "non-vote": votesFor(round, null) });
        return "skip";
      }
      const certificatesOf = ({ id }: Block) => blocksAt(round + 2).filter((block) => certificateIn(block) === id);
      const leader = proposalsAt(round).find((block) => isQuorum(certificatesOf(block)));
      if (leader === undefined) return "undecided";
      const counted = { vote: votesFor(round, leader.id), certificate: certificatesOf(leader) };
      const because = "a quorum of blocks links to it (votes), and a quorum of later blocks links to those votes (certificates)";
      dag.explain(round, because, counted);
      return leader;
    }

    /** TryIndirectDecide, with CertifiedLink. The anchor is the first slot after round r+2 that is not skipped. */
    function decideIndirectly(round: number, later: readonly Verdict[]): Verdict {
      const anchor = later.slice(2).find((verdict) => verdict !== "skip") ?? "undecided";
      if (anchor === "undecided") return "undecided";
      const certificates = dag.history(anchor, round + 2).filter((block) => certificateIn(block) !== null);
      const leader = proposalsAt(round).find(({ id }) => certificates.some((block) => certificateIn(block) === id));
      const because = `a later committed leader, the anchor, has ${leader ? "a" : "no"} path to a certificate: a block that links to a quorum of votes`;
      dag.explain(round, because, { certificate: certificates, anchor: [anchor] });
      return leader ?? "skip";
    }

    /** TryDecide: judges the slots from the latest one down, and commits up to the first undecided one. */
    function decide(): void {
      const verdicts: Verdict[] = [];
      for (let round = dag.top - 1; round > dag.committed; round--) {
        const direct = decideDirectly(round);
        verdicts.unshift(direct === "undecided" ? decideIndirectly(round, verdicts) : direct);
      }
      for (const verdict of verdicts) {
        if (verdict === "undecided") return;
        if (verdict !== "skip") replica.commit(verdict);
      }
    }

    /** The highest round in which a quorum has blocks. Null while a replica that was behind has none. */
    function completeRound(): number | null {
      for (let round = dag.top; round > dag.committed; round--) if (isQuorum(blocksAt(round))) return round;
      return dag.committed === 0 ? 0 : null;
    }

    /**
     * Unlike in the paper, a replica that is behind leaves out round r only if round r-2 is decided, because that
     * leader might need its certificate (Qiu, Xiao and Shao, IEEE S&P '26).
     */
    function nextRound(complete: number): number {
      return Math.min(complete + 1, Math.max(my.round + 1, dag.committed + 3));
    }

    /** Whether a block of this round would vote for the last leader, and certify the one before if that is possible. */
    function isReady(round: number): boolean {
      const hasVotes = ({ id }: Block) => isQuorum(blocksAt(round - 1).filter((block) => voteIn(block) === id));
      const hasLeader = round === 1 || proposalsAt(round - 1).length > 0 || isAbsent(round - 1);
      return hasLeader && (round - 2 <= dag.committed || isSkipped(round - 2) || proposalsAt(round - 2).some(hasVotes));
    }

    /**
     * Unlike in the paper, nobody waits for a leader without a recent block while other leaders get committed, because
     * a replica that is down would cost a timeout in each of its turns.
     */
    function isAbsent(round: number): boolean {
      const isGoingWell = dag.committed > 0 && round <= dag.committed + 3 + replica.replicas / 3;
      const from = leaderOf(round);
      return isGoingWell && !dag.isPast({ round: round - 4, from }) && !dag.latest("block").some((block) => block.from === from);
    }

    /**
     * The latest block of each replica. Unlike in the paper, a block links to only one of a liar's blocks, because a
     * list needs a limit. It takes one that votes, so that it is a certificate whenever it can be.
     */
    function parentsFor(round: number): readonly Link[] {
      const votes = blocksAt(round - 1).filter((block) => voteIn(block) !== null);
      return dag.latest("block", round - 1).map((block) => (votes.find(({ from }) => from === block.from) ?? block).link);
    }

    function propose(): void {
      const complete = completeRound();
      if (complete === null) return;
      const round = nextRound(complete);
      replica.view = Math.max(my.round, complete);
      replica.leader = leaderOf(replica.view);
      // Unlike in the paper, the rounds stop while there is nothing to order.
      const isIdle = !replica.isBusy && dag.pending.length === 0;
      if (round <= my.round || (isIdle && dag.top < round)) return;
      // A liar can still begin one empty round after the other. So after the first few, they are paced.
      const isPaced = isIdle && round > Math.max(complete, work.busyRound + 4);
      if (isPaced && !replica.waited("pace", replica.timeout / 30, round)) return;
      // The paper knows the network's delay. Here, the timeout grows while nothing is committed.
      const timeout = replica.timeout * Math.ceil((round - dag.committed) / 4);
      if (round > complete && !isReady(round) && !replica.waited("leader", timeout, round)) return;
      const except = dag.pending.filter(({ from }) => from === replica.id).map(({ message }) => message.batch);
      const batch = replica.take({ except, orEmpty: true });
      if (batch === null) return;
      // Unlike in the paper, an idle leader repeats a lone request, because its own block commits one round sooner.
      const lone = leaderOf(round) === replica.id && !replica.isBusy ? dag.loneRequest(round) : null;
      my.round = round;
      if (!isIdle) work.busyRound = round;
      replica.tell({ kind: "block", round, parents: parentsFor(round), batch: lone ?? batch });
    }

    return {
      leaderOf,
      /** A block links to earlier blocks of different replicas, among them a quorum of the round before. */
      accepts({ round, parents }) {
        if (new Set(parents.map(({ from }) => from)).size < parents.length) return false;
        if (parents.some((link) => link.round >= round)) return false;
        return round === 1 || isQuorum(parents.filter((link) => link.round === round - 1));
      },
      advance() {
        decide();
        propose();
      },
    };
  },
} satisfies Declared<typeof table>;

/** The rules run after each message. What follows from a block's history never changes, so it is computed once. */
function cached(compute: (block: Block) => string | null): (block: Block) => string | null {
  const known = new WeakMap<Block, string | null>();
  return (block) => {
    if (!known.has(block)) known.set(block, compute(block));
    return known.get(block) ?? null;
  };
}
