// A subject for the search. A language model wrote it from the paper.

/**
 * Fast Tendermint (Vander Vos and Cason, arXiv 2608.13434): 5f+1 replicas, and one vote in each round.
 * L18 is line 18 of the algorithm as circlefin/formal-tendermint numbers it, with the later repair in L48 and L49.
 *
 * The paper assumes gossip. Here, certificates travel instead, and a replica shows what backs its valid value.
 * The n-f votes that end a round can hide 2f+1 equal ones, so a backing has one of two certificates.
 */

const allButFaulty = ({ replicas, faults }) => replicas - faults;
const same = ["height", "round", "digest"];

const table = {
  messages: {
    proposal: { height: "number", round: "number", digest: "digest", batch: "batch | null", backing: "backing | null" },
    precommit: { height: "number", round: "number", digest: "digest | null" },
    valid: { height: "number", backing: "backing" },
  },
  records: { backing: { round: "number", digest: "digest", support: "support | null", ended: "ended | null" } },
  certificates: {
    support: { of: "precommit", same, votes: ({ faults }) => 2 * faults + 1, keep: true },
    ended: { of: "precommit", same: ["height", "round"], votes: allButFaulty, forward: true },
    commit: { of: "precommit", same, votes: allButFaulty },
  },
  // L36
  decides: ["commit"],
};

export default {
  title: "Fast Tendermint",
  tolerates: "lies",
  clientsAsk: "all",
  replicas: (faults) => 5 * faults + 1,
  phases: ["proposal", "precommit"],
  words: { seq: "height", view: "round", leader: "proposer" },
  ...table,

  start(replica) {
    const { faults } = replica;
    const atFirst = { round: 0, proposed: -1, voted: -1, valid: null };
    const my = replica.remember({ height: 0, ...atFirst });
    const proposerOf = (round, height) => replica.leaderAt(height + round);
    const validRound = () => my.valid?.round ?? -1;
    const stepOf = (round) => (replica.timeout / 8) * 2 ** Math.min(round, 10);
    const isInside = (ended, digest) =>
      digest !== null && ended.votes.filter(({ message }) => message.digest === digest).length > 2 * faults;

    function isSound({ round, digest, support, ended }, height) {
      if (support) return !ended && support.height === height && support.round === round && support.digest === digest;
      return ended !== null && ended.height === height && ended.round === round && isInside(ended, digest);
    }

    /** 2f+1 precommits for one batch in this round, if this replica has seen them. */
    function backingIn(round) {
      const support = replica.certificates("support", { height: my.height, round }).find(({ digest }) => digest !== null);
      if (support?.digest) return { round, digest: support.digest, support, ended: null };
      const ended = replica.certificate("ended", { height: my.height, round });
      const digest = ended?.votes.find(({ message }) => isInside(ended, message.digest))?.message.digest;
      return digest ? { round, digest, support: null, ended } : null;
    }

    function hold(backing) {
      my.valid = backing;
      replica.tell({ kind: "valid", height: my.height, backing });
    }

    function raise(backing) {
      if (backing && backing.round > validRound()) hold(backing);
    }

    function precommit(digest) {
      my.voted = my.round;
      replica.tell({ kind: "precommit", height: my.height, round: my.round, digest });
    }

    return {
      leaderOf: proposerOf,

      accepts(message, from) {
        if (message.kind === "valid") return isSound(message.backing, message.height);
        if (message.kind !== "proposal") return true;
        const { height, round, digest, batch, backing } = message;
        if (from !== proposerOf(round, height)) return false;
        // A new value comes whole; an earlier one comes as a digest with its backing.
        if (!backing) return batch?.digest === digest;
        return !batch && backing.round < round && backing.digest === digest && isSound(backing, height);
      },

      advance() {
        const height = replica.executed + 1;
        if (my.height !== height) Object.assign(my, atFirst, { height });
        const { round } = my;
        const proposer = proposerOf(round, height);
        Object.assign(replica, { view: round, leader: proposer });
        const isBusy = replica.isBusy || round > 0 || replica.heard({ height }).size > faults;
        const key = `${height} ${round}`;

        // L32: 2f+1 precommits of this round make their batch the valid one.
        raise(backingIn(round));

        // L8 to L15, and L38 to L41: the proposer first gives later valid values some time to arrive.
        if (replica.id === proposer && my.proposed < round) {
          for (const { backing } of replica.heard({ kind: "valid", height }).values()) if (backing.round < round) raise(backing);
          for (const support of replica.certificates("support", { height }))
            if (support.round < round) raise(backingIn(support.round));
          const isReady = validRound() === round - 1 || replica.waited("valid", stepOf(round), key);
          const batch = isReady && !my.valid ? replica.take({ orEmpty: isBusy }) : null;
          const digest = isReady && (my.valid ?? batch)?.digest;
          if (digest) {
            my.proposed = round;
            replica.tell({ kind: "proposal", height, round, digest, batch, backing: my.valid });
          }
        }

        // L18 to L31: one precommit in each round.
        const proposal = replica.heard({ kind: "proposal", height, round }).get(proposer);
        if (proposal && my.voted < round) {
          const { digest, backing } = proposal;
          if (backing && backing.round >= validRound()) hold(backing);
          return precommit(!my.valid || my.valid.digest === digest ? digest : null);
        }

        // L42 to L45
        const patience = 4 * stepOf(round);
        if (my.voted < round && isBusy && replica.waited("propose", patience, key)) return precommit(null);

        // L34, and L46 to L50: only n-f precommits end a round, which can be a later one than mine.
        const ended = replica.certificates("ended", { height }).at(-1);
        if (ended && ended.round >= round && replica.waited("precommit", stepOf(ended.round), `${height} ${ended.round}`)) {
          raise(backingIn(ended.round));
          my.round = ended.round + 1;
        }
      },
    };
  },
};
