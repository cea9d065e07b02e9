/**
 * Istanbul BFT 1.0 (EIP 650, 2017). If two correct replicas lock different blocks and one replica stops, no block
 * gets a quorum again (Quorum, issue 305; Saltini, Hyland-Wood, "Correctness Analysis of IBFT", arXiv 1901.07160).
 * The repair is that of IBFT 2.0 and QBFT (arXiv 1909.10194 and 2002.03613).
 *
 * Unlike in the original (getamis/go-ethereum, commit 0abccdb81), to keep this model short:
 * - The two other flaws are left out (ibft-quorum, ibft-seal). So a replica never fails to insert a block, which is
 *   when the original unlocks.
 * - A round-change has a `lock`, and a later round's pre-prepare needs a quorum of them, `changes`. Both must be valid,
 *   but only the repair chooses a block by them.
 * - A replica follows f+1 replicas in any later rounds at once. The original needs f+1 for the same round, and follows
 *   them only once it has timed out or is changing rounds itself.
 * - A round's timer starts only when a quorum has reached the round. Nobody proposes or waits without requests.
 * - Commits don't count as prepares, and a locked replica waits for a quorum of prepares before it commits again.
 * - The proposer follows from the height and the round, and not from the proposer of the last block.
 */
import type { Batch, Declared, TypeOf } from "../../runtime/one-file/declared.ts";

const about = { height: "number", round: "number", digest: "digest" } as const;

const table = {
  messages: {
    "pre-prepare": { ...about, batch: "batch", changes: "changes | null" },
    prepare: about,
    commit: about,
    "round-change": { height: "number", round: "number", lock: "lock | null" },
    block: { height: "number", batch: "batch", seals: "seals" },
  },
  records: { lock: { batch: "batch", prepares: "prepares" } },
  certificates: {
    prepares: { of: "prepare", same: ["height", "round", "digest"] },
    seals: { of: "commit", same: ["height", "round", "digest"] },
    changes: { of: "round-change", same: ["height", "round"] },
  },
} as const;

type Changes = TypeOf<typeof table, "changes">;
/** `accepted` is the block of this round. `lock` is the latest block that this replica has seen a quorum prepare. */
type Height = { round: number; accepted: Batch | null; lock: TypeOf<typeof table, "lock"> | null };

export function protocol(isRepaired: boolean): Declared<typeof table> {
  return {
    title: isRepaired ? "IBFT 1.0, repaired" : "IBFT 1.0",
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["pre-prepare", "prepare", "commit"],
    words: { seq: "height", view: "round", leader: "proposer" },
    ...table,

    start(replica) {
      const { id: self, replicas, quorum, faults } = replica;
      const proposerOf = (height: number, round: number) => (height + round) % replicas;

      const atFirst: Height = { round: 0, accepted: null, lock: null };
      const my = replica.remember({ height: 0, ...atFirst });

      function changeRound(round: number) {
        Object.assign(my, { round, accepted: null });
        replica.tell({ kind: "round-change", height: my.height, round, lock: my.lock });
      }

      /** The block with the latest lock in these round-changes. */
      function latestIn(changes: Changes | null) {
        const locks = (changes?.votes ?? []).flatMap(({ message }) => message.lock ?? []);
        return locks.sort((a, b) => b.prepares.round - a.prepares.round)[0]?.batch;
      }

      // Flaw: a replica never gives up its lock. It proposes and prepares only that block.
      // Repair: the latest lock in a quorum of round-changes counts, and not a replica's own one.
      const required = (changes: Changes | null) => (isRepaired ? latestIn(changes) : my.lock?.batch);

      return {
        accepts(message, from) {
          if (message.kind === "block")
            return message.seals.height === message.height && message.seals.digest === message.batch.digest;
          const { height, round } = message;
          if (message.kind === "round-change" && message.lock) {
            const { batch, prepares } = message.lock;
            return prepares.height === height && prepares.round < round && prepares.digest === batch.digest;
          }
          if (message.kind !== "pre-prepare") return true;
          const { digest, batch, changes } = message;
          if (round > 0 && (changes?.height !== height || changes.round !== round)) return false;
          return from === proposerOf(height, round) && batch.digest === digest;
        },

        advance() {
          if (my.height !== replica.executed + 1) Object.assign(my, atFirst, { height: replica.executed + 1 });
          const { height, round, accepted } = my;
          const proposer = proposerOf(height, round);
          Object.assign(replica, { view: round, leader: proposer });

          // A block with the seals of a quorum is final.
          for (const block of replica.heard({ kind: "block", height }).values()) return replica.execute(block.batch, block);
          const about = accepted && { height, round, digest: accepted.digest };
          const seals = about && replica.certificate("seals", about);
          if (seals) return replica.execute(accepted, { kind: "block", height, batch: accepted, seals });

          // If f+1 replicas are in later rounds, one of them is correct.
          const rounds = [...replica.heard({ kind: "round-change", height }).values()].map((change) => change.round);
          const later = rounds.filter((other) => other > round);
          if (later.length > faults) return changeRound(Math.min(...later));

          const isBusy = replica.isBusy || replica.heard({ height }).size > faults;
          const proposal = replica.heard({ kind: "pre-prepare", height, round }).get(proposer);
          if (self === proposer && !proposal) {
            const changes = replica.certificate("changes", { height, round });
            const batch = (round === 0 || changes) && (required(changes) ?? replica.take({ orEmpty: isBusy }));
            if (batch) replica.tell({ kind: "pre-prepare", height, round, digest: batch.digest, batch, changes });
          }

          if (proposal && accepted === null) {
            if ((required(proposal.changes) ?? proposal.batch).digest !== proposal.digest) return changeRound(round + 1);
            my.accepted = proposal.batch;
            replica.tell({ kind: "prepare", height, round, digest: proposal.digest });
          }

          const prepares = about && my.lock?.prepares.round !== round && replica.certificate("prepares", about);
          if (prepares) {
            my.lock = { batch: accepted, prepares };
            replica.tell({ kind: "commit", ...about });
          }

          const hasBegun = round === 0 || rounds.filter((other) => other >= round).length >= quorum;
          const timeout = (replica.timeout / 2) * 2 ** Math.min(round, 10);
          if (isBusy && hasBegun && replica.waited("round", timeout, `${height} ${round}`)) changeRound(round + 1);
        },
      };
    },
  };
}

// Write `true` to get the repaired protocol.
export default protocol(false);
