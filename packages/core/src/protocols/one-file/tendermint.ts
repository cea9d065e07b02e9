/**
 * Tendermint (Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus", arXiv 1807.04938). L22 is line 22 of
 * Algorithm 1. Unlike in the paper, messages are not gossiped, because a certificate is shorter: a replica that
 * proposes or relays an earlier value adds the 2f+1 prevotes for that value (a polka).
 *
 * tendermint.md, beside this file in the source of `bft`, lists further differences from the paper.
 */
import type { Batch, Declared, MessageOf, TypeOf } from "../../runtime/one-file/declared.ts";

const ballot = { height: "number", round: "number", digest: "digest | null" } as const;

const table = {
  messages: {
    proposal: { height: "number", round: "number", digest: "digest", batch: "batch", polka: "polka | null" },
    prevote: ballot,
    precommit: ballot,
    valid: { height: "number", round: "number", batch: "batch", polka: "polka" },
    decision: { height: "number", batch: "batch", commit: "commit" },
  },
  certificates: {
    polka: { of: "prevote", same: ["height", "round", "digest"] },
    commit: { of: "precommit", same: ["height", "round", "digest"] },
  },
} as const;

type Polka = TypeOf<typeof table, "polka">;
type Vote = "prevote" | "precommit";
type Height = {
  round: number;
  step: "propose" | Vote;
  lockedDigest: string | null;
  lockedRound: number;
  valid: Batch | null;
  polka: Polka | null;
};

