/**
 * Tendermint as in the draft of July 2018 (Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus"). Two of its
 * rules can apply at once, and the first can keep a replica from ever giving up its lock (tendermint/spec, issue 37).
 * The repair is that of the paper's later versions (pull request 38).
 *
 * Unlike in the draft (tendermint/spec, commit 4d25354), to show only this flaw:
 * - The draft leaves open which of the two rules runs. Here, the first one always does.
 * - All other rules are those of the final paper. So there is no step `prevoteWait`, in which the draft can't lock.
 * - It has the differences of `--like tendermint`. A proposal carries the prevotes for its value (a polka) in place of
 *   gossip, and a replica sends its valid value to the next proposer. Replicas in later rounds count towards a quorum
 *   for a timeout. Timeouts double. Nobody proposes or waits without requests.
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

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "Tendermint's draft, repaired" : "Tendermint's draft",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["proposal", "prevote", "precommit"],
    words: { seq: "height", view: "round", leader: "proposer" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const proposerOf = (height: number, round: number) => (height + round) % replicas;

      // `polka` proves the valid value, so its round is validRound. The digest of a batch is the paper's id(v).
      const atFirst: Height = { round: 0, step: "propose", lockedDigest: null, lockedRound: -1, valid: null, polka: null };
      const my = replica.remember({ height: 0, ...atFirst });

      /** Votes for a batch, or for nil if `digest` is null. */
      function vote(kind: Vote, digest: string | null) {
        replica.tell({ kind, height: my.height, round: my.round, digest });
        my.step = kind;
      }

      function startRound(round: number) {
        my.round = round;
        my.step = "propose";
      }

      /** Returns a digest, null for nil, or undefined if the replica does nothing. */
      function prevoteFor({ digest, polka }: MessageOf<typeof table, "proposal">) {
        // Flaw: the rule of line 22 applies to every proposal. If the replica is locked on another value and the
        // proposal has a later polka, it does nothing. But it can keep the rule of line 29 from ever running.
        // Repair: line 22 applies only to proposals without a polka, so the two rules exclude each other.
        const isLine22 = !isRepaired || polka === null;

        const isFree = my.lockedRound === -1 || my.lockedDigest === digest;
        const isNewer = (polka?.round ?? -1) >= my.lockedRound;
        if (!isLine22) return isFree || isNewer ? digest : null;
        if (isFree) return digest;
        return isNewer ? undefined : null;
      }

      function adopt(valid: Batch, polka: Polka) {
        if (polka.round > (my.polka?.round ?? -1)) Object.assign(my, { valid, polka });
      }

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
          // validRound is an earlier round of this height.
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
            return new Map([...replica.heard({ kind, height, round }), ...later]).size >= quorum;
          };
          /**
           * Unlike in the paper, timeouts double in each round, because links can be slow. A timer ends with its round.
           */
          const isOver = (name: string, doublings = 10) =>
            replica.waited(name, (replica.timeout / 4) * 2 ** Math.min(round, doublings), `${height} ${round}`);

          // If this replica has missed a decision, it takes the decision from another replica's proof.
          for (const decision of replica.heard({ kind: "decision", height }).values()) return decide(decision);

          // A quorum has precommitted a value, perhaps in an earlier round.
          const precommits = replica.heard({ kind: "precommit", height });
          for (const precommit of precommits.size < quorum ? [] : precommits.values()) {
            const { digest } = precommit;
            const commit = digest && replica.certificate("commit", precommit);
            if (!commit) continue;
            const [proposal] = replica.heard({ kind: "proposal", height, digest }).values();
            if (proposal) return decide({ kind: "decision", height, batch: proposal.batch, commit });
          }

          for (const { batch, polka } of replica.heard({ kind: "valid", height }).values())
            if (polka.round < round) adopt(batch, polka);

          // f+1 replicas are in a later round, so one of them is correct.
          for (const other of replica.heard({ height }).values())
            if ("round" in other && other.round > round && replica.heard({ height, round: other.round }).size > faults)
              return startRound(other.round);

          const proposal = replica.heard({ kind: "proposal", height, round }).get(proposer);
          if (my.step === "propose") {
            const answer = proposal && prevoteFor(proposal);
            if (answer !== undefined) return vote("prevote", answer);
            const isBusy = replica.isBusy || replica.heard({ height }).size > faults;
            // Unlike in the paper, nobody proposes or waits without requests. If others wait, the proposer
            // sends even an empty batch.
            const batch = self === proposer && !proposal ? (my.valid ?? replica.take({ orEmpty: isBusy })) : null;
            if (batch !== null) replica.tell({ kind: "proposal", height, round, digest: batch.digest, batch, polka: my.polka });
            // The proposer might begin this round a whole timeout late. So this timeout can double once
            // more than the others.
            if (isBusy && isOver("propose", 11)) return vote("prevote", null);
          }

          // A quorum has prevoted this value.
          const polka = proposal && my.step !== "propose" && replica.certificate("polka", proposal);
          if (polka) {
            adopt(proposal.batch, polka);
            if (my.step === "prevote") {
              [my.lockedDigest, my.lockedRound] = [proposal.digest, round];
              return vote("precommit", proposal.digest);
            }
          }

          if (my.step === "prevote") {
            if (replica.certificate("polka", { height, round, digest: null })) return vote("precommit", null);
            if (hasQuorum("prevote") && isOver("prevote")) return vote("precommit", null);
          }
          // Send the valid value to the next proposer, which might lack it, because a liar can show its
          // prevotes to a single replica.
          if (!hasQuorum("precommit")) return;
          const { valid: batch, polka: latest } = my;
          if (batch && latest)
            replica.tell({ kind: "valid", height, round, batch, polka: latest }, proposerOf(height, round + 1));
          if (isOver("precommit")) startRound(round + 1);
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
