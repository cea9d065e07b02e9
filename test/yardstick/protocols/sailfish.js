// Sailfish (Shrestha et al., IEEE S&P '25), as a subject for the search.
// A language model wrote it, and it was not checked against the paper.

const table = {
  messages: {
    header: { round: "number", parents: "link[replicas]", batch: "batch", nvc: "nvc | null" },
    ack: { round: "number", id: "digest" },
    vertex: { round: "number", header: "link", acks: "acks" },
    novote: { round: "number" },
  },
  certificates: { acks: { of: "ack", same: ["round", "id"] }, nvc: { of: "novote", same: ["round"] } },
};

export default {
  title: "Sailfish",
  tolerates: "lies",
  stakes: true,
  clientsAsk: "one",
  words: { view: "round" },
  ...table,

  start(replica) {
    const { dag } = replica;
    const my = replica.remember({ round: 0, refused: 0, acked: Array.from({ length: replica.replicas }, () => 0) });
    const leaderOf = (round) => round % replica.replicas;
    const leads = (round) => (link) => link.round === round && link.from === leaderOf(round);
    const leaderAt = (round) => dag.at("vertex", round).find(leads(round));
    const isQuorum = (links) => replica.stakeOf(links.map(({ from }) => from)) >= replica.quorum;
    const isMine = ({ from }) => from === replica.id;

    function unfinished() {
      const header = dag.at("header", my.round).find(isMine);
      return header && !dag.isPast(header) && !dag.at("vertex", my.round).some(isMine) ? header : null;
    }

    function broadcast() {
      for (const { round, from, id, links } of dag.latest("header")) {
        if (round <= my.acked[from] || links.some((link) => dag.get(link)?.message.kind === "header")) continue;
        my.acked = my.acked.map((last, author) => (author === from ? round : last));
        replica.tell({ kind: "ack", round, id }, from);
      }
      const header = unfinished();
      const acks = header && replica.certificate("acks", header);
      if (header && acks) replica.tell({ kind: "vertex", round: header.round, header: header.link, acks });
    }

    // A quorum of first messages commits a leader, after the earlier leaders on its path.
    function commit() {
      for (let round = dag.committed + 1; round < dag.top; round++) {
        const leader = leaderAt(round);
        if (!leader) continue;
        const votes = dag.at("header", round + 1).filter(({ links }) => links.some((l) => leads(round)(l) && l.id === leader.id));
        if (!isQuorum(votes)) continue;
        const chain = [leader];
        for (let before = round - 1; before > dag.committed; before--) {
          const earlier = leaderAt(before);
          if (earlier && dag.history(chain[0], before).includes(earlier)) chain.unshift(earlier);
        }
        for (const each of chain) replica.commit(each);
      }
    }

    function propose() {
      let full = dag.top;
      while (full > 0 && full >= dag.committed && !isQuorum(dag.at("vertex", full))) full--;
      if (full < dag.committed) return;
      const now = Math.max(my.round, full);
      Object.assign(replica, { view: now, leader: leaderOf(now) });
      if (!replica.isBusy && dag.pending.length === 0 && dag.top <= full) return;

      const timeout = replica.timeout * Math.max(1, Math.ceil((now - dag.committed) / 3));
      const isLate = my.refused < now && !leaderAt(now) && replica.waited("leader", timeout, now);
      if (isLate && full === now) {
        my.refused = now;
        replica.tell({ kind: "novote", round: now }, leaderOf(now + 1));
      }
      if (unfinished()) return;
      // A late leader still makes its vertex, because the others wait for it.
      if (leaderOf(full) === replica.id && my.round < full && full > dag.committed && tryRound(full)) return;
      if (my.round <= full) tryRound(full + 1);
    }

    function tryRound(round) {
      const last = round - 1;
      const isLeader = leaderOf(round) === replica.id;
      const hasRefused = my.refused >= last;
      let parents = dag.latest("vertex", last).map(({ link }) => link);
      if (hasRefused && !isLeader) parents = parents.filter((l) => !leads(last)(l));
      const hasLeader = last === 0 || parents.some(leads(last));
      const nvc = isLeader && !hasLeader ? replica.certificate("nvc", { round: last }) : null;
      if (!hasLeader && !(isLeader ? nvc : hasRefused)) return false;
      if (last > 0 && !isQuorum(parents.filter((link) => link.round === last))) return false;
      const except = dag.pending.filter(isMine).map(({ message }) => (message.kind === "header" ? message.batch : null));
      const batch = replica.take({ except, orEmpty: true });
      if (!batch) return false;
      my.round = round;
      replica.tell({ kind: "header", round, parents, batch, nvc });
      return true;
    }

    return {
      leaderOf,
      accepts(message, from) {
        const { round } = message;
        if (message.kind === "vertex") {
          const { header, acks } = message;
          return header.from === from && header.round === round && acks.round === round && acks.id === header.id;
        }
        if (message.kind !== "header") return true;
        const { parents, nvc } = message;
        if (parents.some((link) => link.round >= round)) return false;
        if (round === 1) return true;
        if (from === leaderOf(round) && !parents.some(leads(round - 1)) && nvc?.round !== round - 1) return false;
        return isQuorum(parents.filter((link) => link.round === round - 1));
      },
      advance() {
        broadcast();
        commit();
        propose();
      },
    };
  },
};