export default {
  title: "Tendermint",
  tolerates: "lies",
  stakes: true,
  clientsAsk: "all",
  phases: ["proposal", "prevote", "precommit"],
  words: { seq: "height", view: "round", leader: "proposer" },
  skipsLateVotes: true,
  ...table,

  start(replica) {
    const { id: self, replicas, quorum, faults } = replica;
    const proposerOf = (height: number, round: number) => replica.leaderAt(height + round);
    /** The voting power of those that have sent these messages. */
    const power = (messages: ReadonlyMap<number, unknown>) =>
      replica.totalStake === replicas ? messages.size : replica.stakeOf(messages.keys());

    // L1 to L9. `polka` proves the valid value, so its round is validRound. The digest of a batch is the paper's id(v).
    const atFirst: Height = { round: 0, step: "propose", lockedDigest: null, lockedRound: -1, valid: null, polka: null };
    const my = replica.remember({ height: 0, ...atFirst });

    /** Votes for a batch, or for nil if `digest` is null. */
    function vote(kind: Vote, digest: string | null) {
      replica.tell({ kind, height: my.height, round: my.round, digest });
      my.step = kind;
    }

    /** L11 to L13. */
    function startRound(round: number) {
      my.round = round;
      my.step = "propose";
    }

    /** L42 and L43. */
    function adopt(valid: Batch, polka: Polka) {
      if (polka.round > (my.polka?.round ?? -1)) Object.assign(my, { valid, polka });
    }

    /** L50 to L54. */
    function decide(decision: MessageOf<typeof table, "decision">) {
      Object.assign(my, atFirst, { height: my.height + 1 });
      replica.execute(decision.batch, decision);
    }

    return {
      accepts(message, from) {
        if (message.kind === "prevote" || message.kind === "precommit") return true;
        const { height, batch } = message;
        if (message.kind === "decision") return message.commit.height === height && message.commit.digest === batch.digest;
        if (message.kind === "valid") return message.polka.height === height && message.polka.digest === batch.digest;
        const { round, digest, polka } = message;
        // L28: validRound is an earlier round of this height.
        const isPolka = polka === null || (polka.height === height && polka.digest === digest && polka.round < round);
        return from === proposerOf(height, round) && batch.digest === digest && isPolka;
      },

      advance() {
        // Move to the right height if this replica has fetched a newer state.
        if (my.height !== replica.executed + 1) Object.assign(my, atFirst, { height: replica.executed + 1 });
        const { height, round } = my;
        const proposer = proposerOf(height, round);
        replica.view = round;
        replica.leader = proposer;
        /**
         * Replicas in a later round count towards the quorum, too, because they no longer resend their votes for this
         * round.
         */
        const hasQuorum = (kind: Vote) => {
          const later = [...replica.heard({ kind: "prevote", height })].filter(([, prevote]) => prevote.round > round);
          return power(new Map([...replica.heard({ kind, height, round }), ...later])) >= quorum;
        };
        /**
         * Unlike in the paper, timeouts double in each round, because links can be slow. A timer ends with its round.
         */
        const isOver = (name: string, doublings = 10) =>
          replica.waited(name, (replica.timeout / 4) * 2 ** Math.min(round, doublings), `${height} ${round}`);

        // If this replica has missed a decision, it takes the decision from another replica's proof.
        for (const decision of replica.heard({ kind: "decision", height }).values()) return decide(decision);

        // L49: a quorum has precommitted a value, perhaps in an earlier round.
        const precommits = replica.heard({ kind: "precommit", height });
        for (const precommit of power(precommits) < quorum ? [] : precommits.values()) {
          const { digest } = precommit;
          const commit = digest && replica.certificate("commit", precommit);
          if (!commit) continue;
          const [proposal] = replica.heard({ kind: "proposal", height, digest }).values();
          if (proposal) return decide({ kind: "decision", height, batch: proposal.batch, commit });
        }

        for (const { batch, polka } of replica.heard({ kind: "valid", height }).values())
          if (polka.round < round) adopt(batch, polka);

        // L55: f+1 replicas are in a later round, so one of them is correct.
        for (const other of replica.heard({ height }).values())
          if ("round" in other && other.round > round && power(replica.heard({ height, round: other.round })) > faults)
            return startRound(other.round);

        const proposal = replica.heard({ kind: "proposal", height, round }).get(proposer);
        if (my.step === "propose") {
          if (proposal !== undefined) {
            // L22 and L28: a locked replica votes for another value only if that value has a polka from the locked
            // round or a later one.
            const isAllowed = my.lockedRound <= (proposal.polka?.round ?? -1) || my.lockedDigest === proposal.digest;
            return vote("prevote", isAllowed ? proposal.digest : null);
          }
          const isBusy = replica.isBusy || power(replica.heard({ height })) > faults;
          // L14 to L19. Unlike in the paper, nobody proposes or waits without requests. If others wait, the proposer
          // sends even an empty batch.
          const batch = self === proposer ? (my.valid ?? replica.take({ orEmpty: isBusy })) : null;
          if (batch !== null) replica.tell({ kind: "proposal", height, round, digest: batch.digest, batch, polka: my.polka });
          // L57. The proposer might begin this round a whole timeout late (Lemma 5). So this timeout can double once
          // more than the others.
          if (isBusy && isOver("propose", 11)) return vote("prevote", null);
        }

        // L36: a quorum has prevoted this value.
        const polka = proposal && my.step !== "propose" && replica.certificate("polka", proposal);
        if (polka) {
          adopt(proposal.batch, polka);
          if (my.step === "prevote") {
            [my.lockedDigest, my.lockedRound] = [proposal.digest, round];
            return vote("precommit", proposal.digest);
          }
        }

        if (my.step === "prevote") {
          // L44
          if (replica.certificate("polka", { height, round, digest: null })) return vote("precommit", null);
          // L34 and L61
          if (hasQuorum("prevote") && isOver("prevote")) return vote("precommit", null);
        }
        // L47 and L65. Also send the valid value to the next proposer, which might lack it, because a liar can show its
        // prevotes to a single replica.
        if (!hasQuorum("precommit")) return;
        const { valid: batch, polka: latest } = my;
        if (batch && latest) replica.tell({ kind: "valid", height, round, batch, polka: latest }, proposerOf(height, round + 1));
        if (isOver("precommit")) startRound(round + 1);
      },
      leaderOf: (round: number, height: number) => proposerOf(height, round),
    };
  },
} satisfies Declared<typeof table>;
