// Cordial Miners (Keidar et al., DISC '23), for eventual synchrony, as a subject for the search.
// A language model wrote it, and it was not checked against the paper.
// A wave has three rounds: the leader's block, blocks that approve it, and blocks that ratify it.
// Unlike in the paper, only a direct link from the next round approves, and equivocators are not excluded.

const table = {
  messages: { block: { round: "number", parents: "link[replicas]", batch: "batch" } },
  certificates: {},
};

export default {
  title: "Cordial Miners",
  tolerates: "lies",
  clientsAsk: "one",
  words: { view: "round" },
  ...table,
  start(replica) {
    const { dag } = replica;
    const my = replica.remember({ round: 0, busyRound: 0 });
    // Not `replica.leaderAt`, so that the benchmark can run this file with releases that lack it.
    const leaderOfWave = (wave) => wave % replica.replicas;
    const leaderOf = (round) => (round % 3 === 1 ? leaderOfWave((round + 2) / 3) : null);
    const at = (round) => dag.at("block", round);
    const leadersAt = (round) => at(round).filter(({ from }) => from === leaderOf(round));
    const isQuorum = (blocks) => new Set(blocks.map(({ from }) => from)).size >= replica.quorum;
    const firstOpen = () => (dag.committed === 0 ? 1 : dag.committed + 3);

    const approves = (block, leader) =>
      block.links.some(({ round, from, id }) => round === leader.round && from === leader.from && id === leader.id);
    const isApproved = (leader) => isQuorum(at(leader.round + 1).filter((each) => approves(each, leader)));
    const ratifies = (block, leader) => isQuorum(dag.history(block, leader.round + 1).filter((each) => approves(each, leader)));

    function isFinal(leader) {
      const ratifiers = at(leader.round + 2).filter((each) => ratifies(each, leader));
      return isQuorum(ratifiers);
    }

    /** The paper's tau. */
    function order(final) {
      const chain = [final];
      for (let round = final.round - 3; round > dag.committed; round -= 3) {
        const earlier = leadersAt(round).find((each) => ratifies(chain[0], each));
        if (earlier) chain.unshift(earlier);
      }
      for (const leader of chain) replica.commit(leader);
    }

    function decide() {
      for (let round = firstOpen(); round + 2 <= dag.top; round += 3) {
        const final = leadersAt(round).find(isFinal);
        if (final) order(final);
      }
    }

    function completeRound() {
      for (let round = dag.top; round > dag.committed; round--) if (isQuorum(at(round))) return round;
      return dag.committed === 0 ? 0 : null;
    }

    /** Whether this replica has waited enough in a round that has a quorum of blocks. */
    function mayLeave(round) {
      if (round % 3 === 0 || round < firstOpen()) return true;
      const isLate = () => replica.waited("round", replica.timeout * Math.ceil((round - dag.committed) / 4), round);
      if (round % 3 === 1) return leadersAt(round).length > 0 || isLate();
      const leaders = leadersAt(round - 1);
      const isRejected = isQuorum(at(round).filter((block) => !leaders.some((leader) => approves(block, leader))));
      return leaders.some(isApproved) || isRejected || isLate();
    }

    /** One block of each replica; of rivals, one that helps to ratify. */
    function parentsFor(round) {
      const leader = round % 3 === 0 ? leadersAt(round - 2).find(isApproved) : undefined;
      const approvals = leader ? at(round - 1).filter((each) => approves(each, leader)) : [];
      return dag.latest("block", round - 1).map((block) => (approvals.find(({ from }) => from === block.from) ?? block).link);
    }

    function propose() {
      const complete = completeRound();
      if (complete === null) return;
      const round = Math.min(complete + 1, Math.max(my.round + 1, firstOpen()));
      replica.view = Math.max(my.round, complete);
      replica.leader = leaderOfWave(Math.max(1, Math.ceil(replica.view / 3)));
      const isIdle = !replica.isBusy && dag.pending.length === 0;
      if (round <= my.round || (isIdle && dag.top < round)) return;
      const isPaced = isIdle && round > Math.max(complete, my.busyRound + 4);
      if (isPaced && !replica.waited("pace", replica.timeout / 30, round)) return;
      if (round > complete && !mayLeave(complete)) return;
      const except = dag.pending.filter(({ from }) => from === replica.id).map(({ message }) => message.batch);
      const batch = replica.take({ except, orEmpty: true });
      if (batch === null) return;
      my.round = round;
      if (!isIdle) my.busyRound = round;
      replica.tell({ kind: "block", round, parents: parentsFor(round), batch });
    }

    return {
      leaderOf,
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
};
