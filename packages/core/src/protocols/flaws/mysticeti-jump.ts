/**
 * Mysticeti (arXiv 2310.14821), in which a replica that is behind jumps to the latest round. It can go on for ever
 * without a commit, although all messages are timely (Qiu, Xiao and Shao, IEEE S&P '26). The repair is theirs.
 *
 * It differs from the paper as one-file/mysticeti.ts does, which also explains the rules. To keep this model short, it
 * always waits for a leader, and has no stakes.
 */
import type { BlockOf, Declared, Link } from "../../runtime/one-file/declared.ts";

const table = {
  messages: { block: { round: "number", parents: "link[replicas]", batch: "batch" } },
  certificates: {},
} as const;

type Block = BlockOf<typeof table, "block">;

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Mysticeti, repaired" : "Mysticeti with jumps",
    tolerates: "lies",
    clientsAsk: "one",
    words: { view: "round" },
    ...table,

    start(replica) {
      const { dag } = replica;
      const my = replica.remember({ round: 0 });

      const leaderOf = (round: number) => round % replica.replicas;
      const at = (round: number) => dag.at("block", round);
      const authorsOf = (links: readonly Link[]) => new Set(links.map(({ from }) => from)).size;
      const isQuorum = (links: readonly Link[]) => authorsOf(links) >= replica.quorum;
      const linksTo = ({ links }: Block, to: Link) =>
        links.some((link) => link.from === to.from && link.round === to.round && link.id === to.id);
      const leadersAt = (round: number) => at(round).filter(({ from }) => from === leaderOf(round));
      const votesFor = (leader: Block) => at(leader.round + 1).filter((block) => linksTo(block, leader));
      const isVote = (block: Block) => leadersAt(block.round - 1).some((leader) => linksTo(block, leader));
      const isSkipped = (round: number) => isQuorum(at(round + 1).filter((block) => !isVote(block)));

      function certificatesOf(leader: Block): readonly Block[] {
        const votes = votesFor(leader);
        return at(leader.round + 2).filter((block) => isQuorum(votes.filter((vote) => linksTo(block, vote))));
      }

      /** A leader is decided directly, or else by the first leader after its certificates that is not skipped. */
      function verdictAt(round: number): Block | "skip" | "undecided" {
        if (round >= dag.top) return "undecided";
        if (isSkipped(round)) return "skip";
        const supported = leadersAt(round).find((leader) => isQuorum(certificatesOf(leader)));
        if (supported !== undefined) return supported;
        const anchor = firstFrom(round + 3);
        if (anchor === "undecided") return anchor;
        const history = dag.history(anchor, round + 2);
        return leadersAt(round).find((leader) => certificatesOf(leader).some((each) => history.includes(each))) ?? "skip";
      }

      function firstFrom(round: number): Block | "undecided" {
        const verdict = verdictAt(round);
        return verdict === "skip" ? firstFrom(round + 1) : verdict;
      }

      /** @param complete the latest round in which a quorum has blocks */
      function nextRound(complete: number): number {
        // Flaw: the blocks that a replica jumps over are the certificates that earlier leaders lack.
        if (!isRepaired) return complete + 1;
        // Repair: it leaves out round r only if round r-2 is decided.
        return Math.min(complete + 1, Math.max(my.round + 1, dag.committed + 3));
      }

      /** A replica waits for the last leader, and for the votes on the one before. */
      function isReady(round: number): boolean {
        if (round > 1 && leadersAt(round - 1).length === 0) return false;
        return (
          round - 2 <= dag.committed ||
          isSkipped(round - 2) ||
          leadersAt(round - 2)
            .map(votesFor)
            .some(isQuorum)
        );
      }

      return {
        leaderOf,
        accepts({ round, parents }) {
          const areEarlier = authorsOf(parents) === parents.length && parents.every((link) => link.round < round);
          return areEarlier && (round === 1 || isQuorum(parents.filter((link) => link.round === round - 1)));
        },
        advance() {
          const leader = firstFrom(dag.committed + 1);
          if (leader !== "undecided") return replica.commit(leader);
          const complete = isQuorum(at(dag.top)) ? dag.top : Math.max(0, dag.top - 1);
          const round = nextRound(complete);
          replica.view = complete;
          if (round <= my.round || (dag.committed > 0 && complete <= dag.committed)) return;
          if (!replica.isBusy && dag.pending.length === 0 && dag.top < round) return;
          if (
            round > complete &&
            !isReady(round) &&
            !replica.waited("leader", replica.timeout * Math.ceil((round - dag.committed) / 4), round)
          )
            return;
          const mine = dag.pending.filter(({ from }) => from === replica.id);
          const batch = replica.take({ except: mine.map(({ message }) => message.batch), orEmpty: true });
          if (batch === null) return;
          const voting = (block: Block) => at(round - 1).find((each) => each.from === block.from && isVote(each)) ?? block;
          my.round = round;
          replica.tell({
            kind: "block",
            round,
            parents: dag.latest("block", round - 1).map((block) => voting(block).link),
            batch,
          });
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
