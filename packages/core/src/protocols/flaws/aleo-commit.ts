/**
 * Bullshark as in Aleo's snarkOS in 2023. A replica executes the whole history of an anchor at once, with any earlier
 * anchors in it. It can fork, even without a liar (zkSecurity's audit of October 2023; ProvableHQ/snarkOS, issue 2987).
 * The repair is the rule of Bullshark's paper.
 *
 * Unlike in snarkOS, the committee is fixed and has no stakes, leaders take turns, and a history is ordered by round
 * and author. There, replicas disagree on the blocks of the ledger; here, on the order of requests. The DAG is built as
 * in one-file/bullshark.ts, but a replica leaves an odd round at once.
 */
import type { BlockOf, Declared, Link } from "../../runtime/one-file/declared.ts";

const table = {
  messages: {
    propose: { round: "number", previous: "link[replicas]", batch: "batch" },
    signature: { round: "number", id: "digest" },
    certified: { round: "number", proposal: "link", signatures: "signatures" },
  },
  certificates: { signatures: { of: "signature", same: ["round", "id"] } },
} as const;

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Aleo's Bullshark, repaired" : "Aleo's Bullshark",
    tolerates: "lies",
    clientsAsk: "one",
    words: { view: "round" },
    ...table,

    start(replica) {
      const { dag, id, quorum } = replica;
      const my = replica.remember({ round: 0, signed: {} as Record<number, number> });

      const leaderOf = (round: number) => (round % 2 === 0 ? (round / 2) % replica.replicas : null);
      const at = (round: number) => dag.at("certified", round);
      const anchorAt = (round: number) => at(round).find(({ from }) => from === leaderOf(round));
      const authorsOf = (links: readonly Link[]) => new Set(links.map(({ from }) => from)).size;

      function commit(anchor: BlockOf<typeof table>): void {
        // Flaw: another replica might have committed an earlier anchor alone, and so executed its history first.
        if (!isRepaired) return replica.commit(anchor);
        // Repair: first commit the latest earlier anchor to which this one has a path.
        for (let round = anchor.round - 2; round > dag.committed; round -= 2) {
          const earlier = anchorAt(round);
          if (earlier === undefined || !dag.history(anchor, round).includes(earlier)) continue;
          dag.explain(round, "a later anchor has a path to it", { anchor: [anchor] });
          commit(earlier);
        }
        replica.commit(anchor);
      }

      function signProposals(): void {
        for (const { link, links } of dag.latest("propose")) {
          const isValid = links.every((each) => dag.get(each)?.message.kind !== "propose");
          if (!isValid || link.round <= (my.signed[link.from] ?? 0)) continue;
          my.signed = { ...my.signed, [link.from]: link.round };
          replica.tell({ kind: "signature", round: link.round, id: link.id }, link.from);
        }
      }

      function propose(): void {
        const complete = [dag.top, dag.top - 1, dag.top - 2].find((round) => authorsOf(at(round)) >= quorum) ?? 0;
        const isAwaited = leaderOf(complete) === id && complete > Math.max(my.round, dag.committed);
        const round = isAwaited ? complete : complete + 1;
        replica.view = complete;
        if (round <= Math.max(my.round, dag.committed) || (!replica.isBusy && dag.pending.length === 0 && dag.top < round))
          return;
        const lacksAnchor = round > 1 && round % 2 === 1 && anchorAt(complete) === undefined;
        if (lacksAnchor && !replica.waited("leader", replica.timeout * Math.ceil((round - dag.committed) / 4), round)) return;
        const except = dag.pending.map(({ from, message }) => (from === id && message.kind === "propose" ? message.batch : null));
        const batch = replica.take({ except, orEmpty: true });
        if (batch === null) return;
        my.round = round;
        replica.tell({ kind: "propose", round, previous: dag.latest("certified", round - 1).map(({ link }) => link), batch });
      }

      return {
        leaderOf,
        accepts(message, from) {
          const { kind, round } = message;
          if (kind === "signature") return true;
          if (kind === "certified") {
            const { proposal, signatures } = message;
            return (
              proposal.from === from && proposal.round === round && signatures.round === round && signatures.id === proposal.id
            );
          }
          const last = message.previous.filter((link) => link.round === round - 1);
          return message.previous.every((link) => link.round < round) && (round === 1 || authorsOf(last) >= quorum);
        },
        advance() {
          signProposals();
          for (let round = dag.committed + 2; round < dag.top; round += 2) {
            const anchor = anchorAt(round);
            if (anchor === undefined) continue;
            const votes = at(round + 1).filter((each) => dag.history(each, round).includes(anchor));
            const areEnough = authorsOf(votes) > replica.replicas - quorum;
            dag.explain(round, areEnough ? "it has f+1 votes" : "it has too few votes", { vote: votes });
            if (areEnough) commit(anchor);
          }
          const own = dag.at("propose", my.round).find(({ from }) => from === id);
          if (own === undefined || dag.isPast(own) || at(my.round).some(({ from }) => from === id)) return propose();
          const signatures = replica.certificate("signatures", own);
          if (signatures !== null) replica.tell({ kind: "certified", round: own.round, proposal: own.link, signatures });
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
